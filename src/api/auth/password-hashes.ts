import type { User } from "../../state-machine/kv/auth/auth-state.ts";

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
