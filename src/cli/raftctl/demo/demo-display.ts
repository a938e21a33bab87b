import type { ClusterView } from "../status/cluster-view.ts";
import { LiveScreen } from "../shell/live-screen.ts";
import { drawMembers, fit } from "../status/member-table.ts";
import type { Screen } from "../shell/terminal.ts";

export interface DemoStep {
  readonly title: string;
  readonly state: "waiting" | "running" | "done" | "failed";
  readonly seconds: number | null;
  /** The text that describes how this step of the demo ended. */
  readonly outcome: string;
}

export interface DemoFigures {
  readonly acknowledged: number;
  readonly perSecond: number;
  readonly longestPauseMs: number;
}

/** Everything that `raftctl demo` shows at a given moment. */
export interface DemoPicture {
  readonly seconds: number;
  readonly steps: readonly DemoStep[];
  /** The state of the members, or null before the cluster exists. */
  readonly view: ClusterView | null;
  readonly notes: ReadonlyMap<string, string>;
  readonly figures: DemoFigures;
}

export interface DemoDisplay extends Disposable {
  /** Shows the current state. */
  show(picture: DemoPicture): void;
  /** Reports that a step of the demo has begun or ended. */
  step(step: DemoStep): void;
  /** Adds a line about an event to the demo's log. */
  event(text: string): void;
}

const MARKS: Readonly<Record<DemoStep["state"], string>> = {
  waiting: "[ ]",
  running: "[>]",
  done: "[x]",
  failed: "[!]",
};
const LOG_LINES_MAX = 50;
/** The interval at which the write statistics are printed when the output is not a terminal. */
const FIGURES_EVERY_S = 5;

/** Returns the lines of the demo's whole screen, with as many log lines as fit. */
export function drawDemo(
  picture: DemoPicture,
  log: readonly string[],
  size: Pick<Screen, "columns" | "rows" | "colour">,
): readonly string[] {
  const columns = size.columns - 1;
  const { view, notes } = picture;
  const table =
    view === null ? [] : drawMembers(view.members, { columns, colour: size.colour, notes });
  const head = [
    `A Raft cluster on this machine, ${Math.floor(picture.seconds)} s`,
    ...picture.steps.map(drawStep),
    "",
  ].map((line) => fit(line, columns));
  const foot = ["", fit(drawFigures(picture.figures), columns)];
  const logRows = size.rows - 2 - head.length - table.length - foot.length;
  const shown = logRows < 1 ? [] : log.slice(-logRows).map((line) => fit(line, columns));
  return [...head, ...table, ...foot, ...(shown.length === 0 ? [] : ["", ...shown])];
}

export function drawStep({ title, state, seconds, outcome }: DemoStep): string {
  const took = seconds === null ? "" : `  ${seconds.toFixed(1)} s`;
  return `${MARKS[state]} ${title}${took}${outcome === "" ? "" : `  ${outcome}`}`;
}

export function drawFigures({ acknowledged, perSecond, longestPauseMs }: DemoFigures): string {
  return `writes acknowledged ${acknowledged}, ${Math.round(perSecond)} a second, longest gap ${Math.round(longestPauseMs)} ms`;
}

/** Redraws the screen in place. */
export class LiveDemoDisplay implements DemoDisplay {
  readonly #screen: Screen;
  readonly #live: LiveScreen;
  readonly #startMs = performance.now();
  #log: readonly string[] = [];

  constructor(dependencies: { readonly screen: Screen }) {
    this.#screen = dependencies.screen;
    this.#live = new LiveScreen(dependencies);
  }

  show(picture: DemoPicture): void {
    this.#live.draw(drawDemo(picture, this.#log, this.#screen));
  }

  step(): void {
    // Nothing to do: the demo's step appears when the screen is next redrawn.
  }

  event(text: string): void {
    const seconds = ((performance.now() - this.#startMs) / 1000).toFixed(1).padStart(5);
    this.#log = [...this.#log, `${seconds}  ${text}`].slice(-LOG_LINES_MAX);
  }

  [Symbol.dispose](): void {
    this.#live[Symbol.dispose]();
  }
}

/** Prints a line for each event, for a file or a pipe. */
export class LinesDemoDisplay implements DemoDisplay {
  readonly #print: (line: string) => void;
  #figuresAtS = 0;

  constructor(dependencies: { readonly print: (line: string) => void }) {
    this.#print = dependencies.print;
  }

  show({ seconds, figures }: DemoPicture): void {
    if (figures.acknowledged > 0 && seconds >= this.#figuresAtS) {
      this.#figuresAtS = seconds + FIGURES_EVERY_S;
      this.#print(`     ${drawFigures(figures)}`);
    }
  }

  step(step: DemoStep): void {
    this.#print(drawStep(step));
  }

  event(text: string): void {
    this.#print(`     ${fit(text, null)}`);
  }

  [Symbol.dispose](): void {
    this.#figuresAtS = Infinity;
  }
}
