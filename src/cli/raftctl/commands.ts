import { BACKUP_COMMANDS } from "./table/backups.ts";
import { DATA_COMMANDS } from "./table/data.ts";
import { LOCAL_COMMANDS } from "./table/local.ts";
import { MIRROR_COMMANDS } from "./table/mirrors.ts";
import { REPAIR_COMMANDS } from "./table/repair.ts";
import type { CommandRow } from "./table/row.ts";
import { SHELL_COMMANDS } from "./table/shell.ts";
import { STATUS_COMMANDS } from "./table/status.ts";
import { TENANT_COMMANDS } from "./table/tenants.ts";

/** All commands of raftctl, in the order of the help, which begins with the everyday tasks. */
export const COMMANDS: readonly CommandRow[] = [
  ...STATUS_COMMANDS,
  ...DATA_COMMANDS,
  ...LOCAL_COMMANDS,
  ...BACKUP_COMMANDS,
  ...TENANT_COMMANDS,
  ...MIRROR_COMMANDS,
  ...REPAIR_COMMANDS,
  ...SHELL_COMMANDS,
];
