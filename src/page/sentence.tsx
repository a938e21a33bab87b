import { useState } from "preact/hooks";
import type { JSX } from "preact";
import { messageParts } from "./commands.ts";

/** Shows a message, with a "Copy" button after each shell command in it. */
export function Sentence({ text }: { readonly text: string }): JSX.Element {
  return (
    <span>
      {messageParts(text).map((part, at) =>
        part.isCommand ? <Command key={at} text={part.text} /> : part.text,
      )}
    </span>
  );
}

function Command({ text }: { readonly text: string }): JSX.Element {
  const [label, setLabel] = useState("Copy");
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text);
      setLabel("Copied");
    } catch {
      // The browser may deny access to the clipboard. The user can still select the command.
      setLabel("Select it to copy");
    }
  };
  return (
    <>
      <code>{text}</code>{" "}
      <button
        type="button"
        class="link"
        aria-label={`${label}: ${text}`}
        onClick={() => void copy()}
      >
        {label}
      </button>
    </>
  );
}
