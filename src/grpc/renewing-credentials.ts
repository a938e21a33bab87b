import { ChannelCredentials } from "@grpc/grpc-js";

type ConnectorFactory = ChannelCredentials["_createSecureConnector"];

/**
 * TLS credentials that are looked up again whenever their channel reconnects. gRPC reconnects
 * silently, and would otherwise show its first certificate for as long as the channel exists.
 */
export class RenewingCredentials extends ChannelCredentials {
  readonly #first: ChannelCredentials;
  readonly #renew: () => Promise<ChannelCredentials>;
  #mayBeOutdated: boolean;

  /** If `renew` rejects, that attempt to connect fails. */
  constructor(
    first: ChannelCredentials,
    renew: () => Promise<ChannelCredentials>,
    mayBeOutdated = false,
  ) {
    super();
    this.#first = first;
    this.#renew = renew;
    this.#mayBeOutdated = mayBeOutdated;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  override _createSecureConnector(
    ...target: Parameters<ConnectorFactory>
  ): ReturnType<ConnectorFactory> {
    const first = this.#first._createSecureConnector(...target);
    let connector = first;
    return {
      // The lookup must end before the socket exists, which has no error listener before `connect`.
      waitForReady: async () => {
        if (this.#mayBeOutdated) {
          connector = (await this.#renew())._createSecureConnector(...target);
        }
      },
      connect: async (socket) => {
        const result = await connector.connect(socket);
        this.#mayBeOutdated = true;
        return result;
      },
      getCallCredentials: () => first.getCallCredentials(),
      destroy: () => first.destroy(),
    };
  }
}
