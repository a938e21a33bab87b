import { pathToFileURL } from "node:url";
import { describeUnlisted, unlistedIndexesOf } from "../../state-machine/rows/index-spec.ts";
import { installLastingGlobals } from "../../state-machine/rows/lasting-globals.ts";
import { rowMachineWith } from "../../state-machine/rows/row-state-machine.ts";
import type { StampedRowRules } from "../../state-machine/rows/types.ts";
import type {
  CreateStateMachine,
  StateMachine,
  StateMachineCore,
  StateStore,
} from "../../state-machine/types.ts";
import type { Logger } from "../../utils/logger.ts";
import { valueAt } from "../../utils/json.ts";
import { errorText } from "../../utils/thrown.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { copyForTrials } from "./trial-copy.ts";

const METHODS: readonly (keyof StateMachine)[] = [
  "apply",
  "query",
  "createSnapshot",
  "applySnapshot",
];
/**
 * The additional methods that a state machine with its own store must have, because only the state
 * machine knows its applied index.
 */
const INDEX_METHODS: readonly (keyof StateMachine)[] = ["applied", "appliedIndex", "installed"];

/**
 * Advice for the user, by the code of the error that Node.js throws if it cannot run a TypeScript
 * module.
 */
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
 * Imports a state machine's module and returns a function that creates the state machine. This
 * reveals most mistakes in the module before a store is opened.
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
  // The default export of a module that was compiled to CommonJS is wrapped twice.
  const exported: unknown = Reflect.get(module, "default");
  const rules = [module, exported, valueAt(exported, "default")].find(isRowRules);
  if (rules === undefined) {
    throw new ConfigurationError(
      `the state machine ${path} must export two functions, apply and query, or one, createStateMachine, or the result of defineStateMachine as its default; found ${listExports(module)}`,
    );
  }
  if (Object.keys(options).length > 0) {
    throw new ConfigurationError(
      `--state-machine-option is for modules that export createStateMachine, and ${path} exports apply and query`,
    );
  }
  // A process has only this module, so an index that its definition lacks was forgotten.
  const unlisted = unlistedIndexesOf(rules);
  if (unlisted.length > 0) {
    throw new ConfigurationError(
      `the state machine ${path} is invalid: ${describeUnlisted(unlisted)}`,
    );
  }
  const copy = rules.trialRuns === false ? null : await copyForTrials(path);
  try {
    const createRows = rowMachineWith(rules, { forTrials: copy?.rules ?? rules });
    return (dependencies) => {
      if (copy?.warning !== undefined) {
        dependencies.logger?.warn(copy.warning);
      }
      return createRows(options, dependencies);
    };
  } catch (error) {
    throw error instanceof RangeError
      ? new ConfigurationError(`the state machine ${path} is invalid: ${error.message}`)
      : error;
  }
}

/**
 * Creates a state machine and adds defaults for the optional methods that it lacks.
 *
 * @throws ConfigurationError if required methods are missing.
 */
export async function createStateMachine(
  create: CreateStateMachine<StateMachineCore>,
  dependencies: StateMachineDependencies & {
    readonly options: Readonly<Record<string, string>>;
    /** The name of the state machine in error messages. */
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
  installLastingGlobals();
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

function isRowRules(module: unknown): module is StampedRowRules {
  return (
    typeof module === "object" &&
    module !== null &&
    ["apply", "query"].every((name) => typeof Reflect.get(module, name) === "function")
  );
}

/** The required methods that this state machine lacks. */
function missingMethods(value: object): readonly string[] {
  const needed =
    Reflect.get(value, "keepsOwnStore") === true ? [...METHODS, ...INDEX_METHODS] : METHODS;
  return needed.filter((name) => typeof Reflect.get(value, name) !== "function");
}

/**
 * Adds defaults for the optional methods that a state machine lacks. They are added to the object
 * itself and not to a wrapper, because its own methods may use private fields.
 */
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
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- all methods are there now
  return machine as StateMachine;
}
