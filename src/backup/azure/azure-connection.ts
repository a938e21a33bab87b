import { Readable } from "node:stream";
import { errorText } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import { ProblemError, temporary } from "../buckets/bucket-problems.ts";
import type { Download, StoreSettings } from "../buckets/bucket-store.ts";
import { type Bearer, TokenCache } from "../buckets/token-cache.ts";
import { requireTokenHost } from "../buckets/token-hosts.ts";
import { BLOB_HOSTS, type ContainerAddress } from "./azure-addresses.ts";
import {
  AnonymousCredential,
  BlockBlobClient,
  ContainerClient,
  StorageSharedKeyCredential,
} from "./azure-client.ts";
import { type Credentials, currentCredentials, type TokenSource } from "./azure-credentials.ts";
import { fetchToken } from "./azure-token-sources.ts";
import { type AzureResponse, type Policy, sendThrough, UNUSED_PROXY } from "./azure-transport.ts";

const CLIENT_OPTIONS = { retryOptions: { maxTries: 1 }, proxyOptions: UNUSED_PROXY };

const staleToken = temporary(({ server }) => `${server} no longer accepts the token: try again`);
const foreignResponse = temporary(
  ({ server, location }) =>
    `the response for ${location} does not come from Azure Blob Storage: check the address of ${server}`,
);

/** What a client needs to send a request with the current credentials. */
interface Access {
  readonly signer: StorageSharedKeyCredential | AnonymousCredential;
  readonly policy: Policy;
}

interface Pipeline {
  addPolicy(policy: Policy, options: { readonly afterPhase: "Sign" }): void;
  removePolicy(options: { readonly name: string }): unknown;
}

/** The library's options cannot add a policy, so its clients are extended to do that. */
function install(pipeline: Pipeline, policy: Policy): void {
  pipeline.removePolicy({ name: "proxyPolicy" });
  pipeline.removePolicy({ name: "redirectPolicy" });
  pipeline.addPolicy(policy, { afterPhase: "Sign" });
}

class Container extends ContainerClient {
  constructor(url: string, { signer, policy }: Access) {
    super(url, signer, CLIENT_OPTIONS);
    install(this.storageClientContext.pipeline, policy);
  }
}

export class BlockBlob extends BlockBlobClient {
  constructor(url: string, { signer, policy }: Access) {
    super(url, signer, CLIENT_OPTIONS);
    install(this.storageClientContext.pipeline, policy);
  }

  /**
   * Returns the response's own stream. The method `download` wraps it in one that reports a broken
   * connection as if the caller had aborted.
   */
  async downloadFrom(offset: number): Promise<Download> {
    const range = offset === 0 ? {} : { range: `bytes=${offset}-` };
    const response = await this.storageClientContext.blob.download(range);
    if (!(response.readableStreamBody instanceof Readable)) {
      throw new TypeError(`${this.name} comes without a stream`);
    }
    return {
      version: response.etag ?? null,
      contentRange: response.contentRange ?? null,
      contentLength: response.contentLength ?? null,
      contentType: response.contentType ?? null,
      body: response.readableStreamBody,
    };
  }
}

/** Makes a client for each request, so that rotated credentials take effect at once. */
export class AzureConnection {
  readonly #address: ContainerAddress;
  readonly #settings: StoreSettings;
  readonly #url: string;
  readonly #tokens: TokenCache<TokenSource>;

  constructor(address: ContainerAddress, settings: StoreSettings) {
    this.#address = address;
    this.#settings = settings;
    this.#url = `${address.service}/${address.container}`;
    this.#tokens = new TokenCache((source) => fetchToken(source, settings));
  }

  /** @param rewrite changes the XML of a successful response before the library reads it. */
  async container(rewrite: (xml: string) => string): Promise<ContainerClient> {
    const { signer, policy } = await this.#access();
    const sendRequest: Policy["sendRequest"] = async (request, send) => {
      const response = await policy.sendRequest(request, send);
      if (response.status === 200) {
        response.bodyAsText = rewrite(response.bodyAsText ?? "");
      }
      return response;
    };
    return new Container(this.#url, { signer, policy: { ...policy, sendRequest } });
  }

  /** @param path is the result of `blobPath`. */
  async blob(path: string): Promise<BlockBlob> {
    return new BlockBlob(`${this.#url}/${path}`, await this.#access());
  }

  async #access(): Promise<Access> {
    const credentials = await currentCredentials(this.#settings);
    if (credentials.kind === "key") {
      const signer = new StorageSharedKeyCredential(this.#address.account, credentials.key);
      return { signer, policy: this.#policy({}) };
    }
    this.#requireTokenHost(credentials);
    const grant =
      credentials.kind === "sas"
        ? { sas: credentials.query }
        : { bearer: await this.#tokens.get(credentials) };
    return { signer: new AnonymousCredential(), policy: this.#policy(grant) };
  }

  #requireTokenHost({ kind }: Credentials): void {
    try {
      requireTokenHost(this.#url, { own: BLOB_HOSTS, allowed: this.#settings.tokenHosts });
    } catch (error) {
      // The login of `az` is only the last resort, so the user may just have forgotten the key.
      throw kind === "cli"
        ? new BackupError("REFUSED", `${errorText(error)}, or set AZURE_STORAGE_KEY`)
        : error;
    }
  }

  /**
   * The library's own policy for bearer tokens is not used, because it keeps a refused token, and
   * lets the server's challenge choose the tenant and the scope of the next one.
   */
  #policy({ sas, bearer }: { readonly sas?: string; readonly bearer?: Bearer }): Policy {
    return {
      name: "raftBlobRequest",
      sendRequest: async (request, send) => {
        if (sas !== undefined) {
          request.url += `${request.url.includes("?") ? "&" : "?"}${sas}`;
        }
        if (bearer !== undefined) {
          request.headers.set("authorization", `Bearer ${bearer.token}`);
        }
        const response = await sendThrough(this.#settings.agents, request, send);
        if (response.status === 401 && bearer !== undefined) {
          bearer.drop();
          if (bearer.isReused) {
            throw new ProblemError(staleToken);
          }
        }
        requireAzure(response);
        return response;
      },
    };
  }
}

/** The success of another server, such as a proxy's login page, must not pass for Azure's. */
function requireAzure({ status, headers, readableStreamBody: body }: AzureResponse): void {
  if (status < 300 && !headers.has("x-ms-request-id")) {
    if (body instanceof Readable) {
      body.destroy();
    }
    throw new ProblemError(foreignResponse);
  }
}
