/** Takes new nodes, and what users have changed in Docker's nodes and join tokens. */
import { clusterOrigin, nodeOrigin, originOf, putOrigin } from '#manager/sources/takeover/origins';
import { deepEqual } from '#model/base/equal';
import { validateNodeSpec } from '#model/checks/node';
import type { Labels } from '#model/settings/table';
import {
  Annotations,
  type Cluster,
  Node,
  NodeRole,
  NodeSpec,
  NodeStatus,
  NodeStatusState,
} from '#proto/gen/swarm';
import { refuseDemotion } from '../node/nodes.ts';
import type { Scope } from './scope.ts';

export function syncTokens({ tx }: Scope, docker: Cluster): void {
  const stored = tx.cluster.get(docker.id);
  const before = originOf(tx, docker.id);
  const origin = clusterOrigin(docker, before.dockerVersion);
  const { joinTokens, caCertHash } = docker.rootCa ?? {};
  if (stored?.rootCa === undefined || origin.digest === before.digest) return;
  // A token names its root, so one for another root would admit no node.
  if (joinTokens === undefined || caCertHash !== stored.rootCa.caCertHash) return;
  tx.update('cluster', { ...stored, rootCa: { ...stored.rootCa, joinTokens } });
  putOrigin(tx, docker.id, origin);
}

export function syncNode(scope: Scope, docker: Node): void {
  const { tx, deps } = scope;
  const stored = tx.node.get(docker.id);
  const before = originOf(tx, docker.id);
  const origin = nodeOrigin(docker);
  if (origin.digest === before.digest) return;
  validateNodeSpec(docker.spec, stored?.spec);
  if (stored !== undefined) {
    const spec = mergeSpec(stored.spec ?? NodeSpec.create(), before.nodeSpec, docker.spec);
    const { MANAGER } = NodeRole;
    if (stored.spec?.desiredRole === MANAGER && spec.desiredRole !== MANAGER) {
      refuseDemotion(docker.id, tx.node.all(), deps.membership());
    }
    if (!deepEqual(spec, stored.spec)) tx.update('node', { ...stored, spec });
  } else if (before.digest === '') {
    const { id, spec, role, description, certificate } = docker;
    // Its shoald has not registered yet.
    const status = NodeStatus.create({
      state: NodeStatusState.DOWN,
      addr: docker.status?.addr ?? '',
    });
    tx.create('node', Node.create({ id, spec, role, description, certificate, status }));
  }
  putOrigin(tx, docker.id, origin);
}

/** Returns `own` with the changes that Docker has made from `before` to `after`. */
function mergeSpec(own: NodeSpec, before: NodeSpec | undefined, after: NodeSpec): NodeSpec {
  const pick = <T>(field: (spec: NodeSpec) => T): T =>
    field(before !== undefined && field(before) === field(after) ? own : after);
  const labelsOf = (spec: NodeSpec | undefined): Record<string, string> =>
    spec?.annotations?.labels ?? {};
  return {
    ...own,
    annotations: Annotations.create({
      ...own.annotations,
      name: pick(({ annotations }) => annotations?.name ?? ''),
      labels: mergeLabels(labelsOf(own), labelsOf(before), labelsOf(after)),
    }),
    availability: pick(({ availability }) => availability),
    desiredRole: pick(({ desiredRole }) => desiredRole),
  };
}

function mergeLabels(own: Labels, before: Labels, after: Labels): Record<string, string> {
  const kept = Object.entries(own).filter(
    ([key]) => Object.hasOwn(after, key) || !Object.hasOwn(before, key),
  );
  const changed = Object.entries(after).filter(([key, value]) => before[key] !== value);
  return Object.fromEntries([...kept, ...changed]);
}
