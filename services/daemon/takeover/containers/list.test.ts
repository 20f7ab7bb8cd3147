import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { Client } from '#services/shared/client/client';
import { findingJson } from '../finding.ts';
import type { Container } from './docker-json.ts';
import { listStandalone } from './list.ts';
import { FakeDaemon, named, sample } from './testing/fake-daemon.ts';

/** An Engine whose `docker diff` is answered by `diff`. */
async function engineOf(context: TestContext, diff: RequestListener) {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-diff-'));
  const server = createServer(diff).listen(join(folder, 'socket'));
  context.after(async () => {
    server.closeAllConnections();
    server.close();
    await rm(folder, { recursive: true });
  });
  await once(server, 'listening');
  const { connect } = new Client(`unix://${folder}/socket`);
  const clock = new FakeClock();
  const list = (containers: readonly Container[]) =>
    listStandalone(Object.assign(new FakeDaemon(containers, sample.networks), { connect }), clock);
  const problemsOf = async (container: Container): Promise<string> =>
    (await list([container])).findings.map(({ Text }) => Text).join('\n');
  return { folder, clock, list, problemsOf };
}

test('list: containers and a task → all but the task, with what ties them together', async (context) => {
  const { list } = await engineOf(context, (_request, answer) => answer.end('null'));
  const app = named('app');
  const Labels = { 'com.docker.swarm.task.id': 't1' };
  const task = { ...app, Id: 't', Name: '/web.1.t1', Config: { ...app.Config, Labels } };
  const { containers, findings } = await list([...sample.containers, task]);
  const byName = Object.fromEntries(containers.map((each) => [each.name, each]));
  assert.equal(containers.length, sample.containers.length);
  assert.deepEqual(byName.app?.ports, [{ port: 9000, protocol: 'tcp', mode: 'host' }]);
  assert.deepEqual([byName.linked?.needs, byName.done?.needs], [[app.Id], [app.Id]]);
  assert.deepEqual(byName.never?.localNetworks, ['shop_default']);
  assert.deepEqual([byName.onov?.swarmNetworks.length, byName['shop-db-1']?.project], [1, 'shop']);
  assert.deepEqual(
    findings.map(findingJson).map(({ severity, name, node }) => `${severity} ${name} ${node}`),
    ['differs app w1', 'differs linked w1', 'differs shop-db-1 w1'],
  );
});

test('list: a container has files outside its volumes → a move leaves data behind', async (context) => {
  const { list } = await engineOf(context, (_request, answer) => answer.end('[{"Path":"/db"}]'));
  const { findings } = await list([named('app')]);
  assert.deepEqual(
    findings.filter(({ Harm }) => Harm === 'data').map(({ Text }) => Text),
    ['files outside its volumes stay behind: /db'],
  );
});

test('written files: in the upper directory, or in docker diff → all but mounts and scratch', async (context) => {
  const paths = ['/etc/notes', '/tmp/x', '/data/log', '/app/__pycache__/a.pyc'];
  const changes = JSON.stringify(['/etc', ...paths].map((Path) => ({ Path })));
  const { folder, problemsOf } = await engineOf(context, (_request, answer) => answer.end(changes));
  assert.match(await problemsOf(named('shop-db-1')), /stay behind: \/etc\/notes$/m);
  const UpperDir = join(folder, 'upper');
  for (const path of [...paths, '/srv/db']) {
    await mkdir(dirname(UpperDir + path), { recursive: true });
    await writeFile(UpperDir + path, '');
  }
  const container = { ...named('shop-db-1'), GraphDriver: { Data: { UpperDir } } };
  assert.match(await problemsOf(container), /stay behind: \/etc\/notes, \/srv\/db$/m);
});

test('written files: docker diff does not answer → said so after a deadline', async (context) => {
  const { clock, problemsOf } = await engineOf(context, () => void clock.advance(3_000));
  assert.match(await problemsOf(named('app')), /were not examined/);
});

test('list: the source of a --mount is gone → blocks', async (context) => {
  const { folder, problemsOf } = await engineOf(context, (_request, answer) => answer.end('[]'));
  const Mounts = [{ Type: 'bind', Source: join(folder, 'gone'), Target: '/x' }];
  assert.match(await problemsOf(named('never', { Mounts })), /gone, which does not exist/);
});
