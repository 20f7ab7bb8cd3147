/** Checks that the backups that a service asks for have a place to go. */
import type { ReadTx } from '#manager/state/store/types';
import { mountsWithBackups } from '#model/backups/labels';
import { backupPolicyOf } from '#model/backups/policy';
import { chooseTarget } from '#model/backups/targets';
import { invalid, refusalOf } from '#model/base/validate';
import { settings } from '#model/settings/table';
import type { ServiceSpec } from '#proto/gen/swarm';

/** Checks only what is new, so that a further target does not block changes of older services. */
export function refuseMissingTarget(view: ReadTx, spec: ServiceSpec, before?: ServiceSpec): void {
  const earlier = mountsWithBackups(before?.task);
  for (const [at, mount] of (spec.task?.container?.mounts ?? []).entries()) {
    const target = backupPolicyOf(mount)?.target;
    const isKept = earlier.some(
      (one) => one.source === mount.source && backupPolicyOf(one)?.target === target,
    );
    if (target === undefined || isKept) continue;
    const { name } = settings.backupTarget;
    for (const { message } of refusalOf(() => chooseTarget(view, target, `the label ${name}`))) {
      const path = `TaskTemplate.ContainerSpec.Mounts[${at}].VolumeOptions.Labels.${name}`;
      throw invalid(path, `cannot back up volume ${mount.source}: ${message}`);
    }
  }
}
