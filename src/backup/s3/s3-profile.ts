import { BackupError } from "../backup-error.ts";
import { readSetting } from "../buckets/bucket-settings.ts";
import type { StoreSettings } from "../buckets/bucket-store.ts";
import { parseKnownFiles } from "./s3-client.ts";

/** The settings with which a profile gets its credentials from a program or a server. */
const SOURCE_SETTINGS = [
  "credential_process",
  "login_session",
  "role_arn",
  "sso_session",
  "sso_start_url",
];

/** The profile of AWS's configuration files that applies. */
export interface Profile {
  readonly name: string;
  readonly region: string | null;
  readonly caBundle: string | null;
  /** True if the credentials are to come from a program or a server that the profile names. */
  readonly fetchesCredentials: boolean;
}

/** @throws BackupError REFUSED if AWS_PROFILE names no profile. */
export async function readProfile({
  environment,
  credentialsFolder,
}: StoreSettings): Promise<Profile> {
  const chosen = readSetting(environment, "AWS_PROFILE");
  const name = chosen ?? "default";
  const profiles = await parseKnownFiles({ ignoreCache: true });
  if (name !== "default" && !Object.hasOwn(profiles, name) && credentialsFolder === null) {
    const known = Object.keys(profiles).filter((one) => !/^(?:sso-session|services)\./.test(one));
    throw new BackupError(
      "REFUSED",
      `AWS_PROFILE names the profile ${name}, which is not in AWS's configuration files: ${known.length === 0 ? "create it, or unset the variable" : `choose one of ${known.join(", ")}`}`,
    );
  }
  const settings = profiles[name] ?? {};
  // Keys in the environment take precedence over the default profile.
  const isAsked = chosen !== null || readSetting(environment, "AWS_ACCESS_KEY_ID") === null;
  return {
    name,
    region: settings["region"] || null,
    caBundle: settings["ca_bundle"] || null,
    fetchesCredentials:
      credentialsFolder === null && isAsked && SOURCE_SETTINGS.some((one) => one in settings),
  };
}
