/**
 * A database that appends numbered rows to all its volumes for as long as its container really runs,
 * whatever the managers believe. Each row is on the disk when it is acknowledged.
 */
import type { ContainerRequest, ExitStatus } from '#machine/runtime/types';
import type { ReadTx } from '#manager/state/store/types';
import { openOperations, verbOf } from '#model/volumes/operations';
import {
  type Task,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import type { SimCluster } from '../../cluster.ts';
import type { SimHost } from '../../host.ts';
import { nodeChanges } from '../members.ts';
import { serviceNameOf, taskIdOf } from '../services.ts';
import { describe, isWanted } from '../task-log.ts';
import { folderOf } from '../volumes.ts';
import { Histories, type History, lastRowOf, summaryOf } from './histories.ts';
import { hasVolumeOf, onOperation } from './operations.ts';

const { BACKUP } = VolumeOperationKind;
const { STOPPING, COMMITTED, ABORTING, SUCCEEDED, FAILED } = VolumeOperationPhase;

export const ledgerName = 'ledger';
export const ledgerVolumes = ['ledger-data', 'ledger-log'] as const;
const killedCode = 137;
/** How long after a fault a node may still be declared down, or be without a session. */
const aftermathMs = 15_000;

interface Writer {
  readonly host: SimHost;
  readonly taskId: string;
  readonly histories: ReadonlyMap<Histories, History | undefined>;
}

/** What a volume had when its backup began. */
interface Beginning {
  readonly history: History;
  readonly rows: string;
}

function phaseText(phase: VolumeOperationPhase): string {
  const [name = ''] = Object.entries(VolumeOperationPhase).find(([, it]) => it === phase) ?? [];
  return name.toLowerCase();
}

export class Ledger {
  readonly #cluster: SimCluster;
  readonly #volumes: readonly Histories[];
  /** By container id. */
  readonly #writers = new Map<string, Writer>();
  /** The node of each task that has had one. */
  readonly #assigned = new Map<string, string>();
  /** The rows of each backup, also of those that retention has removed. */
  readonly #backups = new Map<string, string>();
  /** By operation. */
  readonly #begunMs = new Map<string, number>();
  /** By `OPERATION/VOLUME`. */
  readonly #beginnings = new Map<string, Beginning>();
  #rows = 0;
  #isAbandoned = false;
  /** Users remove everything. */
  isGivenUp = false;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#volumes = ledgerVolumes.map((name) => new Histories(cluster, name));
    cluster.on('commit', ({ changes }, view) => {
      for (const { table, object, previous } of changes) {
        if (table !== 'task' || object.serviceAnnotations?.name !== ledgerName) continue;
        this.#isAbandoned ||= object.localVolumes?.mayLeave === true;
        if (object.nodeId !== '' && !this.#assigned.has(object.id)) this.#judgeHold(object, view);
        if (object.nodeId !== '') this.#assigned.set(object.id, object.nodeId);
        if (previous?.isLost === true && isWanted(object)) this.#judgeReturn(object);
      }
    });
    onOperation(cluster, (operation, before) => this.#follow(operation, before));
    cluster.on('container', (host, event, request) => {
      if (serviceNameOf(request) !== ledgerName) return;
      if (event.kind === 'start') this.#start(host, request);
      if (event.kind === 'exit') this.#exit(request.id, event.exit);
    });
    // The rows change between any two steps of a copy.
    cluster.on('effect', (host, what, [path]) => {
      const isOfData = typeof path === 'string' && path.endsWith('/_data/rows');
      if (isOfData || what === 'restic.upload') this.#write(host);
    });
  }

  /** The host with which the replica must go on. */
  get owner(): SimHost | undefined {
    return this.#volumes[0]?.owner;
  }

  isStoredOn(hostname: string, name: string): boolean {
    return this.#volumes.some((volume) => volume.name === name && volume.isStoredOn(hostname));
  }

  get hasBackup(): boolean {
    this.#readBackups();
    return this.#backups.size > 0;
  }

  check(): void {
    if (this.isGivenUp || this.#assigned.size === 0) return;
    this.#write();
    this.#readBackups();
    for (const volume of this.#volumes) volume.check();
  }

  /** Adds a row as `docker cp` would. Call it while the node lets that write to the volumes. */
  copyInto(host: SimHost): void {
    const present = this.#volumes.filter((volume) => volume.rowsOn(host) !== '');
    const histories = new Map(present.map((volume) => [volume, volume.ownedBy(host)]));
    this.#append({ host, taskId: '', histories });
  }

  /** Why the volumes do not have exactly one owner, on which the replica runs. */
  unsettled(): string | undefined {
    for (const { host, histories } of this.#writers.values()) {
      const [other] = [...histories].find(([volume, history]) => !volume.isMain(history)) ?? [];
      if (other !== undefined) return `${host.name} runs with a former copy of ${other.name}`;
    }
    return this.#volumes.map((volume) => volume.surplus()).find((it) => it !== undefined);
  }

  #start(host: SimHost, request: ContainerRequest): void {
    if (this.isGivenUp) return;
    const taskId = taskIdOf(request);
    const starter = {
      host,
      taskId,
      nodeId: this.#assigned.get(taskId) ?? '',
      mayBeEmpty: this.#isAbandoned,
    };
    const mounted = this.#volumes.filter(({ name }) =>
      request.mounts.some(({ volume }) => volume === name),
    );
    const histories = new Map(mounted.map((volume) => [volume, volume.open(starter)]));
    this.#writers.set(request.id, { host, taskId, histories });
  }

  #judgeHold(task: Task, view: ReadTx): void {
    const operation = openOperations(view).find(
      (each) =>
        [STOPPING, COMMITTED, ABORTING].some((phase) => phase === each.phase) &&
        [each.fromNodeId, each.toNodeId].includes(task.nodeId) &&
        hasVolumeOf(each, task),
    );
    if (operation === undefined) return;
    const facts = `${describe(task)} amid a ${verbOf(operation)} (${phaseText(operation.phase)})`;
    this.#cluster.fail('no task is assigned while its volumes must rest', facts);
  }

  /** Faults may have late effects, and a user who changes nodes may take the operation's away. */
  #judgeFailure({ id, error }: VolumeOperation): void {
    const cluster = this.#cluster;
    const sinceMs = (this.#begunMs.get(id) ?? 0) - aftermathMs;
    if (cluster.faultsSince(sinceMs).length > 0 || nodeChanges(cluster).length > 0) return;
    if (error.startsWith('a user cancelled it')) return;
    cluster.fail('an operation fails only for a reason', error);
  }

  #judgeReturn(task: Task): void {
    const writer = [...this.#writers.values()].find(({ taskId }) => taskId === task.id);
    if (![...(writer?.histories.values() ?? [])].some((history) => history?.isOutdated)) return;
    this.#cluster.fail('no task is resumed on an outdated copy', describe(task));
  }

  /** A database that is asked to stop writes once more. */
  #exit(containerId: string, { code }: ExitStatus): void {
    const writer = this.#writers.get(containerId);
    this.#writers.delete(containerId);
    if (writer?.host.hasPower === true && code !== killedCode) this.#append(writer);
  }

  #write(only?: SimHost): void {
    for (const [id, writer] of this.#writers) {
      if (only !== undefined && writer.host !== only) continue;
      const state = writer.host.runtime.containerFacts.find((one) => one.id === id)?.state;
      if (state === 'running') this.#append(writer);
      else if (state !== 'paused') this.#writers.delete(id);
    }
  }

  #append({ host, taskId, histories }: Writer): void {
    const change = { path: folderOf(ledgerVolumes[0]), addedBytes: 8, replacedBytes: 0 };
    if (this.isGivenUp || host.disk.admit(change) !== undefined) return;
    const row = ++this.#rows;
    for (const [volume, history] of histories) volume.append(history, host, taskId, row);
  }

  #readBackups(): void {
    for (const { snapshots } of this.#cluster.storage.repositories.values()) {
      for (const { snapshot, entries } of snapshots) {
        if (!snapshot.volumeName.startsWith(ledgerName) || this.#backups.has(snapshot.id)) continue;
        const file = entries.find(({ path }) => path === '/rows');
        this.#backups.set(snapshot.id, file?.content?.toString() ?? '');
      }
    }
  }

  #rowsOfBackup(id: string): string {
    this.#readBackups();
    const rows = this.#backups.get(id);
    if (rows === undefined) this.#cluster.fail('a backup is in its repository', `${id} is not`);
    return rows ?? '';
  }

  #follow(operation: VolumeOperation, before: VolumeOperation | undefined): void {
    const cluster = this.#cluster;
    const { id, kind, phase, fromHostname, toHostname, error } = operation;
    const verb = kind === BACKUP ? `backup (${operation.quiesce})` : verbOf(operation);
    const what = `${verb} ${id.slice(0, 4)} from ${fromHostname} to ${toHostname}`;
    cluster.tell(`  ${what}: ${phaseText(phase)}${error && `: ${error}`}`);
    if (phase === SUCCEEDED) cluster.count(`succeeded: ${operation.isDrain ? 'drain' : verb}`);
    if (phase === FAILED) cluster.count(`failed: ${verbOf(operation)}`);
    if (this.isGivenUp) return;
    if (before === undefined) this.#begunMs.set(id, cluster.nowMs);
    if (phase === FAILED) this.#judgeFailure(operation);
    if (kind === BACKUP) {
      if (before === undefined) this.#beginBackup(operation);
      if (phase === SUCCEEDED) this.#judgeBackup(operation);
      return;
    }
    const isGivenBack = phase === ABORTING && before?.phase === COMMITTED;
    if (isGivenBack) cluster.count('moves given back');
    for (const { name, backup } of operation.volumes) {
      const volume = this.#volumes.find((each) => each.name === name);
      if (phase === COMMITTED) {
        volume?.commit(operation, backup && this.#rowsOfBackup(backup.id), this.#assigned.keys());
      }
      if (isGivenBack) volume?.giveBack(operation);
      if (phase === FAILED && before?.phase === COMMITTED) volume?.abandon(operation);
      if (phase === SUCCEEDED) volume?.confirm(operation);
    }
  }

  #beginBackup({ id, fromNodeId }: VolumeOperation): void {
    const host = this.#cluster.hostOf(fromNodeId);
    for (const volume of this.#volumes) {
      const history = host && volume.ownedBy(host);
      if (history === undefined) continue;
      this.#beginnings.set(`${id}/${volume.name}`, { history, rows: history.rows });
    }
  }

  #judgeBackup({ id, volumes, quiesce }: VolumeOperation): void {
    const cluster = this.#cluster;
    const lastRows: string[] = [];
    // A restore may have left the volumes with different rows.
    let hasNewRows = false;
    for (const { name, backup } of volumes.toSorted((a, b) => a.name.localeCompare(b.name))) {
      const beginning = this.#beginnings.get(`${id}/${name}`);
      if (beginning === undefined) continue;
      const rows = this.#rowsOfBackup(backup?.id ?? '');
      lastRows.push(lastRowOf(rows));
      hasNewRows ||= rows !== beginning.rows;
      if (rows.startsWith(beginning.rows) && beginning.history.rows.startsWith(rows)) continue;
      const facts = `that of ${name} has ${summaryOf(rows)}, not ${summaryOf(beginning.rows)}`;
      cluster.fail('a backup has all rows from before it began', facts);
    }
    if (quiesce === 'none' || lastRows.length < 2) return;
    cluster.count('backups of two volumes at one moment');
    if (new Set(lastRows).size === 1 || !hasNewRows || lastRows.includes('')) return;
    const facts = `its volumes end with the rows ${lastRows.join(' and ')}`;
    cluster.fail('a backup that pauses or stops the tasks shows one moment', facts);
  }
}
