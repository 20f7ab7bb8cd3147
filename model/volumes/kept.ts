/** The named volumes in which a takeover keeps the data of a service's anonymous ones. */
import { sha256Hex } from '#lib/sha256';
import type { ServiceSpec } from '#proto/gen/swarm';
import { namedVolumeMounts } from './mounts.ts';

const keptPattern = /^(.+)-kept-[0-9a-f]{8}(?:-\d+|-\{\{\.Task\.Slot\}\})?$/;

/** `slot` may be a template. A global service has none. */
export function keptVolumeName(service: string, target: string, slot?: string): string {
  const name = `${service}-kept-${sha256Hex(target).slice(0, 8)}`;
  return slot === undefined ? name : `${name}-${slot}`;
}

/** The name of the service whose data the volume keeps; undefined for any other volume. */
export function keeperOf(volume: string): string | undefined {
  return keptPattern.exec(volume)?.[1];
}

/** A stack file from before the takeover lacks these mounts, so its deployment drops them. */
export function droppedKeptWarnings(spec: ServiceSpec, before: ServiceSpec | undefined): string[] {
  const name = spec.annotations?.name;
  const sources = namedVolumeMounts(spec.task).map(({ source }) => source);
  return namedVolumeMounts(before?.task)
    .filter(({ source }) => keeperOf(source) === name && !sources.includes(source))
    .map(
      ({ source, target }) =>
        `service ${name} no longer mounts volume ${source}, so its tasks start without the data ` +
        `at ${target}. The volume stays: to go back, run "shoal service rollback ${name}", and ` +
        'add the mount to your stack file',
    );
}
