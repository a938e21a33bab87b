// Generates everything that follows from src/operator/crd/raftcluster.yaml: the CRD to install and the
// policy beside it, the schema and the types that the operator and `raftctl local` use, and the
// reference page. The CRD of users gives all of these but the policy, and those of backups and
// mirrors also no schema. With `--check` it fails if a committed file is out of date.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments, stringify } from "yaml";
import { codeOf, specCodeOf, typesOf } from "./definition/code.mjs";
import { policyOf, protectionOf } from "./definition/policy.mjs";
import { readDefinition } from "./definition/read.mjs";
import { referenceOf } from "./definition/reference.mjs";
import { settleFiles } from "./generated-files.mjs";
import { root } from "./tools.mjs";

const SOURCE = "src/operator/crd/raftcluster.yaml";
const BACKUP_SOURCE = "src/operator/crd/raftbackup.yaml";
const USER_SOURCE = "src/operator/crd/raftuser.yaml";
const MIRROR_SOURCE = "src/operator/crd/raftmirror.yaml";
const PROTECTION_SOURCE = "src/operator/crd/deletion-protection.yaml";
const headerOf = (source) =>
  `# Generated from ${source} by scripts/gen-definition.mjs: change that and run npm run gen.\n`;
const HEADER = headerOf(SOURCE);

const read = readDefinition(join(root, SOURCE));
const backup = readDefinition(join(root, BACKUP_SOURCE));
const user = readDefinition(join(root, USER_SOURCE));
const mirror = readDefinition(join(root, MIRROR_SOURCE));
const { js, dts } = codeOf(read);
const userCode = specCodeOf(user.definition, USER_SOURCE);
const protection = parseAllDocuments(readFileSync(join(root, PROTECTION_SOURCE), "utf8")).flatMap(
  (policy) => protectionOf(read.definition, policy.toJS()),
);
const policyText = [...policyOf(read.definition), ...protection]
  .map((document) => stringify(document, { aliasDuplicateObjects: false, lineWidth: 0 }))
  .join("---\n");
const outputs = {
  "crds/raftclusters.raft.crabmq.io.yaml": `${HEADER}${read.text}`,
  "crds/raftclusters-policy.yaml": `${headerOf(`${SOURCE} and ${PROTECTION_SOURCE}`)}${policyText}`,
  "src/gen/raftcluster.js": js,
  "src/gen/raftcluster.d.ts": dts,
  "docs/reference/raftcluster.md": referenceOf(read.definition, {
    source: SOURCE,
    notes:
      "[A sample](../../manifests/samples/raftcluster-full.yaml) shows the fields with their defaults. " +
      "[Conditions](conditions.md#raftcluster) explains `status.conditions`.",
  }),
  "crds/raftbackups.raft.crabmq.io.yaml": `${headerOf(BACKUP_SOURCE)}${backup.text}`,
  "src/gen/raftbackup.d.ts": typesOf(backup.definition, BACKUP_SOURCE),
  "docs/reference/raftbackup.md": referenceOf(backup.definition, {
    source: BACKUP_SOURCE,
    notes:
      "[Backups](../operating/backups.md) has examples, and " +
      "[Conditions](conditions.md#raftbackup) explains `status.conditions`.",
  }),
  "crds/raftusers.raft.crabmq.io.yaml": `${headerOf(USER_SOURCE)}${user.text}`,
  "src/gen/raftuser.js": userCode.js,
  "src/gen/raftuser.d.ts": userCode.dts,
  "docs/reference/raftuser.md": referenceOf(user.definition, {
    source: USER_SOURCE,
    notes:
      "[Users](../using/users.md) and [Tenants](../using/tenants.md) have examples, and " +
      "[Conditions](conditions.md#raftuser) explains `status.conditions`.",
  }),
  "crds/raftmirrors.raft.crabmq.io.yaml": `${headerOf(MIRROR_SOURCE)}${mirror.text}`,
  "src/gen/raftmirror.d.ts": typesOf(mirror.definition, MIRROR_SOURCE),
  "docs/reference/raftmirror.md": referenceOf(mirror.definition, {
    source: MIRROR_SOURCE,
    notes:
      "[A sample](../../manifests/samples/raftmirror.yaml) shows every field, and " +
      "[Conditions](conditions.md#raftmirror) explains `status.conditions`.",
  }),
};
settleFiles(outputs, `${SOURCE}, ${BACKUP_SOURCE}, ${USER_SOURCE} and ${MIRROR_SOURCE}`);
