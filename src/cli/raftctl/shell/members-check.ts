import { whyNotRunMembers } from "../../../process/platform-check.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "./cli-error.ts";

/** @throws CliError if RocksDB is missing, so that no cluster is created that cannot start. */
export async function checkMembersCanRun(): Promise<void> {
  const reason = await whyNotRunMembers();
  if (reason !== null) {
    throw new CliError(reason, EXIT_CODE.configuration);
  }
}
