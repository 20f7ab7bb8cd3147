/** Saves the state of the cluster in a backup target, and fetches it from one. */
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { passwordOf } from '#lib/restic/credentials';
import { missingRestic, shortId } from '#lib/restic/problems';
import type { BackUpState, Repositories, Repository, Snapshot } from '#lib/restic/types';
import { printable } from '#lib/text/printable';
import type { Manager } from '#manager/manager';
import { StoreSnapshot } from '#proto/gen/swarm';
import { backupTargets, targetName } from '#proto/model/backups/targets';
import { isRefusedAs } from '#proto/model/reasons/refusals';
import { unlockKeyOf } from '#proto/model/unlock-key';
import type { TargetRestoreRequest } from '#services/api/target-restore';
import { backupOf } from './backup.ts';
import { type Backup, type BackupHead, openBackup } from './backup-file.ts';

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
    const head = { clusterId, shoal: version };
    const content = await backupOf(manager(), head, passwordOf(repository), signal, clock, random);
    const state = { clusterId, hostname, timeMs, isManual, content };
    return repositories.uploadState(repository, state, signal);
  };
}

const otherState = 'choose another with --id ("restic snapshots --tag state" lists them)';

function describe({ id, clusterId, lineage, hostname, timeMs }: Snapshot): string {
  const cluster = `${lineage === '' ? '' : 'a restored copy of '}cluster ${clusterId}`;
  const time = new Date(timeMs).toISOString();
  return printable(`${shortId(id)} of ${cluster}, made ${time} on ${hostname}`);
}

/**
 * Returns the newest backups of all clusters that the user may mean. A restored cluster takes the
 * place of its original, unless the original has gone on: then the restore may have been a drill.
 */
function candidatesIn(oldestFirst: readonly Snapshot[]): Snapshot[] {
  const spans = new Map<string, { readonly first: Snapshot; readonly last: Snapshot }>();
  for (const last of oldestFirst) {
    const key = `${last.clusterId}/${last.lineage}`;
    spans.set(key, { first: spans.get(key)?.first ?? last, last });
  }
  const all = [...spans.values()];
  const current = all.filter(
    ({ last }) =>
      !all.some((other) => {
        const isLater = other.first.timeMs > last.timeMs;
        // The original has outlived the drill.
        const isLonger = last.lineage !== '' && other.last.timeMs > last.timeMs;
        const isOriginal = other.first.lineage === '';
        return other.last.clusterId === last.clusterId && (isLater || (isLonger && isOriginal));
      }),
  );
  return current.map(({ last }) => last);
}

/** Clocks of machines differ by less, and a state is sealed sooner after its time was taken. */
const clockSlackMs = 5 * 60_000;

/** Either the clock of its cluster was ahead, or that of this machine is behind. */
function newestIn(states: readonly Snapshot[], nowMs: number): Snapshot[] {
  const past = states.filter(({ timeMs }) => timeMs <= nowMs + clockSlackMs);
  return [...new Set([...candidatesIn(past), ...candidatesIn(states)])];
}

/** Throws `not_found`, or `failed_precondition` if several backups fit. */
export function chooseState(
  oldestFirst: readonly Snapshot[],
  { url, atMs, backupId }: Pick<TargetRestoreRequest, 'url' | 'atMs' | 'backupId'>,
  nowMs: number,
): Snapshot {
  const states = oldestFirst.filter(({ volumeId }) => volumeId === '');
  const [oldest] = states;
  if (oldest === undefined) {
    throw new ShoalError('not_found', `${url} has no backup of a cluster's state`);
  }
  const wanted = states.filter(({ timeMs }) => timeMs <= (atMs ?? timeMs));
  const [chosen, ...others] =
    backupId === '' ? newestIn(wanted, nowMs) : states.filter(({ id }) => id.startsWith(backupId));
  if (chosen === undefined) {
    const what = backupId === '' ? 'from that time or before' : `with the id ${backupId}`;
    const message = `${url} has no backup of a cluster's state ${what}; the oldest is ${describe(oldest)}`;
    throw new ShoalError('not_found', message);
  }
  if (others.length === 0) return chosen;
  const list = [chosen, ...others].map((snapshot) => `\n  ${describe(snapshot)}`).join('');
  throw new ShoalError('failed_precondition', `several backups fit; choose one with --id:${list}`);
}

/**
 * A worker cannot seal a state, but it can store an old one again under other tags, and so bring
 * back removed users and former secrets. Only the header of the file is authenticated.
 */
export function refuseRelabelled(snapshot: Snapshot, { clusterId, createdAt }: BackupHead): void {
  const apartMs = Math.abs(snapshot.timeMs - Date.parse(createdAt));
  if (clusterId === snapshot.clusterId && apartMs <= clockSlackMs) return;
  const what = `backup ${describe(snapshot)}, holds the state of cluster ${clusterId} from ${createdAt}`;
  throw new ShoalError('failed_precondition', `${what}: no leader has made it; ${otherState}`);
}

export interface FetchedState extends Backup {
  readonly snapshot: Snapshot;
  /** All snapshots of the target, oldest first. */
  readonly listed: readonly Snapshot[];
}

export async function fetchState(
  request: TargetRestoreRequest,
  { clock, repositories }: TargetStateDeps,
  signal: AbortSignal,
): Promise<FetchedState> {
  if (repositories === undefined) throw missingRestic();
  const { url, password, credentials, passphrase } = request;
  const repository: Repository = { target: '', url, repositoryId: '', password, credentials };
  const listed = await repositories.list(repository, signal);
  const snapshot = chooseState(listed, request, clock.now());
  const file = await repositories.downloadState(repository, snapshot.id, signal);
  try {
    const backup = await openBackup(file, passphrase || passwordOf(repository));
    refuseRelabelled(snapshot, backup.head);
    return { ...backup, snapshot, listed };
  } catch (error) {
    if (!isShoalError(error, 'invalid_argument')) throw error;
    const former = 'give the password that the repository had then with --passphrase-file, or ';
    const advice = `${isRefusedAs(error, 'wrong-passphrase') ? former : ''}${otherState}`;
    const message = `backup ${shortId(snapshot.id)}: ${printable(error.message)}; ${advice}`;
    throw new ShoalError(error.code, message, { cause: error });
  }
}

/** What the user must know about a cluster that was restored from `url`. */
export function warningsOf(state: Uint8Array, url: string): string[] {
  const { clusters, resources } = StoreSnapshot.decode(state);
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
