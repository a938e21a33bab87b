import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { freeAddress } from "../../support/free-port.ts";
import { poll } from "../../support/poll.ts";

export type Labels = Readonly<Record<string, string>>;

export interface Sample {
  readonly metric: Labels;
  /** The time and the value. */
  readonly value: readonly [number, string];
}

export interface Alert {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly state: "pending" | "firing";
}

export interface Target {
  readonly address: string;
  /** Such as those that Kubernetes gives to a pod, which the jobs turn into others. */
  readonly labels: Labels;
}

/** A scrape job without its targets, in Prometheus' own words. */
export type Job = Readonly<Record<string, unknown>> & { readonly job_name: string };

/** A real Prometheus on loopback. All its files are in the folder, which the caller removes. */
export class Prometheus {
  readonly #folder: string;
  readonly #url: string;
  readonly #child: ChildProcess;
  #errors = "";

  private constructor(folder: string, address: string) {
    this.#folder = folder;
    this.#url = `http://${address}`;
    this.#child = spawn(
      "prometheus",
      [
        `--config.file=${join(folder, "prometheus.json")}`,
        `--storage.tsdb.path=${join(folder, "data")}`,
        `--web.listen-address=${address}`,
        "--log.level=warn",
      ],
      { stdio: ["ignore", "ignore", "pipe"] },
    );
    this.#child.stderr?.on("data", (bytes: Buffer) => {
      this.#errors += bytes.toString();
    });
  }

  /** `rules`: the text of each file of rules. */
  static async start(options: {
    readonly folder: string;
    readonly jobs: readonly Job[];
    readonly rules: readonly string[];
  }): Promise<Prometheus> {
    const { folder, jobs, rules } = options;
    const ruleFiles = rules.map((_, index) => join(folder, `rules-${index}.yaml`));
    await Promise.all(ruleFiles.map((file, index) => writeFile(file, rules[index] ?? "")));
    const config = {
      global: { scrape_interval: "2s", scrape_timeout: "2s", evaluation_interval: "1s" },
      rule_files: ruleFiles,
      scrape_configs: jobs.map((job) => ({
        ...job,
        file_sd_configs: [{ files: [targetsFile(folder, job)] }],
      })),
    };
    // YAML contains JSON.
    await writeFile(join(folder, "prometheus.json"), JSON.stringify(config));
    const prometheus = new Prometheus(folder, await freeAddress());
    await poll("Prometheus is ready", async () => {
      if (prometheus.#child.exitCode !== null) {
        throw new Error(`Prometheus ended:\n${prometheus.#errors}`);
      }
      const answer = await fetch(`${prometheus.#url}/-/ready`).catch(() => null);
      return answer?.ok === true;
    });
    return prometheus;
  }

  /** Takes the place of the job's earlier targets. */
  async follow(job: Job, targets: readonly Target[]): Promise<void> {
    const groups = targets.map(({ address, labels }) => ({ targets: [address], labels }));
    await writeFile(targetsFile(this.#folder, job), JSON.stringify(groups));
  }

  async query(expression: string): Promise<readonly Sample[]> {
    const { result } = await this.#get<{ readonly result: readonly Sample[] }>(
      `query?query=${encodeURIComponent(expression)}`,
    );
    return result;
  }

  async alerts(): Promise<readonly Alert[]> {
    return (await this.#get<{ readonly alerts: readonly Alert[] }>("alerts")).alerts;
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode === null) {
      const ended = once(this.#child, "exit");
      this.#child.kill("SIGKILL");
      await ended;
    }
  }

  async #get<Data>(path: string): Promise<Data> {
    const response = await fetch(`${this.#url}/api/v1/${path}`);
    const answer = (await response.json()) as { readonly data?: Data; readonly error?: string };
    if (answer.data === undefined) {
      throw new Error(`Prometheus refuses ${decodeURIComponent(path)}: ${answer.error}`);
    }
    return answer.data;
  }
}

function targetsFile(folder: string, { job_name: name }: Job): string {
  return join(folder, `targets-${name}.json`);
}
