import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

// The scripts know no command. They ask the program at each Tab, so they never become outdated.
// They run it through `eval`, because the user may have typed an alias.

const BASH = `_raftctl() {
  local line="\${COMP_LINE:0:COMP_POINT}" words answer candidate
  # COMP_WORDS is of no use here, because bash also splits it at = and at colons.
  read -ra words <<<"$line"
  [[ $line == *[[:space:]] ]] && words+=("")
  answer=$(eval "\${words[0]}" __complete '"\${words[@]:1}"' 2>/dev/null </dev/null)
  COMPREPLY=()
  while IFS=$'\\t' read -r candidate _; do
    case $candidate in
      :4) compopt +o default 2>/dev/null ;;
      :* | "") ;;
      *) COMPREPLY+=("$candidate") ;;
    esac
  done <<<"$answer"
}
complete -o default -F _raftctl raftctl kubectl-raft`;

const ZSH = `#compdef raftctl kubectl-raft
_raftctl() {
  local -a lines candidates
  local line
  lines=("\${(@f)$(eval "$words[1]" __complete '"\${(@Q)words[2,CURRENT]}"' 2>/dev/null </dev/null)}")
  for line in $lines[1,-2]; do
    candidates+=("\${\${line//:/\\\\:}/$'\\t'/:}")
  done
  [[ $PREFIX == -*=* ]] && compset -P '*='
  if [[ $lines[-1] == :0 ]]; then
    _files
  else
    _describe raftctl candidates
  fi
}
if [[ $funcstack[1] == _raftctl ]]; then
  _raftctl "$@"
else
  (( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
  compdef _raftctl raftctl kubectl-raft
fi`;

const KUBECTL = `#!/bin/sh
exec kubectl raft __complete "$@"`;

const SCRIPTS: ReadonlyMap<string, string> = new Map([
  ["bash", BASH],
  ["zsh", ZSH],
  ["kubectl", KUBECTL],
]);

/** Runs `raftctl completion`. */
export function completion({ command, terminal }: CommandContext): ExitCode {
  const [shell = ""] = command.arguments;
  const script = SCRIPTS.get(shell);
  if (script === undefined) {
    throw usage(
      `the argument must be one of ${[...SCRIPTS.keys()].join(", ")}, found ${JSON.stringify(shell)}`,
    );
  }
  terminal.out(script);
  return EXIT_CODE.ok;
}
