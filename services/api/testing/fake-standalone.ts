/** Fake standalone containers for tests of the API. */

import { must } from '#lib/assert';
import type { ShoalError } from '#lib/errors';
import type { StandaloneRecord, StandaloneRequest } from '#machine/containers/standalone/types';
import type { ContainerInfo, ResourceRequest } from '#machine/runtime/types';
import type { StandaloneContainers } from '../backend.ts';

export const standaloneId = 'a'.repeat(64);

/** Answers as the test says and records the calls. Containers without a record belong to tasks. */
export class FakeStandalone implements StandaloneContainers {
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

  create: StandaloneContainers['create'] = async (request) => {
    await this.#record('create');
    this.created = request;
    return standaloneId;
  };
  start: StandaloneContainers['start'] = () => this.#record('start');
  restart: StandaloneContainers['restart'] = async (_id, graceMs) => {
    await this.#record(`restart ${graceMs}`);
  };
  stopContainer: StandaloneContainers['stopContainer'] = (_id, graceMs) =>
    this.#record(`stop ${graceMs}`);
  kill: StandaloneContainers['kill'] = async (_id, signal) => {
    await this.#record(`kill ${signal}`);
  };
  remove: StandaloneContainers['remove'] = async (id, force, withVolumes) => {
    await this.#record(`remove ${id.slice(0, 1)} ${force} ${withVolumes}`);
  };
  update: StandaloneContainers['update'] = async (id, change) => {
    const record = must(this.records.get(id), 'the container has a record');
    const next = change({ ...record, resources: this.resources });
    this.resources = next.resources;
    this.records.set(id, { ...record, ...next });
    await this.#record('update');
    return next;
  };
  wait: StandaloneContainers['wait'] = async (_id, condition) => {
    await this.#record(`wait ${condition}`);
    return 7;
  };
  connect: StandaloneContainers['connect'] = async (_id, { target }) => {
    await this.#record(`connect ${target}`);
  };
  disconnect: StandaloneContainers['disconnect'] = async (_id, target) => {
    await this.#record(`disconnect ${target}`);
  };
  unlink: StandaloneContainers['unlink'] = async (_id, alias) => {
    await this.#record(`unlink ${alias}`);
  };
  damageOf: StandaloneContainers['damageOf'] = () => undefined;
  find: StandaloneContainers['find'] = (id) => this.records.get(id);
  onRemoved: StandaloneContainers['onRemoved'] = (listener) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };
}
