import { errorText } from "../utils/thrown.ts";

/** OpenSSL's reason, without the numbers and file names around it. */
export function opensslReason(error: Error): string {
  return "reason" in error && typeof error.reason === "string" ? error.reason : errorText(error);
}
