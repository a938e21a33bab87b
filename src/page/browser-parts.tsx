/** The parts that the browsers for keys and for rows share. */
import { useEffect, useRef } from "preact/hooks";
import type { ComponentChildren, JSX } from "preact";
import { type Navigation, type Place, UNSELECTED } from "./use-place.ts";

/** Its fields show the place again whenever that changes, for example by going back. */
export function SearchForm({
  navigation: { place, go },
  noun,
}: {
  readonly navigation: Navigation;
  readonly noun: "keys" | "rows";
}): JSX.Element {
  const form = useRef<HTMLFormElement>(null);
  const { prefix, revision, isDeleted } = place;
  useEffect(() => form.current?.reset(), [prefix, revision, isDeleted]);
  const search = (): void => {
    const fields = new FormData(form.current ?? undefined);
    const textOf = (name: string): string => {
      const value = fields.get(name);
      return typeof value === "string" ? value : "";
    };
    const wanted = { prefix: textOf("prefix"), revision: textOf("revision") || null };
    go({ ...wanted, isDeleted: fields.has("deleted"), ...UNSELECTED });
  };
  return (
    <form
      ref={form}
      onSubmit={(event) => {
        event.preventDefault();
        search();
      }}
    >
      <label>
        Begin with
        <input
          type="text"
          name="prefix"
          defaultValue={prefix}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
        />
      </label>
      {noun === "keys" && (
        <>
          <label>
            At revision
            <input
              type="text"
              name="revision"
              inputMode="numeric"
              pattern="[0-9]{1,15}"
              title="a whole number"
              placeholder="latest"
              defaultValue={revision ?? ""}
              autocomplete="off"
            />
          </label>
          <label class="choice">
            <input type="checkbox" name="deleted" defaultChecked={isDeleted} />
            Deleted keys
          </label>
        </>
      )}
      <button type="submit">Show {noun}</button>
    </form>
  );
}

/** One page of a list. It must be created anew for each page, so that it opens at its top. */
export function ListPage({
  navigation: { place, go, focus },
  noun,
  next,
  children,
}: {
  readonly navigation: Navigation;
  readonly noun: "keys" | "rows";
  /** The key at which the next page starts, or null if there is none. */
  readonly next: string | null;
  readonly children: ComponentChildren;
}): JSX.Element {
  const list = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (focus !== null && focus !== "value") {
      // The button with the focus has gone. A key's own button takes it over if it is listed.
      const buttons = [...(list.current?.querySelectorAll("button") ?? [])];
      const own = buttons.find(({ dataset }) => focus !== "list" && dataset["key"] === focus.key);
      (own ?? list.current)?.focus();
    }
  }, [focus]);
  const { start, trail } = place;
  const turn = (label: string, page: Pick<Place, "start" | "trail">): JSX.Element => (
    <button type="button" onClick={() => go(page, "list")}>
      {label} {noun}
    </button>
  );
  return (
    <div ref={list} class="list" tabIndex={-1}>
      {children}
      <p class="buttons">
        {start !== null && turn("First", { start: null, trail: [] })}
        {trail.length > 0 &&
          turn("Previous", { start: trail.at(-1) ?? null, trail: trail.slice(0, -1) })}
        {next !== null && turn("More", { start: next, trail: [...trail, start] })}
      </p>
    </div>
  );
}

/** Selects a key. `at` is the revision at which its value is shown. */
export function KeyButton({
  navigation: { place, go },
  item: { id, name },
  at = null,
}: {
  readonly navigation: Navigation;
  readonly item: { readonly id: string | null; readonly name: string };
  readonly at?: string | null;
}): JSX.Element {
  return id === null ? (
    <span class="text">{name}</span>
  ) : (
    <button
      type="button"
      class="text link"
      data-key={id}
      aria-current={id === place.key}
      onClick={() => go({ key: id, at }, "value")}
    >
      {name}
    </button>
  );
}

/** Shows the selected key. `isLoaded` is true once its value, or the reason for none, is shown. */
export function Detail({
  navigation,
  name,
  isLoaded,
  children,
}: {
  readonly navigation: Navigation;
  readonly name: string;
  readonly isLoaded: boolean;
  readonly children: ComponentChildren;
}): JSX.Element {
  const { place, go, focus } = navigation;
  const article = useRef<HTMLElement>(null);
  // On a narrow screen, the details are below the list.
  useEffect(() => article.current?.scrollIntoView({ block: "nearest" }), []);
  useEffect(() => {
    if (focus === "value" && isLoaded) {
      (article.current?.querySelector("pre") ?? article.current)?.focus();
    }
  }, [focus, isLoaded, place]);
  return (
    <article ref={article} aria-labelledby="selected" tabIndex={-1}>
      <div class="title">
        <h3 id="selected" class="text">
          {name}
        </h3>
        <button
          type="button"
          class="link"
          onClick={() => go({ key: null, at: null }, { key: place.key ?? "" })}
        >
          Close
        </button>
      </div>
      {children}
    </article>
  );
}

/** The value must be focusable, so that it can be scrolled with the keyboard. */
export function ValueText({ text }: { readonly text: string }): JSX.Element {
  return (
    <pre tabIndex={0} role="region" aria-label="Value">
      {text}
    </pre>
  );
}
