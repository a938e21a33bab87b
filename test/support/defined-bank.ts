import { z } from "zod";
import {
  ApplicationError,
  type Context,
  defineStateMachine,
  defineTable,
  defineTimer,
  type ReadContext,
  since,
  type StateMachineDefinition,
  validated,
} from "../../src/index.ts";

const balances = defineTable<number>("balances");

function add(account: string, amount: number, { rows }: Context): number {
  const balance = (balances.get(rows, account) ?? 0) + amount;
  if (balance < 0) {
    throw new ApplicationError("OVERDRAWN", `${account} has too little`);
  }
  balances.put(rows, account, balance);
  return balance;
}

type Payment = { account: string; amount: number };
const payment = defineTimer("payment", ({ account, amount }: Payment, context) => {
  add(account, amount, context);
});

export type Bank = StateMachineDefinition<
  {
    add: (input: Payment, context: Context) => number;
    addLater: (input: Payment & { afterMs: number }, context: Context) => void;
    whoami: (input: void, context: Context) => { caller: string | null; at: Date };
    reset: (input: string, context: Context) => void;
  },
  {
    balance: (account: string, context: ReadContext) => number | undefined;
    all: (input: void, context: ReadContext) => [string, number][];
    whoami: (input: void, context: ReadContext) => string | null;
    secret: (input: void, context: ReadContext) => never;
  }
>;

/** A small definition with every feature. Version 2 has added the command `reset`. */
export const bank: Bank = defineStateMachine({
  version: 2,
  oldestVersion: 1,
  timers: [payment],
  freeingSpace: ["reset"],
  commands: {
    add: validated(z.object({ account: z.string(), amount: z.int() }), (input, context) =>
      add(input.account, input.amount, context),
    ),
    addLater({ afterMs, ...input }: Payment & { afterMs: number }, { timers, now }) {
      timers.set(payment, input.account, { at: now + afterMs, input });
    },
    whoami: (_input: void, { caller }) => ({ caller, at: new Date() }),
    reset: since(2, (account: string, { rows }) => balances.delete(rows, account)),
  },
  queries: {
    balance: (account: string, { rows }) => balances.get(rows, account),
    all: (_input: void, { rows }) => [...balances.entries(rows)],
    whoami: (_input: void, { caller }) => caller,
    secret: (): never => {
      throw new ApplicationError("NOT_FOUND", "there is none");
    },
  },
});
