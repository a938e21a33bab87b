/**
 * Options for a grpc-js channel that may use TLS. The library sends the address's host as the
 * server name, which Node.js 26 refuses if it is an IP address. So the member's certificate must
 * have this name.
 */
export const SERVER_NAME = { "grpc.ssl_target_name_override": "localhost" } as const;
