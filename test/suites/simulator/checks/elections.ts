import type { ConfState, Entry, Message, NodeId } from "../../../../src/raft/index.ts";
import type { Coverage } from "../coverage.ts";
import type { Life } from "../node.ts";
import type { World } from "../world.ts";
import type { Check } from "./check.ts";
import { describeEntry, type Ledger } from "./ledger.ts";

/**
 * - `election-safety`: at most one leader in a term.
 * - `vote-once`: a node votes once in a term.
 * - `elected-by-quorum`: a leader's voters have a common member with every quorum of the
 *   configurations in force.
 * - `leader-completeness`: a leader has everything that was committed in earlier terms.
 */
export class Elections implements Check {
  readonly #world: World;
  readonly #ledger: Ledger;
  readonly #coverage: Coverage;
  readonly #configurations: { readonly inForce: readonly ConfState[] };
  /** By term. */
  readonly #leaders = new Map<number, NodeId>();
  /** The last term that a life was seen leading in, while it leads. */
  readonly #leading = new Map<Life, number>();
  readonly #votes = new Map<string, NodeId>();
  /** Who has voted for a candidate, as far as it has heard; by term and candidate. */
  readonly #granted = new Map<string, Set<NodeId>>();

  constructor(dependencies: {
    readonly world: World;
    readonly ledger: Ledger;
    readonly coverage: Coverage;
    readonly configurations: { readonly inForce: readonly ConfState[] };
  }) {
    this.#world = dependencies.world;
    this.#ledger = dependencies.ledger;
    this.#coverage = dependencies.coverage;
    this.#configurations = dependencies.configurations;
    this.#ledger.onCommitted((entry, committedTerm) => this.#committed(entry, committedTerm));
  }

  stepped(life: Life): void {
    const node = life.parts?.node;
    if (node === undefined) {
      return;
    }
    const isLeader = node.isLeader();
    if (isLeader !== this.#leading.has(life)) {
      const status = node.status();
      if (isLeader) {
        this.#lead(life, status.term);
      } else {
        this.#leading.delete(life);
      }
    }
  }

  crashed(life: Life): void {
    this.#leading.delete(life);
  }

  sending(life: Life, message: Message): void {
    switch (message.type) {
      case "append":
      case "heartbeat":
      case "snapshot":
        if (this.#leading.get(life) !== message.term) {
          this.#lead(life, message.term);
        }
        break;
      case "requestVote":
        this.#vote(message.from, message.term, message.from);
        break;
      case "requestVoteResponse":
        if (!message.reject) {
          this.#vote(message.from, message.term, message.to);
        }
        break;
      default:
    }
  }

  receiving(_life: Life, message: Message): void {
    if (message.type === "requestVoteResponse" && !message.reject) {
      const key = `${message.term}:${message.to}`;
      const voters = this.#granted.get(key) ?? new Set([message.to]);
      this.#granted.set(key, voters.add(message.from));
    }
  }

  #lead(life: Life, term: number): void {
    const nodeId = life.nodeId ?? 0;
    const known = this.#leaders.get(term);
    if (known !== undefined && known !== nodeId) {
      this.#world.violate(
        "election-safety",
        `node ${nodeId} leads in term ${term}, in which node ${known} was leader`,
      );
      return;
    }
    this.#leading.set(life, term);
    if (known === undefined) {
      this.#leaders.set(term, nodeId);
      this.#coverage.add("leaderChanges");
      this.#checkElected(nodeId, term);
    }
    this.#checkComplete(life, term);
  }

  #checkElected(nodeId: NodeId, term: number): void {
    const granted = this.#granted.get(`${term}:${nodeId}`) ?? new Set([nodeId]);
    const disjoint = this.#configurations.inForce.find(
      ({ voters, votersOutgoing }) =>
        !meetsMajorities(granted, voters) && !meetsMajorities(granted, votersOutgoing),
    );
    if (disjoint !== undefined) {
      this.#world.violate(
        "elected-by-quorum",
        `node ${nodeId} leads in term ${term} by the votes of ${[...granted].join(", ")}, without whom there is a quorum of ${JSON.stringify(disjoint)}`,
      );
    }
  }

  #checkComplete(life: Life, term: number): void {
    let index = this.#ledger.lastIndex;
    while (this.#ledger.committedTerm(index) >= term) {
      index -= 1;
    }
    const entry = this.#ledger.entry(index);
    if (entry !== null && !hasEntry(life, entry)) {
      this.#report(life, term, entry);
    }
  }

  #committed(entry: Entry, committedTerm: number): void {
    for (const [life, term] of this.#leading) {
      if (term > committedTerm && life.parts?.node.isLeader() === true && !hasEntry(life, entry)) {
        this.#report(life, term, entry);
      }
    }
  }

  #report(life: Life, term: number, entry: Entry): void {
    this.#world.violate(
      "leader-completeness",
      `node ${life.nodeId} leads in term ${term} without ${describeEntry(entry)}, which was committed in an earlier term`,
    );
  }

  #vote(voter: NodeId, term: number, candidate: NodeId): void {
    const key = `${voter}:${term}`;
    const known = this.#votes.get(key);
    if (known !== undefined && known !== candidate) {
      this.#world.violate(
        "vote-once",
        `node ${voter} voted for node ${candidate} in term ${term}, in which it had voted for node ${known}`,
      );
    }
    this.#votes.set(key, candidate);
  }
}

/** Whether every majority of `voters` has one who granted. */
function meetsMajorities(granted: ReadonlySet<NodeId>, voters: readonly NodeId[]): boolean {
  const count = voters.filter((voter) => granted.has(voter)).length;
  return voters.length > 0 && count * 2 >= voters.length;
}

function hasEntry(life: Life, { index, term }: Entry): boolean {
  if (index < life.storage.firstIndex() - 1) {
    return true;
  }
  const found = life.storage.term(index);
  return found.kind === "term" && found.term === term;
}
