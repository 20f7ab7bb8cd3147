/**
 * Finds an object by its id, its name or a prefix of its id, in this order. The control service
 * gets objects by exact id and lists them by name and id prefix.
 */
import { must } from '#lib/assert';
import { ShoalError, unlessMissing } from '#lib/errors';
import { idLength } from '#lib/ids';
import { ListServicesRequestFilters, type Node, type Service, type Task } from '#proto/gen/swarm';
import type { ApiRequest } from '../../http/request.ts';
import { type Control, callOptions, listNodes, listTasks } from './control.ts';

export interface Lookup<T> {
  /** For error messages, such as `service`. */
  readonly kind: string;
  get(id: string): Promise<T | undefined>;
  list(
    filter: { names: readonly string[] } | { idPrefixes: readonly string[] },
  ): Promise<readonly T[]>;
}

/** Throws `not_found`, or `invalid_argument` if the name or prefix matches several objects. */
export async function resolve<T>(lookup: Lookup<T>, wanted: string): Promise<T> {
  const byId = async (): Promise<readonly T[]> => {
    const exact = await unlessMissing(lookup.get(wanted), 'invalid_argument');
    return exact === undefined ? [] : [exact];
  };
  const byName = (): Promise<readonly T[]> => lookup.list({ names: [wanted] });
  // Each read waits for a majority of the managers, so begin with the one that is likely to match.
  const [first, second] = wanted.length === idLength ? [byId, byName] : [byName, byId];
  let found = await first();
  if (found.length === 0) found = await second();
  if (found.length === 0) found = await lookup.list({ idPrefixes: [wanted] });
  if (found.length === 0) {
    throw new ShoalError('not_found', `${lookup.kind} ${wanted} not found`);
  }
  if (found.length > 1) {
    const advice = lookup.kind === 'node' ? ': use its id, which "docker node ls" shows' : '';
    throw new ShoalError(
      'invalid_argument',
      `${lookup.kind} ${wanted} is ambiguous (${found.length} matches found)${advice}`,
    );
  }
  return must(found[0], 'one match');
}

export function resolveNode(control: Control, request: ApiRequest, wanted: string): Promise<Node> {
  const options = callOptions(request);
  return resolve<Node>(
    {
      kind: 'node',
      get: async (nodeId) => (await control.getNode({ nodeId }, options)).node,
      list: (filter) => listNodes(control, request, filter),
    },
    wanted,
  );
}

export async function resolveService(
  control: Control,
  request: ApiRequest,
  wanted: string,
  insertDefaults = false,
): Promise<Service> {
  const options = callOptions(request);
  const get = async (serviceId: string): Promise<Service | undefined> => {
    const query = { serviceId, insertDefaults };
    return (await control.getService(query, options)).service;
  };
  const service = await resolve<Service>(
    {
      kind: 'service',
      get,
      list: async (filter) => {
        const filters = ListServicesRequestFilters.create(filter);
        const query = { filters };
        return (await control.listServices(query, options)).services;
      },
    },
    wanted,
  );
  // Lists do not insert defaults, so a service found by name or prefix is read again by id.
  if (!insertDefaults || service.id === wanted) return service;
  return (await get(service.id)) ?? service;
}

/** Also finds tasks that were removed in the last minutes, because their logs can still be read. */
export function resolveTask(control: Control, request: ApiRequest, wanted: string): Promise<Task> {
  const options = callOptions(request);
  return resolve<Task>(
    {
      kind: 'task',
      get: async (taskId) => (await control.getTask({ taskId }, options)).task,
      list: async (filter) => {
        const existing = await listTasks(control, request, filter);
        if (existing.length > 0) return existing;
        return listTasks(control, request, { ...filter, removed: true });
      },
    },
    wanted,
  );
}
