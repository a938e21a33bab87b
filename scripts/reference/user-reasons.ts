import type { UserVerdict } from "../../src/operator/users/judge-user.ts";
import type { ReasonTexts } from "./reason-text.ts";

export const USER_REASONS: ReasonTexts<UserVerdict["reason"]> = {
  Ready: [
    "The user exists, and its credentials are in the Secret. The message also says if `spec.auth.maxLimits` of the cluster has lowered one of its limits, and if a mirror or an unfinished restore has closed its tenant.",
  ],
  Waiting: "wait",
  ClusterNotFound: [
    "The cluster does not exist, or is being deleted.",
    "Create the cluster. If `spec.clusterName` or `spec.clusterNamespace` is wrong, create the `RaftUser` again.",
  ],
  ClusterUnavailable: [
    "The operator cannot reach a leader of the cluster.",
    "See the cluster's condition [`Available`](#available).",
  ],
  ClusterPaused: [
    "The cluster is paused, so its users are not created, changed or deleted.",
    "Set `spec.paused` of the cluster to false.",
  ],
  ClusterClosed: [
    "A mirror has [closed](#closed) the cluster. The user is created, changed or deleted when it opens, but a standby already creates its Secret. This only happens with a mirror of a whole `RaftCluster`, which copies the users too, and not during a migration from etcd.",
  ],
  Suspended: [
    "The cluster's owner has [suspended the tenant](../using/tenants.md#suspend-a-tenant). Its keys and its Secret are kept.",
    "Ask the owner to remove `suspend` from its entry in `spec.auth.tenants`.",
  ],
  TenantClosed: [
    "The keys may be those of another tenant with this name, because [its namespace was created again](../using/tenants.md#a-namespace-that-is-created-again), or a restore in place has brought them back.",
    "Ask the cluster's owner to keep or discard those keys with the command in the message.",
  ],
  PasswordOutdated: [
    "The cluster was a standby, and the Secret in `spec.authentication.passwordSecretName` has a password that the primary may have revoked. The password that the mirror has copied stays in force.",
    "Put the primary's last password, or a new one, into that Secret.",
  ],
  NotAllowed: [
    "The `RaftUser` is outside the cluster's namespace, and either it is not a tenant or its namespace is not admitted. The operator also reports this if it cannot read the namespace's labels.",
    "Use `spec.access: Tenant`, and label the namespace so that `spec.auth.namespaceSelector` of the cluster selects it.",
  ],
  TooManyRetained: [
    "The number of this namespace's deleted tenants whose data is still stored has reached `spec.auth.maxRetained` of the cluster.",
    "[Take over or delete that data, or raise the limit](../using/tenants.md#too-many-retained-tenants).",
  ],
  UsersNotRequired: [
    "The user is a tenant, but the cluster does not require authentication. A new tenant gets no credentials until it does. An existing tenant keeps its credentials, and the mode `Allow` still [protects its keys](../using/users.md#anonymous-clients-beside-tenants).",
    "Set `spec.auth.mode: Require` in the cluster.",
  ],
  NoCertificates: [
    "The user needs a client certificate, but the cluster has neither authentication nor `spec.auth`, or has no TLS for clients.",
    "Set `spec.auth` and `spec.tls` in the cluster.",
  ],
  NoPassword: [
    "The Secret in `spec.authentication.passwordSecretName` is missing, or has no valid password.",
    "Give that Secret the key `password`, with 1 to 72 bytes.",
  ],
  NameTaken: [
    "A client has already created a user with this name through etcd's API.",
    "Delete that user with `etcdctl user delete`, or give the `RaftUser` another name.",
  ],
  SecretTaken: [
    "A Secret with the chosen name exists and belongs to something else.",
    "Choose another name in `spec.secret.name`. Do not delete the Secret, because it may hold a cluster's CA or admin token.",
  ],
  NotSupported: [
    "The cluster has [members that are too old](#memberstooold) for `RaftUser`, or it runs a custom state machine, whose users have only a name and a certificate.",
    "Upgrade the members, or change the RaftUser as the message says.",
  ],
  Refused: [
    "The Kubernetes API server or the cluster's leader has refused a request of the operator. If it was the request to [fence a moved tenant again](../operating/migration.md#if-the-old-cluster-is-restored), the user cannot log in.",
    "Correct the cause that the message quotes, such as a missing permission or a quota.",
  ],
};
