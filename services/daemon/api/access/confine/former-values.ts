/**
 * Earlier revisions and tasks of a service may have plain values of the variables that are secret now.
 * This hides them from viewers. Operators can read the present values inside a task anyway.
 */
import type { ReadTx } from '#manager/state/store/types';
import { hiddenVariablesIn } from '#model/secrets/decrypted';
import { sourceServiceId } from '#model/service/one-off';
import type { Service, ServiceSpec, Task, TaskSpec } from '#proto/gen/swarm';
import type { Scope } from './scope.ts';

type Names = ReadonlySet<string>;

function namesIn(scope: Scope, specs: readonly (ServiceSpec | undefined)[]): Names {
  if (scope.user.role !== 'viewer') return new Set();
  return new Set(specs.flatMap((spec) => [...hiddenVariablesIn(spec?.annotations?.labels).keys()]));
}

function namesOfTask(scope: Scope, view: ReadTx | undefined, task: Task): Names {
  return namesIn(scope, [view?.service.get(sourceServiceId(task))?.spec]);
}

function maskedEnv(env: readonly string[], names: Names): string[] {
  return env.map((entry) => {
    const [name = ''] = entry.split('=', 1);
    return names.has(name) ? `${name}=***` : entry;
  });
}

function maskedTask(spec: TaskSpec | undefined, names: Names): TaskSpec | undefined {
  if (spec?.container === undefined || names.size === 0) return spec;
  return { ...spec, container: { ...spec.container, env: maskedEnv(spec.container.env, names) } };
}

function maskedSpec(spec: ServiceSpec | undefined, names: Names): ServiceSpec | undefined {
  return spec && { ...spec, task: maskedTask(spec.task, names) };
}

export function shownService(scope: Scope, service: Service): Service {
  const names = namesIn(scope, [service.spec]);
  if (names.size === 0) return service;
  const { previousSpec, earlierRevision: earlier } = service;
  return {
    ...service,
    previousSpec: maskedSpec(previousSpec, names),
    earlierRevision: earlier && { ...earlier, spec: maskedSpec(earlier.spec, names) },
  };
}

export function shownRevisions<T extends { readonly spec: ServiceSpec | undefined }>(
  scope: Scope,
  revisions: readonly T[],
): T[] {
  const names = namesIn(
    scope,
    revisions.map(({ spec }) => spec),
  );
  return revisions.map((revision) => ({ ...revision, spec: maskedSpec(revision.spec, names) }));
}

export function shownTask(scope: Scope, task: Task): Task {
  const spec = maskedTask(task.spec, namesOfTask(scope, scope.view, task));
  return spec === task.spec ? task : { ...task, spec };
}

/** For the container of the task. A worker has no `view`, and does not know the present spec. */
export function shownEnv(
  scope: Scope,
  view: ReadTx | undefined,
  task: Task,
  env: readonly string[],
): string[] {
  return maskedEnv(env, namesOfTask(scope, view, task));
}
