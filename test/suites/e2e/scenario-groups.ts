import type { Scenario } from "./scenario.ts";
import { API_SERVER_OUTAGE } from "./scenarios/api-server-outage.ts";
import { AUTOMATIC_GROWTH } from "./scenarios/automatic-growth.ts";
import { BACKUP_HEALTH } from "./scenarios/backup-health.ts";
import { BLOCKED_SCALING } from "./scenarios/blocked-scaling.ts";
import { CANCELLED_SCALE_UP } from "./scenarios/cancelled-scale-up.ts";
import { CLIENT_ROLL } from "./scenarios/client-roll.ts";
import { CLOUD_BUCKETS, LARGE_BACKUPS } from "./scenarios/cloud-buckets.ts";
import {
  ARCHIVE_OUTAGE,
  ARCHIVE_SUSPENSION,
  CONTINUOUS_BACKUP,
} from "./scenarios/continuous-backup.ts";
import { CONTROL_PLANE_PAGE } from "./scenarios/control-plane-page.ts";
import { COORDINATOR, TUTORIAL_PAGE } from "./scenarios/coordinator.ts";
import { DASHBOARD_IN_TROUBLE } from "./scenarios/dashboard-trouble.ts";
import { CREDENTIAL_ROTATION } from "./scenarios/credential-rotation.ts";
import { DAMAGED_MEMBER } from "./scenarios/damaged-member.ts";
import { DEAD_MACHINE } from "./scenarios/dead-machine.ts";
import { DELETED_NAMESPACE } from "./scenarios/deleted-namespace.ts";
import { DNS_OUTAGE } from "./scenarios/dns-outage.ts";
import { DRAINS } from "./scenarios/drains.ts";
import { EVICTIONS } from "./scenarios/evictions.ts";
import { EXIT_REASONS } from "./scenarios/exit-reasons.ts";
import { FAILOVER_GAP } from "./scenarios/failover-gap.ts";
import { FULL_SAMPLE } from "./scenarios/full-sample.ts";
import { GITOPS_PAGE } from "./scenarios/gitops-page.ts";
import { IDENTITY } from "./scenarios/identity.ts";
import { INSTALL_BY_HELM } from "./scenarios/install-by-helm.ts";
import { KUBEADM_MIGRATION, KUBEADM_NEW } from "./scenarios/kubeadm.ts";
import { INSTALL_BY_MANIFEST } from "./scenarios/install-by-manifest.ts";
import { INSTALL_PAGES } from "./scenarios/install-pages.ts";
import { JOB_QUEUE } from "./scenarios/job-queue.ts";
import { KEY_ROTATION } from "./scenarios/key-rotation.ts";
import { LIVE_PAGE } from "./scenarios/live-page.ts";
import { LOSSES } from "./scenarios/losses.ts";
import { LOST_QUORUM } from "./scenarios/lost-quorum.ts";
import { MAINTENANCE } from "./scenarios/maintenance.ts";
import { MANIFEST_FILES } from "./scenarios/manifest-files.ts";
import { MANUAL } from "./scenarios/manual.ts";
import { MEMORY_RESIZE } from "./scenarios/memory-resize.ts";
import { MIRROR_CRASHES } from "./scenarios/mirror-crashes.ts";
import { MIRROR_MIGRATION } from "./scenarios/mirror-migration.ts";
import { MIRROR_MISTAKES } from "./scenarios/mirror-mistakes.ts";
import { MIRROR_OUTAGE } from "./scenarios/mirror-outage.ts";
import { MIRROR_STANDBY } from "./scenarios/mirror-standby.ts";
import { MIRROR_TENANT } from "./scenarios/mirror-tenant.ts";
import { MISSING_SECRETS } from "./scenarios/missing-secrets.ts";
import { MUTE_FOLLOWER } from "./scenarios/mute-follower.ts";
import { NAMESPACE_RESTORE } from "./scenarios/namespace-restore.ts";
import { OPERATOR_CRASHES_REPAIR } from "./scenarios/operator-crashes-repair.ts";
import { OPERATOR_CRASHES_SCALING } from "./scenarios/operator-crashes-scaling.ts";
import { OPERATOR_CRASHES } from "./scenarios/operator-crashes.ts";
import { OPERATOR_UPGRADE } from "./scenarios/operator-upgrade.ts";
import { ORPHANS } from "./scenarios/orphans.ts";
import { OTHER_ARCHITECTURE } from "./scenarios/other-architecture.ts";
import { OWN_STATE_MACHINE } from "./scenarios/own-state-machine.ts";
import { POD_FIELDS } from "./scenarios/pod-fields.ts";
import { PRODUCTION } from "./scenarios/production.ts";
import { QUOTA } from "./scenarios/quota.ts";
import { README } from "./scenarios/readme.ts";
import { RECOVERY_TO_THE_END } from "./scenarios/recovery-to-the-end.ts";
import { REFUSALS } from "./scenarios/refusals.ts";
import { REFUSED_FIELDS } from "./scenarios/refused-fields.ts";
import { RELEASE_UPGRADES } from "./scenarios/release-upgrade.ts";
import { OTHER_REPLACEMENTS, REQUESTED_REPLACEMENT } from "./scenarios/replacements.ts";
import { RESOURCES_POLICY } from "./scenarios/resources-policy.ts";
import { RESTORE_IN_PLACE } from "./scenarios/restore-in-place.ts";
import { RESTORE_MISTAKES } from "./scenarios/restore-mistakes.ts";
import { RESTORED_CLAIMS } from "./scenarios/restored-claims.ts";
import { COPIED_UNDER_ANOTHER_NAME, VOLUMES_SET_BACK } from "./scenarios/restored-volumes.ts";
import { RETENTION } from "./scenarios/retention.ts";
import { RETURNING_MEMBERS } from "./scenarios/returning-members.ts";
import {
  BAD_IMAGE_FOR_ALL,
  BAD_TEMPLATES,
  OPERATOR_CRASHES_ROLLOUT,
} from "./scenarios/rollouts.ts";
import { S3_BACKUPS } from "./scenarios/s3-backups.ts";
import { SAMPLE } from "./scenarios/sample.ts";
import { SCALING_AFTER_DELETION } from "./scenarios/scaling-after-deletion.ts";
import { SCALE_ALL_THE_WAY, SCALE_AND_BACK } from "./scenarios/scaling.ts";
import { SCALING_SPEED } from "./scenarios/scaling-speed.ts";
import { SIDECARS } from "./scenarios/sidecars.ts";
import { SLOW_WEBHOOKS } from "./scenarios/slow-webhooks.ts";
import { SNAPSHOTS } from "./scenarios/snapshots.ts";
import { SUSPENSION } from "./scenarios/suspension.ts";
import { TENANT_BACKUPS } from "./scenarios/tenant-backups.ts";
import { TENANT_REVOCATION, TENANTS } from "./scenarios/tenants.ts";
import { TLS } from "./scenarios/tls.ts";
import {
  RANDOM_TROUBLE,
  RESTART_BESIDE_PENDING,
  RESTART_WITHOUT_A_ZONE,
} from "./scenarios/trouble.ts";
import { SECOND_OPERATOR, SLEEPING_OPERATOR, TWO_OPERATORS } from "./scenarios/two-operators.ts";
import { USERS_BY_ETCDCTL, USERS_PAGE } from "./scenarios/users-page.ts";
import { USERS } from "./scenarios/users.ts";
import { VOLUME_GROWTH } from "./scenarios/volume-growth.ts";
import { WATCHED_NAMESPACES } from "./scenarios/watched-namespaces.ts";
import { WHOLE_LIFE } from "./scenarios/whole-life.ts";
import { WRONG_DELETE } from "./scenarios/wrong-delete.ts";
import { ZONE_SCENARIOS } from "./scenarios/zones.ts";

/**
 * Every scenario is in one group, and each group is a shard of `.ci/run --full`. The gate runs
 * `smoke`. A group runs in a new Kubernetes cluster, after the operator has been installed by Helm.
 *
 * The order matters, within a group and between them. Released operators must not find clusters of
 * today. The last group replaces the operator by the manifest and then removes it, because the
 * commands of the README and of the installation pages need an empty cluster.
 */
export const SCENARIO_GROUPS: Readonly<Record<string, readonly Scenario[]>> = {
  upgrades: [...RELEASE_UPGRADES, SCALING_SPEED, OPERATOR_UPGRADE],
  smoke: [
    SAMPLE,
    SCALE_AND_BACK,
    PRODUCTION,
    REQUESTED_REPLACEMENT,
    RESTORE_IN_PLACE,
    LOST_QUORUM,
    RESTART_BESIDE_PENDING,
  ],
  manual: [
    FULL_SAMPLE,
    USERS_PAGE,
    USERS_BY_ETCDCTL,
    OWN_STATE_MACHINE,
    JOB_QUEUE,
    COORDINATOR,
    TUTORIAL_PAGE,
    REFUSED_FIELDS,
    POD_FIELDS,
    RESOURCES_POLICY,
    MANIFEST_FILES,
    LIVE_PAGE,
    DASHBOARD_IN_TROUBLE,
    SNAPSHOTS,
    CONTROL_PLANE_PAGE,
    MANUAL,
  ],
  scaling: [
    SCALE_ALL_THE_WAY,
    SCALING_AFTER_DELETION,
    CLIENT_ROLL,
    BLOCKED_SCALING,
    CANCELLED_SCALE_UP,
    MEMORY_RESIZE,
    VOLUME_GROWTH,
    SUSPENSION,
    DRAINS,
    MAINTENANCE,
    EVICTIONS,
  ],
  failures: [
    RETURNING_MEMBERS,
    RECOVERY_TO_THE_END,
    LOSSES,
    DAMAGED_MEMBER,
    DEAD_MACHINE,
    MUTE_FOLLOWER,
    EXIT_REASONS,
    DNS_OUTAGE,
    FAILOVER_GAP,
  ],
  zones: [...ZONE_SCENARIOS, RESTART_WITHOUT_A_ZONE, ...OTHER_REPLACEMENTS],
  trouble: RANDOM_TROUBLE,
  rollouts: [BAD_TEMPLATES, OPERATOR_CRASHES_ROLLOUT, BAD_IMAGE_FOR_ALL],
  access: [
    TLS,
    USERS,
    TENANTS,
    TENANT_REVOCATION,
    CREDENTIAL_ROTATION,
    MISSING_SECRETS,
    TENANT_BACKUPS,
  ],
  mirrors: [
    MIRROR_MIGRATION,
    KUBEADM_NEW,
    KUBEADM_MIGRATION,
    MIRROR_STANDBY,
    MIRROR_OUTAGE,
    MIRROR_TENANT,
    MIRROR_MISTAKES,
    MIRROR_CRASHES,
  ],
  backups: [
    WHOLE_LIFE,
    S3_BACKUPS,
    BACKUP_HEALTH,
    CONTINUOUS_BACKUP,
    DELETED_NAMESPACE,
    ARCHIVE_OUTAGE,
    ARCHIVE_SUSPENSION,
    KEY_ROTATION,
    SIDECARS,
    QUOTA,
  ],
  buckets: [...CLOUD_BUCKETS, LARGE_BACKUPS],
  volumes: [
    NAMESPACE_RESTORE,
    RESTORE_MISTAKES,
    IDENTITY,
    RETENTION,
    AUTOMATIC_GROWTH,
    WRONG_DELETE,
    VOLUMES_SET_BACK,
    COPIED_UNDER_ANOTHER_NAME,
    RESTORED_CLAIMS,
    ORPHANS,
  ],
  operator: [
    REFUSALS,
    SLOW_WEBHOOKS,
    OTHER_ARCHITECTURE,
    TWO_OPERATORS,
    SECOND_OPERATOR,
    SLEEPING_OPERATOR,
    API_SERVER_OUTAGE,
    WATCHED_NAMESPACES,
    OPERATOR_CRASHES,
    OPERATOR_CRASHES_SCALING,
    OPERATOR_CRASHES_REPAIR,
  ],
  installation: [INSTALL_BY_MANIFEST, README, INSTALL_PAGES, GITOPS_PAGE],
};

export interface ScenarioChoice {
  readonly groups: readonly string[];
  /** Parts of the names of scenarios. */
  readonly only: readonly string[];
}

/**
 * Returns the installation and the chosen scenarios in their order, or all if nothing is chosen.
 *
 * @throws Error if a group or a text selects nothing, so that a typo cannot pass as a green run.
 */
export function chooseScenarios({ groups, only }: ScenarioChoice): readonly Scenario[] {
  const all = [INSTALL_BY_HELM, ...Object.values(SCENARIO_GROUPS).flat()];
  const ofGroups = groups.flatMap((group) => {
    const scenarios = Object.hasOwn(SCENARIO_GROUPS, group) ? SCENARIO_GROUPS[group] : undefined;
    if (scenarios === undefined) {
      const names = Object.keys(SCENARIO_GROUPS).join(", ");
      throw new Error(`--group is ${JSON.stringify(group)}: it must be one of ${names}`);
    }
    return scenarios;
  });
  const named = only.flatMap((text) => {
    const scenarios = all.filter(({ name }) => name.includes(text));
    if (scenarios.length === 0) {
      throw new Error(`--only is ${JSON.stringify(text)}, but no scenario has that in its name`);
    }
    return scenarios;
  });
  const chosen = new Set([INSTALL_BY_HELM, ...ofGroups, ...named]);
  return groups.length + only.length === 0 ? all : all.filter((scenario) => chosen.has(scenario));
}
