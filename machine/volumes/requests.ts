/** What callers ask of the local volumes, and the requests that a volume refuses. Pure. */
import { ShoalError } from '#lib/errors';
import { deepEqual } from '#model/base/equal';
import { type VolumeOptions, volumeOptionsProblem } from '#model/volumes/driver-options';
import { namePattern, type Volume } from './records.ts';

export interface VolumeRequest extends Pick<Volume, 'name' | 'labels' | 'options' | 'origin'> {
  readonly ownerTaskId: string;
}

/** A volume of a Docker Engine, whose data is in the Engine's directory `target`. */
export interface LinkRequest extends Omit<VolumeRequest, 'ownerTaskId'> {
  readonly target: string;
  /** ISO 8601. */
  readonly createdAt: string;
}

/** What the leader demands of the volume of a task. */
export interface VolumeDemands {
  /** The volume has the data of the task's replica, so it must exist. */
  readonly isExpected: boolean;
  /** No admin has approved the mount, so the volume must not have driver options. */
  readonly isUnapproved: boolean;
}

/** The steps of replacing the content of a volume. */
export interface Replacing {
  /** Throws if the volume must stay as it is. Called before `write`, and before the exchange. */
  check(volume: Volume): Promise<void>;
  /** Durably writes the new content into an empty directory. */
  write(directory: string): Promise<void>;
  /** Whether a container has the volume. */
  isUsed(): Promise<boolean>;
}

export function refuseMalformed({ name, options }: Pick<Volume, 'name' | 'options'>): void {
  if (!namePattern.test(name)) {
    throw new ShoalError(
      'invalid_argument',
      `create ${name}: "${name}" includes invalid characters for a local volume name, only ` +
        '"[a-zA-Z0-9][a-zA-Z0-9_.-]" are allowed, at most 255 of them. If you intended to pass ' +
        'a host directory, use absolute path',
    );
  }
  const problem = volumeOptionsProblem(options);
  if (problem !== undefined) throw new ShoalError('invalid_argument', `create ${name}: ${problem}`);
}

export function refuseOptions({ name, options }: Pick<Volume, 'name' | 'options'>): void {
  if (Object.keys(options).length === 0) return;
  throw new ShoalError(
    'permission_denied',
    `volume ${name} has driver options on this node, and no admin has approved its mount: ask an ` +
      `admin to add the mount, or to share the volume (--share-add volume:${name}) before you deploy again`,
  );
}

/** A request without options takes the volume as it is. */
export function refuseOtherOptions({ name, options }: Volume, wanted: VolumeOptions): void {
  if (Object.keys(wanted).length === 0 || deepEqual(options, wanted)) return;
  throw new ShoalError(
    'already_exists',
    `create ${name}: volume name must be unique: volume ${name} exists with other options, which ` +
      'cannot change: remove it first or choose another name',
  );
}

/** Docker must find its data again if a group is given back. */
export function refuseReplacingShared({ name, link }: Volume): void {
  if (link?.isShared !== true) return;
  throw new ShoalError(
    'failed_precondition',
    `restore ${name}: the volume is shared with Docker until "shoal takeover finish": restore it ` +
      'afterwards, or under another name',
  );
}

export function otherDataError(name: string): ShoalError {
  return new ShoalError(
    'already_exists',
    `volume ${name} exists in Docker and in Shoal, with separate data: save what you need, then ` +
      `remove one of them on this node with "shoal volume rm ${name}" or "docker volume rm ${name}"`,
  );
}
