/** This section of the installation page continues the README, with the cluster that it creates. */
export const FIRST_CLUSTER_SECTION = "Try a first cluster";

/** The pages with commands for Kubernetes, by what they find when their first command runs. */
export const PAGES = {
  /** No operator. */
  nothing: ["README.md", "docs/operating/installing.md", "docs/operating/upgrading.md"],
  /** Only an operator, because these pages create their own clusters. */
  production: ["docs/operating/production.md"],
  users: ["docs/using/users.md"],
  tenants: ["docs/using/tenants.md", "docs/using/platforms.md"],
  /** A cluster `demo` of three members, which they share. */
  cluster: [
    "docs/operating/troubleshooting.md",
    "docs/operating/damage.md",
    "docs/operating/scaling-and-drains.md",
    "docs/operating/sizing.md",
    "docs/operating/full-volumes.md",
  ],
  /** The same, each with a check of its own. */
  clients: ["docs/using/clients.md"],
  rotation: ["docs/operating/rotating-credentials.md"],
  security: ["docs/operating/security.md"],
  restore: ["docs/operating/backups.md", "docs/reference/snapshot-files.md"],
  /** The same, and before each section the loss that it is about. */
  losses: [
    "docs/operating/something-is-lost.md",
    "docs/operating/replacing-members.md",
    "docs/operating/restore.md",
  ],
  /** The image that the sample's folder describes. */
  samples: [
    "docs/extending/tutorial.md",
    "samples/coordinator/README.md",
    "samples/counter/README.md",
    "samples/job-queue/README.md",
  ],
} as const;
