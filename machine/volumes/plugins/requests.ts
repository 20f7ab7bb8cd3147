/** What callers ask of the volumes of plugins, and what they get. Pure. */
import { ShoalError } from '#lib/errors';
import type { Fields } from '#lib/objects';
import { printable } from '#lib/text/printable';
import { nodeCondition } from '#model/node/conditions';
import { anonymousLabel } from '#model/volumes/report';
import type { NodeCondition } from '#proto/gen/swarm';
import type { VolumeRecord } from '../records.ts';
import type { VolumeRequest } from '../requests.ts';
import type { DriverVolume, VolumeDriver, VolumeScope } from './driver.ts';
import { type PluginVolumeRecord, recordIdOf } from './records.ts';

const nameLengthMax = 255;

export interface PluginVolume extends VolumeRecord {
  readonly name: string;
  readonly driver: string;
  readonly scope: VolumeScope;
  readonly mountpoint: string;
  /** What the plugin says about the volume. */
  readonly status?: Fields;
}

export interface PluginVolumeRequest extends VolumeRequest {
  /** Empty if the volume's name must tell. */
  readonly driver: string;
}

export function isPluginDriver(driver: string): boolean {
  return driver !== '' && driver !== 'local';
}

/** Plugins have their own rules, and some join the name to a directory without a check. */
export function isVolumeName(name: string): boolean {
  const hasGoodParts = !name.startsWith('/') && !/(^|\/)\.\.?(\/|$)/.test(name);
  return name !== '' && name.length <= nameLengthMax && !/\p{Cc}/u.test(name) && hasGoodParts;
}

export function refuseMalformedName(name: string): void {
  if (isVolumeName(name)) return;
  throw new ShoalError(
    'invalid_argument',
    `create ${printable(name, nameLengthMax)}: the name of a plugin's volume has 1 to ` +
      `${nameLengthMax} characters, no control characters, no "/" at its start and no part "." or ".."`,
  );
}

export function otherDriverError(name: string, driver: string): ShoalError {
  return new ShoalError(
    'already_exists',
    `create ${name}: volume name must be unique: volume ${name} exists with the driver ${driver}: ` +
      'remove it first or choose another name',
  );
}

export function unapprovedError(name: string, driver: string): ShoalError {
  return new ShoalError(
    'permission_denied',
    `volume ${name} belongs to plugin ${driver} on this node, and no admin has approved its mount: ` +
      `ask an admin to add the mount, or to share the volume (--share-add volume:${name}) before you deploy again`,
  );
}

/** For the plugins that have volumes on this node and do not answer; undefined if there are none. */
export function silenceCondition(names: readonly string[]): NodeCondition | undefined {
  if (names.length === 0) return undefined;
  const listed = printable([...names].sort().join(', '), nameLengthMax);
  return nodeCondition({
    type: 'volume-plugin',
    summary: `no answer from volume plugin ${listed}`,
    message: `Volume plugin ${listed} does not answer, so this node takes no tasks that need it: restart the plugin`,
  });
}

/** The protocol has no code for this, so the wording must tell. */
export function saysMissing({ message }: ShoalError): boolean {
  const isAboutServer = /no such (host|device)|(host|server|credentials?) not found/i.test(message);
  const absence =
    /not found|no such|not exist|doesn't exist|unknown volume|(unable to|not|n't) find/i;
  return !isAboutServer && absence.test(message);
}

export function newRecord(
  { name, labels, options, ownerTaskId }: VolumeRequest,
  { name: driver, scope }: VolumeDriver,
  createdAt: string,
): PluginVolumeRecord {
  return {
    ...{ id: recordIdOf(name), name, driver, scope, labels, options, ownerTaskId, createdAt },
    ...{ mountId: '', staleMountIds: [], mountpoint: '', wasMountPoint: false },
    ...{ brokenContainers: [], isAbandoned: false },
  };
}

/** `seen` is what the plugin has just said. */
export function volumeOf(record: PluginVolumeRecord, seen?: DriverVolume): PluginVolume {
  const { name, driver, scope, options, ownerTaskId } = record;
  return {
    ...{ name, driver, scope, options, ownerTaskId },
    labels: { ...record.labels, ...(ownerTaskId !== '' && { [anonymousLabel]: '' }) },
    createdAt: record.createdAt,
    mountpoint: seen?.mountpoint || record.mountpoint,
    ...(seen?.status && { status: seen.status }),
  };
}

/** A volume that the plugin has, but that was never used on this node. */
export function unrecordedVolume(seen: DriverVolume, driver: VolumeDriver): PluginVolume {
  const request = { name: seen.name, labels: {}, options: {}, ownerTaskId: '' };
  return volumeOf(newRecord(request, driver, seen.createdAt), seen);
}
