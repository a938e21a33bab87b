import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { summarize } from "../../ci/results.ts";
import { Run } from "../../ci/run.ts";
import type { Stage, Step } from "../../ci/table.ts";
import { TOOLS, type Tool } from "../../ci/tools.ts";
import { eventually } from "../../support/eventually.ts";
import { createTestFolder } from "../../support/test-folder.ts";

function step(name: string, command: string, ...needs: Step["needs"]): Step {
  return { name, command, minutes: 1, needs };
}

function stage(...lanes: Stage["lanes"]): Stage {
  return { lanes, isEssential: false };
}

/** Runs real shell commands, with `zsh` standing for a tool that the test defines. */
async function run(stages: readonly Stage[], zsh: Tool = { install: "true" }): Promise<Run> {
  const interrupted = new AbortController();
  const running = new Run({
    tools: { ...TOOLS, zsh },
    isStrict: true,
    print: (line) => (line === "interrupt me" ? interrupted.abort() : undefined),
    signal: interrupted.signal,
  });
  await running.stages(stages);
  return running;
}

/** Leaves out installations that passed, which are only reported if they were slow. */
function failuresOf({ results }: Run): Readonly<Record<string, string | null>> {
  return Object.fromEntries(
    results
      .filter(({ usualMinutes, failure }) => usualMinutes !== null || failure !== null)
      .map(({ name, failure }) => [name, failure]),
  );
}

describe("a run", () => {
  it("goes on after a failure, but not after that of an essential stage", async () => {
    const stages = [stage([step("first", "exit 3")]), stage([step("second", "true")])];
    const essential = stages.map((one) => ({ ...one, isEssential: true }));

    expect(failuresOf(await run(stages))).toEqual({ first: "exit 3", second: null });
    expect(failuresOf(await run(essential))).toEqual({ first: "exit 3" });
  });

  it("installs the tools of every lane before any step starts", async () => {
    const file = join(await createTestFolder("ci-"), "installed");
    const probe = `test -e '${file}'`;
    const lanes = stage([step("looks", probe)], [step("needs", probe, "zsh")]);

    const result = await run([lanes], { probe, install: `sleep 0.2 && touch '${file}'` });

    expect(failuresOf(result)).toEqual({ looks: null, needs: null });
  });

  it.each([
    [{ install: "exit 100" }, "exit 100"],
    [{ probe: "false", install: "true" }, "exit 1"],
    [{ install: "echo SKIPPED: no Go" }, "SKIPPED: no Go"],
  ])("fails if a tool cannot be installed: %o", async (tool, failure) => {
    expect(failuresOf(await run([stage([step("needs", "true", "zsh")])], tool))).toEqual({
      "install zsh": failure,
      needs: "zsh could not be installed",
    });
  });

  it("names what was skipped, and fails for a skip without an accepted reason", async () => {
    const result = await run([
      stage([
        step("scripts", "echo 'SKIPPED a.test.ts > plays (needs Node.js 22)'"),
        step(
          "chart",
          "echo 'SKIPPED b.test.ts > the chart (needs helm) > installs' >&2; echo '== gitops: SKIPPED: no argocd'",
        ),
      ]),
    ]);
    const summary = summarize(result.results, 1);

    expect(failuresOf(result)).toEqual({
      scripts: null,
      chart: "it skipped 2 of the tests that it must run",
    });
    expect(summary).toContain("scripts: SKIPPED a.test.ts > plays (needs Node.js 22)");
    expect(summary.split("\n").at(-1)).toBe("1 passed, 1 failed, 3 skipped");
  });

  it("ends with the names and errors of what failed, however much was printed after them", async () => {
    const command = "echo 'FAILED: a restore'; echo '   after 3 s: no pod'; seq 500; exit 1";
    const { results } = await run([stage([step("scenarios", command)])]);

    expect(summarize(results, 1).split("\n").slice(-5, -2)).toEqual([
      "== what failed in: scenarios",
      "FAILED: a restore",
      "   after 3 s: no pod",
    ]);
  });

  it("kills what a step leaves behind", async () => {
    const result = await run([stage([step("leaves", "sleep 3600 >/dev/null 2>&1 & echo $!")])]);
    const pid = Number(result.results.at(-1)?.tail);

    expect(pid).toBeGreaterThan(0);
    await eventually(() => expect(() => process.kill(pid, 0)).toThrow("ESRCH"));
  });

  it("ends the running step when it is interrupted, and starts no other", async () => {
    const steps = [step("endless", "echo interrupt me; sleep 3600"), step("next", "true")];

    expect(failuresOf(await run([stage(steps)]))).toEqual({ endless: "interrupted" });
  });
});
