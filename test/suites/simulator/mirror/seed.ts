import { simulateMirrors } from "./run.ts";
import { simulateSetBack } from "./set-back.ts";

/** Plays a seed in both simulations of mirrors, and stops at the first violation. */
export async function simulateMirrorSeed(seed: number): ReturnType<typeof simulateMirrors> {
  const setBack = await simulateSetBack(seed);
  return setBack.violation === null ? await simulateMirrors({ seed, hasFaults: true }) : setBack;
}
