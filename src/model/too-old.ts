/** Tells the user that a member is too old for a command, and how to upgrade the cluster. */
export function tooOldText(member: string): string {
  return `${member} is too old, because it runs a release before 0.7.0. Upgrade the cluster to 0.7.0 first, or stop all its members and start them with this release. See docs/operating/upgrading.md`;
}
