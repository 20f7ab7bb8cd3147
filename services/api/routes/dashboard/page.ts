/** `/dashboard/`: the page and its files. */
import { gunzipSync } from 'node:zlib';
import { pageName, readAsset } from '#services/dashboard/assets';
import { securityHeaders } from '#services/dashboard/headers';
import { pagePath } from '#services/dashboard/protocol';
import { type Answer, empty, fileStream } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Route } from '../../http/router.ts';

async function file(directory: string, name: string, request: ApiRequest): Promise<Answer> {
  const { contentType, cacheControl, gzipped } = await readAsset(directory, name);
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

function redirect(request: ApiRequest): Answer {
  request.answerHeaders.set('location', pagePath);
  return empty(302);
}

export function pageRoutes(directory: string): readonly Route[] {
  const page = { verb: 'GET', role: 'viewer', isPage: true } as const;
  return [
    { ...page, pattern: '/dashboard', handle: redirect },
    { ...page, pattern: pagePath, handle: (request) => file(directory, pageName, request) },
    {
      ...page,
      pattern: `${pagePath}{file}`,
      handle: (request) => file(directory, request.param('file'), request),
    },
  ];
}
