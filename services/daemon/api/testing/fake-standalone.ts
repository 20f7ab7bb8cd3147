/** Fake standalone containers for tests of the API. */

import { must } from '#lib/assert';
import type { ShoalError } from '#lib/errors';
import type { OwnContainers } from '#machine/containers/containers';
import type { StandaloneRecord, StandaloneRequest } from '#machine/containers/standalone/types';
import type { ContainerInfo, ResourceRequest } from '#machine/runtime/types';

export const standaloneId = 'a'.repeat(64);

/** Answers as the test says and records the calls. Containers without a record belong to tasks. */
export class FakeStandalone implements Omit<OwnContainers, 'attach' | 'rename'> {
  readonly calls: string[] = [];
  readonly records = new Map<string, StandaloneRecord>();
  created: StandaloneRequest | undefined;
  isChanged = true;
  /** The limits of every container. */
  resources: ResourceRequest = { nanoCpus: 0, memoryBytes: 0, memorySwapBytes: 0, pids: 0 };
  refusal: ShoalError | undefined;
  readonly listeners = new Set<(info: ContainerInfo) => void>();

  async #record(call: string): Promise<boolean> {
    this.calls.push(call);
    if (this.refusal !== undefined) throw this.refusal;
    return this.isChanged;
  }

  create: OwnContainers['create'] = async (request) => {
    await this.#record('create');
    this.created = request;
    return standaloneId;
  };
  start: OwnContainers['start'] = () => this.#record('start');
  restart: OwnContainers['restart'] = async (_id, graceMs) => {
    await this.#record(`restart ${graceMs}`);
  };
  stopContainer: OwnContainers['stopContainer'] = (_id, graceMs) => this.#record(`stop ${graceMs}`);
  kill: OwnContainers['kill'] = async (_id, signal) => {
    await this.#record(`kill ${signal}`);
  };
  remove: OwnContainers['remove'] = async (id, force, withVolumes) => {
    await this.#record(`remove ${id.slice(0, 1)} ${force} ${withVolumes}`);
  };
  update: OwnContainers['update'] = async (id, change) => {
    const record = must(this.records.get(id), 'the container has a record');
    const next = change({ ...record, resources: this.resources });
    this.resources = next.resources;
    this.records.set(id, { ...record, ...next });
    await this.#record('update');
    return next;
  };
  wait: OwnContainers['wait'] = async (_id, condition) => {
    await this.#record(`wait ${condition}`);
    return 7;
  };
  connect: OwnContainers['connect'] = async (_id, { target }) => {
    await this.#record(`connect ${target}`);
  };
  disconnect: OwnContainers['disconnect'] = async (_id, target) => {
    await this.#record(`disconnect ${target}`);
  };
  unlink: OwnContainers['unlink'] = async (_id, alias) => {
    await this.#record(`unlink ${alias}`);
  };
  damageOf: OwnContainers['damageOf'] = () => undefined;
  find: OwnContainers['find'] = (id) => this.records.get(id);
  onRemoved: OwnContainers['onRemoved'] = (listener) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };
}
