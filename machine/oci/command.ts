/**
 * Merges a request with the defaults of the image by Docker's rules: command line, environment,
 * working directory and stop signal.
 */

import { ShoalError } from '#lib/errors';
import { clearsEntrypoint } from '#model/base/entrypoint';
import { isWasm } from '#model/base/platform';
import type { ImageDefaults } from '../images/registry-client/image-config.ts';
import type { ContainerRequest } from '../runtime/types.ts';

const pathDefault = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const stopSignalDefault = 'SIGTERM';

/** Errors: invalid_argument if neither the request nor the image has a command. */
export function mergeCommandLine(request: ContainerRequest, image: ImageDefaults): string[] {
  // A new entrypoint also drops the image's cmd, which belongs to the old entrypoint.
  const overridden = request.command.length > 0;
  const own = clearsEntrypoint(request.command) ? [] : request.command;
  const entrypoint = overridden ? own : image.entrypoint;
  const inherited = overridden ? [] : image.cmd;
  const line = [...entrypoint, ...(request.args.length > 0 ? request.args : inherited)];
  if (line.length === 0) {
    const reason = overridden
      ? "an empty entrypoint also removes the image's command: give a command"
      : `image ${request.image} has no command and none was given`;
    throw new ShoalError('invalid_argument', `container ${request.name}: ${reason}`);
  }
  return line;
}

/**
 * Later entries take precedence; a bare `KEY` unsets. Variables keep the order of their first
 * entry.
 */
export function mergeEnv(inherited: readonly string[], added: readonly string[]): string[] {
  const merged = new Map<string, string>();
  for (const entry of [...inherited, ...added]) {
    const [key = ''] = entry.split('=', 1);
    if (key === '') continue;
    if (entry.includes('=')) merged.set(key, entry);
    else merged.delete(key);
  }
  return [...merged.values()];
}

export function mergeEnvironment(request: ContainerRequest, image: ImageDefaults): string[] {
  const base = [
    pathDefault,
    ...(request.hostname === '' ? [] : [`HOSTNAME=${request.hostname}`]),
    ...(request.tty ? ['TERM=xterm'] : []),
  ];
  return mergeEnv([...base, ...image.env], request.env);
}

export function mergeWorkingDirectory(request: ContainerRequest, image: ImageDefaults): string {
  const chosen = request.workingDirectory || image.workingDirectory || '/';
  return chosen.startsWith('/') ? chosen : `/${chosen}`;
}

export function mergeStopSignal(requested: string, image: ImageDefaults): string {
  // WASI has no signals, and the kernel drops those that a container's first process does not handle.
  if (image.platform && isWasm(image.platform)) return 'SIGKILL';
  return requested || image.stopSignal || stopSignalDefault;
}
