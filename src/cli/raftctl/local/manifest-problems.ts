import type { SchemaProblem } from "../../../operator/crd/schema.ts";
import { meantField, NO_BREAK_SPACE } from "../../yaml/syntax-error.ts";
import { sourceOf } from "./manifest-resources.ts";
import type { Resource } from "./manifest-resources.ts";

/**
 * Formats a validation problem with its line number. If YAML's syntax is the cause, such as missing
 * quotes, it adds how to write the value.
 */
export function explainProblem(resource: Resource, problem: SchemaProblem): string {
  const { line, text } = sourceOf(resource, problem.path);
  return `${line}: ${problem.message}${advice(problem, text)}`;
}

function advice({ message, mismatch }: SchemaProblem, text: string): string {
  if (message.includes("\u00A0")) {
    return `; it ${NO_BREAK_SPACE}`;
  }
  const { schema, found } = mismatch ?? {};
  if (typeof found !== "string") {
    const isUnquoted = typeof found === "boolean" || Number.isFinite(found);
    const isText = schema?.type === "string" && schema.enum === undefined;
    return isText && isUnquoted ? `: write it in quotes, ${JSON.stringify(text)}` : "";
  }
  if (
    (schema?.type === "boolean" || schema?.type === "integer") &&
    /^(true|false|\d+)$/.test(found)
  ) {
    return `: leave the quotes out, ${text}`;
  }
  // A string where an object is expected often means a missing colon: under `spec:`, YAML reads
  // `replicas 3` as a string. Suggest the field that was probably meant.
  return schema?.type === "object" ? meantField(text) : "";
}
