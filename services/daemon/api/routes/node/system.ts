/**
 * Routes that every node answers at once, whatever the state of the cluster: ping, version, info.
 */
import { explain } from '#lib/errors';
import { rfc3339, timestampOfMs } from '#model/base/time';
import { infoJson, type RuntimeInfo, swarmInfoJson, versionJson } from '../../convert/info.ts';
import { type Answer, json, plainText } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { runtimeInfoDeadlineMs } from '../../limits.ts';
import { withDeadline } from '../deadline.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';

/** The header that tells clients the role of this node in the swarm. */
function swarmHeader({ backend }: RouteDeps): string {
  const { state, controlAvailable } = backend.swarm.membership();
  if (state !== 'active') return state;
  return controlAvailable ? 'active/manager' : 'active/worker';
}

function ping(deps: RouteDeps): Answer {
  return plainText('OK', {
    'cache-control': 'no-cache, no-store, must-revalidate',
    pragma: 'no-cache',
    'builder-version': '1',
    swarm: swarmHeader(deps),
  });
}

/** Undefined if the runtime fails or does not answer in time. */
async function askRuntime<T>(
  { clock, log }: RouteDeps,
  request: ApiRequest,
  what: string,
  work: () => Promise<T>,
): Promise<T | undefined> {
  try {
    return await withDeadline(clock, runtimeInfoDeadlineMs, what, request.signal, work);
  } catch (error) {
    log.warn('the container runtime did not answer', { what, error: explain(error) });
    return undefined;
  }
}

async function countContainers({ backend }: RouteDeps) {
  const counts = { running: 0, paused: 0, stopped: 0, runtimes: new Set<string>() };
  for (const { state, runtime } of await backend.containers.list()) {
    if (runtime !== undefined) counts.runtimes.add(runtime);
    if (state === 'running') counts.running++;
    else if (state === 'paused') counts.paused++;
    else counts.stopped++;
  }
  return counts;
}

async function countImages({ backend }: RouteDeps): Promise<number> {
  const images = await backend.runtime.images.list();
  return new Set(images.map(({ configDigest }) => configDigest)).size;
}

async function runtimeInfo(deps: RouteDeps, request: ApiRequest): Promise<RuntimeInfo> {
  const { runtime } = deps.backend;
  const { features, ociRuntimes } = runtime;
  void ociRuntimes.look();
  const [versions, containers, images] = await Promise.all([
    askRuntime(deps, request, 'versions of the runtime', () => runtime.versions()),
    askRuntime(deps, request, 'list of containers', () => countContainers(deps)),
    askRuntime(deps, request, 'list of images', () => countImages(deps)),
  ]);
  const damagedImages = runtime.images.damaged();
  return { features, ociRuntimes, versions, containers, images, damagedImages };
}

async function info(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend, clock, events } = deps;
  const [runtime, added] = await Promise.all([
    runtimeInfo(deps, request),
    request.speaks('1.50') ? addedInfo(deps, request) : {},
  ]);
  const swarm = swarmInfoJson(backend.swarm.membership(), backend.swarm.cluster());
  const now = {
    text: rfc3339(timestampOfMs(clock.now())),
    eventListeners: events.listeners,
  };
  const machine = backend.machine();
  const NATS = backend.archive?.status();
  const warnings = [
    ...machine.warnings,
    ...(NATS?.Problems ?? []).map((text) => `WARNING: ${text}`),
  ];
  const shown = infoJson({ ...machine, warnings }, runtime, swarm, now);
  // Tools that need privileges, such as buildx, then ask for `--userns host`.
  if (backend.defaultUserns?.isPrivate) shown.SecurityOptions.push('name=userns');
  return json({ ...shown, ...added, NATS });
}

/** The fields that clients get from API 1.50 on. */
async function addedInfo(deps: RouteDeps, request: ApiRequest) {
  const names = await askRuntime(deps, request, 'CDI devices', () =>
    deps.backend.runtime.devices(),
  );
  const devices = (names ?? []).map((ID) => ({ Source: 'cdi', ID }));
  return {
    FirewallBackend: { Driver: 'nftables' },
    ...(devices.length === 0 ? {} : { DiscoveredDevices: devices }),
  };
}

async function version(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { runtime } = deps.backend;
  const versions = await askRuntime(deps, request, 'versions of the runtime', () =>
    runtime.versions(),
  );
  return json(versionJson(deps.backend.machine(), versions, process.version));
}

export const systemRoutes: Routes = [
  route('GET', '/_ping', ping, { role: 'viewer' }),
  route('GET', '/info', info, { role: 'viewer' }),
  route('GET', '/version', version, { role: 'viewer' }),
];
