/** Maps the paths of the OCI distribution protocol to their handlers. */
import type { ImageContent } from '../content/types.ts';
import { getBlob } from './blobs.ts';
import { listRepositories, listTags } from './lists.ts';
import { getManifest, putManifest } from './manifests.ts';
import { imageNameOf } from './names.ts';
import { jsonReply, RegistryError, type RegistryRequest, type Reply } from './protocol.ts';
import type { Uploads } from './uploads.ts';

type Handler = (request: RegistryRequest) => Reply | Promise<Reply>;

/** The groups of the pattern are the repository and the target. GET also serves HEAD. */
export type Route = readonly [pattern: RegExp, handlers: Readonly<Record<string, Handler>>];

export function registryRoutes(content: ImageContent, uploads: Uploads): readonly Route[] {
  return [
    [/^\/v2\/?$/, { GET: () => jsonReply({}) }],
    [/^\/v2\/_catalog$/, { GET: (request) => listRepositories(content, request) }],
    [/^\/v2\/(.+)\/tags\/list$/, { GET: (request) => listTags(content, request) }],
    [
      /^\/v2\/(.+)\/manifests\/([^/]+)$/,
      {
        GET: (request) => getManifest(content, request),
        PUT: (request) => putManifest(content, request),
      },
    ],
    [/^\/v2\/(.+)\/blobs\/uploads\/?$/, { POST: (request) => uploads.begin(request) }],
    [
      /^\/v2\/(.+)\/blobs\/uploads\/([^/]+)$/,
      {
        GET: (request) => uploads.status(request),
        PATCH: (request) => uploads.append(request),
        PUT: (request) => uploads.finish(request),
        DELETE: (request) => uploads.cancel(request),
      },
    ],
    [/^\/v2\/(.+)\/blobs\/([^/]+)$/, { GET: (request) => getBlob(content, request) }],
  ];
}

export async function dispatch(
  routes: readonly Route[],
  path: string,
  request: Omit<RegistryRequest, 'repository' | 'target'>,
): Promise<Reply> {
  const { method } = request;
  for (const [pattern, handlers] of routes) {
    const [matched, repository = '', target = ''] = pattern.exec(path) ?? [];
    if (matched === undefined) continue;
    // Refuse a bad name before the client sends its layers.
    if (repository !== '') imageNameOf(repository);
    const handler = handlers[method === 'HEAD' ? 'GET' : method];
    if (handler !== undefined) return handler({ ...request, repository, target });
    const advice = method === 'DELETE' ? ': remove images with `docker rmi`' : '';
    const allow = Object.keys(handlers).join(', ');
    throw new RegistryError(405, 'UNSUPPORTED', `${method} is not supported${advice}`, { allow });
  }
  throw new RegistryError(404, 'UNSUPPORTED', `${path} is not a path of this registry`);
}
