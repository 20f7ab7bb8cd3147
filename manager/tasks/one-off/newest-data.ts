/**
 * `secret update` skips a job without a schedule, because an update would run it again. A command
 * with the job's settings gets the new data all the same. Pure.
 */
import type { ReadTx } from '#manager/state/store/types';
import { isScheduled } from '#model/schedule/status';
import { isPartOfDeployment, replacedName } from '#model/secrets/data-version';
import { isJob } from '#model/service/iteration';
import type { Service, TaskSpec } from '#proto/gen/swarm';

/** A reference to NAME.v1 stays with that version. */
function newestId(view: ReadTx, kind: 'secret' | 'config', id: string, name: string): string {
  const used = view[kind].get(id);
  if (used === undefined || replacedName(used) !== name) return id;
  if (isPartOfDeployment(used.spec?.annotations?.labels)) return id;
  return view[kind].where('name', name.toLowerCase())[0]?.id ?? id;
}

export function withNewestData(view: ReadTx, service: Service, spec: TaskSpec): TaskSpec {
  const { container } = spec;
  if (container === undefined || !isJob(service.spec) || isScheduled(service)) return spec;
  const secrets = container.secrets.map((one) => ({
    ...one,
    secretId: newestId(view, 'secret', one.secretId, one.secretName),
  }));
  const configs = container.configs.map((one) => ({
    ...one,
    configId: newestId(view, 'config', one.configId, one.configName),
  }));
  return { ...spec, container: { ...container, secrets, configs } };
}
