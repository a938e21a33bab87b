import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

export const ENTRY_POINTS = ["index", "client/index", "define/index", "testing/index"];
const DECLARED =
  /^(?:export )?(?:declare )?(?:abstract )?(?:class|interface|type|function|const|enum) (\w+)/;
const FORWARDED = /^(?:import|export) (?:type )?\{([^}]*)\} from "(\.[^"]+)\.js"/;

interface Module {
  /** The statements that declare each name. An overloaded function has several. */
  readonly declared: ReadonlyMap<string, readonly string[]>;
  /** The file and the name there, for each name that is imported or exported from another file. */
  readonly forwarded: ReadonlyMap<string, readonly [file: string, name: string]>;
  readonly exported: readonly string[];
}

/**
 * Returns the names that the entry points of a build export, and their declarations without
 * comments, together with those of all types that they mention.
 */
export function publicDeclarations(dist: string): string {
  const found = new Map<string, string>();
  const visit = (file: string, name: string): void => {
    const { declared, forwarded } = readModule(file);
    const [text, origin] = [declared.get(name)?.join("\n"), forwarded.get(name)];
    const key = `${name} in ${relative(dist, file)}`;
    if (origin !== undefined) {
      visit(...origin);
    } else if (text !== undefined && !found.has(key)) {
      found.set(key, text);
      for (const [, path = "", other = ""] of text.matchAll(/import\("(\.[^"]+)\.js"\)\.(\w+)/g)) {
        visit(join(dirname(file), `${path}.d.ts`), other);
      }
      for (const word of new Set(text.match(/\b\w+\b(?![?]?[:(])/g))) {
        visit(file, word);
      }
    }
  };
  const lists = ENTRY_POINTS.map((entry) => {
    const file = join(dist, `${entry}.d.ts`);
    const { exported } = readModule(file);
    for (const name of exported) {
      visit(file, name);
    }
    return [`# ${entry} exports`, ...exported.toSorted(), ""].join("\n");
  });
  const declarations = [...found.keys()].toSorted().map((key) => `# ${key}\n${found.get(key)}\n`);
  return [...lists, ...declarations].join("\n");
}

const modules = new Map<string, Module>();

function readModule(file: string): Module {
  const module = modules.get(file) ?? parseModule(file);
  modules.set(file, module);
  return module;
}

/** The compiler begins each statement, and nothing else but its closing bracket, in column 1. */
function parseModule(file: string): Module {
  const code = readFileSync(file, "utf8").replaceAll(
    /^ *\/\*\*[\s\S]*?\*\/\n|\/\*\*.*?\*\/ ?/gm,
    "",
  );
  const declared = new Map<string, string[]>();
  const forwarded = new Map<string, readonly [string, string]>();
  const exported: string[] = [];
  for (const statement of code.trim().split(/\n(?=[a-z])/)) {
    const [, name] = DECLARED.exec(statement) ?? [];
    const [, list = "", path] = FORWARDED.exec(statement) ?? [];
    const names = name === undefined ? [] : [name];
    if (name !== undefined) {
      declared.set(name, [...(declared.get(name) ?? []), statement]);
    }
    for (const [, there = "", here = there] of list.matchAll(/(?:type )?(\w+)(?: as (\w+))?/g)) {
      forwarded.set(here, [join(dirname(file), `${path}.d.ts`), there]);
      names.push(here);
    }
    exported.push(...(statement.startsWith("export ") ? names : []));
  }
  return { declared, forwarded, exported };
}
