/**
 * The schema of each table: its indexes and whether names are unique. A new index needs one line
 * here and one in `Indexes`.
 */

import { hostKeysOf } from '#manager/model/host-index';
import { portsOf } from '#manager/model/service-ports';
import { taskName } from '#model/base/task-name';
import { stableSpecOf } from '#model/release/release';
import { oneOffOf } from '#model/service/one-off';
import type { NetworkAttachmentConfig, ServiceSpec, TaskSpec } from '#proto/gen/swarm';
import { type Indexes, type Objects, slotKey, type TableName } from './types.ts';

/** Returns the keys of an object in one index, or none if the index leaves the object out. */
type KeysOf<T extends TableName> = (object: Objects[T]) => readonly string[];

export interface TableSchema<T extends TableName> {
  /** Names of nodes (host names) and tasks may repeat. All others are unique, ignoring case. */
  readonly uniqueName: boolean;
  readonly indexes: { readonly [I in Indexes[T]]: KeysOf<T> };
}

function keysOfText(key: string | undefined): readonly string[] {
  return key === undefined || key === '' ? [] : [key];
}

function nameKey(name: string | undefined): readonly string[] {
  return keysOfText(name?.toLowerCase());
}

function distinct(keys: readonly (string | undefined)[]): readonly string[] {
  if (keys.length < 2) return keysOfText(keys[0]);
  return [...new Set(keys.flatMap((key) => keysOfText(key)))];
}

function networkTargets(networks: readonly NetworkAttachmentConfig[] | undefined): string[] {
  return (networks ?? []).map((network) => network.target);
}

function configIds(spec: TaskSpec | undefined): string[] {
  const container = spec?.container;
  const credentials = container?.privileges?.credentialSpec?.config ?? '';
  return [...(container?.configs ?? []).map((reference) => reference.configId), credentials];
}

/** A service also creates tasks from the stable spec of a release, and from an earlier revision. */
function usedBy(idsOf: (spec: ServiceSpec | undefined) => readonly string[]): KeysOf<'service'> {
  return (service) =>
    distinct([service.spec, stableSpecOf(service), service.earlierRevision?.spec].flatMap(idsOf));
}

const ownName = (object: Objects['resource' | 'extension']): readonly string[] =>
  nameKey(object.annotations?.name);

type Named = Objects['service' | 'network' | 'cluster' | 'secret' | 'config' | 'volume'];
const specName = (object: Named): readonly string[] => nameKey(object.spec?.annotations?.name);

export const schema: { readonly [T in TableName]: TableSchema<T> } = {
  node: {
    uniqueName: false,
    indexes: { name: (node) => nameKey(node.description?.hostname) },
  },
  service: {
    uniqueName: true,
    indexes: {
      name: specName,
      network: usedBy((spec) => [
        ...networkTargets(spec?.task?.networks),
        ...networkTargets(spec?.networks),
      ]),
      secret: usedBy((spec) => (spec?.task?.container?.secrets ?? []).map((one) => one.secretId)),
      config: usedBy((spec) => configIds(spec?.task)),
      port: (service) => distinct(portsOf(service).map((port) => String(port.publishedPort))),
      host: (service) => distinct(hostKeysOf(service)),
    },
  },
  task: {
    uniqueName: false,
    indexes: {
      name: (task) => nameKey(taskName(task)),
      service: (task) => keysOfText(task.serviceId),
      oneOff: (task) => keysOfText(oneOffOf(task)?.serviceId),
      node: (task) => keysOfText(task.nodeId),
      slot: (task) => (task.serviceId === '' ? [] : [slotKey(task.serviceId, task.slot)]),
      state: (task) => [String(task.status?.state ?? 0)],
      desiredState: (task) => [String(task.desiredState)],
      network: (task) =>
        distinct([
          ...networkTargets(task.spec?.networks),
          ...task.networks.map((attachment) => attachment.network?.id),
        ]),
    },
  },
  network: { uniqueName: true, indexes: { name: specName } },
  cluster: { uniqueName: true, indexes: { name: specName } },
  secret: { uniqueName: true, indexes: { name: specName } },
  config: { uniqueName: true, indexes: { name: specName } },
  resource: {
    uniqueName: true,
    indexes: { name: ownName, kind: (resource) => keysOfText(resource.kind) },
  },
  extension: { uniqueName: true, indexes: { name: ownName } },
  volume: {
    uniqueName: true,
    indexes: { name: specName, group: (volume) => keysOfText(volume.spec?.group) },
  },
};

export const tableNames = Object.keys(schema) as readonly TableName[];
