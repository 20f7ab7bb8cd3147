/** Routes that read past stats and events from the archive, as JSON lines. */
import { ShoalError, unlessMissing } from '#lib/errors';
import { eventFilterKeys, matchesEvent } from '../events/event.ts';
import { type Answer, fileStream, jsonLine, jsonType } from '../http/answer.ts';
import type { ApiRequest } from '../http/request.ts';
import { resolveService, resolveTask } from '../routes/cluster/resolve.ts';
import { type RouteDeps, type Routes, route } from '../routes/deps.ts';
import { begin, rangeOf, requireArchive, selectorsFor } from './lookup.ts';
import type { TaskSelector } from './types.ts';

function jsonLines<T>(items: AsyncIterable<T> | undefined, isWanted: (item: T) => boolean): Answer {
  async function* lines(): AsyncGenerator<string> {
    for await (const item of items ?? []) if (isWanted(item)) yield jsonLine(item);
  }
  return fileStream(lines(), jsonType);
}

/** Undefined if the managers know no such service or task. */
async function knownSelector(
  { backend }: RouteDeps,
  request: ApiRequest,
  name: string,
): Promise<TaskSelector | undefined> {
  const control = backend.swarm.control();
  const service = await unlessMissing(resolveService(control, request, name));
  if (service !== undefined) return { ServiceID: service.id };
  const task = await unlessMissing(resolveTask(control, request, name));
  return task && { ID: task.id };
}

async function statsHistory(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const archive = requireArchive(deps.backend);
  const range = rangeOf(request);
  const wanted = request.param('id');
  // As in `web.2`, or `agent.NODE` for a global service.
  const [name = '', ...rest] = wanted.split('.');
  const place = rest.join('.');
  const known = await knownSelector(deps, request, name);
  for (const selector of known === undefined ? selectorsFor(name) : [known]) {
    const samples = await begin(archive.stats(selector, range, request.signal));
    if (samples === undefined && known === undefined) continue;
    return jsonLines(samples, ({ Task: { ID, Slot, NodeID, Node } }) =>
      ['', String(Slot), NodeID, Node, `${Slot || NodeID}.${ID}`].includes(place),
    );
  }
  const message = `no such task or service: ${wanted}, and the archive has no stats of it in this time`;
  throw new ShoalError('not_found', message);
}

async function events({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const filters = request.filters(eventFilterKeys.filter((key) => key !== 'after'));
  const isAudit = request.flag('audit');
  const found = requireArchive(backend).events(isAudit, rangeOf(request), request.signal);
  // No filter hides a gap: the missing events may have matched.
  return jsonLines(
    await begin(found),
    (item) => item.Type === 'archive' || matchesEvent(item, filters),
  );
}

export const archiveRoutes: Routes = [
  route('GET', '/shoal/v1/archive/events', events, {
    role: 'admin',
    description: 'Streams the events that the NATS archive holds.',
  }),
  route('GET', '/shoal/v1/services/{id}/stats/history', statsHistory, {
    role: 'viewer',
    description: "Returns the archived resource usage of a service's tasks.",
  }),
];
