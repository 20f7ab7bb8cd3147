/** Creates, changes, checks and removes backup targets. The leader opens a repository before it stores it. */

import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { serviceName } from '#manager/data/backups/configured';
import { clusterIdOf } from '#manager/data/backups/snapshots';
import { backupTargetsMax, validateTargetSpec } from '#manager/data/backups/target-spec';
import type { ReadTx } from '#manager/state/store/types';
import { mountsWithBackups } from '#model/backups/labels';
import { backupPolicyOf } from '#model/backups/policy';
import { imagesIn, removeSavedImage } from '#model/backups/saved-images';
import {
  accessTo,
  backupTargets,
  defaultTarget,
  operationsOn,
  putTarget,
  requireTarget,
  secretNamesOf,
  targetName,
} from '#model/backups/targets';
import { deepEqual } from '#model/base/equal';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { hostnameOf } from '#model/node/basics';
import { verbOf, volumeNamesOf } from '#model/volumes/operations';
import {
  BackupTarget,
  BackupTargetResponse,
  type BackupTargetSpec,
  TargetCheck,
} from '#proto/gen/swarm';
import type { ControlDeps } from '../types.ts';
import { requireKeeper } from './keeper.ts';
import { refuseIndirectSecrets } from './secrets.ts';

const sharedWarning =
  'the repository has earlier backups of this swarm or of a restored copy: they can be restored, but only "restic forget" removes them';

export async function createTarget(
  deps: ControlDeps,
  spec: BackupTargetSpec | undefined,
  signal: AbortSignal,
): Promise<BackupTargetResponse> {
  const { store, clock, random } = deps;
  validateTargetSpec(spec);
  // Checked twice, so that a request that is refused creates no repository.
  refuseFurther(store.view, spec);
  const access = accessTo(store.view, BackupTarget.create({ spec }));
  const { repositories } = requireKeeper(deps);
  const old = nodesWithOldRestic(store.view).join(', ');
  const { repositoryId, isNew } = await repositories.initialize(access, signal, old !== '');
  // A restored copy of this swarm has the same id, and so has its original.
  const earlier = isNew ? [] : await repositories.list(access, signal);
  const isShared = earlier.some(({ clusterId }) => clusterId === clusterIdOf(store.view));
  return store.update((tx) => {
    refuseFurther(tx, spec);
    const twin = backupTargets.all(tx).find((other) => other.repositoryId === repositoryId);
    if (twin !== undefined) {
      const message = `cannot create backup target ${spec.name}: backup target ${targetName(twin)} is the same repository`;
      throw new ShoalError('already_exists', message);
    }
    // The oldest target is the default, which a wrong clock must not change.
    const earliest = backupTargets.all(tx).map(({ createdAt }) => msOfTimestamp(createdAt) + 1);
    const target = BackupTarget.create({
      spec,
      repositoryId,
      lineage: isShared ? newId(random) : '',
      createdAt: timestampOfMs(Math.max(clock.now(), ...earliest)),
    });
    refuseChangedSecrets(tx, target, access);
    putTarget(tx, target);
    const warnings = [passwordWarning(spec), ...warningsAbout(tx, spec)];
    if (isShared) warnings.push(sharedWarning);
    if (old !== '') warnings.push(oldResticWarning(old, isNew));
    return BackupTargetResponse.create({ target, isNew, warnings });
  });
}

function nodesWithOldRestic(view: ReadTx): string[] {
  const old = view.node
    .all()
    .filter(({ description }) =>
      /^0\.1[23]\./.test(description?.volumeSupport?.resticVersion ?? ''),
    );
  return old.map(hostnameOf).sort();
}

function oldResticWarning(hostnames: string, isNew: boolean): string {
  const outcome = isNew
    ? 'so the repository has format 1, which does not compress'
    : 'and cannot use the repository unless that has format 1';
  return `the restic of ${hostnames} is older than 0.14, ${outcome}`;
}

/** Removes only backups that a check has named, so that the user could see them first. */
export function checkTarget(
  { store }: ControlDeps,
  name: string,
  check: TargetCheck = TargetCheck.create(),
): Promise<BackupTargetResponse> {
  return store.update((tx) => {
    const stored = requireTarget(tx, name);
    const { wantedCheck = check, damage } = stored;
    const refusal = (why: string): ShoalError => {
      const verb = check.repairs ? 'repair' : 'check';
      return new ShoalError('failed_precondition', `cannot ${verb} backup target ${name}: ${why}`);
    };
    if (!check.removeBackupIds.every((id) => check.repairs && damage?.backupIds.includes(id))) {
      throw refusal('only a repair removes backups, and only those that the last check has named');
    }
    if (wantedCheck.repairs && check.repairs && !deepEqual(wantedCheck, check)) {
      throw refusal(`another repair has not ended; "shoal backup check ${name}" waits for it`);
    }
    const readsAll = wantedCheck.readsAll || check.readsAll;
    const target = {
      ...stored,
      wantedCheck: { ...(check.repairs ? check : wantedCheck), readsAll },
    };
    putTarget(tx, target);
    return BackupTargetResponse.create({ target });
  });
}

/** The URL may change only to another address of the same repository. */
export async function updateTarget(
  deps: ControlDeps,
  spec: BackupTargetSpec | undefined,
  signal: AbortSignal,
): Promise<BackupTargetResponse> {
  const { store } = deps;
  validateTargetSpec(spec);
  const stored = requireTarget(store.view, spec.name);
  refuseIndirectSecrets(store.view, spec);
  const access = accessTo(store.view, { ...stored, spec });
  const changed = (['url', 'passwordSecret', 'secret'] as const).filter(
    (field) => spec[field] !== stored.spec?.[field],
  );
  if (changed.length > 0) await requireKeeper(deps).repositories.check(access, signal);
  return store.update((tx) => {
    const target = { ...requireTarget(tx, spec.name), spec };
    refuseChangedSecrets(tx, target, access);
    putTarget(tx, target);
    const warnings = [
      ...(changed.includes('passwordSecret') ? [passwordWarning(spec)] : []),
      ...(changed.length > 0 ? warningsAbout(tx, spec) : []),
    ];
    return BackupTargetResponse.create({ target, warnings });
  });
}

export function removeTarget({ store }: ControlDeps, name: string): Promise<void> {
  return store.update((tx) => {
    const target = requireTarget(tx, name);
    const refusal = (why: string): ShoalError =>
      new ShoalError('failed_precondition', `cannot remove backup target ${name}: ${why}`);
    const users = servicesUsing(tx, name).join(', ');
    if (users !== '') {
      throw refusal(`it gets the backups of ${users}; change their shoal.backup labels first`);
    }
    const [operation] = operationsOn(tx, name);
    if (operation !== undefined) {
      const [volume] = volumeNamesOf(operation);
      const advice = `wait for it, or run "shoal volume cancel ${volume}"`;
      throw refusal(`a ${verbOf(operation)} of volume ${volume} has not ended; ${advice}`);
    }
    for (const image of imagesIn(tx, target)) removeSavedImage(tx, image);
    backupTargets.put(tx, name, undefined);
  });
}

function servicesUsing(view: ReadTx, name: string): string[] {
  const fallback = defaultTarget(view)?.spec?.name;
  const users = view.service.all().filter(({ spec }) =>
    mountsWithBackups(spec?.task).some((mount) => {
      const target = backupPolicyOf(mount)?.target;
      return (target === '' ? fallback : target) === name;
    }),
  );
  return users.map(serviceName).sort();
}

function refuseFurther(view: ReadTx, spec: BackupTargetSpec): void {
  const what = `cannot create backup target ${spec.name}`;
  const all = backupTargets.all(view);
  const namesake = all
    .map(targetName)
    .find((name) => name.toLowerCase() === spec.name.toLowerCase());
  if (namesake !== undefined) {
    throw new ShoalError('already_exists', `backup target ${namesake} already exists`);
  }
  if (all.length >= backupTargetsMax) {
    const message = `${what}: a swarm has at most ${backupTargetsMax} targets`;
    throw new ShoalError('failed_precondition', message);
  }
  refuseIndirectSecrets(view, spec);
}

/** Nothing protects the secrets while the repository is opened. */
function refuseChangedSecrets(
  view: ReadTx,
  target: BackupTarget,
  tried: ReturnType<typeof accessTo>,
): void {
  const { password, credentials, repositoryId } = accessTo(view, target);
  const isSame =
    Buffer.compare(password, tried.password) === 0 &&
    Buffer.compare(credentials, tried.credentials) === 0 &&
    [repositoryId, ''].includes(tried.repositoryId);
  if (isSame) return;
  const message = `backup target ${targetName(target)} or its secrets have changed meanwhile: try again`;
  throw new ShoalError('aborted', message);
}

function passwordWarning({ passwordSecret, secret }: BackupTargetSpec): string {
  const what = secret === '' ? 'password' : `password, the credentials in secret ${secret}`;
  return `keep the ${what} and the URL outside the swarm: no command shows secret ${passwordSecret}, and without it no backup can be restored`;
}

function warningsAbout(view: ReadTx, spec: BackupTargetSpec): string[] {
  const exposed = secretNamesOf(spec).flatMap((name) => {
    const [secret] = view.secret.where('name', name);
    const users = view.service.where('secret', secret?.id ?? '').map(serviceName);
    if (users.length === 0) return [];
    return `the tasks of ${users.sort().join(', ')} can read secret ${name}, which gives access to the backups`;
  });
  if (!spec.url.startsWith('/')) return exposed;
  const advice =
    view.node.size > 1
      ? 'must be the same share on every manager and on every node with volumes to back up'
      : 'should be a share or another disk: backups on the disk of this node are lost with it';
  return [...exposed, `the directory ${spec.url} ${advice}`];
}
