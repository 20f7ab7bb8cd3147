/** Bugs in the orchestrator, the scheduler and the agent that break a promise about services. */
import type { Mutant } from '../mutant.ts';

const by = 'cluster';
const orchestrator = 'manager/orchestrator';

export const mutants: readonly Mutant[] = [
  {
    by,
    name: 'a history limit of 1 cancels the restart delay',
    path: `${orchestrator}/reaper/plan.ts`,
    search: 'task !== atVolumes && !predecessors.includes(task)',
    replace: 'task !== atVolumes',
  },
  {
    by,
    name: 'a slot is restarted once more than its policy allows',
    path: `${orchestrator}/restart/policy.ts`,
    search: 'countRestarts(task, slot, nowMs) < maxAttempts',
    replace: 'countRestarts(task, slot, nowMs) <= maxAttempts',
  },
  {
    by,
    name: 'a task on a lost node pushes the counted restarts out of the history',
    path: `${orchestrator}/reaper/plan.ts`,
    search: '.filter((task) => oldest.has(task))',
    replace: '.slice(0, surplus)',
  },
  {
    by,
    name: 'a replacement starts while its predecessor is still stopping',
    path: `${orchestrator}/restart/restart.ts`,
    search: 'const waits = stoppingTasks(slot, nodeOf, nowMs).length > 0;',
    replace: 'const waits = stoppingTasks(slot, nodeOf, nowMs).length > 1;',
  },
  {
    by,
    name: 'an update does not wait for its delay between two tasks',
    path: `${orchestrator}/update/progress.ts`,
    search: 'return settling(draft, sinceMs + delayMs);',
    replace: 'return settling(draft, sinceMs);',
  },
  {
    by,
    name: 'start-first retires the old task when the new one is only starting',
    path: `${orchestrator}/update/progress.ts`,
    search: 'const runs = observedState(best) === TaskState.RUNNING;',
    replace: 'const runs = observedState(best) >= TaskState.STARTING;',
  },
  {
    by,
    name: 'an update completes without its monitor period',
    path: `${orchestrator}/update/update.ts`,
    search: 'monitoringOf(draft, keys, monitorMs);',
    replace: 'monitoringOf(draft, keys, 0);',
  },
  {
    by,
    name: 'a crash loop keeps an update from ending',
    path: `${orchestrator}/reaper/reaper.ts`,
    search: 'surplus.filter((task) => task !== kept)',
    replace: 'surplus',
  },
  {
    by,
    name: 'the scheduler puts one replica too many on a node',
    path: 'manager/scheduler/filters/max-replicas.ts',
    search: 'info.activeOf(task.serviceId) < max',
    replace: 'info.activeOf(task.serviceId) <= max',
  },
  {
    by,
    name: 'the scheduler forgets the processors that other tasks have reserved',
    path: 'manager/scheduler/filters/resource.ts',
    search: 'info.reservedNanoCpus + wanted.nanoCpus >',
    replace: 'wanted.nanoCpus >',
  },
  {
    by,
    name: 'the agent reports a task as running before its health check succeeds',
    path: 'agent/task/next-step.ts',
    search: "view.observed < TaskState.RUNNING && view.health !== 'starting'",
    replace: 'view.observed < TaskState.RUNNING',
  },
  {
    by,
    name: 'the agent reports an unhealthy task as failed although it could not stop it',
    path: 'agent/worker/runner.ts',
    search: ', wasRunning: true',
    replace: '',
  },
  {
    by,
    name: 'the agent leaves the files of a task that got no container',
    path: 'agent/task/next-step.ts',
    search: 'view.holdsNetwork || !view.isCleared',
    replace: 'view.holdsNetwork',
  },
];
