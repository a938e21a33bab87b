/** The addresses that the process really listens on, as `host:port`. */
export interface ListeningAddresses {
  readonly client: string;
  readonly http: string;
  readonly admin: string;
  readonly peer: string;
}
