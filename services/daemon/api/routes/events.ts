/** `/events`: streams the events of this node and, on a manager, of the cluster. */

import type { Node } from '#proto/gen/swarm';
import { EventStream } from '../events/event-stream.ts';
import { NodeEvents } from '../events/node-events.ts';
import { type EventQuery, parseEventQuery } from '../events/query.ts';
import { type Answer, stream } from '../http/answer.ts';
import type { ApiRequest } from '../http/request.ts';
import { resolveNode } from './cluster/resolve.ts';
import { type RouteDeps, type Routes, route } from './deps.ts';

async function followNodes(
  { backend, clock }: RouteDeps,
  request: ApiRequest,
  query: EventQuery,
  answer: EventStream,
): Promise<void> {
  const store = backend.swarm.localStore();
  const isAll = query.nodes.includes('all');
  const ids = new Set<string>();
  for (const name of isAll ? [] : query.nodes)
    ids.add((await resolveNode(backend.swarm.control(), request, name)).id);
  const nodes = (): readonly Node[] =>
    store.view.node
      .all()
      .filter(({ id, description }) => (isAll ? description !== undefined : ids.has(id)));
  const sinceMs = query.start === 'oldest' ? (query.sinceMs ?? 0) : undefined;
  await new NodeEvents(
    { sinceMs, signal: request.signal },
    { clock, nodes, agentOf: (id) => backend.agentOf(id), stream: answer },
  ).start();
}

async function events(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { signal } = request;
  const query = parseEventQuery(request, deps.clock.now());
  const answer = new EventStream(query, deps);
  if (!query.isAudit && query.nodes.length === 0) {
    // Both happen in one turn, so no event is lost between them.
    if (query.start === 'oldest') answer.replay(deps.events.recent(query.sinceMs ?? 0));
    deps.events.listen((event) => answer.offer(event), signal);
  }
  await answer.cluster.open(signal);
  if (query.nodes.length > 0) await followNodes(deps, request, query, answer);
  const { cursor } = answer.cluster;
  if (cursor !== undefined) request.answerHeaders.set('shoal-cursor', cursor);
  return stream(answer.chunks(signal), query.format.contentType);
}

export const eventRoutes: Routes = [
  route('GET', '/events', events, { role: 'viewer', adminParameters: ['audit', 'nodes'] }),
];
