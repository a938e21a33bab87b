/** Finds out whether a promotion would admit other clients than the mirror's source does. */
import { WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { AUTH_MODES } from "../state-machine/kv/commands/auth-change.ts";
import { noteOf } from "./plans.ts";
import type { FoundMirror } from "./requests.ts";

/** A setting of the target that is stricter than at the source. */
export interface StricterSetting {
  /** The field of a RaftCluster that has this setting. */
  readonly field: string;
  readonly atTarget: string;
  /** This is null if the mirror could not find the source's value. */
  readonly atSource: string | null;
}

export function isStricterMode(one: string, other: string): boolean {
  const rank = (mode: string): number => AUTH_MODES.findIndex((known) => known === mode);
  return rank(one) > rank(other);
}

/** Returns true if anybody could use the keys at the target, but needs a login at the source. */
export function isWeakerTarget({ facts }: FoundMirror): boolean {
  const requiresLogin = noteOf(facts)?.requiresLogin === true;
  return requiresLogin && facts.space === WHOLE_KEYSPACE && facts.authMode !== "Require";
}

/**
 * Compares the target's present settings with those that the mirror has last noted of its source.
 * `isFinal` means that the mirror will learn no more, so a source that is not known to require a
 * login counts as open. A tenant is never stricter, because its clients get a new Secret anyway.
 */
export function stricterSettings(
  { facts }: FoundMirror,
  { isFinal }: { readonly isFinal: boolean },
): readonly StricterSetting[] {
  if (facts.space !== WHOLE_KEYSPACE) {
    return [];
  }
  const { sourceAccess = {}, requiresLogin = false } = noteOf(facts) ?? {};
  const { authMode = requiresLogin ? "Require" : null } = sourceAccess;
  const needsLogin =
    authMode === null
      ? isFinal && facts.authMode === "Require"
      : isStricterMode(facts.authMode, authMode);
  const ofTls = [
    ["spec.tls.client.mode", facts.clientTls, sourceAccess.clientTls],
    ["spec.tls.client.certificates", facts.clientCertificates, sourceAccess.clientCertificates],
  ] as const;
  return [
    ...(needsLogin
      ? [{ field: "spec.auth.mode", atTarget: facts.authMode, atSource: authMode }]
      : []),
    ...ofTls.flatMap(([field, atTarget, atSource]) =>
      atTarget === "Require" && atSource !== undefined && atSource !== atTarget
        ? [{ field, atTarget, atSource }]
        : [],
    ),
  ];
}
