/**
 * The quiet tenant's process. It has its own event loop, so that the work of the busy tenant's
 * clients does not appear in its latencies. It ends when its parent disconnects.
 */
import type { QuietReply } from "./quiet-process.ts";
import { measureQuiet, type QuietOrder } from "./quiet-tenant.ts";

function reply(message: QuietReply): void {
  process.send?.(message);
}

process.on("message", (order: QuietOrder) => {
  measureQuiet(order, () => reply({ kind: "ready" })).then(
    (figures) => reply({ kind: "measured", figures }),
    (error: unknown) => reply({ kind: "failed", why: String(error) }),
  );
});
process.on("disconnect", () => process.exit());
