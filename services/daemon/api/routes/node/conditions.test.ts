import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { FakeClock } from '#lib/testing/fake-clock';
import { FakeDisk } from '#machine/conditions/testing/fake-disk';
import { setDown } from '#manager/nodes/dispatcher/node-writes';
import { describeLacks } from '#model/node/conditions';
import { missingFeature, silentTunnel } from '#model/reasons/lacks';
import {
  Annotations,
  EndpointSpec,
  EngineDescription,
  NodeCondition,
  NodeDescription,
  NodeRole,
  PortConfig,
  PortConfigProtocol,
  Service,
  ServiceSpec,
} from '#proto/gen/swarm';
import { empty } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { Harness, type Loose } from '../../testing/harness.ts';
import { makeNode, workerId } from '../../testing/objects.ts';
import type { RouteDeps, Routes } from '../deps.ts';
import { withFullDisk } from './full-disk.ts';

async function withWorker(t: TestContext, init: Partial<NodeDescription>): Promise<Harness> {
  const api = await Harness.start();
  t.after(() => api.stop());
  await api.backend.store.update((tx) => {
    const engine = EngineDescription.create({ engineVersion: '0.3.0' });
    const description = NodeDescription.create({ hostname: 'w1', engine, ...init });
    tx.update('node', { ...must(tx.node.get(workerId), 'the worker exists'), description });
  });
  return api;
}

async function worker(api: Harness, client = 'curl/8'): Promise<Loose> {
  const headers = { 'user-agent': client };
  return (
    (await api.call('GET', '/nodes?filters={"role":["worker"]}', { headers })).value as Loose
  )[0];
}

test('nodes: a kernel without SCTP → a condition only while a service publishes such a port', async (t) => {
  const { lacks, lackCodes } = describeLacks([missingFeature('no-sctp', 'no module')]);
  const api = await withWorker(t, { lacks, lackCodes });
  assert.equal((await worker(api)).Status.Conditions, undefined);
  const ports = [PortConfig.create({ protocol: PortConfigProtocol.SCTP })];
  const annotations = Annotations.create({ name: 'signal' });
  const spec = ServiceSpec.create({ annotations, endpoint: EndpointSpec.create({ ports }) });
  await api.backend.store.update((tx) => tx.create('service', Service.create({ id: 's', spec })));
  const { Status, Description } = await worker(api);
  assert.deepEqual(Status.Conditions, [
    { Type: 'network', Summary: 'no SCTP', Message: lacks[0], RefusesTasks: false },
  ]);
  assert.deepEqual(Description.Lacks, lacks);
});

test('nodes: another node is silent → a condition only while that node is ready', async (t) => {
  const silence = silentTunnel({ nodeId: 'w2', hostname: 'w2', address: '192.0.2.2' }, 4789);
  const api = await withWorker(t, describeLacks([silence]));
  const { store } = api.backend;
  const summaries = async (): Promise<unknown> =>
    (await api.get(`/nodes/${workerId}`)).Status.Conditions?.map(({ Summary }: Loose) => Summary);
  await store.update((tx) => tx.create('node', makeNode('w2', 'w2', NodeRole.WORKER)));
  assert.deepEqual(await summaries(), ['does not reach other nodes']);
  await store.update((tx) => setDown(tx, 'w2'));
  assert.equal(await summaries(), undefined);
});

test('nodes: a full disk → one condition, which only the docker command gets in the version', async (t) => {
  const summary = 'disk full: /data';
  const full = NodeCondition.create({ summary, message: `${summary}: prune`, refusesTasks: true });
  const api = await withWorker(t, { conditions: [full], lacks: [full.message] });
  const { Status, Description } = await worker(api);
  assert.deepEqual([Status.State, Status.Conditions.length], ['ready', 1]);
  assert.equal(Description.Engine.EngineVersion, '0.3.0');
  const shown = await worker(api, 'Docker-Client/27.0.1 (linux)');
  assert.equal(shown.Description.Engine.EngineVersion, '0.3.0 (disk full: /data)');
});

test('full disk: a removal → gets room; another request → its error names the disk', async () => {
  const disk = new FakeDisk(new FakeClock());
  Object.assign(disk, { freeBytes: 0, pieces: 2 });
  await disk.watch.check();
  const failure = Object.assign(new Error('ENOENT'), { syscall: 'mkdir', path: '/data/v' });
  const routes: Routes = [
    { verb: 'POST', pattern: '/images/prune', role: 'admin', handle: () => empty() },
    {
      verb: 'POST',
      pattern: '/volumes/create',
      role: 'admin',
      handle: () => Promise.reject(failure),
    },
  ];
  const [prune, create] = withFullDisk(disk.watch, routes);
  const request = {} as ApiRequest;
  await assert.rejects(async () => create?.handle({} as RouteDeps, request), {
    code: 'resource_exhausted',
    message: 'disk full: /data: cannot create /data/v',
  });
  assert.equal(disk.pieces, 2);
  await prune?.handle({} as RouteDeps, request);
  assert.equal(disk.pieces, 1);
});
