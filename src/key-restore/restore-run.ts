export type RestoreProgress =
  | { readonly kind: "read" | "compared"; readonly keys: number }
  | { readonly kind: "written"; readonly done: number; readonly planned: number };

/** What every restore needs from the program that runs it. */
export interface RestoreRun {
  /** The folder for temporary files. */
  readonly parent: string;
  readonly signal: AbortSignal;
  /** Is called for each page that was read, and for each group of changes that was written. */
  readonly progress: (progress: RestoreProgress) => void;
}
