/**
 * Kinds of objects that this version cannot create yet. Reads work, and return what the store
 * contains, which is nothing unless the state was imported.
 */

import type { Objects, TableName } from '#manager/state/store/types';
import { emptyOrSome, matchesAnnotations } from './filters.ts';
import { redactResource } from './redact.ts';
import { requireObject } from './request.ts';
import { unsupported } from './service/supported.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';

function refuse(what: string, instead: string): () => Promise<never> {
  return () => Promise.reject(unsupported(what, instead));
}

const noVolumes = refuse('cluster volumes', 'use volumes of the nodes or bind mounts');
const noResources = refuse('custom resources', 'keep such data in labels');

type ReadMethods = `get${'Volume' | 'Resource' | 'Extension'}` | `list${'Volumes' | 'Resources'}`;

type WriteMethods =
  `${'create' | 'remove'}${'Volume' | 'Resource' | 'Extension'}` | `update${'Volume' | 'Resource'}`;

export function unimplementedHandlers({
  store,
}: ControlDeps): Pick<ControlHandlers, ReadMethods | WriteMethods> {
  const get = <T extends TableName>(table: T, id: string): Objects[T] =>
    requireObject(table, id, store.view[table].get(id));
  return {
    getVolume: async ({ volumeId }) => ({ volume: get('volume', volumeId) }),
    getResource: async ({ resourceId }) => ({
      resource: redactResource(get('resource', resourceId)),
    }),
    getExtension: async ({ extensionId }) => ({ extension: get('extension', extensionId) }),
    listVolumes: async ({ filters }) => ({
      volumes: store.view.volume
        .all()
        .filter(
          ({ id, spec }) =>
            matchesAnnotations(filters, id, spec?.annotations) &&
            emptyOrSome(filters?.groups ?? [], (group) => group === spec?.group) &&
            emptyOrSome(filters?.drivers ?? [], (driver) => driver === spec?.driver?.name),
        ),
    }),
    listResources: async ({ filters }) => {
      const resources = store.view.resource
        .all()
        .filter(
          ({ id, annotations, kind }) =>
            matchesAnnotations(filters, id, annotations) &&
            (!filters?.kind || filters.kind === kind),
        );
      return { resources: resources.map(redactResource) };
    },
    createVolume: noVolumes,
    updateVolume: noVolumes,
    removeVolume: noVolumes,
    createResource: noResources,
    updateResource: noResources,
    removeResource: noResources,
    createExtension: noResources,
    removeExtension: noResources,
  };
}
