import { describe, expect, it } from "vitest";
import { ERRORS, SELF_EXPLANATORY_ETCD_ERRORS } from "../../../scripts/reference/errors.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import * as authTexts from "../../../src/state-machine/kv/auth/auth-texts.ts";
import { sourcesOf } from "./sources.ts";

/** An error may be missing from the manual only if it is listed by its exact text. */
const documented = [...Object.values(ERRORS).flat(), ...SELF_EXPLANATORY_ETCD_ERRORS];

/** The server's code. The texts about users are built at run time, so their values are added. */
const source = [
  sourcesOf(["src/api", "src/grpc", "src/process", "src/state-machine"], {
    except: "auth-texts.ts",
  }).replaceAll(/\$\{[^{}]*\}/g, "…"),
  ...Object.values(authTexts).map(
    (refusal) => `${JSON.stringify(refusal).replace(/\. [^"]+/, ". …")};`,
  ),
].join("\n");

const CODE = new RegExp(`\\b(?:${Object.keys(RPC_CODE).join("|")})\\b`, "g");
const FOR_OTHER_SERVICES = /(?<=dialect === "etcd" \? \S+) : \S+/;

/** Returns, for each use of `term`, the part of its statement that comes before it. */
function leadsOf(term: string | RegExp): readonly string[] {
  return source
    .split(term)
    .slice(0, -1)
    .map((before) => before.slice(before.lastIndexOf(";") + 1));
}

/** Returns the status codes in the statements that use a text, or a constant with that text. */
function codesOf(text: string): readonly string[] {
  return [...leadsOf(`"${text}"`), ...leadsOf(`\`${text}\``)]
    .flatMap((lead) => {
      const constant = /const ([A-Z_]+) =\s*$/.exec(lead)?.[1];
      // A string with the same letters, such as the code "NOT_LEADER", is no use of the constant.
      return constant === undefined ? [lead] : leadsOf(new RegExp(`(?<!")\\b${constant}\\b`));
    })
    .flatMap((lead) => lead.replace(FOR_OTHER_SERVICES, "").match(CODE)?.at(-1) ?? []);
}

describe("the table of errors", () => {
  it("has every text in etcd's style that the server contains", () => {
    const texts = source.match(/(?<=["`])(?:etcdserver|mvcc|mutex|election): [^"`]{2,}/g) ?? [];

    expect(texts.length).toBeGreaterThan(50);
    expect(texts.filter((text) => !documented.some((error) => error.text === text))).toEqual([]);
  });

  it("has no text that the server lacks", () => {
    const lacking = documented.filter(
      ({ text }) => !source.includes(`"${text}"`) && !source.includes(`\`${text}\``),
    );

    expect(lacking).toEqual([]);
  });

  it("agrees with every statement that names both a text and its status code", () => {
    const paired = documented
      .map(({ text, code }) => ({ text, code, found: codesOf(text) }))
      .filter(({ found }) => found.length > 0);

    expect(paired.length).toBeGreaterThan(45);
    expect(paired.filter(({ code, found }) => found.some((other) => other !== code))).toEqual([]);
  });
});
