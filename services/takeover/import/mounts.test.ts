import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Mount, MountType } from '#proto/gen/swarm';
import { mountFindings, watchesEngine } from './mounts.ts';
import { service } from './testing/docker-swarm.ts';

function told(source: string, readonly = true): { problems: string; movesLast: boolean } {
  const mounts = [Mount.create({ type: MountType.BIND, source, target: '/mnt', readonly })];
  const app = service('app', { container: { mounts } });
  const problems = [...mountFindings(app, true, ['/d'])].map(({ Text }) => Text).join();
  return { problems, movesLast: watchesEngine(app.spec?.task) };
}

test('check: a mount of the directory of the socket → named, and the service moves last', () => {
  for (const source of ['/var/run', '/var/run/', '/run']) {
    assert.match(told(source).problems, /docker.sock leads to Docker until "finish"/);
    assert.equal(told(source).movesLast, true);
  }
  assert.deepEqual(told('/run/app'), { problems: '', movesLast: false });
});

test('check: a folder with data → says that its replicas will wait; logs are not named', () => {
  assert.match(told('/srv/db', false).problems, /keeps data in \/srv\/db, so each replica waits/);
  assert.equal(told('/var/log/app', false).problems, '');
});

test('check: a mount of all volumes → named, also below another data-root', () => {
  assert.equal(told('/var/lib/docker/volumes/').movesLast, true);
  for (const source of ['/var/lib/docker/volumes/', '/d/volumes']) {
    assert.match(told(source).problems, /mounts all volumes/);
  }
  assert.equal(told('/var/lib/docker/volumes/db/_data').problems, '');
});
