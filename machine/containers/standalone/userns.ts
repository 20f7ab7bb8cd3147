/** Decides whether a container of `docker run` gets its own user namespace. */
import {
  cannotBePrivate,
  hostNetwork,
  sharedObstacle,
  withDriverOrOptions,
  writableBind,
} from '#model/userns/obstacles';
import type { Runtime } from '../../runtime/types.ts';
import type { StandaloneRecord, StandaloneRequest } from './types.ts';

export interface UsernsDeps {
  readonly runtime: Runtime;
  readonly defaultUserns: { readonly isPrivate: boolean };
}

/** Throws if the container is to get one, but could not work in it. One of a takeover stays as it was. */
export async function idsFor(
  id: string,
  name: string,
  request: StandaloneRequest,
  { runtime, defaultUserns }: UsernsDeps,
): Promise<Pick<StandaloneRecord, 'firstId'>> {
  const byDefault = defaultUserns.isPrivate && request.original === undefined;
  if (request.userns === undefined ? !byDefault : request.userns === 'host') return {};
  const obstacle = accessObstacle(request) ?? borrowedObstacle(request) ?? sharedObstacle(request);
  if (obstacle !== undefined) throw cannotBePrivate(`container ${name}`, obstacle);
  return { firstId: await runtime.containers.reserveIds(id) };
}

function accessObstacle({ access = {}, place }: StandaloneRequest): string | undefined {
  const { isPrivileged, devices, deviceRules, cdiDevices, gpus, namespaces = {} } = access;
  if (isPrivileged) return 'it is privileged';
  if ([devices, deviceRules, cdiDevices, gpus].some((list) => list?.length))
    return 'it has devices of the node';
  const shared = Object.entries(namespaces).find(
    ([, mode]) => mode !== 'private' && mode !== 'none',
  );
  if (shared !== undefined) return `it shares its ${shared[0]} namespace`;
  if (place.domainname) return 'it has a domain name';
  return place.kind === 'host' ? hostNetwork : undefined;
}

function borrowedObstacle({ borrowedMounts = [] }: StandaloneRequest): string | undefined {
  const bind = borrowedMounts.find(
    ({ type, volume, options }) => type === 'bind' && !volume && !options.includes('ro'),
  );
  if (bind !== undefined) return writableBind(bind.source);
  const { volume } = borrowedMounts.find(({ plugin }) => plugin) ?? {};
  return volume && withDriverOrOptions(volume);
}
