/** Finds the spec that restores a revision, or says why there is none. */

import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { desiredReplicas, withAutoscaling } from '#model/scaling/replicas';
import { requireRevision } from '#model/updates/history';
import type {
  ContainerSpec,
  GetRollbackSpecRequest,
  GetRollbackSpecResponse,
  Service,
  TaskSpec,
} from '#proto/gen/swarm';
import { keptSpecBytesMax } from './limits.ts';
import { listRevisions } from './revisions.ts';
import { isSameSpec, networkNamesOf } from './specs.ts';

/** Returns the id to use for a reference. */
type Resolve = (table: 'secret' | 'config' | 'network', id: string, name: string) => string;

export function planRollback(
  view: ReadTx,
  service: Service,
  request: GetRollbackSpecRequest,
): GetRollbackSpecResponse {
  const revision = requireRevision(service, listRevisions(view, service), request.revision);
  const refusal = (reason: string): ShoalError => {
    const what = `service ${service.spec?.annotations?.name} cannot return to revision`;
    return new ShoalError('failed_precondition', `${what} ${revision.number}: ${reason}`);
  };
  if (revision.spec?.task === undefined) {
    throw refusal(`specs over ${keptSpecBytesMax / 1024} KiB are not kept; deploy it again`);
  }
  const missing = new Set<string>();
  const resolve: Resolve = (table, id, name) => {
    if (view[table].get(id) !== undefined) return id;
    const [successor] = view[table].where('name', name.toLowerCase());
    if (successor === undefined) missing.add(`${table} ${name} was removed (create it again)`);
    else if (!request.replaceMissing) missing.add(`${table} ${name} was replaced`);
    return successor?.id ?? id;
  };
  const task = withReferences(revision.spec.task, revision.networkNames, resolve);
  if (missing.size > 0) {
    const advice = '--replace-missing uses the objects that have these names now';
    throw refusal(`${[...missing].join(', ')}; ${advice}`);
  }
  const keeps = request.keepReplicas && service.spec?.replicated && revision.spec.replicated;
  const replicated = keeps ? { replicas: desiredReplicas(service) } : revision.spec.replicated;
  const { spec } = withAutoscaling({ ...revision.spec, task, replicated }, service);
  return {
    spec,
    isCurrent: isSameSpec(spec, service.spec),
    networkNames: { ...networkNamesOf(view, service.spec), ...networkNamesOf(view, spec) },
  };
}

function withReferences(
  task: TaskSpec,
  networkNames: Readonly<Record<string, string>>,
  resolve: Resolve,
): TaskSpec {
  const networks = task.networks.map((one) => ({
    ...one,
    target: resolve('network', one.target, networkNames[one.target] ?? one.target),
  }));
  return { ...task, networks, container: task.container && withData(task.container, resolve) };
}

function withData(container: ContainerSpec, resolve: Resolve): ContainerSpec {
  return {
    ...container,
    secrets: container.secrets.map((one) => ({
      ...one,
      secretId: resolve('secret', one.secretId, one.secretName),
    })),
    configs: container.configs.map((one) => ({
      ...one,
      configId: resolve('config', one.configId, one.configName),
    })),
  };
}
