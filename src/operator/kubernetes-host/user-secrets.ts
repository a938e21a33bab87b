import { isDeepStrictEqual } from "node:util";
import { valueAt } from "../../utils/json.ts";
import { CREDENTIALS_ANNOTATION, OPERATOR_NAME, USER_ANNOTATION } from "../crd/names.ts";
import { type RaftUser, secretNameOf } from "../users/raft-user.ts";
import type { FoundSecret, UserSecret } from "../users/user-host.ts";
import type { Manifest } from "./manifests/manifest.ts";
import type { Secret } from "../kube-runtime/kube-types.ts";

interface SecretManifest extends Manifest {
  readonly type: string;
  readonly data: Readonly<Record<string, string>>;
}

export function secretManifest(
  user: RaftUser,
  { recordText, texts }: UserSecret,
  { isOwnerRefused }: { readonly isOwnerRefused: boolean },
): SecretManifest {
  const { apiVersion, kind } = user;
  const { namespace, name, uid } = user.metadata;
  const owner = { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: false };
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: {
      name: secretNameOf(user),
      namespace,
      labels: { "app.kubernetes.io/managed-by": OPERATOR_NAME },
      annotations: { [USER_ANNOTATION]: name, [CREDENTIALS_ANNOTATION]: recordText },
      ownerReferences: isOwnerRefused ? [] : [owner],
    },
    type:
      user.spec.authentication.type === "Password"
        ? "kubernetes.io/basic-auth"
        : "kubernetes.io/tls",
    data: Object.fromEntries(
      Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")]),
    ),
  };
}

export function hasController(secret: Secret): boolean {
  return controllersOf(secret).length > 0;
}

/** Whether writing `wanted` would change nothing. Keys that others have added do not count. */
export function isWritten(wanted: SecretManifest, found: Secret): boolean {
  const { annotations = {}, ownerReferences } = wanted.metadata;
  const data = found.data;
  return (
    data !== undefined &&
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
function appliedKeys(secret: Secret): readonly string[] {
  return (secret.metadata.managedFields ?? [])
    .filter((entry) => entry.manager === OPERATOR_NAME)
    .flatMap((entry) => Object.keys(valueAt(entry.fieldsV1, "f:data") ?? {}))
    .flatMap((field) => (field.startsWith("f:") ? [field.slice(2)] : []));
}

function controllersOf(secret: Secret): readonly string[] {
  return (secret.metadata.ownerReferences ?? [])
    .filter((owner) => owner.controller === true)
    .map((owner) => owner.uid);
}

/**
 * Tells whom a Secret belongs to. It is the user's `own` even if it has lost its owner reference,
 * as in a restore of the namespace. It is `leftOver` if it belongs to a deleted RaftUser of the
 * same name, and will soon be garbage-collected.
 */
export function ownerOf(user: RaftUser, secret: Secret): FoundSecret["owner"] {
  const controllers = controllersOf(secret);
  if (controllers.includes(user.metadata.uid)) {
    return "own";
  }
  if (secret.metadata.annotations?.[USER_ANNOTATION] !== user.metadata.name) {
    return "foreign";
  }
  return controllers.length === 0 ? "own" : "leftOver";
}
