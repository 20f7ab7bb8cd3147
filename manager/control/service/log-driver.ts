/**
 * Refuses a log driver that no node has, because the service would never start. A driver that the
 * service had `before` does not block an update.
 */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { isFileLogDriver, noLogDriver } from '#model/logging/log-driver';
import type { Node, ServiceSpec } from '#proto/gen/swarm';

export function refuseMissingLogDriver(
  view: ReadTx,
  { task }: ServiceSpec,
  before?: ServiceSpec,
): void {
  const name = task?.logDriver?.name ?? '';
  if (name === before?.task?.logDriver?.name) return;
  if (isFileLogDriver(name) || name === noLogDriver) return;
  const known = new Set(view.node.all().flatMap(logDrivers));
  // Until the first node has sent its description, the drivers are unknown.
  if (known.size === 0 || known.has(name)) return;
  const message = `no node has log driver ${name}; available are ${[...known].sort().join(', ')}`;
  throw new ShoalError('failed_precondition', message);
}

function logDrivers({ description }: Node): string[] {
  const plugins = description?.engine?.plugins ?? [];
  return plugins.filter(({ type }) => type === 'Log').map(({ name }) => name);
}
