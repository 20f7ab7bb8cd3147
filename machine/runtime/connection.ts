/** The errors of a connection to a container's port, which all runtimes share. */
import { ShoalError } from '#lib/errors';
import type { ContainerInfo } from './types.ts';

const portMax = 65_535;

export function requireConnectable({ name, state }: ContainerInfo, port: number): void {
  if (!Number.isInteger(port) || port < 1 || port > portMax)
    throw new ShoalError('invalid_argument', `port ${port} is not between 1 and ${portMax}`);
  if (state === 'paused') throw new ShoalError('unavailable', `container ${name} is paused`);
  if (state !== 'running')
    throw new ShoalError('failed_precondition', `container ${name} is not running`);
}

/** `details.reason` is the message without the container's name. */
export function refusedError({ name }: ContainerInfo, port: number): ShoalError {
  const reason = `connection refused: nothing listens on port ${port}`;
  return new ShoalError('failed_precondition', `container ${name}: ${reason}`, {
    details: { reason },
  });
}
