import {
  ADMIN,
  ARCHIVE,
  AUTH,
  CLIENT,
  HOLDS,
  KV,
  MAINTENANCE,
  MANAGED_USERS,
  SPACES,
  USAGE,
} from "../../gen/methods.ts";
import type { TracedCall } from "../../grpc/rpc.ts";
import { RPC_CODE, rpcCodeName } from "../../grpc/rpc-error.ts";
import { tenantOfCaller } from "../../model/caller.ts";
import { ruleOf } from "../auth/method-rules.ts";
import type { AuditEvent, AuditLog } from "./audit-log.ts";
import { callerFields, type LogFields, loggedText } from "./log-fields.ts";

/** The methods that programs call all the time, and that neither change nor return keys. */
const POLLED: ReadonlySet<string> = new Set([
  ADMIN.Status.path,
  ARCHIVE.Observe.path,
  HOLDS.Hold.path,
  MANAGED_USERS.ListUsers.path,
  SPACES.Copy.path,
  SPACES.Describe.path,
  USAGE.CountPrefixes.path,
  USAGE.MeasureActivity.path,
]);

/**
 * The fields of requests that may be logged. Only listed fields are, so that a new field with a
 * password or a value cannot reach the log by accident.
 */
const LOGGED_FIELDS: ReadonlySet<string> = new Set(
  [
    "name user role perm permType key rangeEnd options noPassword mode",
    "access keyPrefix ranges read write limits storageBytes watches callsPerSecond",
    "acceptsCertificates certificatesNotBeforeSeconds",
    "nodeId replacesNodeId peerAddress clusterId abandonedClusterId storeId",
    "ID memberID targetID action alarm version revision physical",
    "space state attempt hidesHistory discard",
  ].flatMap((names) => names.split(" ")),
);
const LOGGED_ITEMS_MAX = 20;

/** Returns the event that a method's calls are recorded as, or null if they are not recorded. */
export function auditEventOf(
  port: "client" | "admin",
  service: string,
  name: string,
): AuditEvent | null {
  const path = `/${service}/${name}`;
  if (path === AUTH.Authenticate.path) {
    return "loginFailed";
  }
  const isAdministrative =
    port === "admin" ||
    [MAINTENANCE.Alarm.path, KV.Compact.path, MAINTENANCE.Defragment.path].includes(path) ||
    (ruleOf(service, name) === "root" && service !== CLIENT.name);
  if (!isAdministrative || POLLED.has(path)) {
    return null;
  }
  const changesUsers =
    (service === AUTH.name && !name.endsWith("List")) ||
    service === MANAGED_USERS.name ||
    path === ADMIN.SetAuthMode.path;
  return changesUsers ? "userChange" : "admin";
}

export interface EndedCall {
  readonly event: AuditEvent;
  readonly method: string;
  readonly call: TracedCall;
  /** The decoded request, or null if it was not read. */
  readonly request: unknown;
  readonly code: number;
}

/** Records a call of an audited method, unless this particular call is of no interest. */
export function auditCall(
  { event, method, call, request, code }: EndedCall,
  { audit, isUser }: { readonly audit: AuditLog; readonly isUser: (name: string) => boolean },
): void {
  const fields = { method, ...callerFields(call), outcome: rpcCodeName(code) };
  if (event === "loginFailed") {
    // A name that belongs to no user is left out, because it may be a password in the wrong field.
    const name = fieldOf(request, "name");
    const named = typeof name === "string" && isUser(name) ? { user: loggedText(name) } : {};
    // Without a leader the password is not checked, and an outage must not look like guessing.
    if (code !== RPC_CODE.OK && code !== RPC_CODE.UNAVAILABLE) {
      audit.recordRepeatable(event, { ...fields, ...named });
    }
    return;
  }
  const path = `/${method}`;
  const hasNoEffect =
    (path === MAINTENANCE.Alarm.path && fieldOf(request, "action") === 0) ||
    (path === KV.Compact.path && tenantOfCaller(call.caller) !== null);
  if (hasNoEffect) {
    return;
  }
  if ((request === null && code !== RPC_CODE.OK) || code === RPC_CODE.PERMISSION_DENIED) {
    audit.recordRepeatable(event, fields);
  } else {
    audit.record(event, { ...fields, request: loggedValue(request) });
  }
}

function fieldOf(message: unknown, name: string): unknown {
  return Reflect.get(Object(message), name);
}

function loggedValue(value: unknown): unknown {
  if (typeof value === "string" || value instanceof Uint8Array) {
    return loggedText(value);
  }
  if (Array.isArray(value)) {
    const more = value.length - LOGGED_ITEMS_MAX;
    return [...value.slice(0, LOGGED_ITEMS_MAX).map(loggedValue), ...(more > 0 ? [{ more }] : [])];
  }
  return typeof value === "object" && value !== null ? loggedMessage(value) : value;
}

function loggedMessage(message: object): LogFields {
  const fields = Object.entries(message).filter(([name]) => LOGGED_FIELDS.has(name));
  return Object.fromEntries(fields.map(([name, value]) => [name, loggedValue(value)]));
}
