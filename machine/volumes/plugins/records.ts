/** What the node remembers about each volume of a plugin: a JSON file, readable only by root. */
import type { RecordFiles, RecordFormat } from '#lib/disk/record-files';
import { isObject } from '#lib/objects';
import { sha256Hex } from '#lib/sha256';
import type { VolumeRecord } from '../records.ts';
import type { VolumeScope } from './driver.ts';

/** 128 bits. */
const idLength = 32;

export interface PluginVolumeRecord extends VolumeRecord {
  readonly id: string;
  readonly name: string;
  readonly driver: string;
  readonly scope: VolumeScope;
  /** The id of the node's mount, written before the plugin is asked; empty if there is none. */
  readonly mountId: string;
  /** Ids that the plugin may still count, such as those from before a reboot. */
  readonly staleMountIds: readonly string[];
  /** Where the plugin had the volume when it was last mounted, without symbolic links. */
  readonly mountpoint: string;
  /** Whether a file system was mounted right there. */
  readonly wasMountPoint: boolean;
  /** Set once the node has seen files in the volume, or could not list it. */
  readonly hadFiles?: boolean;
  /** The plugin had forgotten a volume with files, and they have not been seen since. */
  readonly isInDoubt?: boolean;
  /** The containers that still have a mount of the volume that has died. */
  readonly brokenContainers: readonly string[];
  /** Set for an anonymous volume whose container is gone, until the plugin has removed it. */
  readonly isAbandoned: boolean;
}

export type PluginVolumeRecords = RecordFiles<PluginVolumeRecord>;

/** Plugins allow names that no file could have, such as `server/share`. */
export function recordIdOf(name: string): string {
  return sha256Hex(name).slice(0, idLength);
}

export const recordFormat: RecordFormat<PluginVolumeRecord> = {
  kind: "plugin's volume",
  version: 1,
  isComplete: (record) =>
    [record.name, record.driver, record.mountId, record.mountpoint, record.ownerTaskId].every(
      (text) => typeof text === 'string',
    ) &&
    [record.labels, record.options].every(isObject) &&
    [record.staleMountIds, record.brokenContainers].every(Array.isArray),
  // A full disk must not keep a volume mounted, or hide that its mount has died.
  isUrgent: (before, after) => after.mountId === '' || after.mountId === before.mountId,
};
