import { createPrivateKey } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { isTextMap, listAt, textAt, valueAt } from "../../utils/json.ts";
import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import type { KeyPair } from "../cluster-certificates/issue.ts";
import {
  CLIENT_PORT,
  clientServiceName,
  CREDENTIALS_ANNOTATION,
  OPERATOR_NAME,
  USER_ANNOTATION,
} from "../crd/names.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import type { Manifest } from "../kubernetes-host/manifests/manifest.ts";
import { type CredentialsRecord, type RaftUser, secretNameOf, userNameOf } from "./raft-user.ts";

export type Login = KeyPair | { readonly password: string };

export interface UserSecret extends Manifest {
  readonly type: string;
  readonly data: Readonly<Record<string, string>>;
}

/** Everything that a user's Secret is built from, except for the password or certificate. */
export interface SecretSource {
  readonly user: RaftUser;
  readonly record: CredentialsRecord;
  readonly observation: Pick<ClusterObservation, "cluster" | "certificates">;
  readonly usersCa: CertificateFiles | null;
}

/** Returns the CAs with which clients verify the members, or null if clients cannot use TLS. */
export function trustedByClients({
  cluster,
  certificates,
}: SecretSource["observation"]): string | null {
  return cluster.spec.tls?.client?.mode === "Off" ? null : (certificates?.trusted ?? null);
}

export function buildUserSecret(source: SecretSource, login: Login): UserSecret {
  const { user, record } = source;
  const { apiVersion, kind, metadata } = user;
  const own = textsOf(source, login);
  const copies = Object.entries(user.spec.secret?.copies ?? {}).flatMap(([name, original]) => {
    const text = own[original];
    return text === undefined ? [] : [[name, text] as const];
  });
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: {
      name: secretNameOf(user),
      namespace: metadata.namespace,
      labels: { "app.kubernetes.io/managed-by": OPERATOR_NAME },
      annotations: {
        [USER_ANNOTATION]: metadata.name,
        [CREDENTIALS_ANNOTATION]: `${record.generation} ${record.validFrom}`,
      },
      ownerReferences: [
        {
          apiVersion,
          kind,
          name: metadata.name,
          uid: metadata.uid,
          controller: true,
          blockOwnerDeletion: false,
        },
      ],
    },
    type: "password" in login ? "kubernetes.io/basic-auth" : "kubernetes.io/tls",
    data: Object.fromEntries(
      [...copies, ...Object.entries(own)].map(([name, text]) => [
        name,
        Buffer.from(text).toString("base64"),
      ]),
    ),
  };
}

function textsOf(
  { user, observation, usersCa }: SecretSource,
  login: Login,
): Readonly<Record<string, string>> {
  const { namespace, name } = observation.cluster.metadata;
  const trusted = trustedByClients(observation);
  // The Secret lists only the client Service and not each member, because etcd's client connects to
  // every endpoint that it gets.
  const address = `${clientServiceName(name)}.${namespace}.svc:${CLIENT_PORT}`;
  const signer = user.spec.secret?.authorityKey === true ? usersCa : null;
  return {
    endpoint: `${trusted === null ? "http" : "https"}://${address}`,
    // The CA that signs users' certificates comes first, because Kamaji (which hosts Kubernetes
    // control planes) signs with the first certificate in `ca.crt` and trusts all of them.
    ...(trusted === null ? {} : { "ca.crt": `${signer?.certificate ?? ""}${trusted}` }),
    ...(signer === null ? {} : { "ca.key": toSec1(signer.key) }),
    ...("password" in login
      ? { username: userNameOf(user), password: login.password }
      : { "tls.crt": login.certificate, "tls.key": login.key }),
  };
}

/**
 * Converts an elliptic-curve key to SEC1 (`EC PRIVATE KEY`), because Kamaji before 26.7.5-edge
 * cannot parse PKCS#8. Other kinds of keys have no such form, and stay as they are.
 */
function toSec1(pem: string): string {
  const key = createPrivateKey(pem);
  return key.asymmetricKeyType === "ec"
    ? key.export({ type: "sec1", format: "pem" }).toString()
    : pem;
}

/** Returns the Secret without owner references, for when the API server forbids restoring them. */
export function withoutOwner(secret: UserSecret): UserSecret {
  return { ...secret, metadata: { ...secret.metadata, ownerReferences: [] } };
}

export function hasController(secret: KubeObject): boolean {
  return controllersOf(secret).length > 0;
}

/** Whether writing `wanted` would change nothing. Keys that others have added do not count. */
export function isWritten(wanted: UserSecret, found: KubeObject): boolean {
  const { annotations = {}, ownerReferences } = wanted.metadata;
  const data = valueAt(found, "data");
  return (
    isTextMap(data) &&
    Object.entries(wanted.data).every(([name, text]) => data[name] === text) &&
    appliedKeys(found).every((name) => Object.hasOwn(wanted.data, name)) &&
    Object.entries(annotations).every(
      ([key, text]) => found.metadata.annotations?.[key] === text,
    ) &&
    isDeepStrictEqual(
      controllersOf(found),
      ownerReferences.map(({ uid }) => uid),
    )
  );
}

/**
 * Returns the keys of the Secret that the operator has written. Server-side apply removes those
 * that the next write leaves out.
 */
function appliedKeys(secret: KubeObject): readonly string[] {
  return listAt(secret, "metadata", "managedFields")
    .filter((entry) => textAt(entry, "manager") === OPERATOR_NAME)
    .flatMap((entry) => Object.keys(valueAt(entry, "fieldsV1", "f:data") ?? {}))
    .flatMap((field) => (field.startsWith("f:") ? [field.slice(2)] : []));
}

function controllersOf(secret: KubeObject): readonly (string | null)[] {
  return listAt(secret, "metadata", "ownerReferences")
    .filter((owner) => valueAt(owner, "controller") === true)
    .map((owner) => textAt(owner, "uid"));
}

/**
 * Tells whom a Secret belongs to. It is the user's `own` even if it has lost its owner reference,
 * as in a restore of the namespace. It is `leftOver` if it belongs to a deleted RaftUser of the
 * same name, and will soon be garbage-collected.
 */
export function ownerOf(user: RaftUser, secret: KubeObject): "own" | "leftOver" | "foreign" {
  const controllers = controllersOf(secret);
  if (controllers.includes(user.metadata.uid)) {
    return "own";
  }
  if (secret.metadata.annotations?.[USER_ANNOTATION] !== user.metadata.name) {
    return "foreign";
  }
  return controllers.length === 0 ? "own" : "leftOver";
}

/**
 * Returns the credentials generation and start time from the Secret's annotation, or null if that
 * is missing or invalid.
 */
export function recordIn(secret: KubeObject): CredentialsRecord | null {
  const text = secret.metadata.annotations?.[CREDENTIALS_ANNOTATION] ?? "";
  const [, generation, validFrom = ""] = /^(\d{1,10}) ([-\d]{10}T[:\d]{8}Z)$/.exec(text) ?? [];
  return Number.isNaN(Date.parse(validFrom)) ? null : { generation: Number(generation), validFrom };
}
