import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Endpoint, EndpointSpec, PortConfig, type Service } from '#proto/gen/swarm';
import { serviceJson } from '#services/daemon/api/convert/service';
import { unsharedText } from '#services/daemon/takeover/examine';
import { findingJson } from '#services/daemon/takeover/finding';
import type { NodeSteps } from '#services/daemon/takeover/steps';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { inventory, service, swarm } from '../import/testing/docker-swarm.ts';
import { groupsOf } from '../plan/groups.ts';
import { serviceClashes, volumeClashes } from './clashes.ts';

function publishing(name: string, publishedPort: number): Service {
  const ports = [PortConfig.create({ publishedPort, targetPort: 80 })];
  const made = service(name, { spec: { endpoint: EndpointSpec.create({ ports }) } });
  return { ...made, endpoint: Endpoint.create({ ports }) };
}

test('check: a service of Shoal has the name or port of one in Docker → blocks, unless it is a copy', () => {
  const services = [service('api'), publishing('web', 80), publishing('wiki', 81)];
  const inShoal = [
    { ...service('API'), id: 'other' },
    publishing('edge', 80),
    { ...publishing('wiki', 81), id: 'removed in Docker', runsInDocker: true },
  ];
  const found = serviceClashes(
    groupsOf(swarm({ services }), [], []),
    services,
    inShoal.map((one) => serviceJson(one) as ServiceJson),
  );
  assert.deepEqual(
    found.map(({ Name, Text }) => `${Name}: ${Text}`),
    [
      'api: Shoal has another service of this name',
      'web: Service edge publishes its port 80 in Shoal',
    ],
  );
});

test('check: Shoal has routes → a service that publishes port 443 in Docker blocks', () => {
  const services = [publishing('proxy', 443), publishing('wiki', 81)];
  const own = serviceJson(service('shop')) as ServiceJson;
  const routed = { ...own, Spec: { ...own.Spec, Labels: { 'shoal.route': 'shop.test:80' } } };
  const found = serviceClashes(groupsOf(swarm({ services }), [], []), services, [routed]);
  assert.deepEqual(
    found.map(({ Name }) => Name),
    ['proxy'],
  );
});

test('check: Shoal has its own copy of a volume → blocks; one that it lacks does not', async () => {
  const problems: Record<string, string> = { fresh: unsharedText, shared: '', twice: 'other data' };
  const names = Object.keys(problems);
  const volumes = names.map((name) => ({ name, driver: 'local' }));
  const inventories = [inventory('n1', { volumes })];
  const groups = groupsOf(
    swarm({ services: [service('db', { volumes: names })] }),
    inventories,
    [],
  );
  const examine: NodeSteps['examine'] = async (request) =>
    request.volumes.map((name) => ({ subject: name, problem: problems[name] ?? '' }));
  const found = await volumeClashes(groups, inventories, () => ({ examine }));
  assert.deepEqual(
    found.map(findingJson).map(({ severity, name, nodeId }) => [severity, name, nodeId]),
    [['blocks', 'twice', 'n1']],
  );
});
