import { etcdserverpb, raft } from "../../../../../src/gen/proto.js";
import { pause } from "../../faults.ts";
import type { AdminPortService } from "../../members.ts";
import { RoamingClient } from "../../roaming-client.ts";
import type { CreateFeature } from "../feature.ts";
import { REQUEST_TIMEOUT_MS } from "../owner-client.ts";
import { registerClients } from "../registers.ts";
import type { Stage } from "../stage.ts";

const PASSWORD = "chaos-password";
const COMMAND = "npm run chaos";
/** A token is valid for an hour. */
const LOGIN_EVERY_MS = 600_000;

/** A tenant with this storage limit, whose clients log in with a password. */
export function tenant(name: string, storageBytes: number): CreateFeature {
  return (stage) => {
    const keyPrefix = `tenants/${name}/`;
    let token = "";
    return {
      prepare: async () => {
        await declareTenant(stage, { name, storageBytes });
        token = await logIn(stage, name);
      },
      serve: async (signal) => {
        await pause(LOGIN_EVERY_MS, signal);
        while (!signal.aborted) {
          token = await logIn(stage, name);
          await pause(LOGIN_EVERY_MS, signal);
        }
      },
      ...registerClients(stage, { name, keyPrefix, token: () => token }),
    };
  };
}

/** Creates a tenant below `tenants/NAME/`. A limit of 0 means that it has none. */
export async function declareTenant(
  stage: Stage,
  { name, storageBytes }: { readonly name: string; readonly storageBytes: number },
): Promise<void> {
  const keyPrefix = `tenants/${name}/`;
  const mode = { mode: raft.v1.AuthMode.AUTH_MODE_REQUIRE, command: COMMAND };
  await declare(stage, "Admin", "SetAuthMode", raft.v1.SetAuthModeRequest.encode(mode));
  const access = raft.v1.UserAccess.USER_ACCESS_TENANT;
  const user = { name, access, keyPrefix, limits: { storageBytes }, command: COMMAND };
  const request = raft.v1.PutUserRequest.encode({ user, password: PASSWORD });
  await declare(stage, "ManagedUsers", "PutUser", request);
}

async function declare(
  stage: Stage,
  service: AdminPortService,
  method: string,
  request: { finish(): Uint8Array },
): Promise<void> {
  const bytes = request.finish();
  await stage.until(`${method} is answered`, async () => {
    const options = { service, timeoutMs: REQUEST_TIMEOUT_MS };
    return (await stage.cluster.call(0, method, bytes, options)).kind === "answered";
  });
}

async function logIn(stage: Stage, name: string): Promise<string> {
  const client = new RoamingClient(
    { timeoutMs: REQUEST_TIMEOUT_MS },
    stage.owner(stage.random(`login of ${name}`)),
  );
  const request = etcdserverpb.AuthenticateRequest.encode({ name, password: PASSWORD }).finish();
  try {
    return await stage.until(`${name} is logged in`, async () => {
      const answer = await client.ask("/etcdserverpb.Auth/Authenticate", request);
      return (
        answer.kind === "answered" && etcdserverpb.AuthenticateResponse.decode(answer.message).token
      );
    });
  } finally {
    client.close();
  }
}
