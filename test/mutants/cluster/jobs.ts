/** Bugs in jobs, schedules, secrets and the answers to writes. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'new tasks get the revision that waits for its migration',
    needs: ['migrations'],
    path: 'manager/tasks/orchestrator/depends-on/earlier.ts',
    search: '{ ...spec, replicated:',
    replace: '{ ...spec, task: service.spec?.task, replicated:',
    by: 'cluster',
  },
  {
    name: 'a job does not count the tasks that it starts in the same plan',
    needs: ['jobs'],
    path: 'manager/tasks/orchestrator/jobs/replicated-job.ts',
    search: '    busy.add(number);\n',
    replace: '',
    by: 'cluster',
  },
  {
    name: 'a job that is run again does not count the tasks that are still stopping',
    needs: ['repeat a job'],
    path: 'manager/tasks/orchestrator/jobs/replicated-job.ts',
    search: '  return limitMs > nowMs;',
    replace: '  return false;',
    by: 'cluster',
  },
  {
    name: 'a global job tries a node again after its restart policy has given up',
    needs: ['jobs'],
    path: 'manager/tasks/orchestrator/jobs/global-job.ts',
    search: '  if (last !== undefined && !shouldRestart(last, slot, draft.info.nowMs)) return;\n',
    replace: '',
    by: 'cluster',
  },
  {
    name: 'the history limit deletes the completed tasks of a job, which then run again',
    needs: ['jobs'],
    path: 'manager/tasks/orchestrator/reaper/plan.ts',
    search: `    .slice(0, -1)
    .filter((task) => task.desiredState > TaskState.COMPLETE && isFinished(task, nodeOf))`,
    replace:
      '    .filter((task) => isFinished(task, nodeOf) && task.desiredState >= TaskState.COMPLETE)',
    also: [
      {
        path: 'manager/tasks/orchestrator/reaper/reaper.ts',
        search: 'task.desiredState <= TaskState.COMPLETE && service !== undefined',
        replace: 'task.desiredState < TaskState.COMPLETE && service !== undefined',
      },
      {
        path: 'manager/tasks/orchestrator/reaper/reaper.ts',
        search: ' && !isResult(service, task)',
        replace: '',
      },
    ],
    by: 'cluster',
  },
  {
    name: 'a schedule stands still after a clock that was ahead is set right',
    needs: ['clock ahead of a schedule'],
    path: 'manager/tasks/cron/decide.ts',
    search: `  if (decidedUntilMs(service) > nowMs + aheadMsMax) {
    return { kind: 'rewind', untilMs: nowMs - lookMs };
  }
`,
    replace: '',
    by: 'cluster',
  },
  {
    name: 'a clock that is a little behind repeats a scheduled run',
    needs: ['schedules'],
    path: 'manager/tasks/cron/decide.ts',
    search: 'decidedUntilMs(service) > nowMs + aheadMsMax',
    replace: 'decidedUntilMs(service) > nowMs',
    by: 'cluster',
  },
  {
    name: 'a new leader does not make up a run that was due before its election',
    needs: ['kill at a due time'],
    path: 'manager/tasks/cron/decide.ts',
    search: 'inTimeMs !== undefined && inTimeMs <= nowMs;',
    replace: 'inTimeMs !== undefined && inTimeMs <= nowMs && inTimeMs >= leadsSinceMs;',
    by: 'cluster',
  },
  {
    name: 'a node gets the secrets of tasks on other nodes',
    needs: ['secrets'],
    path: 'manager/nodes/dispatcher/assignment-set.ts',
    search: 'this.#dependencies.reset(assigned);',
    replace: 'this.#dependencies.reset(view.task.all());',
    by: 'cluster',
  },
  {
    name: 'a node keeps the secrets of tasks that have ended',
    needs: ['secrets'],
    path: 'manager/nodes/dispatcher/dependencies.ts',
    search: 'task === undefined || isTerminal(observedState(task));',
    replace: 'task === undefined;',
    by: 'cluster',
  },
  {
    name: 'an agent saves its secrets in the clear',
    needs: ['secrets'],
    path: 'agent/secrets/saved-dependencies.ts',
    search: 'this.#deps.sealing.seal(AssignmentsMessage.encode(message));',
    replace: 'AssignmentsMessage.encode(message);',
    by: 'cluster',
  },
  {
    name: 'an agent does not load its saved secrets after a reboot',
    needs: ['reboot without managers'],
    path: 'agent/secrets/dependency-store.ts',
    search: '      if (assignment?.secret !== undefined) this.putSecret(assignment.secret);\n',
    replace: '',
    by: 'cluster',
  },
  {
    name: 'a container that starts again after a reboot does not get its secrets again',
    needs: ['reboot without managers'],
    path: 'agent/task/executor/executor.ts',
    search:
      'if (!this.#prepared.delete(id)) await this.#writeFiles(task, specOf(task), attachment, owner);',
    replace: 'this.#prepared.delete(id);',
    by: 'cluster',
  },
  {
    name: 'a secret that a service uses can be removed',
    needs: ['remove a secret'],
    path: 'manager/control/data/objects.ts',
    search: '      refuseUsed(tx, this.#kind, object);\n',
    replace: '',
    by: 'cluster',
  },
  {
    name: 'a leader that loses its majority refuses the writes that it has already proposed',
    needs: ['leader stops at a write'],
    path: 'manager/state/store/store.ts',
    search: "new ShoalError('unknown'",
    replace: "new ShoalError('unavailable'",
    by: 'cluster',
  },
  {
    name: 'a follower refuses a write whose connection to the leader broke after it was sent',
    needs: ['leader stops at a write'],
    path: 'services/node/control-route.ts',
    search: "error.details.sent === 'maybe'",
    replace: 'false',
    by: 'cluster',
  },
];
