/**
 * Refuses options that this version does not support yet, so that they neither block a service nor
 * are ignored. Each error names an alternative.
 */

import { ShoalError } from '#lib/errors';
import { obstacleOf } from '#manager/tasks/orchestrator/release/obstacles';
import { refusalOf, refuseNew, withField } from '#model/base/validate';
import { logSettingsOf } from '#model/logging/log-driver';
import { releasePolicyOf } from '#model/release/release';
import { invalidLabel } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { volumeOptionsProblem } from '#model/volumes/driver-options';
import {
  type ContainerSpec,
  type Mount,
  MountType,
  type ServiceSpec,
  type TaskSpec,
} from '#proto/gen/swarm';

/** Throws for the first unsupported option, unless the service had it `before`. */
export function refuseUnsupported(spec: ServiceSpec, before?: ServiceSpec): void {
  refuseNew(refusals(spec), before && refusals(before));
}

function* refusals(spec: ServiceSpec): Generator<ShoalError> {
  if (spec.task !== undefined) yield* taskRefusals(spec.task);
  if (spec.task?.container !== undefined) yield* containerRefusals(spec.task.container);
  yield* releaseRefusals(spec);
}

function* releaseRefusals(spec: ServiceSpec): Generator<ShoalError> {
  const { release, releasePromote } = settings;
  // An update has taken this label out.
  if (spec.annotations?.labels[releasePromote.name] !== undefined) {
    yield invalidLabel(releasePromote.name, 'a new service has no release to promote');
  }
  const obstacle = releasePolicyOf(spec) && obstacleOf(spec);
  if (obstacle === undefined) return;
  const advice = `${obstacle.remedy}, or update it without releases (--release none)`;
  yield invalidLabel(release.name, `${obstacle.reason}: ${advice}`);
}

export function unsupported(what: string, instead: string): ShoalError {
  return new ShoalError('unimplemented', `${what}: not available yet; ${instead}`);
}

function* taskRefusals({ attachment, generic, logDriver }: TaskSpec): Generator<ShoalError> {
  if (attachment !== undefined || generic !== undefined) {
    const kind = attachment === undefined ? `runtime ${generic?.kind}` : 'network attachments';
    yield unsupported(`tasks with ${kind}`, 'tasks run containers');
  }
  for (const error of refusalOf(() => logSettingsOf(logDriver))) {
    yield withField('TaskTemplate.LogDriver', error);
  }
}

function* containerRefusals(container: ContainerSpec): Generator<ShoalError> {
  const { mounts, privileges } = container;
  for (const [at, mount] of mounts.entries()) {
    yield* mountRefusals(`TaskTemplate.ContainerSpec.Mounts[${at}]`, mount);
  }
  const { user = '', role = '', type = '', level = '' } = privileges?.selinuxContext ?? {};
  if (`${user}${role}${type}${level}` !== '') {
    yield unsupported('SELinux labels', 'containers are confined by seccomp and AppArmor');
  }
  if (privileges?.credentialSpec !== undefined) {
    yield unsupported('credential specs', 'they exist for Windows containers only');
  }
}

function* mountRefusals(field: string, mount: Mount): Generator<ShoalError> {
  const { type, source, volumeOptions } = mount;
  if (type === MountType.CLUSTER) {
    const instead = 'use a volume of the node or a bind mount';
    yield withField(field, unsupported(`cluster volume ${source}`, instead));
  }
  const { name = '', options = {} } = volumeOptions?.driverConfig ?? {};
  // Options of other drivers are for their plugins.
  const problem = ['', 'local'].includes(name) ? volumeOptionsProblem(options) : undefined;
  if (problem === undefined) return;
  const volume = source === '' ? 'a volume without a name' : `volume ${source}`;
  const details = { field: `${field}.VolumeOptions.DriverConfig` };
  yield new ShoalError('invalid_argument', `options of ${volume}: ${problem}`, { details });
}
