import { registration as admin } from "./admin-service.ts";
import { registration as archive } from "./archive-service.ts";
import { registration as auth } from "./auth-service.ts";
import { registration as backups } from "./backups-service.ts";
import { registration as checks } from "./checks-service.ts";
import { registration as client } from "./client-service.ts";
import { registration as cluster } from "./cluster-service.ts";
import { registration as election } from "./election-service.ts";
import { registration as holds } from "./holds-service.ts";
import { registration as kv } from "./kv-service.ts";
import { registration as lease } from "./lease-service.ts";
import { registration as leaseTimes } from "./lease-times-service.ts";
import { registration as lock } from "./lock-service.ts";
import { registration as maintenance } from "./maintenance-service.ts";
import { registration as managedUsers } from "./managed-users-service.ts";
import { registration as memberChecks } from "./member-checks-service.ts";
import { registration as memberHolds } from "./member-holds-service.ts";
import { registration as peer } from "./peer-service.ts";
import { registration as keyspaces } from "./keyspaces-service.ts";
import { registration as rows } from "./rows-service.ts";
import { registration as usage } from "./usage-service.ts";
import { registration as volumes } from "./volumes-service.ts";
import { registration as watch } from "./watch-service.ts";
import type { ServiceRegistration } from "../service-environment.ts";

/** The services that the ports serve. Add the `registration` of each new `*-service.ts` here. */
export const SERVICES: Readonly<Record<string, ServiceRegistration>> = {
  admin,
  archive,
  auth,
  backups,
  checks,
  client,
  cluster,
  election,
  holds,
  kv,
  lease,
  leaseTimes,
  lock,
  maintenance,
  managedUsers,
  memberChecks,
  memberHolds,
  peer,
  rows,
  spaces: keyspaces,
  usage,
  volumes,
  watch,
};
