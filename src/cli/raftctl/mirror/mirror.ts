import { randomBytes } from "node:crypto";
import { setMaxListeners } from "node:events";
import { tmpdir } from "node:os";
import { Registry } from "prom-client";
import { FileSpool } from "../../../mirror/file-spool.ts";
import { MirrorMetrics } from "../../../mirror/mirror-metrics.ts";
import type { MirrorStatus } from "../../../mirror/mirror-status.ts";
import { Mirror, type MirrorOptions } from "../../../mirror/mirror.ts";
import { MIB } from "../../../utils/byte-units.ts";
import { registerLogMetrics } from "../../../utils/log-metrics.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { whileKeyValueStore } from "../connect/needs-keys.ts";
import { type Command, integerOption, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { listenAddress, serveStatusPages } from "../shell/status-pages.ts";
import { connectSource } from "../../../mirror/adapters/grpc-source.ts";
import { GrpcStore } from "../../../mirror/adapters/grpc-store.ts";
import { MemberLink } from "../../../mirror/adapters/member-link.ts";
import { withoutTenantNames } from "../../../mirror/mirror-status.ts";
import {
  passwordWarning,
  SOURCE_ADVICE,
  sourceEndpoints,
  sourceOptions,
} from "./source-options.ts";
import { sideOf, targetSide, tenantOption, WALL_CLOCK } from "./target-side.ts";
import { runWithKeeper } from "./with-keeper.ts";

const LOOK_MS = 200;
/** A message that changes within a phase, such as the progress of a copy, is printed this often. */
const PROGRESS_MS = 5000;
const PREFIX_BYTES_MAX = 512;

/** Runs `raftctl mirror`, which keeps a cluster or tenant equal to a source until it is stopped. */
export async function mirror(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, clock } = context;
  const options = mirrorOptions(command);
  const prefix = prefixOption(command);
  const address = listenAddress(command);
  const endpoints = sourceEndpoints(command);
  let warned: string | null = null;
  const findSource = async () => {
    // The Secret is read again for each connection, because it may have been corrected.
    const warning = passwordWarning(command);
    if (warning !== null && warning !== warned) {
      terminal.note(warning);
    }
    warned = warning;
    return sourceOptions(context);
  };
  const tenant = tenantOption(command, "from-tenant");
  const source = sideOf({ name: "Source", tenant, options: findSource }, SOURCE_ADVICE);
  const target = await targetSide(context);
  const parent = command.values.get("data-dir") ?? tmpdir();
  const registry = new Registry();
  registerLogMetrics(registry);
  terminal.beginLog?.();
  const metrics = new MirrorMetrics({ registry });
  const event = (message: string): void => {
    // The status may still have the problem that this event has ended.
    const { phase } = running.status();
    print(context, { phase, reason: phase, message });
  };
  const running: Mirror = new Mirror(options, {
    connectSource: (signal) => connectSource(new MemberLink(source, signal), prefix),
    connectTarget: (signal) => {
      // Many calls for leases run at once, and each listens to the signal.
      setMaxListeners(0, signal);
      return new GrpcStore(new MemberLink(target, signal));
    },
    newSpool: (signal) => new FileSpool({ parent, signal }),
    clock: WALL_CLOCK,
    random: Math.random,
    event,
    copied: (bytes) => metrics.copiedBytesTotal.inc(bytes),
  });
  await using pages = await serveStatusPages(address, {
    status: () => withoutTenantNames(running.status(), [tenant, target.tenant]),
    updateMetrics: () => metrics.set(running.status()),
    registry,
    terminal,
  });
  const served = pages === null ? "" : `; see http://${pages.address}/status`;
  terminal.note(`mirroring ${endpoints.join(", ")} until Ctrl-C${served}`);
  using _printing = clock.every(LOOK_MS, changePrinter(context, running));
  const advice = "only a key-value store can be the target of a mirror";
  await whileKeyValueStore({ options: target.first, signal: context.signal, advice }, (signal) =>
    runWithKeeper(running, { options, source, target, prefix, event }, signal),
  );
  return EXIT_CODE.ok;
}

function mirrorOptions(command: Command): MirrorOptions {
  const [name = "mirror"] = command.arguments;
  const guardId = command.values.get("id") ?? null;
  for (const [what, text] of [
    ["NAME", name],
    ["--id", guardId],
  ] as const) {
    if (text !== null && !/^[\w.-]{1,253}$/.test(text)) {
      throw usage(
        `${what} must have 1 to 253 letters, digits, dots or dashes, found ${JSON.stringify(text)}`,
      );
    }
  }
  const rate = integerOption(command, "copy-rate-mib");
  const wasPromoted = command.flags.has("promoted");
  return {
    name,
    guardId,
    wasPromoted,
    process: randomBytes(6).toString("hex"),
    bytesPerSecond: rate * MIB,
  };
}

function prefixOption({ values }: Command): string {
  const prefix = values.get("from-prefix");
  const bytes = Buffer.byteLength(prefix ?? "");
  if (prefix === "" || bytes > PREFIX_BYTES_MAX) {
    throw usage(`--from-prefix must have 1 to ${PREFIX_BYTES_MAX} bytes, found ${bytes}`);
  }
  return prefix ?? "";
}

function changePrinter(context: CommandContext, running: Mirror): () => void {
  let last = { ...running.status(), atMs: 0 };
  return () => {
    const now = { ...running.status(), atMs: context.clock.now() };
    const isDue = now.message !== last.message && now.atMs - last.atMs >= PROGRESS_MS;
    if (isDue || now.reason !== last.reason) {
      last = now;
      print(context, now);
    }
  };
}

function print(
  { command, terminal }: CommandContext,
  { phase, reason, message }: Pick<MirrorStatus, "phase" | "reason" | "message">,
): void {
  const time = new Date().toISOString();
  terminal.out(
    command.flags.has("json")
      ? JSON.stringify({ time, phase, reason, message })
      : `${time} ${reason}: ${message}`,
  );
}
