/** Saves the state of the cluster in a backup target, and fetches it from one. */
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { passwordOf } from '#lib/restic/credentials';
import { missingRestic, shortId } from '#lib/restic/problems';
import type { BackUpState, Repositories, Repository, Snapshot } from '#lib/restic/types';
import { printable } from '#lib/text/printable';
import type { Manager } from '#manager/manager';
import { backupTargets, targetName } from '#model/backups/targets';
import { unlockKeyOf } from '#model/cluster/unlock-key';
import { isRefusedAs } from '#model/reasons/refusals';
import type { StoreSnapshot } from '#proto/gen/swarm';
import type { TargetRestoreRequest } from '#services/daemon/api/target-restore';
import { backupOf, readBackup, type SavedState } from './backup.ts';
import type { BackupHead } from './backup-file.ts';
import { listAfterUploads } from './running-uploads.ts';
import { clockSlackMs, describeState, nextIntactState, readChosenState } from './state-choice.ts';

export interface TargetStateDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Without them, the node acts as if restic were not installed. */
  readonly repositories?: Repositories | undefined;
}

interface Author {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly version: string;
}

export function stateSaver(
  manager: () => Manager,
  { clusterId, nodeId, version }: Author,
  { clock, random, repositories }: TargetStateDeps,
): BackUpState {
  return async (repository, signal, isManual = false) => {
    if (repositories === undefined) throw missingRestic();
    const timeMs = clock.now();
    const hostname = manager().store.view.node.get(nodeId)?.description?.hostname ?? nodeId;
    const seal = (order: number) => {
      const head = { clusterId, shoal: version, order };
      return backupOf(manager(), head, passwordOf(repository), signal, clock, random);
    };
    const state = { clusterId, hostname, timeMs, isManual, seal };
    return repositories.uploadState(repository, state, signal);
  };
}

const otherState = 'choose another with --id ("restic snapshots --tag state" lists them)';

/**
 * A worker cannot seal a state, but it can store an old one again under other tags, and so bring
 * back removed users and former secrets. Only the header of the file is authenticated.
 */
export function refuseRelabelled(snapshot: Snapshot, head: BackupHead): void {
  const { clusterId, createdAt, order } = head;
  const apartMs = Math.abs(snapshot.timeMs - Date.parse(createdAt));
  const isInPlace = apartMs <= clockSlackMs && (snapshot.order ?? order) === order;
  if (clusterId === snapshot.clusterId && isInPlace) return;
  const what = `backup ${describeState(snapshot)}, holds the state of cluster ${clusterId} from ${createdAt}`;
  throw new ShoalError('failed_precondition', `${what}: no leader has made it; ${otherState}`);
}

export interface FetchedState extends SavedState {
  readonly snapshot: Snapshot;
  /** All snapshots of the target, oldest first, with those that are missing. */
  readonly listed: readonly Snapshot[];
  /** In a rebuild from a state that the user has chosen only by its id: the one that follows it. */
  readonly next: Snapshot | undefined;
}

export async function fetchState(
  request: TargetRestoreRequest,
  { clock, repositories }: TargetStateDeps,
  signal: AbortSignal,
): Promise<FetchedState> {
  if (repositories === undefined) throw missingRestic();
  const { url, password, credentials, passphrase } = request;
  const repository: Repository = { target: '', url, repositoryId: '', password, credentials };
  // A spare machine must judge the target as a new one would.
  await repositories.dropCache();
  const list = () => repositories.list(repository, signal, true);
  const listed = await (request.rebuild?.isRehearsal
    ? listAfterUploads(list, clock, signal)
    : list());
  const read = ({ id }: Snapshot) => repositories.downloadState(repository, id, signal);
  const { snapshot, content: file } = await readChosenState(listed, request, clock.now(), read);
  const needsNext = request.rebuild && request.backupId !== '' && request.atMs === undefined;
  const next = needsNext ? await nextIntactState(listed, snapshot, read) : undefined;
  try {
    const backup = await readBackup(file, passphrase || passwordOf(repository));
    refuseRelabelled(snapshot, backup.head);
    return { ...backup, snapshot, listed, next };
  } catch (error) {
    if (!isShoalError(error, 'invalid_argument')) throw error;
    const former = 'give the password that the repository had then with --passphrase-file, or ';
    const advice = `${isRefusedAs(error, 'wrong-passphrase') ? former : ''}${otherState}`;
    const message = `backup ${shortId(snapshot.id)}: ${printable(error.message)}; ${advice}`;
    throw new ShoalError(error.code, message, { cause: error });
  }
}

/** What the user must know about a cluster that was restored from `url`. */
export function warningsOf({ clusters, resources }: StoreSnapshot, url: string): string[] {
  const targets = resources
    .filter(({ kind }) => kind === backupTargets.kind)
    .map((resource) => backupTargets.of(resource));
  const warnings: string[] = [];
  if (!targets.some(({ spec }) => spec?.url === url)) {
    const known = targets.map((target) => `${targetName(target)} has ${target.spec?.url}`);
    const advice = 'before you recover volumes, correct it with "shoal backup target update"';
    warnings.push(
      `no backup target has this URL (${known.join(', ') || 'there is none'}): ${advice}`,
    );
  }
  if (clusters.some((cluster) => unlockKeyOf(cluster) !== undefined)) {
    warnings.push('the managers are locked: save the key that "shoal swarm unlock-key" prints');
  }
  return warnings;
}
