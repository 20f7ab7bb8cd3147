/** A client that has read a spec with masks sends them back with its next update. */
import { ShoalError } from '#lib/errors';
import { deepEqual } from '#model/base/equal';
import { driverOptionsOf } from '#model/volumes/mounts';
import { isMasked, passwordMask, withoutPasswords } from '#model/volumes/passwords';
import type { Mount, Service, ServiceSpec } from '#proto/gen/swarm';

/** With any other change of the driver or its options, the password could go to another server. */
function restored(mount: Mount, stored: readonly Mount[]): Mount {
  const { volumeOptions } = mount;
  const sent = volumeOptions?.driverConfig;
  if (volumeOptions === undefined || sent === undefined || !isMasked(sent.options)) return mount;
  const same = stored.filter(
    (other) =>
      other.source === mount.source &&
      other.volumeOptions?.driverConfig?.name === sent.name &&
      deepEqual(withoutPasswords(driverOptionsOf(other)), sent.options),
  );
  const found = same.find(({ target }) => target === mount.target) ?? same[0];
  if (found !== undefined) {
    const driverConfig = { ...sent, options: driverOptionsOf(found) };
    return { ...mount, volumeOptions: { ...volumeOptions, driverConfig } };
  }
  throw new ShoalError(
    'invalid_argument',
    `the options of the volume at ${mount.target} have ${passwordMask} in place of a password, ` +
      'and the service has no such mount yet: give the password itself',
  );
}

/** Puts the stored passwords of shares in place of their masks. Throws `invalid_argument`. */
export function withStoredPasswords(spec: ServiceSpec, current?: Service): ServiceSpec {
  const { task } = spec;
  if (task?.container === undefined) return spec;
  const stored = [current?.spec, current?.previousSpec].flatMap(
    (one) => one?.task?.container?.mounts ?? [],
  );
  const mounts = task.container.mounts.map((mount) => restored(mount, stored));
  return { ...spec, task: { ...task, container: { ...task.container, mounts } } };
}
