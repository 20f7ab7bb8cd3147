/**
 * The rows that one volume of the ledger must have, and the host that may add to them. It follows
 * what users have asked for and what is on the disks, not the managers' records of owners.
 */
import { type VolumeOperation, VolumeOperationKind } from '#proto/gen/swarm';
import type { SimCluster } from '../../cluster.ts';
import type { SimHost } from '../../host.ts';
import { folderOf } from '../volumes.ts';

const oneWriter = 'only the owner of a volume accepts writes';
const startRules = {
  start: 'a replica starts with all its rows',
  move: 'a move loses no acknowledged row',
  restore: 'a restored volume has the rows of its backup',
} as const;

/** A sequence of rows. Another one begins with a restore, or when the owner has left the swarm. */
export interface History {
  /** The content of the file: the numbers of the rows, each after a space. */
  rows: string;
  /** The owner. */
  host: SimHost;
  nodeId: string;
  /** How the owner has got the rows. */
  source: keyof typeof startRules;
  /** False until the owner has said that it has the rows in place. */
  isStored: boolean;
  /** A restore has put another history in its place. */
  isOutdated: boolean;
  /** The tasks that may still write to it, because their node has not heard of the recovery. */
  unaware: ReadonlySet<string>;
  /** The tasks that got a node while the owner was removed. No later operation calls them back. */
  untied?: ReadonlySet<string>;
  /** What a restore found under the volume's name on its target. */
  replaced?: History | undefined;
}

export interface Starter {
  readonly host: SimHost;
  readonly nodeId: string;
  readonly taskId: string;
  /** A user has run `volume abandon`. */
  readonly mayBeEmpty: boolean;
}

export function textAt({ disk }: SimHost, path: string): string {
  return disk.memory.has(path) ? Buffer.from(disk.memory.contentOf(path)).toString() : '';
}

export function lastRowOf(rows: string): string {
  return rows.slice(rows.lastIndexOf(' ') + 1);
}

export function summaryOf(rows: string): string {
  if (rows === '') return 'no rows';
  return `${rows.split(' ').length - 1} rows up to ${JSON.stringify(lastRowOf(rows).slice(0, 9))}`;
}

export class Histories {
  readonly name: string;
  readonly #cluster: SimCluster;
  readonly #path: string;
  readonly #all: History[] = [];
  /** The one that the replica must go on with. */
  #main: History | undefined;
  /** The one that it had until its node was removed. If that machine joins again, either will do. */
  #former: History | undefined;
  /** Where the rows of each history were seen last. */
  readonly #places = new Map<History, string>();

  constructor(cluster: SimCluster, name: string) {
    this.name = name;
    this.#cluster = cluster;
    this.#path = `${folderOf(name)}/_data/rows`;
  }

  get owner(): SimHost | undefined {
    return this.#main?.host;
  }

  /** Whether the host has the rows with which the replica must go on. */
  isStoredOn(hostname: string): boolean {
    const main = this.#main;
    return main?.host.name === hostname && main.rows !== '' && this.ownedBy(main.host) === main;
  }

  rowsOn(host: SimHost): string {
    return textAt(host, this.#path);
  }

  /** The history that the host owns and has under the volume's name. */
  ownedBy(host: SimHost): History | undefined {
    const rows = this.rowsOn(host);
    return this.#currentOn(host.name).findLast((history) => history.rows === rows);
  }

  /** Judges what a container finds at its start, and returns the history that it adds to. */
  open(starter: Starter): History {
    const cluster = this.#cluster;
    const { host, nodeId, taskId } = starter;
    const rows = this.rowsOn(host);
    const what = `${host.name} starts with ${summaryOf(rows)} in ${this.name}`;
    cluster.tell(`  ${what}`);
    const found = this.#all.filter((history) => history.host === host && history.rows === rows);
    const earlier = found.find(({ unaware }) => unaware.has(taskId));
    if (earlier !== undefined) {
      cluster.count('starts on a node that has not heard of a recovery');
      return earlier;
    }
    const own = this.ownedBy(host);
    // A removed node may not know it yet. Its task is no longer the replica.
    if (!this.#isMember(nodeId)) return own ?? this.#add(starter, rows, 'start');
    const main = own !== undefined && own === this.#former ? own : this.#main;
    this.#former = undefined;
    if (own === undefined && rows !== '' && found.length > 0) {
      cluster.fail('no later task uses an outdated copy', what);
    } else if (main !== undefined && own === main) {
      if (main.source !== 'start') cluster.count(`starts with all rows after a ${main.source}`);
    } else if (main !== undefined && main.rows !== '' && this.#isTied(main, taskId)) {
      const wanted = `${summaryOf(main.rows)} on ${main.host.name}`;
      cluster.fail(startRules[main.source], `${what}, instead of ${wanted}`);
    } else if (main?.isStored === true && main.rows !== '' && own === undefined && rows === '') {
      const facts = `${what}, but had ${summaryOf(main.rows)} on ${main.host.name}`;
      if (!starter.mayBeEmpty) cluster.fail('no command abandons the only copy unasked', facts);
    } else if (own === undefined && rows !== '') cluster.fail(oneWriter, what);
    this.#main = own ?? this.#add(starter, rows, 'start');
    return Object.assign(this.#main, { nodeId, source: 'start' });
  }

  /** Durably adds a row. `taskId` is empty for a writer that is not a task. */
  append(history: History | undefined, host: SimHost, taskId: string, row: number): void {
    const cluster = this.#cluster;
    const what = `${host.name} accepts row ${row} in ${this.name}`;
    if (history?.host !== host || (history.isOutdated && !history.unaware.has(taskId))) {
      cluster.fail(oneWriter, `${what}, in a copy that one on ${this.owner?.name} has replaced`);
      return;
    }
    if (this.rowsOn(host) !== history.rows) {
      const facts = `${what} after ${summaryOf(this.rowsOn(host))}, not ${summaryOf(history.rows)}`;
      cluster.fail('a volume stays in place while a container runs with it', facts);
    }
    if (history.isOutdated) cluster.count('rows written to an outdated copy');
    history.rows += ` ${row}`;
    history.isStored = true;
    host.disk.memory.place(this.#path, history.rows);
  }

  /**
   * The managers have decided on a move or a restore. `backup` is undefined for a volume that comes
   * from its owner. `assigned` are the tasks that have had a node so far.
   */
  commit(operation: VolumeOperation, backup: string | undefined, assigned: Iterable<string>): void {
    const { kind, isRecovery, fromHostname, toHostname, toNodeId } = operation;
    const tasks = new Set(assigned);
    const to = { host: this.#hostNamed(toHostname), nodeId: toNodeId };
    const present = this.ownedBy(to.host);
    const moved = backup === undefined && !isRecovery ? this.#currentOn(fromHostname) : [];
    const replaced = [...this.#currentOn(fromHostname), ...this.#currentOn(toHostname)];
    for (const history of replaced.filter((each) => !moved.includes(each))) {
      // A move may replace only a volume without data.
      if (kind === VolumeOperationKind.MOVE && history.rows !== '' && history.isStored) {
        const facts = `${toHostname} has ${summaryOf(history.rows)} of its own in ${this.name}`;
        if (this.ownedBy(to.host) === history) this.#cluster.fail(startRules.move, facts);
      }
      history.isOutdated = true;
      if (isRecovery && history.nodeId !== toNodeId) history.unaware = tasks;
    }
    for (const history of moved) {
      if (!this.#isMember(history.nodeId)) history.untied = tasks;
      Object.assign(history, to, { source: 'move', isStored: false });
    }
    if (backup === undefined && !isRecovery) return;
    const restored = this.#add(to, backup ?? '', 'restore');
    restored.isStored = false;
    restored.replaced = present;
    const main = this.#main;
    // The machine of a removed owner may have joined again, under the id that the operation names.
    const ownerIds = [operation.fromNodeId, main?.nodeId ?? operation.fromNodeId];
    if (!ownerIds.every((id) => this.#isMember(id))) restored.untied = tasks;
    if (main !== undefined && !main.isOutdated && this.#isMember(main.nodeId)) return;
    this.#former = main;
    this.#main = restored;
  }

  /** The target of a move has not put the data in place, and the source is the owner again. */
  giveBack({ fromHostname, fromNodeId, toHostname }: VolumeOperation): void {
    const from = { host: this.#hostNamed(fromHostname), nodeId: fromNodeId, isStored: true };
    for (const history of this.#currentOn(toHostname)) Object.assign(history, from);
  }

  /** A restore has failed after its commit. If its data is not in place, the former rows count. */
  abandon({ toHostname, toNodeId }: VolumeOperation): void {
    const host = this.#hostNamed(toHostname);
    const restored = this.#currentOn(toHostname).find(({ isStored }) => !isStored);
    const former = restored?.replaced;
    if (restored === undefined || former === undefined) return;
    if (this.ownedBy(host) !== undefined || this.rowsOn(host) !== former.rows) return;
    restored.isOutdated = true;
    Object.assign(former, { isOutdated: false, nodeId: toNodeId });
    if (this.#main === restored) this.#main = former;
  }

  /** A move or a restore has succeeded. */
  confirm({ toHostname }: VolumeOperation): void {
    for (const history of this.#currentOn(toHostname)) history.isStored = true;
  }

  /** Fails if an owner has lost its rows, or a former owner its outdated copy. */
  check(): void {
    for (const history of this.#all) {
      const { host, rows, isStored, isOutdated, source } = history;
      if (!isStored || rows === '') continue;
      const hasRows = (path: string): boolean => textAt(host, path) === rows;
      if (hasRows(this.#places.get(history) ?? this.#path)) continue;
      const isCopy = (path: string): boolean => path.startsWith(folderOf(this.name));
      const place = host.disk.memory.paths().filter(isCopy).find(hasRows);
      if (place === undefined) {
        const rule = isOutdated ? 'an outdated copy is never deleted' : startRules[source];
        this.#cluster.fail(rule, `${host.name} no longer has ${summaryOf(rows)} of ${this.name}`);
        return;
      }
      if (isOutdated && place !== this.#path) this.#cluster.count('outdated copies set aside');
      this.#places.set(history, place);
    }
  }

  /** A host that has the volume's rows under its name although it is not their owner. */
  surplus(): string | undefined {
    const { hosts } = this.#cluster;
    const host = hosts.find((each) => this.rowsOn(each) !== '' && !this.ownedBy(each));
    return host && `${host.name} has a copy of ${this.name} that it does not own`;
  }

  isMain(history: History | undefined): boolean {
    return history === this.#main;
  }

  #currentOn(hostname: string): History[] {
    return this.#all.filter(({ host, isOutdated }) => host.name === hostname && !isOutdated);
  }

  #isTied({ nodeId, untied }: History, taskId: string): boolean {
    return this.#isMember(nodeId) && untied?.has(taskId) !== true;
  }

  #isMember(nodeId: string): boolean {
    return this.#cluster.view.node.get(nodeId) !== undefined;
  }

  #hostNamed(hostname: string): SimHost {
    const host = this.#cluster.hosts.find(({ name }) => name === hostname);
    if (host === undefined) throw new Error(`an operation names the unknown host "${hostname}"`);
    return host;
  }

  #add(owner: Pick<Starter, 'host' | 'nodeId'>, rows: string, source: History['source']): History {
    const { host, nodeId } = owner;
    const flags = { isStored: true, isOutdated: false, unaware: new Set<string>() };
    const history = { rows, host, nodeId, source, ...flags };
    this.#all.push(history);
    return history;
  }
}
