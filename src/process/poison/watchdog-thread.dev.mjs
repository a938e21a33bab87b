// Starts the watchdog's thread for code that runs from source; not shipped. On Node.js 20 workers ignore `--import`, so tsx is registered here.
import { register } from "tsx/esm/api";

register();
await import("./watchdog-thread.ts");
