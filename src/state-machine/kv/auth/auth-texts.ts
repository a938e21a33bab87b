import type { ProposalRefusal } from "../../types.ts";

/**
 * These refusals have exactly etcd's messages and codes (rpctypes), because etcd's clients compare
 * them, and log in again after some of them.
 */
export const ROOT_USER_MISSING: ProposalRefusal = failed("root user does not exist");
export const ROOT_ROLE_MISSING: ProposalRefusal = failed("root user does not have root role");
export const USER_EXISTS: ProposalRefusal = failed("user name already exists");
export const USER_NOT_FOUND: ProposalRefusal = failed("user name not found");
export const ROLE_EXISTS: ProposalRefusal = failed("role name already exists");
export const ROLE_NOT_FOUND: ProposalRefusal = failed("role name not found");
export const ROLE_NOT_GRANTED: ProposalRefusal = failed("role is not granted to the user");
export const PERMISSION_NOT_GRANTED: ProposalRefusal = failed(
  "permission is not granted to the role",
);
export const AUTH_NOT_ENABLED: ProposalRefusal = failed("authentication is not enabled");
export const USER_EMPTY: ProposalRefusal = invalid("user name is empty");
export const ROLE_EMPTY: ProposalRefusal = invalid("role name is empty");
export const AUTH_FAILED: ProposalRefusal = invalid(
  "authentication failed, invalid user ID or password",
);
export const PERMISSION_NOT_GIVEN: ProposalRefusal = invalid("permission not given");
export const INVALID_MANAGEMENT: ProposalRefusal = invalid("invalid auth management");
export const OLD_REVISION: ProposalRefusal = invalid("revision of auth store is old");
export const INVALID_TOKEN: ProposalRefusal = {
  code: "UNAUTHENTICATED",
  message: "etcdserver: invalid auth token",
};
export const PERMISSION_DENIED: ProposalRefusal = {
  code: "PERMISSION_DENIED",
  message: "etcdserver: permission denied",
};
/**
 * The error for a client whose certificate was revoked. Unlike the errors above, its
 * message does not exist in etcd.
 */
export const CERTIFICATE_REVOKED: ProposalRefusal = {
  code: "UNAUTHENTICATED",
  message: "etcdserver: the client's certificate has been revoked",
};
/** Explains a rule that etcd does not have, for the error, the log and the restore. */
export const ROOT_PASSWORD_ADVICE =
  "a client certificate cannot log in a user that has both the role root and a password. Log in with the password, or delete the user, add it again with etcdctl user add NAME --no-password and grant its roles again. The user named root can only be deleted while authentication is off";
export const PASSWORD_NEEDED: ProposalRefusal = {
  code: "UNAUTHENTICATED",
  message: `etcdserver: ${ROOT_PASSWORD_ADVICE}`,
};

function failed(text: string): ProposalRefusal {
  return { code: "FAILED_PRECONDITION", message: `etcdserver: ${text}` };
}

function invalid(text: string): ProposalRefusal {
  return { code: "INVALID_ARGUMENT", message: `etcdserver: ${text}` };
}
