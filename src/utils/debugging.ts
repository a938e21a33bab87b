/**
 * Code that waits at a debugger's breakpoint does not hang, so time limits must not apply to it.
 */
export function mayBeDebugged(): boolean {
  return [...process.execArgv, process.env["NODE_OPTIONS"]].join(" ").includes("--inspect");
}
