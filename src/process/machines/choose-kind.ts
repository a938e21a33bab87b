import type { StateMachineChoice } from "../options.ts";
import { customKind } from "./custom-machine.ts";
import { KV_KIND } from "./kv-machine.ts";
import type { MachineKind } from "./machine-kind.ts";

export function kindOf(choice: StateMachineChoice): MachineKind {
  return choice.kind === "kv" ? KV_KIND : customKind(choice);
}
