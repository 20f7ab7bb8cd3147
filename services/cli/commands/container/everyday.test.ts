/** Docker's short commands. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

describe('everyday commands', () => {
  for (const [line, request] of [
    ['images', 'GET /images/json'],
    ['pull app', 'POST /images/create?fromImage=app&tag=latest'],
    ['push app:1', 'POST /images/app:1/push'],
    ['load -q', 'POST /images/load?quiet=1'],
    ['save app', 'GET /images/get?names=app'],
    ['tag a b', 'POST /images/a/tag?repo=b'],
    ['rmi -f a', 'DELETE /images/a?force=1'],
    ['restart -t 3 web', 'POST /containers/web/restart?t=3'],
    ['kill -s HUP web', 'POST /containers/web/kill?signal=HUP'],
    ['container ls -a', 'GET /containers/json?all=1'],
    ['container ps', 'GET /containers/json'],
    ['container run -d app ls -l', 'POST /containers/create'],
    ['container prune -f', 'POST /containers/prune'],
    ['container inspect web', 'GET /containers/web/json'],
    ['inspect --type node m1', 'GET /nodes/m1'],
  ] as const) {
    test(`${line} → ${request}`, async () => {
      const { seen } = await shoal(line.split(' '), { env: { DOCKER_CONFIG: '/nonexistent' } });
      assert.deepEqual(
        seen.map((each) => each.request),
        [request],
      );
    });
  }

  test('inspect: a service, and an unknown name → found; what could not be asked', async () => {
    const answers = {
      'GET /services/web': { body: { ID: 's1' } },
      'GET /nodes/db': { status: 503, body: { message: 'no leader' } },
    };
    const { code, out, err } = await shoal(['inspect', '-f', '{{.ID}}', 'web', 'db'], { answers });
    assert.deepEqual([code, out], [1, 's1\n']);
    assert.equal(err, 'Error: no such object: db (as node: no leader)\n');
  });

  test('wait → the exit code as output', async () => {
    const answers = { 'POST /containers/web/wait': { body: { StatusCode: 7 } } };
    const { code, out } = await shoal(['wait', 'web'], { answers });
    assert.deepEqual([code, out], [0, '7\n']);
  });

  test('port: all, one, or one that is not published → the addresses, or an error', async () => {
    const bindings = ['0.0.0.0', '::'].map((HostIp) => ({ HostIp, HostPort: '8080' }));
    const body = { NetworkSettings: { Ports: { '80/tcp': bindings, '53/udp': null } } };
    const port = (...more: string[]) =>
      shoal(['port', 'web', ...more], { answers: { 'GET /containers/web/json': { body } } });
    assert.equal((await port()).out, '80/tcp -> 0.0.0.0:8080\n80/tcp -> [::]:8080\n');
    assert.equal((await port('80')).out, '0.0.0.0:8080\n[::]:8080\n');
    assert.match((await port('53/udp')).err, /web does not publish port 53\/udp/);
  });

  test('create: --env-file, --init, --tmpfs and the DNS flags → fields of the request', async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'shoal-env-'));
    t.after(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'env'), 'A=0\nB=2\n');
    const dns = '--dns 192.0.2.1 --dns-search a.test --dns-option ndots:2';
    const line = `create --env-file ${folder}/env -e A=1 --init --tmpfs /a --tmpfs /b:size=1m ${dns} app`;
    const { seen } = await shoal(line.split(' '));
    const { Env, HostConfig } = (seen[0]?.body ?? {}) as { Env?: string[]; HostConfig?: object };
    assert.deepEqual(Env, ['A=0', 'B=2', 'A=1']);
    assert.deepEqual(HostConfig, {
      ...HostConfig,
      Init: true,
      Tmpfs: { '/a': '', '/b': 'size=1m' },
      Dns: ['192.0.2.1'],
      DnsSearch: ['a.test'],
      DnsOptions: ['ndots:2'],
    });
  });
});
