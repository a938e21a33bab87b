import type { Message } from "../../../../src/raft/index.ts";
import type { ApplyOperations, PersistOperations } from "../../../../src/storage/types.ts";
import type { Life } from "../node.ts";

/** A client was told that its command is applied. */
export interface ProposalAnswered {
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

/**
 * The events that a check can observe. Each method is called at the moment that its name says,
 * before the event has any effect.
 */
export interface Check {
  /** A node has been made over its store and will run. */
  started?(life: Life): void;
  crashed?(life: Life): void;
  /** Something was done in the process, and everything that follows from it at once. */
  stepped?(life: Life): void;
  /** The message was given to the network, which may still lose it. */
  sending?(life: Life, message: Message): void;
  /** Comes in from the network. */
  receiving?(life: Life, message: Message): void;
  /** The store is asked to write. */
  persisting?(life: Life, operations: PersistOperations): void;
  /** It has written; durable where the operations say so. */
  persisted?(life: Life, operations: PersistOperations): void;
  applying?(life: Life, operations: ApplyOperations): void;
  applied?(life: Life, operations: ApplyOperations): void;
  answered?(life: Life, answer: ProposalAnswered): void;
  /** A client's linearizable read begins. The object stands for this one read. */
  reading?(life: Life, read: object): void;
  hasRead?(life: Life, read: object, index: number): void;
}

type Hook = keyof Check;

/** All checks of a run: each hook calls those that have it. */
export class Checks implements Required<Check> {
  readonly #byHook = new Map<Hook, readonly Check[]>();
  readonly #ignores: (life: Life) => boolean;

  /** Nothing is checked of lives that are ignored. */
  constructor(options: { readonly ignores: (life: Life) => boolean }) {
    this.#ignores = options.ignores;
  }

  addAll(checks: readonly Check[]): void {
    for (const check of checks) {
      this.add(check);
    }
  }

  removeAll(checks: readonly Check[]): void {
    for (const [hook, present] of this.#byHook) {
      this.#byHook.set(
        hook,
        present.filter((check) => !checks.includes(check)),
      );
    }
  }

  add(check: Check): void {
    for (const hook of HOOKS) {
      if (check[hook] !== undefined) {
        const others = this.#byHook.get(hook) ?? [];
        this.#byHook.set(hook, [...others, check]);
      }
    }
  }

  /** Removes all checks, because what they rely on no longer holds. */
  clear(): void {
    this.#byHook.clear();
  }

  started(life: Life): void {
    for (const check of this.#of("started", life)) {
      check.started?.(life);
    }
  }

  crashed(life: Life): void {
    for (const check of this.#of("crashed", life)) {
      check.crashed?.(life);
    }
  }

  stepped(life: Life): void {
    for (const check of this.#of("stepped", life)) {
      check.stepped?.(life);
    }
  }

  sending(life: Life, message: Message): void {
    for (const check of this.#of("sending", life)) {
      check.sending?.(life, message);
    }
  }

  receiving(life: Life, message: Message): void {
    for (const check of this.#of("receiving", life)) {
      check.receiving?.(life, message);
    }
  }

  persisting(life: Life, operations: PersistOperations): void {
    for (const check of this.#of("persisting", life)) {
      check.persisting?.(life, operations);
    }
  }

  persisted(life: Life, operations: PersistOperations): void {
    for (const check of this.#of("persisted", life)) {
      check.persisted?.(life, operations);
    }
  }

  applying(life: Life, operations: ApplyOperations): void {
    for (const check of this.#of("applying", life)) {
      check.applying?.(life, operations);
    }
  }

  applied(life: Life, operations: ApplyOperations): void {
    for (const check of this.#of("applied", life)) {
      check.applied?.(life, operations);
    }
  }

  answered(life: Life, answer: ProposalAnswered): void {
    for (const check of this.#of("answered", life)) {
      check.answered?.(life, answer);
    }
  }

  reading(life: Life, read: object): void {
    for (const check of this.#of("reading", life)) {
      check.reading?.(life, read);
    }
  }

  hasRead(life: Life, read: object, index: number): void {
    for (const check of this.#of("hasRead", life)) {
      check.hasRead?.(life, read, index);
    }
  }

  #of(hook: Hook, life: Life): readonly Check[] {
    const checks = this.#byHook.get(hook) ?? [];
    return checks.length === 0 || this.#ignores(life) ? [] : checks;
  }
}

const HOOKS: readonly Hook[] = [
  "started",
  "crashed",
  "stepped",
  "sending",
  "receiving",
  "persisting",
  "persisted",
  "applying",
  "applied",
  "answered",
  "reading",
  "hasRead",
];
