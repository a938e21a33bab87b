import { isRecord, isTextMap } from "../../utils/json.ts";
import { HostError } from "../crd/host-error.ts";
import type { k8s } from "./client-node.ts";

/**
 * The JSON form of a model of the client library: dates are strings, and the field that it calls
 * `_from` has its real name.
 */
export type Json<Model> = unknown extends Model
  ? unknown
  : Model extends Date
    ? string
    : Model extends readonly (infer Item)[]
      ? readonly Json<Item>[]
      : Model extends object
        ? {
            readonly [Field in keyof Model as Field extends "_from" ? "from" : Field]: Json<
              Model[Field]
            >;
          }
        : Model;

/**
 * Identifies a kind of Kubernetes object, with everything that is needed to build its REST path.
 */
export interface ResourceKind<Stored extends KubeObject = KubeObject> {
  /** It is never set, and only gives the objects of this kind their type. */
  readonly stored?: Stored;
  /** The API group, which is empty for the core group. */
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly kind: string;
}

export interface ObjectRef<Stored extends KubeObject = KubeObject> {
  readonly kind: ResourceKind<Stored>;
  /** Null for a cluster-scoped object, which has no namespace. */
  readonly namespace: string | null;
  readonly name: string;
}

export interface KubeMetadata extends Json<k8s.V1ObjectMeta> {
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
}

/**
 * An object as the API server sent it: plain JSON with all fields. The generated classes of the
 * client library would drop unknown fields, so they are not used.
 */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: KubeMetadata;
  readonly [field: string]: unknown;
}

/**
 * The fields that a Kubernetes object must have at least, to be sent to the API server in a create
 * or apply request.
 */
export interface WritableObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

function isOptional(value: unknown, type: "string" | "number"): boolean {
  return value === undefined || typeof value === type;
}

function isMetadata(value: unknown): value is KubeMetadata {
  return (
    isRecord(value) &&
    typeof value["name"] === "string" &&
    typeof value["uid"] === "string" &&
    typeof value["resourceVersion"] === "string" &&
    isOptional(value["namespace"], "string") &&
    isOptional(value["generation"], "number") &&
    isOptional(value["creationTimestamp"], "string") &&
    isOptional(value["deletionTimestamp"], "string") &&
    (value["finalizers"] === undefined || Array.isArray(value["finalizers"])) &&
    (value["labels"] === undefined || isTextMap(value["labels"])) &&
    (value["annotations"] === undefined || isTextMap(value["annotations"]))
  );
}

export function isKubeObject(value: unknown): value is KubeObject {
  return (
    isRecord(value) &&
    typeof value["apiVersion"] === "string" &&
    typeof value["kind"] === "string" &&
    isMetadata(value["metadata"])
  );
}

/** Only the head is checked, because the API server has validated the rest. */
export function isOfKind<Stored extends KubeObject>(
  value: unknown,
  _kind: ResourceKind<Stored>,
): value is Stored {
  return isKubeObject(value);
}

interface Condition {
  readonly type: string;
  readonly status: string;
}

interface WithConditions<Own extends Condition> {
  readonly status?: { readonly conditions?: readonly Own[] };
}

/** The condition of this type in the object's status; undefined if it has none. */
export function conditionOf<Own extends Condition>(
  { status }: WithConditions<Own>,
  type: string,
): Own | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}

/** Returns the object's condition of this type if its status is True, and undefined otherwise. */
export function trueConditionOf<Own extends Condition>(
  object: WithConditions<Own>,
  type: string,
): Own | undefined {
  const condition = conditionOf(object, type);
  return condition?.status === "True" ? condition : undefined;
}

/** Returns the `apiVersion` of a kind, such as `apps/v1`, or `v1` in the core group. */
export function apiVersionOf(kind: ResourceKind): string {
  return kind.group === "" ? kind.version : `${kind.group}/${kind.version}`;
}

/** Returns the name that kubectl and RBAC use for a kind, such as `statefulsets.apps`. */
export function qualifiedName(kind: ResourceKind): string {
  return kind.group === "" ? kind.plural : `${kind.plural}.${kind.group}`;
}

/** The path of the collection in one namespace, or in all of them if it is null. */
export function collectionPath(kind: ResourceKind, namespace: string | null): string {
  const root = kind.group === "" ? `/api/${kind.version}` : `/apis/${kind.group}/${kind.version}`;
  return namespace === null
    ? `${root}/${kind.plural}`
    : `${root}/namespaces/${encodeURIComponent(namespace)}/${kind.plural}`;
}

export function objectPath(ref: ObjectRef): string {
  return `${collectionPath(ref.kind, ref.namespace)}/${encodeURIComponent(ref.name)}`;
}

/** Describes an object for messages, such as `statefulsets.apps default/demo`. */
export function describeRef(ref: ObjectRef): string {
  const scope = ref.namespace === null ? "" : `${ref.namespace}/`;
  return `${qualifiedName(ref.kind)} ${scope}${ref.name}`;
}

/**
 * Gives a custom resource its type. The API server has already validated it and filled in defaults.
 *
 * @throws HostError INVALID if a field is missing, because the installed CRD is not the one that
 * this operator knows.
 */
export function toResource<Resource extends KubeObject>(
  object: KubeObject,
  kind: string,
  isComplete: (object: KubeObject) => object is Resource,
): Resource {
  const { namespace = "", name } = object.metadata;
  if (!isComplete(object)) {
    throw new HostError(
      `${kind} ${namespace}/${name} is incomplete: apply the CRD that came with this operator`,
      { code: "INVALID", what: "spec" },
    );
  }
  return object;
}
