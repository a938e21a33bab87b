import {
  appUserName,
  TOKEN_KEY,
  tlsSecretName,
  tokenSecretName,
} from "../../../src/operator/crd/names.ts";
import { decodeSecret, SecretClient, type SecretTexts } from "../../support/secret-client.ts";
import type { ClusterRef } from "./clients.ts";
import { check, type ScenarioContext } from "./scenario.ts";

/** The members' certificate has this name, but not the addresses of their pods. */
export const MEMBER_NAME = "localhost";

export interface LoginChoice {
  /**
   * The Secret with the client's credentials. The default is `NAME-app`. If this is null, or if the
   * cluster has no such Secret, the client is anonymous and uses plaintext.
   */
  readonly secretName?: string | null;
}

export const ANONYMOUS: LoginChoice = { secretName: null };

/** Returns the name of the RaftUser that a new cluster gets, which is also that of its Secret. */
export function appName({ name }: ClusterRef): string {
  return appUserName(name);
}

/** Returns the content of the chosen Secret, which is empty for an anonymous client. */
export async function loginOf(
  { kubernetes }: Pick<ScenarioContext, "kubernetes">,
  cluster: ClusterRef,
  { secretName: name = appName(cluster) }: LoginChoice = {},
): Promise<SecretTexts> {
  const { namespace } = cluster;
  return decodeSecret(name === null ? null : await kubernetes.get("secret", { namespace, name }));
}

/** Returns the admin token and the members' CA, for the calls that only root may make. */
export async function rootLoginOf(
  context: Pick<ScenarioContext, "kubernetes">,
  cluster: ClusterRef,
): Promise<SecretTexts> {
  const read = (secretName: string): Promise<SecretTexts> =>
    loginOf(context, cluster, { secretName });
  const { [TOKEN_KEY]: token } = await read(tokenSecretName(cluster.name));
  const { "ca.crt": ca } = await read(tlsSecretName(cluster.name));
  check(token !== undefined && ca !== undefined, `${cluster.name} lacks its token or its CA`);
  return { token: token.trim(), "ca.crt": ca };
}

/** Connects from this machine to a member, at the address of its pod. */
export function connectToPod(
  address: string,
  login: SecretTexts,
  options: { readonly callMs?: number } = {},
): SecretClient {
  return new SecretClient(address, login, { ...options, serverName: MEMBER_NAME });
}
