import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { shoal } from '../../testing/shoal.ts';

const kinds = ['secret', 'config'] as const;
const times = { CreatedAt: '2025-12-31T23:57:59.5Z', UpdatedAt: '2025-12-31T23:59:59Z' };
const created = { status: 201, body: { ID: 'new-id' } };

function object(ID: string, Name: string, more: object = {}) {
  return {
    ID,
    Version: { Index: 3 },
    ...times,
    Spec: { Name, Labels: { b: '', a: '1' }, ...more },
  };
}

const answers = {
  'POST /secrets/create': created,
  'POST /configs/create': created,
  'GET /secrets': {
    body: [object('id10', 'key10', { Driver: { Name: 'vault' } }), object('id2', 'key2')],
  },
  'GET /configs': { body: [object('id1', 'conf')] },
  'GET /secrets/key2': { body: object('id2', 'key2') },
  'GET /configs/conf': { body: object('id1', 'conf', { Data: 'aGkKLw==' }) },
  'DELETE /secrets/key2': { status: 204 },
  'DELETE /configs/key2': { status: 204 },
};

describe('create', () => {
  for (const kind of kinds) {
    test(`${kind}: any bytes from standard input → sent unchanged`, async () => {
      await fc.assert(
        fc.property(fc.uint8Array({ minLength: 1 }), async (input) => {
          const run = await shoal([kind, 'create', 'a', '-'], { answers, input });
          assert.deepEqual([run.code, run.out, run.err], [0, 'new-id\n', '']);
          const Data = Buffer.from(input).toString('base64');
          assert.deepEqual(run.seen[0]?.body, { Name: 'a', Labels: {}, Data });
        }),
        { numRuns: 10 },
      );
    });
    test(`${kind}: a file, labels and a template driver → all of them are sent`, async () => {
      const folder = await mkdtemp(join(tmpdir(), 'shoal-data-'));
      const file = join(folder, 'f');
      try {
        await writeFile(file, Buffer.from([0xff, 0xfe, 0x0d, 0x0a]));
        const flags = ['-l', 'a=b', '--label', 'c', '--template-driver', 'golang'];
        const run = await shoal([kind, 'create', ...flags, 'a', file], { answers });
        assert.deepEqual(run.seen[0]?.body, {
          Name: 'a',
          Labels: { a: 'b', c: '' },
          Data: '//4NCg==',
          Templating: { Name: 'golang' },
        });
        await writeFile(file, '');
        const empty = await shoal([kind, 'create', 'a', file], { answers });
        assert.deepEqual([empty.code, empty.seen], [1, []]);
        assert.equal(empty.err, `Error: error reading from ${file}: data is empty\n`);
      } finally {
        await rm(folder, { recursive: true });
      }
    });
    test(`${kind}: no file, or a missing one → exit code 1, no request`, async () => {
      const missing = await shoal([kind, 'create', 'a', '/nonexistent'], { answers });
      assert.match(missing.err, /^Error: error reading from \/nonexistent: ENOENT/);
      const none = await shoal([kind, 'create', 'a'], { answers });
      assert.match(none.err, /secret file is required|missing required argument/);
      assert.deepEqual([missing.code, none.code, missing.seen, none.seen], [1, 1, [], []]);
    });
  }
  test('secret: with a driver → no data; with a driver and a file → refused', async () => {
    const run = await shoal(['secret', 'create', '-d', 'vault', 'a'], { answers });
    assert.deepEqual(run.seen[0]?.body, { Name: 'a', Labels: {}, Driver: { Name: 'vault' } });
    const both = await shoal(['secret', 'create', '-d', 'vault', 'a', 'f'], { answers });
    assert.equal(both.err, 'Error: When using secret driver secret data must be empty\n');
  });
});

describe('ls, inspect and rm', () => {
  test('ls → docker’s columns in natural order; ids, JSON and templates', async () => {
    const secrets = await shoal(['secret', 'ls', '-f', 'name=key'], { answers });
    assert.equal(
      secrets.out,
      'ID        NAME      DRIVER    CREATED         UPDATED\n' +
        'id2       key2                2 minutes ago   1 second ago\n' +
        'id10      key10     vault     2 minutes ago   1 second ago\n',
    );
    assert.equal(secrets.seen[0]?.request, 'GET /secrets?filters={"name":{"key":true}}');
    const configs = await shoal(['config', 'list'], { answers });
    assert.match(configs.out, /^ID {8}NAME {6}CREATED {9}UPDATED\nid1 /);
    assert.equal((await shoal(['secret', 'ls', '-q'], { answers })).out, 'id2\nid10\n');
    const labels = await shoal(['config', 'ls', '--format', '{{.Name}} {{.Labels}}'], { answers });
    assert.equal(labels.out, 'conf a=1,b=\n');
  });

  test('inspect --pretty → the fields, and the data of a config unchanged', async () => {
    const secret = await shoal(['secret', 'inspect', '--pretty', 'key2'], { answers });
    assert.equal(
      secret.out,
      'ID:                  id2\nName:                key2\nLabels:\n - a=1\n - b\n' +
        'Created at:          2025-12-31 23:57:59.5 +0000 utc\n' +
        'Updated at:          2025-12-31 23:59:59 +0000 utc\n\n',
    );
    const config = await shoal(['config', 'inspect', '--pretty', 'conf'], { answers });
    assert.match(config.out, /\nData:\nhi\n\/\n$/);
    const json = await shoal(['config', 'inspect', 'conf'], { answers });
    assert.equal(JSON.parse(json.out)[0].Spec.Data, 'aGkKLw==');
  });

  test('inspect and rm: several names, one unknown → the others are done, exit code 1', async () => {
    const inspected = await shoal(['secret', 'inspect', 'nope', 'key2'], { answers });
    assert.equal(JSON.parse(inspected.out)[0].ID, 'id2');
    for (const kind of kinds) {
      const removed = await shoal([kind, 'rm', 'nope', 'key2'], { answers });
      assert.deepEqual([removed.code, removed.out], [1, 'key2\n']);
      assert.match(removed.err, /^Error response from daemon: .*nope not found\n$/);
    }
  });
});
