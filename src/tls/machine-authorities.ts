import { readFileSync } from "node:fs";
import tls from "node:tls";
import { errorCode } from "../utils/thrown.ts";
import { type Certificate, CertificateError, readCertificates } from "./pem.ts";
import { pemText } from "./pem-text.ts";

/** Node.js 20 lacks this function, so the system's store does not count there. */
const store: typeof tls & { readonly getCACertificates?: (type: "system") => string[] } = tls;

let machine: readonly Certificate[] | undefined;

/**
 * Returns the CAs that this machine trusts beside those of Node.js: the system's store, and the
 * file of NODE_EXTRA_CA_CERTS. They are read once, because that is slow.
 */
export function machineAuthorities(): readonly Certificate[] {
  machine ??= [
    ...readCertificates([...new Set(store.getCACertificates?.("system"))].join("\n")),
    ...extraAuthorities(),
  ];
  return machine;
}

/**
 * Returns the CAs in the file of NODE_EXTRA_CA_CERTS. Node.js reads that file too, but only as PEM
 * in UTF-8, and only for contexts that have no other CAs.
 */
export function extraAuthorities(): readonly Certificate[] {
  const path = process.env["NODE_EXTRA_CA_CERTS"] ?? "";
  try {
    return path === "" ? [] : readCertificates(pemText(readFileSync(path)));
  } catch (error) {
    // Node.js prints a warning about a missing or damaged file, and goes on. The variable is often
    // set for all programs, so it must not stop a connection that does not need the file.
    if (error instanceof CertificateError || errorCode(error) !== undefined) {
      return [];
    }
    throw error;
  }
}
