/** `/events`: streams the events of this node and, on a manager, of the cluster. */
import { EventStream } from '../events/event-stream.ts';
import { parseEventQuery } from '../events/query.ts';
import { type Answer, stream } from '../http/answer.ts';
import type { ApiRequest } from '../http/request.ts';
import type { Route } from '../http/router.ts';
import type { RouteDeps } from './deps.ts';

async function events(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { signal } = request;
  const query = parseEventQuery(request);
  const answer = new EventStream(query, deps);
  if (!query.isAudit) {
    // Both happen in one turn, so no event is lost between them.
    if (query.start === 'oldest') answer.replay(deps.events.recent(query.sinceMs ?? 0));
    deps.events.listen((event) => answer.offer(event), signal);
  }
  await answer.cluster.open(signal);
  const { cursor } = answer.cluster;
  if (cursor !== undefined) request.answerHeaders.set('shoal-cursor', cursor);
  return stream(answer.chunks(signal));
}

export function eventRoutes(deps: RouteDeps): readonly Route[] {
  return [{ verb: 'GET', pattern: '/events', handle: (request) => events(deps, request) }];
}
