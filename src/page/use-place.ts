import { useEffect, useState } from "preact/hooks";
import { queryOf } from "./ask.ts";

/** What the browser for keys or rows shows. The address holds it after the `#`. */
export interface Place {
  readonly prefix: string;
  /** The revision at which keys are listed, or null for the latest. */
  readonly revision: string | null;
  /** True if deleted keys are listed instead of the existing ones. */
  readonly isDeleted: boolean;
  /** The first key of the page, or null on the first page. */
  readonly start: string | null;
  /** The starts of the pages before this one. They are kept in the browser's history only. */
  readonly trail: readonly (string | null)[];
  readonly key: string | null;
  /** The revision at which the key's value is shown, if it is not that of the list. */
  readonly at: string | null;
}

export interface Navigation {
  readonly place: Place;
  /** Changes the place, and adds a step to the browser's history. */
  readonly go: (change: Partial<Place>, focus?: Navigation["focus"]) => void;
  /**
   * The part that should take the focus as soon as it is shown, because of the user's last step.
   * A key means that key's button in the list.
   */
  readonly focus: "value" | "list" | { readonly key: string } | null;
}

/** A new search leaves the page and the selected key. */
export const UNSELECTED = { start: null, trail: [], key: null, at: null } as const;

export function usePlace(): Navigation {
  const [state, setState] = useState<Omit<Navigation, "go">>({ place: readPlace(), focus: null });
  useEffect(() => {
    const moved = (): void => setState({ place: readPlace(), focus: null });
    addEventListener("popstate", moved);
    return () => removeEventListener("popstate", moved);
  }, []);
  const go: Navigation["go"] = (change, focus = null) => {
    const place = { ...readPlace(), ...change };
    const { prefix, revision, isDeleted, start, trail, key, at } = place;
    const deleted = isDeleted ? "true" : null;
    const query = queryOf({ prefix: prefix || null, revision, deleted, start, key, at });
    // Slashes need no escaping here, and most keys have many.
    const hash = query === "" ? "" : `#${query.replaceAll("%2F", "/")}`;
    history[hash === location.hash ? "replaceState" : "pushState"](
      trail,
      "",
      `${location.pathname}${hash}`,
    );
    setState({ place, focus });
  };
  return { ...state, go };
}

function readPlace(): Place {
  const fields = new URLSearchParams(location.hash.slice(1));
  const trail: Place["trail"] | null = history.state;
  return {
    prefix: fields.get("prefix") ?? "",
    revision: fields.get("revision") || null,
    isDeleted: fields.has("deleted"),
    start: fields.get("start"),
    trail: trail ?? [],
    key: fields.get("key"),
    at: fields.get("at") || null,
  };
}
