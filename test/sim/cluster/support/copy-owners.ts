/** Follows who has made each object and volume: a copy of a stack, or a user outside all copies. */
import { isDeepStrictEqual } from 'node:util';
import type { ContainerRequest } from '#machine/runtime/types';
import { isBeingRemoved, stackCopies } from '#manager/model/stack-copies';
import { allRecords } from '#manager/state/places/records';
import type { Change, ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { volumeOperations } from '#model/volumes/operations';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import { trackedVolumes } from '#model/volumes/tracked';
import { type ReplicaVolumes, type Task, VolumePlaceState } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';
import { serviceNameOf, taskIdOf } from './services.ts';
import { folderOf } from './volumes.ts';

export const source = 'mill';
const rule = 'nothing of another stack is removed or written';
const isWatched = (name: string): boolean => /^(mill_|pr-|drill-)/.test(name);
const rowsPathOf = (volume: string): string => `${folderOf(volume)}/_data/rows`;

function rowsOf({ disk: { memory } }: SimHost, volume: string): string {
  const path = rowsPathOf(volume);
  return memory.has(path) ? Buffer.from(memory.contentOf(path)).toString() : '';
}

/** An owner is the id of a copy, or '' for all others. */
export class CopyOwners {
  /** The ids of the objects that users have asked to change or remove. */
  readonly asked = new Set<string>();
  readonly #cluster: SimCluster;
  /** By the id of an object, a task or a tracked volume. */
  readonly #owners = new Map<string, string>();
  /** The last owner of each name of a service. */
  readonly #services = new Map<string, string>();
  /** The volumes outside copies. */
  readonly #kept: { readonly host: SimHost; readonly volume: string }[] = [];

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.on('commit', ({ changes }, view) => {
      for (const change of changes) {
        if (change.table === 'resource') this.#followRecord(change, view);
        else if (change.table !== 'task') this.#follow(change, view);
        else this.#owners.set(change.object.id, this.#ownerOf(change.object));
      }
    });
    cluster.on('container', (host, { kind }, request) => {
      if (kind === 'start' && isWatched(serviceNameOf(request))) this.#start(host, request);
    });
  }

  #ownerOf({ serviceId }: Task): string {
    return this.#owners.get(serviceId) ?? '';
  }

  /** Whether the record says where the data of a user outside the copies is. */
  #isNeeded({ places }: ReplicaVolumes): boolean {
    return places.some(
      ({ name, hostname, state }) =>
        state === VolumePlaceState.USED &&
        this.#kept.some(({ host, volume }) => host.name === hostname && volume === name),
    );
  }

  #follow(change: Change, view: ReadTx): void {
    if (!('copyId' in change.object)) return;
    const { table, kind, object, previous } = change as Change & { table: 'service' };
    const { name = '' } = object.spec?.annotations ?? {};
    if (!isWatched(name)) return;
    if (kind === 'create') {
      const owner = stackCopies.get(view, stackOf(object.spec?.annotations))?.id ?? '';
      this.#owners.set(object.id, owner);
      if (table === 'service') this.#services.set(name, owner);
      return;
    }
    const isSame = kind === 'update' && isDeepStrictEqual(object.spec, previous?.spec);
    if (isSame || this.asked.has(object.id)) return;
    const owner = this.#owners.get(object.id);
    const copy = stackCopies.all(view).find(({ id }) => id === owner);
    if (owner === '' || (copy !== undefined && !isBeingRemoved(copy)))
      this.#cluster.fail(rule, `nobody has asked to ${kind} the ${table} ${name}`);
  }

  #followRecord({ kind, object }: Change & { table: 'resource' }, view: ReadTx): void {
    if (object.kind === volumeOperations.kind) {
      const { copyId, volumes } = volumeOperations.of(object);
      for (const { id } of copyId === '' ? [] : volumes) this.#owners.set(id, copyId);
    }
    if (object.kind !== replicaVolumes.kind || kind !== 'remove') return;
    const record = replicaVolumes.of(object);
    const { serviceName } = record;
    if (this.#isNeeded(record) && view.service.where('name', serviceName).length > 0)
      this.#cluster.fail(rule, `the managers forget where ${serviceName} has its data`);
  }

  /** Each container adds its owner to the rows of its volumes. Those of a backup name the source's. */
  #start(host: SimHost, request: ContainerRequest): void {
    const cluster = this.#cluster;
    const owner = this.#owners.get(taskIdOf(request)) ?? '';
    const copy = stackCopies.all(cluster.view).find(({ id }) => id === owner);
    for (const { volume = '' } of request.mounts) {
      if (volume === '') continue;
      const rows = rowsOf(host, volume);
      // As in any stack, a later service may get a volume of the same name on another node.
      const isRestored = copy?.volumes.some(
        ({ toName, serviceNames }) =>
          toName === volume && serviceNames.includes(serviceNameOf(request)),
      );
      const isOfBackup = rows === `${source}_data` && volume !== rows;
      if (isOfBackup) cluster.count('copies that started with the rows of a backup');
      if (isRestored && rows === '')
        cluster.fail('a copy starts with its data', `${request.name} on ${host.name} has none`);
      if (![owner || volume, ''].includes(rows) && !(isOfBackup && owner !== ''))
        cluster.fail(rule, `${request.name} on ${host.name} mounts the rows of ${rows}`);
      if (owner === '') this.keep(host, volume);
      else host.disk.memory.place(rowsPathOf(volume), owner);
    }
  }

  /** Gives a volume outside the copies rows that must stay. */
  keep(host: SimHost, volume: string): void {
    host.disk.memory.place(rowsPathOf(volume), volume);
    this.#kept.push({ host, volume });
  }

  check(): void {
    const lost = this.#kept.find(({ host, volume }) => rowsOf(host, volume) !== volume);
    if (lost) this.#cluster.fail(rule, `${lost.volume} on ${lost.host.name} has lost its rows`);
  }

  /** Something of a copy that no longer exists. */
  remains(): string | undefined {
    const { view, hosts } = this.#cluster;
    const owners = ['', ...stackCopies.all(view).map(({ id }) => id)];
    const isGone = (owner = ''): boolean => !owners.includes(owner);
    const { service, secret, config, network, task } = view;
    const stored = [service, secret, config, network, task].flatMap<{ id: string }>((table) =>
      table.all(),
    );
    const object = [...stored, ...trackedVolumes.all(view)].find(({ id }) =>
      isGone(this.#owners.get(id)),
    );
    if (object !== undefined) return `the object ${object.id} of a removed copy is stored`;
    const record = allRecords(view).find((one) => isGone(this.#services.get(one.serviceName)));
    if (record !== undefined) return `the places of ${record.serviceName} are stored`;
    for (const host of hosts.filter(({ nodeId }) => view.node.get(nodeId))) {
      for (const path of host.disk.memory.paths()) {
        const [, volume = ''] = /\/volumes\/([^/]+)\/_data\/rows$/.exec(path) ?? [];
        const rows = isWatched(volume) ? rowsOf(host, volume) : volume;
        const isAwaited = stackCopies
          .all(view)
          .some(({ volumes }) => volumes.some(({ toName }) => toName === volume));
        if (rows !== volume && isGone(rows) && !(isAwaited && rows === `${source}_data`))
          return `${host.name} has the volume ${volume} of a removed copy`;
      }
    }
    return undefined;
  }
}
