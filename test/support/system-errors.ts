import { constants } from "node:os";

/**
 * The errors that fakes of the operating system throw. `test/integration/system/fakes.test.ts`
 * compares them with real ones.
 */
export function systemError(code: keyof typeof constants.errno, syscall: string): Error {
  const errno = -constants.errno[code];
  return Object.assign(new Error(`${code}: ${syscall}`), { code, errno, syscall });
}

/** Returns all arguments with which `dns.lookup` calls back after a failure. */
export function failedLookup(code: "ENOTFOUND" | "EAI_AGAIN", hostname: string): [Error] {
  const syscall = "getaddrinfo";
  const errno = code === "ENOTFOUND" ? -3008 : -3001;
  const error = new Error(`${syscall} ${code} ${hostname}`);
  return [Object.assign(error, { errno, code, syscall, hostname })];
}
