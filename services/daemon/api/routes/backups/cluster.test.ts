import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { snapshotWith } from '#lib/restic/testing/fixtures';
import { ListNodesResponse } from '#proto/gen/swarm';
import type { ClusterCallOptions, RestoreRequest, Swarm } from '../../backend.ts';
import { Harness } from '../../testing/harness.ts';

const passphrase = 'pässphrase of a test';
const headers = { 'shoal-passphrase': Buffer.from(passphrase).toString('base64') };

describe('backup routes', () => {
  let harness: Harness;
  const restored: RestoreRequest[] = [];
  before(async () => {
    harness = await Harness.start();
  });
  after(() => harness.stop());

  function give(part: Partial<Swarm>): void {
    Object.assign(harness.backend.swarm, part);
  }

  test('backup: → the file unchanged, encrypted with the decoded passphrase', async () => {
    give({ backup: async (given) => [Buffer.from(`sealed with ${given}`)] });
    const reply = await harness.call('POST', '/shoal/v1/cluster/backup', { headers });
    assert.equal(reply.status, 200, reply.text);
    assert.equal(reply.headers['content-type'], 'application/octet-stream');
    assert.equal(reply.text, `sealed with ${passphrase}`);
  });

  test('backup: no passphrase → 400 that says how to send it', async () => {
    const { status, text } = await harness.call('POST', '/shoal/v1/cluster/backup');
    assert.equal(status, 400);
    assert.match(text, /Shoal-Passphrase header/);
  });

  test('restore: → file, passphrase and addresses reach the daemon, which returns the node id', async () => {
    give({
      restore: async (request) => {
        restored.push(request);
        return 'node-1';
      },
    });
    const path = '/shoal/v1/cluster/restore?advertiseAddr=192.0.2.1&listenAddr=0.0.0.0:2399';
    const file = Buffer.from([0, 255, 1, 254]);
    const { status, value } = await harness.call('POST', path, { raw: file, headers });
    assert.deepEqual([status, value], [200, { NodeID: 'node-1' }]);
    const [request] = restored;
    assert.deepEqual(Buffer.concat(request?.file ?? []), file);
    assert.equal(request?.passphrase, passphrase);
    assert.equal(request?.advertiseAddr, '192.0.2.1');
    assert.equal(request?.listenAddr, '0.0.0.0:2399');
  });

  test('restore from a target: → the decoded request reaches the daemon; bad fields → 400', async () => {
    give({
      restoreFromTarget: async ({ url, password, atMs }) => ({
        nodeId: 'node-1',
        snapshot: snapshotWith({}),
        warnings: [`${url} ${Buffer.from(password)} ${atMs}`],
      }),
    });
    const path = '/shoal/v1/cluster/restore?from=target';
    const body = { URL: '/mnt', Password: btoa('word'), At: '1970-01-01T00:00:02Z' };
    const { text } = await harness.call('POST', path, { body });
    assert.match(text, /"NodeID":"node-1","ClusterID":"c1".*"\/mnt word 2000"/);
    const wrong = [{ Password: 'a word' }, { At: 'now' }, { Secret: '' }];
    for (const part of [...wrong, { At: undefined, BackupID: 'latest' }]) {
      assert.equal((await harness.call('POST', path, { body: { ...body, ...part } })).status, 400);
    }
  });

  test('restore: the daemon refuses → 400 with its reason', async () => {
    give({
      restore: async () => {
        throw new ShoalError('invalid_argument', 'its checksum does not fit');
      },
    });
    const path = '/shoal/v1/cluster/restore';
    const { status, text } = await harness.call('POST', path, { raw: 'x', headers });
    assert.equal(status, 400);
    assert.match(text, /checksum does not fit/);
  });
});

describe('stale reads', () => {
  let harness: Harness;
  before(async () => {
    harness = await Harness.start();
    harness.backend.control = {
      ...harness.backend.control,
      listNodes: async (_request, options) => {
        const { onStale } = (options ?? {}) as ClusterCallOptions;
        if (onStale === undefined) throw new ShoalError('unavailable', 'no leader');
        onStale('no leader for 5 s');
        return ListNodesResponse.create();
      },
    };
  });
  after(() => harness.stop());

  test('no leader: stale read not requested → refused', async () => {
    assert.equal((await harness.call('GET', '/nodes')).status, 503);
    assert.equal((await harness.call('GET', '/nodes?stale=false')).status, 503);
  });

  test('no leader: requested by query or header → answered, and the header says how old', async () => {
    for (const [path, sent] of [
      ['/nodes?stale=true', {}],
      ['/v1.41/nodes', { 'Shoal-Stale': 'yes' }],
    ] as const) {
      const reply = await harness.call('GET', path, { headers: sent });
      assert.equal(reply.status, 200, reply.text);
      assert.equal(reply.headers['shoal-stale'], 'no leader for 5 s');
    }
  });
});
