import { EXCEPTIONS, MIXED } from "./model.ts";
import type { Move } from "./move.ts";
import type { Place } from "./place.ts";

function closedFor(...reasons: readonly string[]): (place: Place) => boolean {
  return ({ model }) => reasons.every((reason) => model.closedFor.includes(reason));
}

const OF_PLACES: Readonly<Record<string, (place: Place) => boolean>> = {
  "suspended during a copy": closedFor("suspended", "copy"),
  "suspended and fenced": closedFor("suspended", "fenced"),
  "suspended with foreign keys": closedFor("suspended", "foreign"),
  "a copy into foreign keys": closedFor("foreign", "copy"),
  "half a copy": ({ content }) => content.includes(MIXED),
  "capped without a password": (place) => place.model.cap !== null && place.lacksPassword,
  "capped without a RaftUser": ({ model, resources }) => model.cap !== null && !resources,
  "suspended without a RaftUser": ({ model, resources }) => model.isSuspended && !resources,
  "revoked and suspended": ({ model }) => model.isSuspended && model.revoked.size > 0,
  previousPassword: (place) =>
    [...place.model.passwords].filter((one) => place.accepts(one)).length > 1,
};

const OF_MOVES: Readonly<Record<string, (move: Move) => boolean>> = {
  "a guard with a suspended target": ({ model, target }) =>
    model.hasNewCopy && model.hasOldCopy && target.model.isSuspended,
  "a guard whose target has moved on": ({ model, target }) =>
    model.hasNewCopy && model.hasOldCopy && closedFor("fenced")(target),
  "a planned move": ({ model }) => model.hasNewCopy && model.hasOldCopy && model.isPlanned,
  "a guard that has fenced again": ({ model }) => model.hasFencedAgain,
  "a guard that meets another team": ({ model }) => model.hasNewCopy && model.hasStranger,
  "a copy that meets another team": ({ model }) => model.isCopying && model.hasStranger,
};

const PROGRAMS = [
  "the operator",
  "a member",
  "a mirror",
  "promote",
  "reopen",
  "tenant restore",
  "backup",
  "restore",
];

/** What the fixed seeds must meet, so that a change of the steps cannot make the checks idle. */
export const REQUIRED: readonly string[] = [
  ...new Set([OF_PLACES, OF_MOVES, EXCEPTIONS].flatMap((table) => Object.keys(table))),
  ...PROGRAMS.map((name) => `interrupted ${name}`),
  "a promoted standby",
  "a promotion while the operator is stopped",
  "a restore into a new cluster",
  "a restore that keeps the revision",
  "a resource that is created again",
  "old data while the operator is stopped",
  "a fence that the operator has raised again",
  "a standby with a revoked password",
];

/** Names the situations in which the checks of a settled state have just been made. */
export function situationsOf(places: readonly Place[], moves: Iterable<Move>): readonly string[] {
  const used = places.filter(({ hasUser }) => hasUser);
  return [
    ...Object.entries(OF_PLACES).filter(([, holds]) => used.some(holds)),
    ...Object.entries(OF_MOVES).filter(([, holds]) => [...moves].some(holds)),
  ].map(([name]) => name);
}
