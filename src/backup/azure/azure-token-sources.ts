/** Gets a new bearer token from Microsoft Entra ID or from the Azure CLI. */
import { parseJson, valueAt } from "../../utils/json.ts";
import { errorText, toError } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import { sourceError } from "../buckets/bucket-failure.ts";
import {
  noCredentials,
  ProblemError,
  sourceFailed,
  wrongCredentials,
} from "../buckets/bucket-problems.ts";
import { readSetting } from "../buckets/bucket-settings.ts";
import type { StoreSettings } from "../buckets/bucket-store.ts";
import type { Token } from "../buckets/token-cache.ts";
import { requireTokenHost } from "../buckets/token-hosts.ts";
import { LOGIN_HOSTS, plainUrl } from "./azure-addresses.ts";
import {
  AzureCliCredential,
  ClientSecretCredential,
  type TokenCredentialOptions,
  WorkloadIdentityCredential,
} from "./azure-client.ts";
import { CREDENTIAL_CHOICES, type TokenSource } from "./azure-credentials.ts";
import { withoutCredentialsOf } from "./azure-redaction.ts";
import { type AzureResponse, type Policy, sendThrough, UNUSED_PROXY } from "./azure-transport.ts";

/** The scope of Azure Storage is the same in all clouds. */
const SCOPE = "https://storage.azure.com/.default";
const DEFAULT_AUTHORITY = "https://login.microsoftonline.com";
const CLI_MAX_MS = 60_000;
const REASON_LENGTH_MAX = 600;

type EntraSource = Exclude<TokenSource, { readonly kind: "cli" }>;

/** Makes one attempt. @throws BackupError, ProblemError */
export function fetchToken(source: TokenSource, settings: StoreSettings): Promise<Token> {
  return source.kind === "cli" ? fromCli() : fromEntra(source, settings);
}

async function fromCli(): Promise<Token> {
  try {
    return await new AzureCliCredential({ processTimeoutInMs: CLI_MAX_MS }).getToken(SCOPE);
  } catch (error) {
    const why = errorText(error);
    // The library also advises `az login` if the program is not installed.
    throw new ProblemError(
      why.includes("az login")
        ? noCredentials(`log in with \`az login\`, or set ${CREDENTIAL_CHOICES}`)
        : sourceFailed("the program az", why.slice(0, REASON_LENGTH_MAX)),
    );
  }
}

async function fromEntra(source: EntraSource, settings: StoreSettings): Promise<Token> {
  const authorityHost = authorityOf(settings);
  // The library replaces every error of a request with a vague one, so the policy keeps them.
  const failures: Error[] = [];
  const policy: Policy = {
    name: "raftTokenRequest",
    async sendRequest(request, send) {
      try {
        // The library takes the token's URL from a response, and some variables make it look for
        // a metadata server. So each request is checked, not only the authority.
        requireTokenHost(request.url, { own: LOGIN_HOSTS, allowed: settings.tokenHosts });
        const response = await sendThrough(settings.agents, request, send);
        if (response.status >= 300) {
          throw refusalIn(response, source);
        }
        return response;
      } catch (error) {
        failures.push(toError(error));
        throw error;
      }
    },
  };
  try {
    return await credentialFor(source, {
      authorityHost,
      // Instance discovery would ask Microsoft's public cloud about any other authority.
      disableInstanceDiscovery: true,
      retryOptions: { maxRetries: 0 },
      proxyOptions: UNUSED_PROXY,
      additionalPolicies: [{ policy, position: "perRetry" }],
    }).getToken(SCOPE);
  } catch (error) {
    const failure = failures.at(-1) ?? error;
    if (failure instanceof BackupError || failure instanceof ProblemError) {
      throw failure;
    }
    throw sourceError(authorityHost, failure);
  }
}

/** Each token gets a new object, because an old one would reuse its token and the token file. */
function credentialFor(
  source: EntraSource,
  options: TokenCredentialOptions & { readonly disableInstanceDiscovery: boolean },
): { getToken(scope: string): Promise<Token> } {
  const { tenantId, clientId } = source;
  return source.kind === "clientSecret"
    ? new ClientSecretCredential(tenantId, clientId, source.secret, options)
    : new WorkloadIdentityCredential({
        ...options,
        tenantId,
        clientId,
        tokenFilePath: source.tokenFile,
      });
}

function authorityOf({ environment, tokenHosts }: StoreSettings): string {
  const name = "AZURE_AUTHORITY_HOST";
  const url = plainUrl(readSetting(environment, name) ?? DEFAULT_AUTHORITY, name);
  if (!url.startsWith("https:")) {
    throw new BackupError("REFUSED", `${name} must begin with https://, found ${url}`);
  }
  requireTokenHost(url, { own: LOGIN_HOSTS, allowed: tokenHosts });
  return url;
}

/**
 * A refusal of a workload's token is retried, because a new federated credential takes a while to
 * become known everywhere. A client secret that is refused stays wrong.
 */
function refusalIn({ status, bodyAsText, request }: AzureResponse, source: EntraSource): Error {
  const body = parseJson(bodyAsText ?? "");
  const code = valueAt(body, "error");
  const description = valueAt(body, "error_description");
  const said = [code, description].filter((part) => typeof part === "string").join(": ");
  const reason = withoutCredentialsOf(request, said).slice(0, REASON_LENGTH_MAX);
  const why = `status ${status}${reason === "" ? "" : ` (${reason})`}`;
  const { origin } = new URL(request.url);
  const isDefinite =
    [400, 401].includes(status) && typeof code === "string" && code !== "temporarily_unavailable";
  return new ProblemError(
    isDefinite && source.kind === "clientSecret"
      ? wrongCredentials(
          `check AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET, because ${origin} answers with ${why}`,
        )
      : sourceFailed(origin, `it answers with ${why}`),
  );
}
