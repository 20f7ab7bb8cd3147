/** Helps users who give the name of a service to a command for the containers of this node. */
import type { ServiceJson } from '#services/shared/api-types/cluster';
import {
  ApiError,
  hasStatus,
  isUnknownPath,
  path,
  unlessRefused,
} from '#services/shared/client/api';
import type { Context } from '../../context.ts';

/** Returns a handler that throws its error again, with advice if `name` is like `web` or `web.2`. */
export function hintAtService(
  context: Context,
  verb: 'exec' | 'logs' | 'restart',
  name: string,
): (error: unknown) => Promise<never> {
  return async (error) => {
    const [first = ''] = name.split('.');
    if (!hasStatus(error, 404) || isUnknownPath(error) || first === '') throw error;
    // A worker cannot tell, and a manager also finds a service by the start of its ID.
    const service = await unlessRefused(
      context.client().get<ServiceJson>(path`/services/${first}`),
    );
    if (service?.Spec.Name !== first) throw error;
    const command = `shoal service ${verb} ${verb === 'restart' ? first : name}`;
    const advice = `${first} is a service: use "${command}${verb === 'exec' ? ' COMMAND' : ''}"`;
    throw new ApiError(error.status, `${error.message}. ${advice}`);
  };
}
