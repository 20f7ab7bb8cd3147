/** `/swarm`: creates, joins, leaves and configures the cluster. */
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { deepEqual } from '#model/base/equal';
import { parseUnlockKey, renderUnlockKey } from '#model/cluster/unlock-key';
import { allowedBy } from '#model/host-access/policy';
import { type Cluster, ClusterSpec, KeyRotation, Version } from '#proto/gen/swarm';
import { mergeClusterSpec, swarmJson } from '../../convert/cluster.ts';
import { availabilityWords } from '../../convert/node.ts';
import type { Reader } from '../../convert/reader.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import { type ApiRequest, versionParam } from '../../http/request.ts';
import { readBody, requiredJson } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { type Control, callOptions } from './control.ts';

function availabilityOf(body: Reader): string {
  const value = body.text('Availability').toLowerCase();
  if (value === '' || Object.hasOwn(availabilityWords, value)) return value;
  throw new ShoalError(
    'invalid_argument',
    `invalid JSON: Availability: invalid value ${JSON.stringify(value)}: want one of ` +
      Object.keys(availabilityWords).join(', '),
  );
}

/**
 * A swarm that continues with one manager takes the settings that were sent, and keeps the others. It
 * also keeps its lock: clients send `false` if the user has not named the option.
 */
async function applySettings(
  deps: RouteDeps,
  request: ApiRequest,
  sent: unknown,
  locks: boolean,
): Promise<void> {
  const control = deps.backend.swarm.control();
  const { id, meta, spec: stored = ClusterSpec.create() } = await clusterOf(deps, control, request);
  const merged = mergeClusterSpec(sent, stored);
  const labels = { ...stored.annotations?.labels, ...merged.annotations?.labels };
  const spec = {
    ...merged,
    annotations: merged.annotations && { ...merged.annotations, labels },
    encryptionConfig:
      locks || merged.encryptionConfig?.autoLockManagers
        ? { autoLockManagers: true }
        : stored.encryptionConfig,
  };
  // A manager with a full disk must be able to continue alone.
  if (deepEqual(spec, { ...mergeClusterSpec({}, stored), annotations: stored.annotations })) return;
  const query = { clusterId: id, clusterVersion: meta?.version, spec, rotation: undefined };
  await control.updateCluster(query, callOptions(request));
}

async function init(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const body = await readBody(request);
  const spec = body.raw('Spec') ?? {};
  // Refuse an invalid spec before anything is changed.
  mergeClusterSpec(spec, ClusterSpec.create());
  const wasMember = backend.swarm.membership().nodeId !== '';
  const nodeId = await backend.swarm.init({
    listenAddr: body.text('ListenAddr'),
    advertiseAddr: body.text('AdvertiseAddr'),
    dataPathAddr: body.text('DataPathAddr'),
    dataPathPort: body.number('DataPathPort'),
    defaultAddrPool: body.texts('DefaultAddrPool'),
    subnetSize: body.number('SubnetSize'),
    gatewayRange: body.text('GatewayRange'),
    forceNewCluster: body.flag('ForceNewCluster'),
    autoLockManagers: body.flag('AutoLockManagers'),
    availability: availabilityOf(body),
    spec,
  });
  if (wasMember) await applySettings(deps, request, spec, body.flag('AutoLockManagers'));
  return json(nodeId);
}

async function join({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readBody(request);
  const warnings = await backend.swarm.join({
    listenAddr: body.text('ListenAddr'),
    advertiseAddr: body.text('AdvertiseAddr'),
    dataPathAddr: body.text('DataPathAddr'),
    remoteAddrs: body.texts('RemoteAddrs'),
    joinToken: body.text('JoinToken'),
    availability: availabilityOf(body),
  });
  return warnings.length === 0 ? empty() : json({ Warnings: warnings });
}

async function leave({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  await backend.swarm.leave(request.flag('force'));
  return empty();
}

async function clusterOf(
  { backend }: RouteDeps,
  control: Control,
  request: ApiRequest,
): Promise<Cluster> {
  const { clusterId } = backend.swarm.membership();
  const query = { clusterId };
  const { cluster } = await control.getCluster(query, callOptions(request));
  return must(cluster, 'control returns the cluster');
}

async function inspect(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const cluster = await clusterOf(deps, control, request);
  return json(swarmJson(cluster, deps.backend.swarm.membership().gatewayRange));
}

async function policy(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const { spec } = await clusterOf(deps, control, request);
  return json({ Allowed: allowedBy(spec?.annotations?.labels) });
}

async function update(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const clusterVersion = Version.create({ index: versionParam(request, 'swarm') });
  const sent = await requiredJson(request);
  const cluster = await clusterOf(deps, control, request);
  const query = {
    clusterId: cluster.id,
    clusterVersion,
    spec: mergeClusterSpec(sent, cluster.spec ?? ClusterSpec.create()),
    rotation: KeyRotation.create({
      workerJoinToken: request.flag('rotateWorkerToken'),
      managerJoinToken: request.flag('rotateManagerToken'),
      managerUnlockKey: request.flag('rotateManagerUnlockKey'),
    }),
  };
  await control.updateCluster(query, callOptions(request));
  return empty();
}

/** The key is empty while autolock is off; clients then say that there is none. */
async function unlockKey({ backend }: RouteDeps, { signal }: ApiRequest): Promise<Answer> {
  const key = await backend.swarm.unlockKey(signal);
  return json({ UnlockKey: key === undefined ? '' : renderUnlockKey(key) });
}

async function unlock({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readBody(request);
  await backend.swarm.unlock(parseUnlockKey(body.text('UnlockKey').trim()));
  return empty();
}

export const swarmRoutes: Routes = [
  route('GET', '/swarm', inspect, { role: 'viewer' }),
  route('POST', '/swarm/init', init, { role: 'admin', changesAccess: true }),
  route('POST', '/swarm/join', join, { role: 'admin' }),
  route('POST', '/swarm/leave', leave, { role: 'admin', changesAccess: true }),
  route('POST', '/swarm/update', update, { role: 'admin' }),
  route('GET', '/swarm/unlockkey', unlockKey, { role: 'admin' }),
  route('POST', '/swarm/unlock', unlock, { role: 'admin' }),
  route('GET', '/shoal/v1/policy', policy, {
    role: 'viewer',
    description: 'Lists the privileges that services may use.',
  }),
];
