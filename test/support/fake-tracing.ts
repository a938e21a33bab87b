import { AuditLog } from "../../src/api/tracing/audit-log.ts";
import type { Tracing } from "../../src/api/tracing/call-tracer.ts";
import { SlowLog } from "../../src/api/tracing/slow-log.ts";
import { BusyTime } from "../../src/utils/busy-time.ts";
import type { Clock } from "../../src/utils/clock.ts";
import { SILENT_LOGGER as logger } from "../../src/utils/logger.ts";

/** Traces calls without logging anything. */
export function fakeTracing(clock: Clock): Tracing {
  return {
    slowMs: 0,
    auditedPrefixes: [],
    clock,
    diskTime: new BusyTime(),
    slow: new SlowLog({ clock, logger }),
    audit: new AuditLog({ clock, logger }),
    activity: { note: () => undefined },
    meters: { of: () => null },
    machine: () => null,
  };
}
