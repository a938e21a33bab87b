/** A command that knows that its result may be wrong refuses, and prints how to insist. */
import { withoutSecrets } from "../../../backup/buckets/without-secrets.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "./cli-error.ts";
import type { CommandContext } from "./context.ts";
import { quoteWord } from "./invocation.ts";
import type { OptionName } from "./options.ts";

type Caller = Pick<CommandContext, "invocation" | "command">;

/** How a suggested command differs from the present one. */
interface Amendment {
  /** The options to add or replace. True stands for an option without a value. */
  readonly options?: Readonly<Partial<Record<OptionName, string | true>>>;
  /** Replaces all arguments. */
  readonly arguments?: readonly string[];
}

/** The error of a command that changes nothing unless it is amended. */
export class Refusal extends CliError {
  constructor(context: Caller, why: string, amendment: Amendment) {
    super(
      `nothing was changed: ${why}\nif you mean it, ${runAmended(context, amendment)}`,
      EXIT_CODE.configuration,
    );
  }
}

/**
 * Returns the words that tell the user to run the present command with an amendment. They end with
 * the complete command line. That line has no password, because messages end up in logs.
 */
export function runAmended({ invocation, command }: Caller, amendment: Amendment): string {
  const options = new Map<string, string | true>([
    ...command.values,
    ...[...command.flags].map((flag) => [flag, true] as const),
    ...Object.entries(amendment.options ?? {}),
  ]);
  const login = command.values.get("login") ?? "";
  const hasPassword = options.delete("password") || login.includes(":");
  if (login !== "") {
    options.set("login", login.replace(/:.*/s, ""));
  }
  const optionWords = [...options].map(([name, value]) =>
    value === true ? `--${name}` : `--${name}${value.startsWith("-") ? "=" : " "}${shown(value)}`,
  );
  const given = amendment.arguments ?? command.arguments;
  const words = given.some((word) => /^-./s.test(word))
    ? [...optionWords, "--", ...given.map(shown)]
    : [...given.map(shown), ...optionWords];
  const proviso = hasPassword ? "put the password into ETCDCTL_PASSWORD and " : "";
  return `${proviso}run: ${[invocation, command.name, ...words].join(" ")}`;
}

function shown(word: string): string {
  return quoteWord(/^https?:\/\//i.test(word) ? withoutSecrets(word) : word);
}
