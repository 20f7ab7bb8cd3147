/**
 * The steps that give objects of earlier releases today's form, oldest first. They also convert what
 * Docker has stored or reports. docs/internals/formats.md says what a step must guarantee.
 */

import {
  defaultHeartbeatMs,
  dispatcherConfigOf,
  heartbeatSettingMs,
} from '#model/cluster/heartbeat';
import { legacyTaskReason, legacyUpdateReason } from '#model/reasons/legacy';
import { StoredKind } from '#model/stored/stored-kind';
import { normalSource } from '#model/volumes/normal-path';
import { ReplicaVolumes, TaskReason, TaskState, VolumeOperation } from '#proto/gen/swarm';
import type { Objects, TableName } from './types.ts';

interface StepOf<T extends TableName> {
  readonly table: T;
  /** Returns undefined if the object needs no change. */
  migrate(object: Objects[T]): Objects[T] | undefined;
}

export type Step = { [T in TableName]: StepOf<T> }[TableName];

const swarmHeartbeatMs = 5_000;

/** Versions up to 0.2.0 stored Swarm's default period and did not obey it. */
const defaultHeartbeat: Step = {
  table: 'cluster',
  migrate(cluster) {
    const { spec } = cluster;
    if (spec?.dispatcher?.isObeyed !== false) return undefined;
    if (heartbeatSettingMs(spec) !== swarmHeartbeatMs) return undefined;
    return { ...cluster, spec: { ...spec, dispatcher: dispatcherConfigOf(defaultHeartbeatMs) } };
  },
};

/** Version 0.3.0 did not clear the full network of a task that got its address after all. */
const fullNetwork: Step = {
  table: 'task',
  migrate(task) {
    const { status } = task;
    if (!status?.fullNetworkId || status.state === TaskState.NEW) return undefined;
    return { ...task, status: { ...status, fullNetworkId: '' } };
  },
};

/** Versions up to 0.4.0 stored the error of a task without a code, and Docker Engines report none. */
const taskReason: Step = {
  table: 'task',
  migrate(task) {
    const { status } = task;
    if (!status?.err || status.reason !== undefined) return undefined;
    const reason = TaskReason.create(legacyTaskReason(status.err));
    return { ...task, status: { ...status, reason } };
  },
};

/** Versions up to 0.4.0 stored only the message of an update. A plain summary needs no reason. */
const updateReason: Step = {
  table: 'service',
  migrate(service) {
    const { updateStatus } = service;
    if (updateStatus === undefined || updateStatus.reason !== undefined) return undefined;
    const reason = legacyUpdateReason(updateStatus.message);
    if (reason.summary === updateStatus.message && reason.failedTaskId === '') return undefined;
    return { ...service, updateStatus: { ...updateStatus, reason } };
  },
};

const folders = new StoredKind('shoal.replica-folders', ReplicaVolumes, { isUncached: true });

/** Version 0.6.0 stores the path of a replica's folder as the spec spells it. */
const folderPaths: Step = {
  table: 'resource',
  migrate(resource) {
    if (resource.kind !== folders.kind) return undefined;
    const record = folders.of(resource);
    if (record.places.every(({ name }) => name === normalSource(name))) return undefined;
    const places = record.places.map((place) => ({ ...place, name: normalSource(place.name) }));
    return { ...resource, payload: folders.resourceOf('', { ...record, places }).payload };
  },
};

/**
 * Versions up to 0.4.0 named the node of an awaited volume only in the sentence, and later ones have
 * copied the names from there. The task now simply has no node, until the scheduler says why.
 */
const awaitedVolume: Step = {
  table: 'task',
  migrate(task) {
    const { status } = task;
    if (!status?.reason?.volume || status.reason.nodeId !== '') return undefined;
    const reason = TaskReason.create({ code: 'no-node', oldTask: status.reason.oldTask });
    return { ...task, status: { ...status, reason } };
  },
};

const operations = new StoredKind('shoal.volume-operation', VolumeOperation, { isUncached: true });
const warningPrefix = /^(warning: )+/;

/** Nodes up to 0.6.0 marked some notes of a backup as warnings. */
const backupNotes: Step = {
  table: 'resource',
  migrate(resource) {
    if (resource.kind !== operations.kind) return undefined;
    const operation = operations.of(resource);
    if (!operation.notes.some((note) => warningPrefix.test(note))) return undefined;
    const notes = operation.notes.map((note) => note.replace(warningPrefix, ''));
    return { ...resource, payload: operations.resourceOf('', { ...operation, notes }).payload };
  },
};

export const steps: readonly Step[] = [
  defaultHeartbeat,
  fullNetwork,
  taskReason,
  updateReason,
  folderPaths,
  awaitedVolume,
  backupNotes,
];
