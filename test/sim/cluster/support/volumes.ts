/** What users do with the volumes of a node, and what the node has promised them. */
import { isShoalError, ShoalError } from '#lib/errors';
import type { MachineCore } from '#machine/core';
import { usersOf } from '#machine/volumes/volume-users';
import type { Outcome, SimCluster } from '../cluster.ts';
import { paths } from '../daemon.ts';
import type { SimHost } from '../host.ts';
import type { ReplicaData } from './replica-data.ts';

export interface HostedVolume {
  readonly host: SimHost;
  readonly name: string;
}

export function folderOf(name: string): string {
  return `${paths.dataRoot}/volumes/${name}`;
}

export function recordOf(name: string): string {
  return `${folderOf(name)}/volume.json`;
}

function keyOf({ host, name }: HostedVolume): string {
  return `${name} on ${host.name}`;
}

export class VolumeUser {
  readonly #cluster: SimCluster;
  readonly #data: ReplicaData;
  /** The volumes whose creation a node has acknowledged. */
  readonly #created = new Map<string, HostedVolume>();
  /** The volumes for which the manual tells the operator to run `volume create`. */
  readonly #toRepair = new Map<string, HostedVolume>();
  /** A user sends one request about a volume at a time. */
  readonly #busy = new Set<string>();

  constructor(cluster: SimCluster, data: ReplicaData) {
    this.#cluster = cluster;
    this.#data = data;
  }

  get toRepair(): HostedVolume[] {
    return [...this.#toRepair.values()];
  }

  /** Call before a fault changes the files of a volume. */
  willBeDamaged(volume: HostedVolume): void {
    this.#created.delete(keyOf(volume));
    this.#toRepair.set(keyOf(volume), volume);
  }

  isBusy(volume: HostedVolume): boolean {
    return this.#busy.has(keyOf(volume));
  }

  /** Returns whether the node has acknowledged it. */
  async create(volume: HostedVolume): Promise<boolean> {
    if (this.isBusy(volume)) return false;
    const request = { name: volume.name, labels: {}, options: {}, ownerTaskId: '' };
    const { error } = await this.#ask('create', volume, ({ volumes }) => volumes.create(request));
    if (error !== undefined) return false;
    this.#created.set(keyOf(volume), volume);
    this.#toRepair.delete(keyOf(volume));
    return true;
  }

  async remove(volume: HostedVolume): Promise<void> {
    if (this.isBusy(volume)) return;
    const { host, name } = volume;
    const marks = this.#data.marks.filter((mark) => mark.host === host && mark.volume === name);
    const wasCreated = this.#created.delete(keyOf(volume));
    const sinceMs = this.#cluster.nowMs;
    for (const mark of marks) mark.isGivenUp = true;
    const { error } = await this.#ask('remove', volume, async ({ volumes, runtime, tasks }) =>
      volumes.remove(name, usersOf(name, await runtime.containers.list(), tasks())),
    );
    if (isShoalError(error, 'already_exists') || isShoalError(error, 'unavailable')) {
      for (const mark of marks) mark.isGivenUp = false;
      if (wasCreated) this.#created.set(keyOf(volume), volume);
    } else if (isShoalError(error, 'unknown') || isShoalError(error, 'resource_exhausted')) {
      this.#toRepair.set(keyOf(volume), volume);
    } else if (this.#cluster.faultsSince(sinceMs, host).some(({ kind }) => kind === 'full disk')) {
      // The node could not save that a user has removed the volume, and may report it as missing.
      this.#toRepair.set(keyOf(volume), volume);
    }
  }

  /** Like `volume ls`, which must show every volume with data, whatever the others' records say. */
  async list(host: SimHost): Promise<void> {
    const kept = (): string[] =>
      this.#data.marks
        .filter((mark) => mark.host === host && !mark.isHidden)
        .map(({ volume }) => volume);
    const [before, sinceMs] = [kept(), this.#cluster.nowMs];
    const { value } = await this.#ask('list', { host, name: 'volumes' }, ({ volumes }) =>
      volumes.list(),
    );
    const faults = this.#cluster.faultsSince(sinceMs, host);
    if (value === undefined || faults.some(({ kind }) => kind === 'missing volume')) return;
    const missing = kept().find(
      (name) => before.includes(name) && !value.some((volume) => volume.name === name),
    );
    if (missing === undefined) return;
    this.#cluster.fail('a node lists its volumes', `${host.name} leaves out ${missing}`);
  }

  check(): void {
    for (const [key, { host, name }] of this.#created) {
      const { memory } = host.disk;
      const record = memory.has(recordOf(name)) ? memory.contentOf(recordOf(name)) : [];
      const hasRecord = Buffer.from(record).toString().endsWith('}');
      if (hasRecord && memory.has(`${folderOf(name)}/_data`)) continue;
      this.#cluster.fail('an acknowledged volume survives', `${key} is gone or incomplete`);
    }
  }

  async #ask<T>(
    verb: string,
    volume: HostedVolume,
    request: (machine: MachineCore) => Promise<T>,
  ): Promise<Outcome<T>> {
    const { host } = volume;
    const send = async (): Promise<T> => {
      const machine = host.daemon?.machine;
      if (machine === undefined) throw new ShoalError('unavailable', 'the daemon starts');
      return request(machine);
    };
    this.#busy.add(keyOf(volume));
    const outcome = await this.#cluster.attempt(`${verb} ${keyOf(volume)}`, () => host.call(send));
    this.#busy.delete(keyOf(volume));
    return outcome;
  }
}
