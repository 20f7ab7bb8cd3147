/** Bugs that lose rows when a volume moves or is restored, or give a volume two owners. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'the fence of a volume that moves stops no writer',
    needs: ['write to a volume that moves'],
    path: 'machine/volumes/work/fences.ts',
    search: 'if (has(fenced)) return',
    replace: 'if (false) return',
    by: 'cluster',
  },
  {
    name: 'the target of a move seals its copy without a sync',
    needs: ['power cut after a move'],
    path: 'machine/volumes/work/staging.ts',
    search: "if (copies.some(({ state }) => state !== 'sealed')) {",
    replace: 'if (false) {',
    by: 'cluster',
  },
  {
    name: 'a move has no last pass',
    needs: ['moves'],
    path: 'manager/data/volumes/next-step.ts',
    search: "copies && { name: 'last-pass' },",
    replace: '',
    by: 'cluster',
  },
  {
    name: 'a replica is not handed over to the new owner of its volume',
    needs: ['moves'],
    path: 'manager/data/volumes/commit.ts',
    search: 'handOver(tx, { names, fromNodeId, toNodeId });',
    replace: '',
    by: 'cluster',
  },
  {
    name: 'the scheduler does not hold the tasks of a volume that moves',
    needs: ['moves'],
    path: 'model/volumes/blocked.ts',
    search: 'return this.#operationsOn(nodeId, name).find(blocksTasks);',
    replace: 'return undefined;',
    by: 'cluster',
  },
  {
    name: 'a task is resumed on the outdated copy of a recovered volume',
    needs: ['loss of the owner of a volume'],
    path: 'manager/tasks/orchestrator/restart/returned-node.ts',
    search: "return task.stoppedFor === '' && !hasLostVolumes(view, task, node);",
    replace: "return task.stoppedFor === '';",
    by: 'cluster',
  },
  {
    name: 'a restore in place deletes the data that it replaces',
    needs: ['restore a volume'],
    path: 'machine/volumes/work/shelf.ts',
    search: 'if (await this.isBlank(present)) return this.#deps.delete(present);',
    replace: 'return this.#deps.delete(present);',
    by: 'cluster',
  },
  {
    name: 'a backup does not freeze the containers',
    needs: ['back up a volume'],
    path: 'machine/volumes/work/freezer.ts',
    search: 'return this.#whileFrozen(work, alive, () => {',
    replace: 'return this.#whileFrozen(work, [], () => {',
    by: 'cluster',
  },
  {
    name: 'a move that is given back leaves the replica with the target',
    needs: ['loss of the target of a move'],
    path: 'manager/data/volumes/commit.ts',
    search:
      'handOver(tx, { names: volumeNamesOf(operation), fromNodeId: toNodeId, toNodeId: fromNodeId });',
    replace: '',
    by: 'cluster',
  },
];
