/**
 * The routes that exist for the dashboard: its page and files, and the whole cluster in short rows.
 * For all else it uses the routes of other clients.
 */
import { gunzipSync } from 'node:zlib';
import { coversStack } from '#model/access/roles';
import { assetsDirectory, pageName, readAsset } from '#services/dashboard/assets';
import { securityHeaders } from '#services/dashboard/headers';
import { pagePath } from '#services/dashboard/protocol';
import { type Answer, empty, fileStream, jsonLine, stream } from '../http/answer.ts';
import type { ApiRequest } from '../http/request.ts';
import { overviewFeed } from '../overview/feed.ts';
import { type RouteDeps, type Routes, route } from './deps.ts';

export async function dashboardFile(_deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const name = request.param('file') || pageName;
  const { contentType, cacheControl, gzipped } = await readAsset(assetsDirectory, name);
  const takesGzip = /\bgzip\b/.test(request.header('accept-encoding'));
  const headers = {
    ...securityHeaders,
    ...(takesGzip ? { 'content-encoding': 'gzip' } : {}),
    'cache-control': cacheControl,
    vary: 'accept-encoding',
  };
  for (const [key, value] of Object.entries(headers)) request.answerHeaders.set(key, value);
  async function* body(): AsyncGenerator<Uint8Array> {
    yield takesGzip ? gzipped : gunzipSync(gzipped);
  }
  return fileStream(body(), contentType);
}

export function redirectToPage(_deps: RouteDeps, request: ApiRequest): Answer {
  request.answerHeaders.set('location', pagePath);
  return empty(302);
}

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

export const dashboardRoutes: Routes = [
  route('GET', '/shoal/v1/overview', overview, {
    role: 'viewer',
    description: "Streams the cluster's state and its changes, as the dashboard shows them.",
  }),
  route('GET', '/dashboard', redirectToPage, { role: 'viewer', isPage: true }),
  route('GET', pagePath, dashboardFile, { role: 'viewer', isPage: true }),
  route('GET', `${pagePath}{file}`, dashboardFile, { role: 'viewer', isPage: true }),
];
