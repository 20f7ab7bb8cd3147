/** What differs for a container whose program is a WebAssembly module, which crun runs itself. */
import { ShoalError } from '#lib/errors';
import type { ContainerRequest } from '../runtime/types.ts';
import type { OciSpec } from './oci.ts';

const handlerAnnotation = 'run.oci.handler';
const noCommands = 'a WebAssembly container cannot run other commands';

/** Leaves out the init, which crun would take for the module. Errors: invalid_argument. */
export function asModule(request: ContainerRequest): ContainerRequest {
  const { healthcheck, annotations, name } = request;
  if (healthcheck?.http === undefined && healthcheck?.test[0]?.startsWith('CMD')) {
    const advice = 'turn its health check off, or use --health-http';
    throw new ShoalError('invalid_argument', `container ${name}: ${noCommands}: ${advice}`);
  }
  return { ...request, init: false, annotations: { ...annotations, [handlerAnnotation]: 'wasm' } };
}

/** Errors: failed_precondition. */
export function refuseExecInModule({ annotations }: OciSpec): void {
  if (annotations?.[handlerAnnotation] !== 'wasm') return;
  const advice = 'use "shoal service debug" to look into a task';
  throw new ShoalError('failed_precondition', `${noCommands}: ${advice}`);
}
