import type { Logger } from "../../utils/logger.ts";

const ignore = (): void => undefined;

/** Importing `SILENT_LOGGER` would load the logging library with every state machine. */
export const NO_LOG: Logger = {
  debug: ignore,
  info: ignore,
  warn: ignore,
  error: ignore,
  child: () => NO_LOG,
};
