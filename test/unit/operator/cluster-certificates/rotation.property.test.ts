import * as fc from "fast-check";
import { beforeAll, describe, expect, it } from "vitest";
import type { CertificateFiles } from "../../../../src/operator/cluster-certificates/inspect.ts";
import type { KeyPair } from "../../../../src/operator/cluster-certificates/issue.ts";
import { readCertificates } from "../../../../src/tls/pem.ts";
import {
  planCertificates,
  type CertificateStep,
  type MemberReport,
} from "../../../../src/operator/cluster-certificates/plan-certificates.ts";
import { sized } from "../../../support/test-size.ts";
import { findRefusal } from "./handshake.ts";
import { authority, leafOf, NOW_MS } from "./pairs.ts";

const MEMBERS = 3;
const AUTHORITIES = 3;
const LEAVES = 2;

interface Source {
  readonly root: string;
  readonly leaves: readonly KeyPair[];
}

let sources: readonly Source[];

beforeAll(async () => {
  sources = await Promise.all(
    Array.from({ length: AUTHORITIES }, async () => {
      const ca = await authority();
      const leaves = await Promise.all(Array.from({ length: LEAVES }, () => leafOf(ca)));
      return { root: ca.certificate, leaves };
    }),
  );
});

const refusals = new Map<string, Promise<"server" | "client" | null>>();

/** A real handshake for each pair of files that occurs. */
function findRefusalOnce(server: CertificateFiles, client: CertificateFiles): Promise<unknown> {
  const key = [server, client].map((files) => files.certificate + files.trusted).join("|");
  const known = refusals.get(key) ?? findRefusal({ server, client });
  refusals.set(key, known);
  return known;
}

/** The members' Secret with all its versions, and the members that load them. */
class World {
  readonly #versions: CertificateFiles[];
  readonly #loaded: number[] = Array.from({ length: MEMBERS }, () => 0);
  readonly #lost = new Set<number>();
  #source = 0;
  #leaf: number | "issue" | "keep" = 0;

  constructor() {
    this.#versions = [{ ...sources[0]!.leaves[0]!, trusted: sources[0]!.root }];
  }

  want(source: number, leaf: number | "issue" | "keep"): void {
    this.#source = source;
    this.#leaf = leaf;
  }

  loseOrFind(member: number): void {
    if (!this.#lost.delete(member)) {
      this.#lost.add(member);
    }
  }

  findAll(): void {
    this.#lost.clear();
  }

  /** A member may get any version that is newer than its own: the kubelet may be late. */
  load(member: number, skipped: number): void {
    const latest = this.#versions.length - 1;
    this.#loaded[member] = Math.max(this.#loaded[member]!, latest - skipped);
  }

  step(): CertificateStep {
    const { root, leaves } = sources[this.#source]!;
    const step = planCertificates({
      inForce: this.latest,
      desired: {
        roots: root,
        leaf: typeof this.#leaf === "number" ? leaves[this.#leaf]! : this.#leaf,
      },
      reports: this.#loaded.map((_version, member) => this.#report(member)),
      nowMs: NOW_MS,
    });
    if (step.kind === "write") {
      this.#versions.push(step.files);
    } else if (step.kind === "issue") {
      const issued = leaves.find(({ certificate }) => certificate !== this.latest.certificate)!;
      this.#versions.push({ ...issued, trusted: step.trusted });
      this.#leaf = "keep";
    }
    return step;
  }

  get latest(): CertificateFiles {
    return this.#versions.at(-1)!;
  }

  get wanted(): Source {
    return sources[this.#source]!;
  }

  /** Members, and the operator, which always uses the latest files. */
  async findRefusals(): Promise<readonly unknown[]> {
    const all = [...this.#loaded.map((version) => this.#versions[version]!), this.latest];
    const results = await Promise.all(
      all.flatMap((server) => all.map((client) => findRefusalOnce(server, client))),
    );
    return results.filter((refusal) => refusal !== null);
  }

  #report(member: number): MemberReport {
    const name = `demo-${member}`;
    if (this.#lost.has(member)) {
      return { name, leaf: null, trusted: [], clientAuthorities: [] };
    }
    const { certificate, trusted } = this.#versions[this.#loaded[member]!]!;
    const [leaf] = readCertificates(certificate);
    return {
      name,
      leaf: leaf!.fingerprint,
      trusted: readCertificates(trusted).map(({ fingerprint }) => fingerprint),
      clientAuthorities: [],
    };
  }
}

const member = fc.nat({ max: MEMBERS - 1 });
const action = fc.oneof(
  { weight: 8, arbitrary: fc.record({ kind: fc.constant("step" as const) }) },
  {
    weight: 12,
    arbitrary: fc.record({ kind: fc.constant("load" as const), member, skipped: fc.nat(2) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("lose" as const), member }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant("want" as const),
      source: fc.nat({ max: AUTHORITIES - 1 }),
      leaf: fc.constantFrom<(number | "issue" | "keep")[]>(0, 1, "issue", "keep"),
    }),
  },
);
type Action = typeof action extends fc.Arbitrary<infer Value> ? Value : never;

function apply(world: World, action: Action): void {
  switch (action.kind) {
    case "step":
      world.step();
      break;
    case "load":
      world.load(action.member, action.skipped);
      break;
    case "lose":
      world.loseOrFind(action.member);
      break;
    case "want":
      world.want(action.source, action.leaf);
      break;
  }
}

/** All members are there and load what is written. */
async function settle(world: World): Promise<void> {
  world.findAll();
  for (let cycle = 0; cycle < 10; cycle++) {
    for (let member = 0; member < MEMBERS; member++) {
      world.load(member, 0);
      expect(await world.findRefusals()).toEqual([]);
    }
    if (world.step().kind === "done") {
      return;
    }
  }
  expect.unreachable("the certificates never settle");
}

describe("a rotation", () => {
  it("never makes members refuse each other, and ends with the desired certificates", async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(action, { minLength: 10, maxLength: 60 }), async (actions) => {
        const world = new World();
        for (const action of actions) {
          apply(world, action);
          expect(await world.findRefusals()).toEqual([]);
        }
        await settle(world);

        expect(world.latest.trusted).toBe(world.wanted.root);
        expect(world.wanted.leaves.map(({ certificate }) => certificate)).toContain(
          world.latest.certificate,
        );
      }),
      { numRuns: sized({ short: 2, full: 15 }) },
    );
  });
});
