import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { decodeText } from "../../../utils/decode-text.ts";
import { isRecord } from "../../../utils/json.ts";
import { errorCode, errorText } from "../../../utils/thrown.ts";
import { textField } from "./merged-files.ts";
import { createPluginPolicy, type PluginPolicy, type PolicyFields } from "./plugin-policy.ts";

const GROUP = "kubectl.config.k8s.io";
const POLICY = "credentialPluginPolicy";
const ALLOWLIST = "credentialPluginAllowlist";
/** The fields of a Preference in each API version. */
const FIELDS: ReadonlyMap<unknown, readonly string[]> = new Map([
  [`${GROUP}/v1`, ["apiVersion", "kind", "aliases", "defaults", POLICY, ALLOWLIST]],
  [`${GROUP}/v1beta1`, ["apiVersion", "kind", "aliases", "defaults", POLICY, ALLOWLIST]],
  [`${GROUP}/v1alpha1`, ["apiVersion", "kind", "aliases", "overrides"]],
]);

interface Preference extends PolicyFields {
  readonly unknownFields: readonly string[];
}

/**
 * Thrown for an unusable text that mentions a policy. It is never ignored, because a typing error
 * must not allow every plugin, and kubectl may understand and enforce what we cannot read.
 */
class UnreadablePolicyError extends Error {
  override readonly name = "UnreadablePolicyError";
}

/**
 * Reads the policy for credential plugins from the kuberc that kubectl would use, or returns null
 * if all plugins are allowed. The parser of client-node (2.0.2) is not used, because it refuses
 * files that kubectl accepts, such as those with several documents or with v1alpha1.
 *
 * @throws Error if the policy is invalid, or if a file that the user has named cannot be used.
 */
export function readPluginPolicy(
  option: string | undefined,
  environment: NodeJS.ProcessEnv,
): PluginPolicy | null {
  if (environment["KUBERC"] === "off" || environment["KUBECTL_KUBERC"]?.toLowerCase() === "false") {
    if (option !== undefined) {
      throw new Error("--kuberc cannot be used with KUBERC=off or KUBECTL_KUBERC=false");
    }
    return null;
  }
  const named = option ?? (environment["KUBERC"] || undefined);
  const file = named ?? join(environment["HOME"] || homedir(), ".kube", "kuberc");
  let preference: Preference | null = null;
  try {
    preference = firstPreference(decodeText(readFileSync(file)));
  } catch (error) {
    if (named !== undefined || error instanceof UnreadablePolicyError) {
      throw new Error(`the kuberc ${file} cannot be read: ${errorText(error)}`, { cause: error });
    }
    if (errorCode(error) !== "ENOENT") {
      warn(`the kuberc ${file} is ignored: ${errorText(error)}`);
    }
  }
  for (const field of preference?.unknownFields ?? []) {
    warn(`the kuberc ${file} has the unknown field ${JSON.stringify(field)}`);
  }
  return preference === null ? null : createPluginPolicy(preference, { file, environment });
}

/** Warnings go to standard error, where the credential plugin prints its own messages. */
function warn(sentence: string): void {
  process.stderr.write(`warning: ${sentence}\n`);
}

/**
 * Returns the first document that can be decoded, so that one file can serve several versions of
 * kubectl. Returns null for an empty file.
 */
function firstPreference(text: string): Preference | null {
  const problems: string[] = [];
  for (const document of text.split(/^---[ \t]*(?:#.*)?$/m).filter((part) => part.trim() !== "")) {
    const parsed = parseDocument(document, { version: "1.1", uniqueKeys: false });
    const syntax = parsed.errors[0]?.message;
    if (syntax === undefined) {
      try {
        return decodePreference(parsed.toJS());
      } catch (error) {
        problems.push(errorText(error));
      }
    } else if (document.includes(POLICY)) {
      throw new UnreadablePolicyError(syntax);
    } else {
      problems.push(syntax);
    }
  }
  if (problems.length > 0) {
    const sentence = problems.join("; ");
    throw text.includes(POLICY) ? new UnreadablePolicyError(sentence) : new Error(sentence);
  }
  return null;
}

function decodePreference(content: unknown): Preference {
  const document = isRecord(content) ? content : {};
  // kubectl recognizes these two field names in any case, unlike all others.
  const [apiVersion, kind] = ["apiversion", "kind"].map(
    (name) => Object.entries(document).findLast(([field]) => field.toLowerCase() === name)?.[1],
  );
  const fields = FIELDS.get(apiVersion);
  if (fields === undefined || kind !== "Preference") {
    throw new TypeError(
      `kind must be Preference and apiVersion must be ${GROUP}/v1, v1beta1 or v1alpha1, found ${JSON.stringify({ kind, apiVersion })}`,
    );
  }
  const known = fields.includes(POLICY) ? document : {};
  const list = known[ALLOWLIST] ?? undefined;
  if (list !== undefined && !Array.isArray(list)) {
    throw new TypeError(`${ALLOWLIST} must be a list, found ${JSON.stringify(list)}`);
  }
  return {
    policy: textField(known, POLICY),
    allowlist: list?.map((entry: unknown) => commandOf(entry ?? {}, apiVersion)),
    unknownFields: Object.keys(document).filter((field) => !fields.includes(field)),
  };
}

function commandOf(entry: unknown, apiVersion: unknown): string {
  if (!isRecord(entry)) {
    throw new TypeError(
      `an entry of ${ALLOWLIST} must be an object with a command, found ${JSON.stringify(entry)}`,
    );
  }
  const command = textField(entry, "command");
  // Only v1beta1 has `name`, the earlier spelling of `command`.
  const name = apiVersion === `${GROUP}/v1beta1` ? textField(entry, "name") : undefined;
  if (name !== undefined && command !== undefined && name !== command) {
    throw new TypeError(
      `an entry of ${ALLOWLIST} has the name ${name} but the command ${command}: remove the name`,
    );
  }
  return command ?? name ?? "";
}
