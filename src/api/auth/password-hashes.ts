import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { User } from "../../state-machine/kv/auth/auth-state.ts";

const BCRYPT_HASH = /^\$2[aby]\$(\d\d)\$[./A-Za-z0-9]{53}$/;
const COST_MIN = 4;
/** A member checks one password at a time, and a check of this cost takes about a second. */
const COST_MAX = 14;

/**
 * Returns the hash to store for the field `hashedPassword`. Errors do not repeat the value, because
 * it may be a password that was put into the wrong field.
 *
 * @throws RpcError INVALID_ARGUMENT
 */
export function decodeHashedPassword(hashedPassword: string): string {
  const hash = Buffer.from(hashedPassword, "base64").toString();
  const [, cost] = BCRYPT_HASH.exec(hash) ?? [];
  if (cost === undefined) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `hashedPassword must be the base64 encoding of a bcrypt hash that starts with $2a$, $2b$ or $2y$, found another text of ${hashedPassword.length} characters`,
    );
  }
  if (Number(cost) < COST_MIN || Number(cost) > COST_MAX) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `hashedPassword must have a bcrypt cost from ${COST_MIN} to ${COST_MAX}, found ${Number(cost)}`,
    );
  }
  // htpasswd and PHP write 2y for the algorithm that the bcrypt library only knows as 2b.
  return hash.startsWith("$2y") ? `$2b${hash.slice(3)}` : hash;
}

/**
 * Returns the hashes of the passwords with which a user can log in now. A managed user keeps its
 * previous password for a while after a rotation. Null stands for no password, or no such user.
 */
export function validHashes(user: User | undefined): readonly (string | null)[] {
  const hash = user?.hash ?? null;
  const previous = user?.managed?.previous ?? null;
  return previous !== null && Date.now() < previous.untilSeconds * 1000
    ? [hash, previous.hash]
    : [hash];
}

/**
 * Returns an id that tells the passwords of a user apart. It is a part of the hash's random salt,
 * so it reveals nothing about the password.
 */
export function passwordIdOf(hash: string): string {
  return hash.slice(7, 15);
}

/**
 * Returns true if a token may stem from a password whose time after a rotation is over. Such a token
 * must not be extended. Every other change of a password ends the user's tokens at once.
 */
export function isRotatedOut(passwordId: string | null, user: User | undefined): boolean {
  return (
    (user?.managed?.previous ?? null) !== null &&
    !validHashes(user).some((hash) => hash !== null && passwordIdOf(hash) === passwordId)
  );
}
