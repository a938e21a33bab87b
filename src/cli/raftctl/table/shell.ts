import { type CommandRow, forTask } from "./row.ts";

export const SHELL_COMMANDS: readonly CommandRow[] = forTask("Set up your shell", [
  {
    name: "completion",
    usage: "bash|zsh|kubectl",
    arguments: { min: 1, kinds: [["bash", "zsh", "kubectl"]] },
    options: [],
    summary: "print a script that lets the Tab key complete commands",
    details:
      "The scripts for bash and zsh complete commands, options and the names of clusters. kubectl's own completion covers kubectl raft if the program kubectl_complete-raft is on your PATH. npm installs that program, and completion kubectl prints it.",
    examples: {
      "Add this line to ~/.bashrc": "source <(raftctl completion bash)",
      "Add this line to ~/.zshrc": "source <(raftctl completion zsh)",
      "Write the program for kubectl, and then make it executable":
        "raftctl completion kubectl >~/bin/kubectl_complete-raft",
    },
    run: async (context) => (await import("../completion/scripts.ts")).completion(context),
  },
]);
