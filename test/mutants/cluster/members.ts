/** Bugs in membership, roles and certificates that the cluster simulator must find. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'a demoted manager keeps its Raft log',
    needs: ['demote'],
    path: 'services/daemon/node/membership/demote.ts',
    search: '  await node.removeManagerState();\n',
    replace: '',
    by: 'cluster',
  },
  {
    name: 'a power cut brings back the membership of a node that has left',
    needs: ['leave'],
    path: 'services/daemon/node/membership/remove-membership.ts',
    search: '  await sync();\n  await disk.removeTree(swarm);\n  await sync();\n',
    replace: '  await disk.removeTree(swarm);\n',
    by: 'cluster',
  },
  {
    name: 'a node that leaves keeps the containers of its tasks',
    needs: ['leave'],
    path: 'services/daemon/node/membership/remove-membership.ts',
    search: '    await runtime.containers.remove(id).then(removeFiles).catch(failed);\n',
    replace: '',
    by: 'cluster',
  },
  {
    name: 'a demoted manager becomes a worker before it has left the Raft group',
    needs: ['demote'],
    path: 'manager/nodes/membership/role-manager.ts',
    search: 'nodes.filter((node) => desiredRoleOf(node) === NodeRole.MANAGER)',
    replace: 'nodes.filter((node) => node.role === NodeRole.MANAGER)',
    by: 'cluster',
  },
  {
    name: 'the certificate of a demoted manager still opens the control API',
    needs: ['demote'],
    path: 'manager/nodes/ca/standing.ts',
    search: "return node.role === NodeRole.MANAGER ? 'manager' : 'worker';",
    replace: 'return undefined;',
    by: 'cluster',
  },
  {
    name: 'a root rotation does not wait for nodes that are down',
    needs: ['rotate the root'],
    path: 'manager/nodes/ca/rotation/plan.ts',
    search: 'return !isHere && sinceUpdateMs(node, nowMs) >= absenceMaxMs;',
    replace: 'return !isHere && sinceUpdateMs(node, nowMs) >= 0;',
    by: 'cluster',
  },
];
