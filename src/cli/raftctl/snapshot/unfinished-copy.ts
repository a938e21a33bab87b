import { WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import type { SnapshotContent } from "../../../snapshot-files/snapshot.ts";
import { stageWithCopies } from "../../../snapshot-files/unfinished-copies.ts";
import { someNames } from "../../../utils/some-names.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { Refusal } from "../shell/refusal.ts";

/**
 * Checks that none of the keys to restore come from a mirror's unfinished copy, unless the user
 * accepts that.
 *
 * @throws CliError
 */
export function checkCopies(context: CommandContext, unfinished: readonly string[]): void {
  const { flags, spec } = context.command;
  if (unfinished.length === 0 || flags.has("accept-data-loss")) {
    return;
  }
  const what = unfinished.includes(WHOLE_KEYSPACE) ? "the cluster" : someNames(unfinished, 10);
  const why = `a mirror was copying into ${what}, and the backup does not say that the copy was complete, so keys may be missing or outdated. Use a backup of the mirror's source, or a snapshot that was saved while the mirror reported Following`;
  throw spec.options.includes("accept-data-loss")
    ? new Refusal(context, why, { options: { "accept-data-loss": true } })
    : new CliError(
        `${why}. Only snapshot restore --accept-data-loss makes a cluster from this backup`,
        EXIT_CODE.configuration,
      );
}

/** Wraps a snapshot so that reading it fails if a keyspace that `matters` is an unfinished copy. */
export function checkingCopies<S extends SnapshotContent>(
  context: CommandContext,
  snapshot: S,
  matters: (keyspace: string) => boolean,
): S {
  return {
    ...snapshot,
    stageTo: async (stage) => {
      const { notes, unfinished } = await stageWithCopies(snapshot, stage);
      checkCopies(context, unfinished.filter(matters));
      return notes;
    },
  };
}
