import type { Screen } from "./terminal.ts";

const ESC = "\u001B[";

/**
 * Redraws lines in place without flicker: each frame is a single write that overwrites each line
 * and clears only its rest. Lines must not be longer than the screen is wide; lines beyond its
 * height are left out.
 */
export class LiveScreen implements Disposable {
  readonly #screen: Screen;
  readonly #cursor: Disposable;
  #drawn = 0;
  #size = "";

  constructor(dependencies: { readonly screen: Screen }) {
    this.#screen = dependencies.screen;
    this.#cursor = this.#screen.hideCursor();
  }

  draw(lines: readonly string[]): void {
    const { columns, rows } = this.#screen;
    // Leave the last row empty, because writing to it makes the terminal scroll.
    const shown = lines.slice(0, Math.max(1, rows - 1));
    const size = `${columns}x${rows}`;
    const isResized = this.#size !== "" && this.#size !== size;
    this.#size = size;
    // After a resize, clear the whole screen, because the position of the old lines is unknown.
    const home = isResized ? `${ESC}2J${ESC}H` : this.#drawn === 0 ? "" : `${ESC}${this.#drawn}A\r`;
    const text = shown.map((line) => `${line}${ESC}K\n`).join("");
    this.#screen.write(`${ESC}?2026h${home}${text}${ESC}J${ESC}?2026l`);
    this.#drawn = shown.length;
  }

  /**
   * Shows the cursor again. What was drawn last stays on the screen, and later output is printed
   * below it.
   */
  [Symbol.dispose](): void {
    this.#cursor[Symbol.dispose]();
  }
}
