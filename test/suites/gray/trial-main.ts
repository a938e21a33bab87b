// main.ts starts this program in new namespaces for each trial. Its input and output are JSON.
import { runTrial, type Trial, type TrialFiles } from "./trial.ts";

// The first process of a namespace ignores every signal for which it has no handler.
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.on(signal, () => process.exit(1));
}

const [trial, files] = JSON.parse(process.argv[2] ?? "") as [Trial, TrialFiles];
console.log(JSON.stringify(await runTrial(trial, files)));
