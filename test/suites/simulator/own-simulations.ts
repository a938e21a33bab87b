import { simulateMirrorSeed } from "./mirror/seed.ts";
import type { World } from "./mirror/world.ts";
import type { OwnProfile } from "./profiles.ts";
import { simulateTenants } from "./tenants/run.ts";

type Simulation = (seed: number) => Promise<Pick<World, "violation" | "trace">>;

export const OWN_SIMULATIONS: Readonly<Record<OwnProfile, Simulation>> = {
  mirror: simulateMirrorSeed,
  tenants: simulateTenants,
};
