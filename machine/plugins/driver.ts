/** An installed plugin as a volume driver. */
import { posix } from 'node:path';
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import type { ManagedDriver } from '../volumes/plugins/source.ts';
import type { PluginRecord, PluginRunner } from './types.ts';

/** The node sees what a plugin mounts only below its propagated mount. */
function hostPathOf({ name, config }: PluginRecord, propagated: string, path: string): string {
  const inside = config.PropagatedMount;
  const below = inside === '' ? '..' : posix.relative(inside, posix.resolve('/', path));
  if (path.startsWith('/') && below !== '..' && !below.startsWith('../')) {
    return posix.join(propagated, below);
  }
  const why =
    inside === ''
      ? 'but its config has no propagatedMount'
      : `which is outside its propagated mount ${inside}`;
  throw new ShoalError(
    'failed_precondition',
    `plugin ${name} has returned the path "${printable(path, 300)}", ${why}`,
  );
}

export function driverOf(
  record: PluginRecord,
  isListening: boolean,
  runner: Pick<PluginRunner, 'socketOf' | 'propagatedOf'>,
): ManagedDriver {
  const { id, name, isEnabled } = record;
  const ifEnabled = isListening ? 'running' : 'starting';
  return {
    id,
    name,
    socket: runner.socketOf(record),
    directory: runner.propagatedOf(id),
    state: isEnabled ? ifEnabled : 'disabled',
    hostPath: (path) => hostPathOf(record, runner.propagatedOf(id), path),
  };
}
