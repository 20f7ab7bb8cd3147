/** `/grpc` and `/session`: the connections of buildx, which switch to HTTP/2. */
import { statfs } from 'node:fs/promises';
import type { BuildKit } from '#machine/builds/buildkit/buildkit';
import type { Serve } from '#machine/builds/buildkit/sessions';
import { shortImageName } from '../../convert/image.ts';
import { emitPrune } from '../../events/prune-event.ts';
import type { Answer } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import { streamOf } from '../../http/raw-connection.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { emitBuilt, emitImageEvent } from '../image/events.ts';
import { networkOf, platformOf, tagOf } from './request.ts';

type Deps = Pick<RouteDeps, 'backend' | 'clock' | 'log' | 'events'>;

const protocol = 'h2c';

async function load(deps: Deps): Promise<BuildKit> {
  const { BuildKit } = await import('#machine/builds/buildkit/buildkit');
  const { backend, clock, log } = deps;
  return new BuildKit({
    builds: backend.builds,
    machine: () => backend.machine(),
    hostGateway: async () => (await backend.bridge())?.gateway,
    freeBytes: async () => {
      const { bavail, bsize } = await statfs(backend.machine().dataRoot);
      return bavail * bsize;
    },
    makeRoom: async () => backend.disk?.makeRoom(),
    onImage: (id, tags) => emitBuilt(deps, id, tags),
    push: async (name, ...rest) => {
      const pushed = await backend.imageTransfers.push(name, ...rest);
      emitImageEvent(deps, 'push', shortImageName(name), name);
      return pushed;
    },
    onPruned: (bytes) => emitPrune(deps, 'builder', bytes),
    readers: { tagOf, platformOf, networkOf },
    clock,
    log,
  });
}

/** Most nodes never build, so the code is loaded at the first call. */
export function lazyBuildKit(deps: Deps): () => Promise<BuildKit> {
  let loaded: Promise<BuildKit> | undefined;
  return () => {
    loaded ??= load(deps);
    return loaded;
  };
}

function requireUpgrade(request: ApiRequest): void {
  if (request.header('upgrade') === protocol) return;
  throw new HttpError(400, `${request.path} needs the header "Upgrade: ${protocol}"`);
}

function upgraded(serve: Serve): Answer {
  return {
    kind: 'connection',
    contentType: 'application/octet-stream',
    protocol,
    serve: (connection) => serve(streamOf(connection), connection.signal),
  };
}

async function grpc(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  requireUpgrade(request);
  const buildKit = await deps.buildKit();
  return upgraded((connection, signal) => buildKit.serveCalls(connection, signal));
}

async function session(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  requireUpgrade(request);
  const buildKit = await deps.buildKit();
  return upgraded(buildKit.admitSession((name) => request.header(name)));
}

export const buildKitRoutes: Routes = [
  route('POST', '/grpc', grpc, { role: 'admin', upgradable: true }),
  route('POST', '/session', session, { role: 'admin', upgradable: true }),
];
