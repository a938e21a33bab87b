import { HostError } from "../../../operator/crd/host-error.ts";
import { CliError } from "../shell/cli-error.ts";
import type { ClusterView } from "./cluster-view.ts";
import type { CommandContext } from "../shell/context.ts";
import { askedOf, askNodes } from "./node-answers.ts";
import { integrityView } from "./integrity-view.ts";

/**
 * Adds the damaged keys and the members' state hashes, which only the admin port reports, to a
 * cluster status that was read without it. A failure only prints a message, because the admin
 * port needs more Kubernetes permissions than `raftctl status` otherwise does.
 */
export async function withAdminDetails(
  context: CommandContext,
  view: ClusterView,
  deadlineMs: number,
): Promise<ClusterView> {
  const missing = (why: string): void => context.terminal.note(`details are missing: ${why}`);
  try {
    const { endpoints } = await askedOf(context);
    const answers = await askNodes(endpoints, { deadlineMs, signal: context.signal });
    const members = view.members.map((member) => {
      const answer = answers.find(({ endpoint }) => endpoint.name === member.pod);
      if (answer?.status === null && member.integrity !== undefined) {
        missing(answer.problem);
      }
      const integrity = answer?.status?.state === "Assigned" ? answer.status.integrity : undefined;
      return integrity === undefined ? member : { ...member, integrity: integrityView(integrity) };
    });
    return { ...view, members };
  } catch (error) {
    if (!(error instanceof CliError || error instanceof HostError)) {
      throw error;
    }
    missing(error.message);
    return view;
  }
}
