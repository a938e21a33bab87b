import { meantField, NO_BREAK_SPACE } from "../../yaml/syntax-error.ts";
import { sourceOf } from "./manifest-resources.ts";
import type { Resource } from "./manifest-resources.ts";

interface FieldProblem {
  readonly path: string;
  readonly message: string;
}

/**
 * Formats a validation problem with its line number. If YAML's syntax is the cause, such as missing
 * quotes, it adds how to write the value.
 */
export function explainProblem(resource: Resource, { path, message }: FieldProblem): string {
  const { line, text } = sourceOf(resource, path);
  return `${line}: ${message}${advice(message, text)}`;
}

function advice(message: string, text: string): string {
  if (message.includes("\u00A0")) {
    return `; it ${NO_BREAK_SPACE}`;
  }
  if (/ must be a text, found [^"[{n]/.test(message)) {
    return `: write it in quotes, ${JSON.stringify(text)}`;
  }
  if (/ must be (true or false|a whole number).*, found "(true|false|\d+)"$/.test(message)) {
    return `: leave the quotes out, ${text}`;
  }
  // A string where an object is expected often means a missing colon: under `spec:`, YAML reads
  // `replicas 3` as a string. Suggest the field that was probably meant.
  return / must be an object, found "/.test(message) ? meantField(text) : "";
}
