/** Bugs that separate a replica from its data, or let a bad disk do more than stop new work. */
import type { Mutant, Replacement } from '../mutant.ts';

/** Without this, a replica whose record is lost still finds the node that reports its volume. */
const onlyPrefersVolumes: Replacement = {
  path: 'manager/tasks/scheduler/volumes/volume-finder.ts',
  search: 'if (seeker.waitsFor(info.id)) return true;',
  replace: '',
};

/** Makes the scheduler ignore a replica's record if `condition` holds for its `earlier` tasks. */
function forgetsHome(condition: string): Replacement {
  const search = 'return currentRecord(view, key, tasksOf(view, key, task.serviceId));';
  const replace = `
    const earlier = tasksOf(view, key, task.serviceId).filter(({ id }) => id !== task.id);
    if (${condition}) return ReplicaVolumes.create(key);
    ${search}`;
  return { path: 'manager/state/places/homes.ts', search, replace };
}

export const mutants: readonly Mutant[] = [
  {
    name: 'one damaged record hides all volumes of a node, and their replicas go elsewhere',
    needs: ['damaged volume'],
    path: 'agent/description/volume-report.ts',
    search: 'const all = await volumes.list();',
    replace: `
      const all = await volumes.list();
      if (all.some(({ damage }) => damage)) throw new SyntaxError('Unexpected end of JSON input');`,
    also: [
      {
        path: 'manager/tasks/scheduler/volumes/volume-plan.ts',
        search: 'if (info === undefined) return [];',
        replace: 'if (!info || !volumeOn(info, place.name)) return [];',
      },
      {
        path: 'manager/tasks/scheduler/volumes/volume-finder.ts',
        search:
          'for (const holder of homes.holdersOf(name)) add(nodes.get(holder.nodeId), name, holder);',
        replace: '',
      },
    ],
    by: 'cluster',
  },
  {
    name: 'a replica forgets its data when the history has no task with a container',
    needs: ['volumes'],
    ...forgetsHome('earlier.length > 0 && !earlier.some(({ status }) => status?.container)'),
    also: [onlyPrefersVolumes],
    by: 'cluster',
  },
  {
    name: 'after a scale to 0, a replica does not wait for the node with its data',
    needs: ['maintenance of a database'],
    ...forgetsHome('earlier.length === 0'),
    also: [onlyPrefersVolumes],
    by: 'cluster',
  },
  {
    name: 'the removal of a node lets its replicas start on empty volumes',
    needs: ['replace the node of a database'],
    path: 'manager/state/places/places.ts',
    search: 'return isBoundTo(nodeOf(nodeId), name);',
    replace: 'return nodeOf(nodeId) !== undefined && isBoundTo(nodeOf(nodeId), name);',
    by: 'cluster',
  },
  {
    name: 'a replica leaves its data on a machine that has joined again without its labels',
    needs: ['replace the node of a database'],
    path: 'manager/tasks/scheduler/volumes/volume-plan.ts',
    search: 'const leaves = mayMove && !pipelineAtHome(task, info, input).allows(info);',
    replace: `
      const labels = task.spec?.placement?.constraints.filter((text) => text.includes('.labels.'));
      const leaves =
        unmetConstraint(labels ?? [], info.node) !== undefined ||
        (mayMove && !pipelineAtHome(task, info, input).allows(info));`,
    by: 'cluster',
  },
  {
    name: 'a prune deletes the volume of a replica that has no task',
    needs: ['volumes'],
    path: 'manager/data/volumes/guard.ts',
    search: 'const kept = new Set([...ofReplicas, ...awaited]);',
    replace: 'const kept = new Set(awaited);',
    by: 'cluster',
  },
  {
    name: 'a node replaces a missing volume by an empty one',
    needs: ['missing volume'],
    path: 'machine/volumes/volumes.ts',
    search: 'if (demands?.isExpected === true) await this.#requireData(name, present);',
    replace: '',
    by: 'cluster',
  },
  {
    name: 'the named volumes of a task are removed with it',
    needs: ['volumes'],
    path: 'machine/containers/mounts.ts',
    search: "ownerTaskId: isAnonymous ? taskId : '',",
    replace: 'ownerTaskId: taskId,',
    by: 'cluster',
  },
  {
    name: 'a volume is acknowledged before its record is on disk',
    needs: ['power cut after volume create'],
    path: 'machine/volumes/records.ts',
    search: 'await writeDurable(disk, path, JSON.stringify(record));',
    replace: 'await disk.overwrite(path, JSON.stringify(record), 0o600);',
    by: 'cluster',
  },
  {
    name: 'an assignment that cannot be saved ends the session',
    needs: ['full disk of a database'],
    path: 'agent/worker/worker.ts',
    search: 'if (this.#saveRetry !== undefined) return;',
    replace: `
      if (change.kind === 'assign') throw error;
      if (this.#saveRetry !== undefined) return;`,
    by: 'cluster',
  },
  {
    name: 'the daemon does not start if it cannot write the task file',
    needs: ['full disk'],
    path: 'agent/worker/task-file.ts',
    search: "log.warn('the task file was not written', { err: explain(error) });",
    replace: 'throw error;',
    by: 'cluster',
  },
  {
    name: 'a manager whose log has failed stays out until it is restarted',
    needs: ['full disk'],
    path: 'services/daemon/node/local-manager.ts',
    search: 'onFatal: deps.onFailed,',
    replace: 'onFatal: () => undefined,',
    by: 'cluster',
  },
  {
    name: 'the scheduler sends tasks to a node whose disk is full',
    needs: ['full disk'],
    path: 'manager/tasks/scheduler/filters/condition.ts',
    search: 'lacks: ({ node }) => refusalOf(node)?.summary,',
    replace: 'lacks: () => undefined,',
    by: 'cluster',
  },
  {
    name: 'a node does not look at its disks after its start',
    needs: ['full disk'],
    path: 'machine/conditions/disk-watch.ts',
    search: "await this.#attempt('the disks were not checked', () => this.#look(mayWrite));",
    replace: '',
    by: 'cluster',
  },
];
