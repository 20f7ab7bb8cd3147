/** `GET /shoal/v1/overview`: the whole cluster in short rows, and then their changes. */
import { coversStack } from '#proto/model/access/roles';
import { type Answer, jsonLine, stream } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type Route, routeMaker } from '../../http/router.ts';
import { overviewFeed } from '../../overview/feed.ts';
import type { RouteDeps } from '../deps.ts';

function overview({ backend: { swarm }, clock, user }: RouteDeps, request: ApiRequest): Answer {
  // A worker must refuse before the answer begins.
  swarm.localStore();
  const sees = (stack: string): boolean => user === undefined || coversStack(user, stack);
  async function* lines(): AsyncGenerator<string> {
    for await (const message of overviewFeed({ swarm, clock }, sees, request.signal))
      yield jsonLine(message);
  }
  return stream(lines());
}

export function overviewRoutes(deps: RouteDeps): readonly Route[] {
  const route = routeMaker(deps);
  return [
    route('GET', '/shoal/v1/overview', overview, {
      role: 'viewer',
      description: "Streams the cluster's state and its changes, as the dashboard shows them.",
    }),
  ];
}
