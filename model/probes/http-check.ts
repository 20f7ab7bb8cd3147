/** The health check that a node makes by HTTP, in place of a command. */
import type { ContainerSpec, ServiceSpec } from '#proto/gen/swarm';
import { invalidLabel, readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import type { HttpCheck } from '../settings/types/container.ts';

/** The test `NONE` turns it off, so that Docker's `--no-healthcheck` and `disable` do. */
export function httpCheckOf(spec: ContainerSpec | undefined): HttpCheck | undefined {
  if (spec?.healthcheck?.test[0] === 'NONE') return undefined;
  return readStored(spec?.labels, settings.healthHttp);
}

export function validateHttpCheck({ task }: ServiceSpec): void {
  if (!task?.container?.healthcheck?.test.length || !httpCheckOf(task.container)) return;
  const reason = 'a service has one health check: remove either its command or its HTTP check';
  throw invalidLabel(settings.healthHttp.name, reason, 'container');
}

/** Only the node knows the health check of an image. */
export function hasHealthCheck(spec: ContainerSpec | undefined): boolean {
  return (spec?.healthcheck?.test[0] ?? 'NONE') !== 'NONE' || httpCheckOf(spec) !== undefined;
}
