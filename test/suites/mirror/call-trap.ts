import { once } from "node:events";
import {
  type ClientHttp2Session,
  connect,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo } from "node:net";
import { poll } from "../../support/poll.ts";
import type { Scene } from "./scene.ts";

/** Recognizes a call by its path and the beginning of its first message. */
export type CallFilter = (path: string, message: Buffer) => boolean;
/** "before" holds back the request, and "after" holds back the response. */
export type Moment = "before" | "after";

export interface Trap {
  /** Resolves once a call is being held. */
  caught(): Promise<void>;
  release(): void;
}

interface Waiting {
  readonly filter: CallFilter;
  readonly moment: Moment;
  readonly hold: (resume: () => void) => void;
}

const GRPC_PREFIX_BYTES = 5;

/** gRPC proxies that hold one chosen call, so that a kill hits an exact step of the mirror. */
export class CallTraps {
  readonly addresses: string[] = [];
  readonly #waiting = new Set<Waiting>();

  static async start(scene: Scene, members: readonly string[]): Promise<CallTraps> {
    const traps = new CallTraps();
    for (const member of members) {
      const server = createServer().on("session", (client) => {
        const upstream = connect(`http://${member}`);
        // When either end is killed, the other one must see its connection break.
        const end = (): void => {
          client.destroy();
          upstream.destroy();
        };
        client.on("error", end).on("close", end);
        upstream.on("error", end).on("close", end);
        client.on("stream", (stream, headers) => traps.#forward(stream, headers, upstream));
      });
      await once(server.listen(0, "127.0.0.1"), "listening");
      scene.defer(() => server.close());
      traps.addresses.push(`127.0.0.1:${(server.address() as AddressInfo).port}`);
    }
    return traps;
  }

  /** With `holdsRetries`, a call that times out on a busy machine is held again. */
  set(
    filter: CallFilter,
    moment: Moment,
    { holdsRetries = false }: { holdsRetries?: boolean } = {},
  ): Trap {
    const held: (() => void)[] = [];
    const waiting: Waiting = {
      filter,
      moment,
      hold: (resume) => {
        held.push(resume);
        if (!holdsRetries) {
          this.#waiting.delete(waiting);
        }
      },
    };
    this.#waiting.add(waiting);
    return {
      caught: async () => {
        await poll("the mirror reaches the step", () => held.length > 0);
      },
      release: () => {
        this.#waiting.delete(waiting);
        held.forEach((resume) => resume());
      },
    };
  }

  #forward(
    down: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    upstream: ClientHttp2Session,
  ): void {
    down.on("error", () => down.destroy());
    down.once("data", (first: Buffer) => {
      down.pause().unshift(first);
      const pass = (moment: Moment, resume: () => void): void => {
        const resumeIfOpen = (): void => {
          if (!down.closed && !upstream.destroyed) {
            resume();
          }
        };
        const message = first.subarray(GRPC_PREFIX_BYTES);
        const trap = [...this.#waiting].find(
          (one) => one.moment === moment && one.filter(headers[":path"] ?? "", message),
        );
        if (trap === undefined) {
          resumeIfOpen();
        } else {
          trap.hold(resumeIfOpen);
        }
      };
      pass("before", () => {
        const up = upstream.request(headers);
        let trailers: IncomingHttpHeaders = {};
        up.on("error", (error) => down.destroy(error));
        up.on("trailers", (received) => {
          trailers = received;
        });
        down.on("close", () => up.destroy());
        down.on("wantTrailers", () => down.sendTrailers(trailers));
        down.pipe(up);
        up.on("response", (response) => {
          // A call that fails at once has its status in the headers.
          if ("grpc-status" in response) {
            if (!down.closed) {
              down.respond(response, { endStream: true });
            }
            return;
          }
          pass("after", () => {
            down.respond(response, { waitForTrailers: true });
            up.pipe(down);
          });
        });
      });
    });
  }
}
