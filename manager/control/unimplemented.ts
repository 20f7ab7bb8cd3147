/**
 * Kinds of objects that this version cannot create yet. Reads work, and return what the store
 * contains, which is nothing unless the state was imported.
 */

import { ShoalError } from '#lib/errors';
import type { Objects, ReadTx, TableName } from '#manager/store/types';
import {
  GetExtensionResponse,
  GetResourceResponse,
  GetVolumeResponse,
  ListResourcesResponse,
  ListVolumesResponse,
  type Volume,
} from '#proto/gen/swarm';
import { type CommonFilters, emptyOrSome, matchesFilters } from './filters.ts';
import { redactResource } from './redact.ts';
import { requireObject } from './request.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';

function refuse(what: string, instead: string): () => Promise<never> {
  return async () => {
    throw new ShoalError('unimplemented', `${what}: not available yet; ${instead}`);
  };
}

const noVolumes = refuse('cluster volumes', 'use volumes of the nodes or bind mounts');
const noResources = refuse('custom resources', 'keep such data in labels');

function filterVolumes(
  volumes: readonly Volume[],
  filters: CommonFilters | undefined,
): readonly Volume[] {
  return volumes.filter(({ id, spec }) => {
    const { name = '', labels = {} } = spec?.annotations ?? {};
    return matchesFilters(filters, { id, name, labels });
  });
}

type ReadMethods = `get${'Volume' | 'Resource' | 'Extension'}` | `list${'Volumes' | 'Resources'}`;

function readHandlers(view: () => ReadTx): Pick<ControlHandlers, ReadMethods> {
  const get = <T extends TableName>(table: T, id: string): Objects[T] =>
    requireObject(table, id, view()[table].get(id));
  return {
    getVolume: async ({ volumeId }) =>
      GetVolumeResponse.create({ volume: get('volume', volumeId) }),
    getResource: async ({ resourceId }) =>
      GetResourceResponse.create({ resource: redactResource(get('resource', resourceId)) }),
    getExtension: async ({ extensionId }) =>
      GetExtensionResponse.create({ extension: get('extension', extensionId) }),
    listVolumes: async ({ filters }) =>
      ListVolumesResponse.create({
        volumes: filterVolumes(view().volume.all(), filters).filter(
          ({ spec }) =>
            emptyOrSome(filters?.groups ?? [], (group) => group === spec?.group) &&
            emptyOrSome(filters?.drivers ?? [], (driver) => driver === spec?.driver?.name),
        ),
      }),
    listResources: async ({ filters }) =>
      ListResourcesResponse.create({
        resources: view()
          .resource.all()
          .map(redactResource)
          .filter(({ id, annotations, kind }) => {
            const { name = '', labels = {} } = annotations ?? {};
            const wanted = filters?.kind ?? '';
            return (
              matchesFilters(filters, { id, name, labels }) && (wanted === '' || wanted === kind)
            );
          }),
      }),
  };
}

type WriteMethods =
  | `${'create' | 'remove'}${'Volume' | 'Resource' | 'Extension'}`
  | `update${'Volume' | 'Resource'}`;

const writeHandlers: Pick<ControlHandlers, WriteMethods> = {
  createVolume: noVolumes,
  updateVolume: noVolumes,
  removeVolume: noVolumes,
  createResource: noResources,
  updateResource: noResources,
  removeResource: noResources,
  createExtension: noResources,
  removeExtension: noResources,
};

export function unimplementedHandlers({
  store,
}: ControlDeps): Pick<ControlHandlers, ReadMethods | WriteMethods> {
  return { ...readHandlers(() => store.view), ...writeHandlers };
}
