/** Importing this file installs the stand-ins, before the libraries that are imported after it. */
import { installLastingGlobals } from "./lasting-globals.ts";

installLastingGlobals();
