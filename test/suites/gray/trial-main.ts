// main.ts starts this program in new namespaces for each trial. Its input and output are JSON.
import { runTrial, type Trial, type TrialFiles } from "./trial.ts";

const [trial, files] = JSON.parse(process.argv[2] ?? "") as [Trial, TrialFiles];
console.log(JSON.stringify(await runTrial(trial, files)));
