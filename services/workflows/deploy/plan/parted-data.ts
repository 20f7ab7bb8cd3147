/** Finds services that begin to mount the same data, and may not meet on its node. Pure. */
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import {
  type DataMount,
  dataMounts,
  hasTemplate,
  isTogether,
  knownMounts,
  nodesFor,
  nodesRunning,
  nodesWith,
  replicasOf,
} from './mounts.ts';
import { exemption, harmOfSplit, isSameProgram, predecessorOf } from './new-data.ts';
import type { Comparison, Finding } from './types.ts';

interface User {
  readonly spec: ServiceSpecJson;
  readonly mounts: readonly DataMount[];
  /** The data that it mounts already. */
  readonly had: readonly string[];
  /** Where it may run after the deployment. */
  readonly nodes: readonly NodeJson[];
  /** Whether no data ties it to a node yet. */
  readonly isFree: boolean;
}

/** As in the scheduler, its own volumes and folders count first, and then the volumes that exist. */
function userOf(now: Comparison, spec: ServiceSpecJson): User {
  const old = predecessorOf(now, spec);
  const former = old ? dataMounts(old) : [];
  const had = former.map(({ data }) => data);
  const local = knownMounts(now, spec).filter(({ isLocal }) => isLocal);
  const volumes = local.filter(({ kind }) => kind === 'volume');
  const hasFolders = [former, local].every((all) => all.some(({ kind }) => kind === 'folder'));
  const allowed = nodesFor(now, spec);
  const present = nodesRunning(now, old);
  const home = [
    hasFolders || volumes.some(({ data }) => had.includes(data)) ? present : [],
    volumes.flatMap((mount) => nodesWith(now, mount)),
  ]
    .map((nodes) => allowed.filter((node) => nodes.includes(node)))
    .find((nodes) => nodes.length > 0);
  const mounts = local.filter((mount) => !mount.isExempt && !hasTemplate(mount));
  return { spec, mounts, had, nodes: home ?? allowed, isFree: home === undefined };
}

function mayPart(now: Comparison, a: User, b: User, { data, kind }: DataMount): boolean {
  if (!b.mounts.some((one) => one.data === data)) return false;
  if (a.had.includes(data) && b.had.includes(data)) return false;
  // Two copies of a program should not meet, and constraints keep services apart on purpose.
  if (isSameProgram(a.spec, b.spec)) return false;
  if (nodesFor({ ...now, nodes: nodesFor(now, a.spec) }, b.spec).length === 0) return false;
  // The scheduler sends a free service to another's volume, but to its folder only with the label.
  const joins = (second: User, first: User): boolean =>
    second.had.includes(data) ||
    (second.isFree &&
      (kind === 'volume' || isTogether(second.spec)) &&
      first.nodes.every((node) => second.nodes.includes(node)));
  return new Set([...a.nodes, ...b.nodes]).size > 1 && !(joins(a, b) && joins(b, a));
}

export function partedData(now: Comparison): Finding[] {
  const users = now.after.filter((spec) => replicasOf(spec)).map((spec) => userOf(now, spec));
  return users.flatMap((user, at) =>
    user.mounts.flatMap((mount): Finding[] => {
      const other = users.slice(0, at).find((one) => mayPart(now, user, one, mount));
      if (other === undefined) return [];
      const { Name } = user.spec;
      return [
        {
          Kind: 'data-split',
          Harm: harmOfSplit(now, mount),
          Name,
          Text: `services ${other.spec.Name} and ${Name} may run on different nodes, and each node has its own ${mount.data}`,
          Remedy:
            'Give both the same node.hostname==NAME in deploy.placement.constraints; they then ' +
            'stop if that node fails. ' +
            exemption(mount),
        },
      ];
    }),
  );
}
