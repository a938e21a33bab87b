import { pathToFileURL } from "node:url";
import { rowStateMachine } from "../../state-machine/rows/row-state-machine.ts";
import type { RowRules } from "../../state-machine/rows/types.ts";
import type {
  CreateStateMachine,
  StateMachine,
  StateMachineCore,
  StateStore,
} from "../../state-machine/types.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import { ConfigurationError } from "../process-outcome.ts";

const METHODS: readonly (keyof StateMachine)[] = [
  "apply",
  "query",
  "createSnapshot",
  "applySnapshot",
];
/** Also needed by a machine with a store of its own, whose index only it knows. */
const INDEX_METHODS: readonly (keyof StateMachine)[] = ["applied", "appliedIndex", "installed"];

/** What Node.js says about a module in TypeScript that it cannot run. */
const TYPESCRIPT_CODES: Readonly<Record<string, string>> = {
  ERR_UNKNOWN_FILE_EXTENSION:
    "this release of Node.js does not run TypeScript: use 22.18 or newer, or compile the module with tsc",
  ERR_UNSUPPORTED_NODE_MODULES_TYPE_STRIPPING:
    "Node.js runs no TypeScript below node_modules: move the module, or compile it with tsc",
  ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX:
    "Node.js only removes types: replace enums, namespaces and parameter properties, or compile the module with tsc",
};

export interface StateMachineDependencies {
  readonly store: StateStore;
  readonly logger?: Logger;
}

export interface StateMachineModule {
  readonly path: string;
  readonly options: Readonly<Record<string, string>>;
}

/**
 * Creates the state machine of the module that `--state-machine` names.
 *
 * @throws ConfigurationError naming what the module lacks.
 */
export async function loadStateMachine(
  choice: StateMachineModule,
  dependencies: StateMachineDependencies,
): Promise<StateMachine> {
  const create = await importStateMachine(choice);
  return await create(dependencies);
}

/**
 * Imports the module without creating its state machine, so that most faults show before there is a
 * store.
 *
 * @throws ConfigurationError naming what the module lacks.
 */
export async function importStateMachine({
  path,
  options,
}: StateMachineModule): Promise<
  (dependencies: StateMachineDependencies) => StateMachine | Promise<StateMachine>
> {
  const module = await importModule(path);
  const create: unknown = Reflect.get(module, "createStateMachine");
  if (typeof create === "function") {
    return async (dependencies) =>
      await createStateMachine(async (...given) => await Reflect.apply(create, undefined, given), {
        ...dependencies,
        options,
        name: path,
      });
  }
  if (!isRowRules(module)) {
    throw new ConfigurationError(
      `the state machine ${path} must export two functions, apply and query, or one, createStateMachine; found ${listExports(module)}`,
    );
  }
  if (Object.keys(options).length > 0) {
    throw new ConfigurationError(
      `--state-machine-option is for modules that export createStateMachine, and ${path} exports apply and query`,
    );
  }
  try {
    const createRows = rowStateMachine(module);
    return (dependencies) => createRows(options, dependencies);
  } catch (error) {
    throw error instanceof RangeError
      ? new ConfigurationError(`the state machine ${path} is invalid: ${error.message}`)
      : error;
  }
}

/**
 * Creates a state machine and fills in the methods that it may lack.
 *
 * @throws ConfigurationError if others are missing.
 */
export async function createStateMachine(
  create: CreateStateMachine<StateMachineCore>,
  dependencies: StateMachineDependencies & {
    readonly options: Readonly<Record<string, string>>;
    /** For messages. */
    readonly name: string;
  },
): Promise<StateMachine> {
  const { options, name, ...given } = dependencies;
  const machine: unknown = await create(options, given);
  if (typeof machine !== "object" || machine === null || missingMethods(machine).length > 0) {
    const found =
      typeof machine === "object" && machine !== null
        ? `one without ${missingMethods(machine).join(", ")}`
        : typeof machine;
    throw new ConfigurationError(
      `createStateMachine of ${name} must return an object with the methods ${METHODS.join(", ")}; found ${found}`,
    );
  }
  return complete(machine, given.store);
}

async function importModule(path: string): Promise<object> {
  try {
    const imported: unknown = await import(pathToFileURL(path).href);
    return typeof imported === "object" && imported !== null ? imported : {};
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "";
    const advice = /\.[cm]?tsx?$/.test(path) ? TYPESCRIPT_CODES[code] : undefined;
    throw new ConfigurationError(
      `cannot load the state machine ${path}: ${advice ?? errorText(error)}`,
      { cause: error },
    );
  }
}

function listExports(module: object): string {
  return Object.keys(module).join(", ") || "none";
}

function isRowRules(module: object): module is RowRules {
  return ["apply", "query"].every((name) => typeof Reflect.get(module, name) === "function");
}

/** The required methods that this state machine lacks. */
function missingMethods(value: object): readonly string[] {
  const needed =
    Reflect.get(value, "keepsOwnStore") === true ? [...METHODS, ...INDEX_METHODS] : METHODS;
  return needed.filter((name) => typeof Reflect.get(value, name) !== "function");
}

/** The methods are added to the object itself, because the others may use its private fields. */
function complete(machine: object, store: StateStore): StateMachine {
  const view = store.view();
  let { appliedIndex } = view;
  view.close();
  const follow = (index: number): void => {
    appliedIndex = index;
  };
  const missing = {
    applied: follow,
    appliedIndex: () => appliedIndex,
    installed: follow,
    close: async () => undefined,
  } satisfies Partial<StateMachine>;
  for (const [name, method] of Object.entries(missing)) {
    if (typeof Reflect.get(machine, name) !== "function") {
      Object.defineProperty(machine, name, { value: method });
    }
  }
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- each method was checked or added
  return machine as StateMachine;
}
