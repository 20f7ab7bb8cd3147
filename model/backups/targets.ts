/** Reads and writes backup targets, and finds their credentials. */
import { ShoalError } from '#lib/errors';
import { RepositoryAccess } from '#proto/gen/shoal';
import { BackupTarget, type BackupTargetSpec, type VolumeOperation } from '#proto/gen/swarm';
import { msOfTimestamp } from '../base/time.ts';
import type { SecretsView } from '../secrets/named.ts';
import { type ResourceView, type ResourceWriter, StoredKind } from '../stored/stored-kind.ts';
import { openOperations } from '../volumes/operations.ts';

/** The key is the name. */
export const backupTargets = new StoredKind('shoal.backup-target', BackupTarget);

export function targetName({ spec }: BackupTarget): string {
  return spec?.name ?? '';
}

export function putTarget(tx: ResourceWriter, target: BackupTarget): void {
  backupTargets.put(tx, targetName(target), target);
}

/** Throws `not_found` with advice. */
export function requireTarget(view: ResourceView, name: string): BackupTarget {
  const target = backupTargets.get(view, name);
  if (target !== undefined) return target;
  const names = backupTargets.all(view).map(targetName).sort();
  const others = names.length === 0 ? '' : `use ${names.join(' or ')}, or `;
  throw new ShoalError(
    'not_found',
    `backup target ${name} not found: ${others}create it with "shoal backup target create"`,
  );
}

/** The named target or, for an empty name, the only one. `how` says how a user names one. */
export function chooseTarget(view: ResourceView, name: string, how: string): BackupTarget {
  if (name !== '') return requireTarget(view, name);
  const all = backupTargets.all(view);
  const [first] = all;
  if (first !== undefined && all.length === 1) return first;
  throw new ShoalError(
    'failed_precondition',
    first === undefined
      ? 'the swarm has no backup target: create one with "shoal backup target create"'
      : `the swarm has several backup targets: name ${all.map(targetName).join(' or ')} with ${how}`,
  );
}

/**
 * The target of settings that name none. Such settings are accepted only while the swarm has one
 * target, so the oldest is the one that they meant.
 */
export function defaultTarget(view: ResourceView): BackupTarget | undefined {
  const age = (target: BackupTarget): number => msOfTimestamp(target.createdAt);
  return [...backupTargets.all(view)].sort((a, b) => age(a) - age(b))[0];
}

/** The open operations that upload to the target or download from it. */
export function operationsOn(view: ResourceView, name: string): readonly VolumeOperation[] {
  return openOperations(view).filter(
    ({ target, volumes }) =>
      target === name || volumes.some(({ backup }) => backup?.target === name),
  );
}

/** The names of the secrets that the target needs. */
export function secretNamesOf(spec: BackupTargetSpec | undefined): readonly string[] {
  return [spec?.passwordSecret ?? '', spec?.secret ?? ''].filter((name) => name !== '');
}

/** The targets that need the secret of this name. Names of secrets ignore case. */
export function targetsUsing(view: ResourceView, secretName: string): readonly BackupTarget[] {
  const wanted = secretName.toLowerCase();
  return backupTargets
    .all(view)
    .filter(({ spec }) => secretNamesOf(spec).some((name) => name.toLowerCase() === wanted));
}

/** The target's address with the present data of its secrets. Never store or log the result. */
export function accessOf(view: ResourceView & SecretsView, name: string): RepositoryAccess {
  return accessTo(view, requireTarget(view, name));
}

/** Like `accessOf`, for a target that need not be stored. */
export function accessTo(view: SecretsView, target: BackupTarget): RepositoryAccess {
  const { name = '', url = '', passwordSecret = '', secret = '' } = target.spec ?? {};
  const dataOf = (wanted: string): Uint8Array => {
    const [found] = view.secret.where('name', wanted);
    if (found?.spec !== undefined && !found.internal) return found.spec.data;
    throw new ShoalError(
      'failed_precondition',
      `backup target ${name} needs secret ${wanted}, which does not exist: ` +
        'create it with "shoal secret create"',
    );
  };
  return RepositoryAccess.create({
    target: name,
    url,
    repositoryId: target.repositoryId,
    lineage: target.lineage,
    doubtedUntilMs: Math.ceil(msOfTimestamp(target.doubtedUntil)),
    password: dataOf(passwordSecret),
    credentials: secret === '' ? new Uint8Array(0) : dataOf(secret),
  });
}
