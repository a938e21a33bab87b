import { type ChildProcess, fork } from "node:child_process";
import type { QuietOrder } from "./quiet-tenant.ts";
import type { QuietFigures } from "./verdict.ts";

export type QuietReply =
  | { readonly kind: "ready" }
  | { readonly kind: "measured"; readonly figures: QuietFigures }
  | { readonly kind: "failed"; readonly why: string };

/** Runs the quiet tenant in another process. Each measurement has new connections. */
export class QuietProcess {
  readonly #child: ChildProcess = fork(new URL("quiet-main.ts", import.meta.url));

  /** `onReady` is called when the quiet tenant is connected and begins to measure. */
  async measure(order: QuietOrder, onReady?: () => void): Promise<QuietFigures> {
    const child = this.#child;
    try {
      return await new Promise((resolve, reject) => {
        const fail = (why: string): void => reject(new Error(`the quiet tenant failed: ${why}`));
        child.on("exit", (code, signal) => fail(`its process ended with ${signal ?? code}`));
        child.on("message", (reply: QuietReply) => {
          if (reply.kind === "ready") {
            onReady?.();
          } else if (reply.kind === "measured") {
            resolve(reply.figures);
          } else {
            fail(reply.why);
          }
        });
        child.send(order, (error) => error && fail(error.message));
      });
    } finally {
      child.removeAllListeners("message").removeAllListeners("exit");
    }
  }

  [Symbol.dispose](): void {
    this.#child.kill();
  }
}
