/** Requests an access token from Google's OAuth server or from a metadata server. */
import { Agent } from "node:http";
import { integerAt, parseJson, textAt } from "../../utils/json.ts";
import { errorText } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import { sourceError } from "../buckets/bucket-failure.ts";
import { ProblemError, sourceFailed, wrongCredentials } from "../buckets/bucket-problems.ts";
import type { BucketAgents } from "../buckets/bucket-store.ts";
import type { Token } from "../buckets/token-cache.ts";
import { type Credentials, type FileCredentials, requireRsaKey } from "./gcs-credentials.ts";
import { hideSecrets, type HttpReply, readReply, sendRequest } from "./gcs-http.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";

const SCOPE = "https://www.googleapis.com/auth/devstorage.read_write";
const METADATA_PATH = "/computeMetadata/v1/instance/service-accounts/default/token";
const METADATA_WAIT_MAX_MS = 10_000;
const REASON_LENGTH_MAX = 400;
const SECRET_FIELDS = ["assertion", "client_secret", "refresh_token"];
/** The OAuth errors for credentials that will not work however often they are sent. */
const REFUSAL = /^(?:invalid_\w+|(?:unauthorized|disabled|deleted)_client|access_denied)$/;

/** Makes one attempt. @throws BackupError, ProblemError */
export function fetchToken(credentials: Credentials, agents: BucketAgents): Promise<Token> {
  return credentials.type === "metadata"
    ? askMetadataServer(credentials.host)
    : exchangeCredentials(credentials, agents);
}

/**
 * Exchanges a key or a user's refresh token for an access token. The library builds and signs the
 * request, but `sendRequest` sends it. The library's own transport would ignore `token_uri`, follow
 * redirects, and choose a proxy by itself.
 */
async function exchangeCredentials(
  credentials: FileCredentials,
  agents: BucketAgents,
): Promise<Token> {
  if (credentials.type === "service_account") {
    requireRsaKey(credentials.key, credentials.file);
  }
  const { JWT, UserRefreshClient } = await import("./gcs-client.ts");
  let exchange: Promise<Token> | undefined;
  const fetchImplementation: typeof fetch = async (_url, init) => {
    const form = new URLSearchParams(await new Response(init?.body).text());
    exchange = postForm(form, credentials, agents);
    return Response.json({ access_token: (await exchange).token });
  };
  const options = {
    // The library's default interceptors can write tokens to its debug log.
    useAuthRequestParameters: false,
    transporterOptions: {
      fetchImplementation,
      // Without an agent, the library would build one from the proxy variables of the process.
      agent: agents.https,
      retryConfig: { shouldRetry: () => false },
    },
  };
  const client =
    credentials.type === "service_account"
      ? new JWT({ ...options, email: credentials.email, key: credentials.key, scopes: SCOPE })
      : new UserRefreshClient({
          ...options,
          clientId: credentials.clientId,
          clientSecret: credentials.clientSecret,
          refreshToken: credentials.refreshToken,
        });
  const [outcome] = await Promise.allSettled([client.getAccessToken()]);
  if (exchange === undefined) {
    const why = outcome.status === "rejected" ? errorText(outcome.reason) : "nothing was signed";
    throw new BackupError("REFUSED", `${credentials.file} cannot be used: ${why}`);
  }
  // The library wraps a failure of the exchange in an error that holds the signed request.
  return await exchange;
}

/**
 * Gets the token of a pod or a virtual machine. The library's class for this is not used, because
 * it takes the host and the proxy from the environment of the process, and retries by itself.
 */
export async function askMetadataServer(
  host: string,
  waitMaxMs: number = METADATA_WAIT_MAX_MS,
): Promise<Token> {
  const source = `the metadata server ${host}`;
  // The shared agents bypass a proxy only for loopback and link-local addresses, not for names.
  const direct = new Agent();
  using deadline = new CallDeadline({ timeoutMs: waitMaxMs });
  const { signal } = deadline;
  let reply: HttpReply;
  try {
    const url = new URL(`http://${host}${METADATA_PATH}`);
    const request = {
      method: "GET",
      url,
      headers: { "metadata-flavor": "Google" },
      signal,
    } as const;
    reply = await readReply(await sendRequest({ http: direct, https: direct }, request));
  } catch (error) {
    const why = signal.aborted
      ? `no response within ${waitMaxMs / 1000} seconds`
      : errorText(error);
    throw failed(source, `${why}; outside Google Cloud, use the key of a service account`);
  }
  if (reply.headers["metadata-flavor"] !== "Google" && reply.status === 200) {
    throw failed(source, "the response does not come from a metadata server of Google");
  }
  if (reply.status !== 200) {
    const said = /^\s*</.test(reply.text) ? "" : reply.text;
    const advice = "check the workload identity of the pod's ServiceAccount";
    throw failed(source, `status ${reply.status}${quoted(said)}; ${advice}`);
  }
  return tokenIn(reply, source);
}

async function postForm(
  form: URLSearchParams,
  { tokenUrl, file }: FileCredentials,
  agents: BucketAgents,
): Promise<Token> {
  const url = new URL(tokenUrl);
  let reply: HttpReply;
  try {
    const headers = { "content-type": "application/x-www-form-urlencoded" };
    const body = [Buffer.from(form.toString())];
    reply = await readReply(await sendRequest(agents, { method: "POST", url, headers, body }));
  } catch (error) {
    const isExplained = error instanceof BackupError || error instanceof ProblemError;
    throw isExplained ? error : sourceError(url.origin, error);
  }
  if (reply.status === 200) {
    return tokenIn(reply, url.origin);
  }
  const json = parseJson(reply.text);
  const code = textAt(json, "error") ?? "";
  const secrets = SECRET_FIELDS.flatMap((name) => form.getAll(name));
  const words = [code, textAt(json, "error_description")].filter(Boolean).join(": ");
  const said = quoted(hideSecrets(words, secrets));
  if (reply.status < 500 && REFUSAL.test(code)) {
    const why = `${url.origin} refuses ${file}${said}; renew the credentials, or correct the clock of this machine`;
    throw new ProblemError(wrongCredentials(why));
  }
  throw failed(url.origin, `status ${reply.status}${said}`);
}

function tokenIn({ text }: HttpReply, source: string): Token {
  const json = parseJson(text);
  const value = textAt(json, "access_token") ?? "";
  if (!/^[!-~]+$/.test(value)) {
    throw failed(source, "the response has no token");
  }
  const lifetimeMs = (integerAt(json, "expires_in") ?? 0) * 1000;
  return { token: value, expiresOnTimestamp: Date.now() + lifetimeMs };
}

function quoted(text: string): string {
  return text.trim() === "" ? "" : ` ("${text.trim().slice(0, REASON_LENGTH_MAX)}")`;
}

function failed(source: string, why: string): ProblemError {
  return new ProblemError(sourceFailed(source, why));
}
