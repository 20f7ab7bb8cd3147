import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { archiveCalls } from '#agent/calls/volume-calls';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { LocalLink } from '#lib/rpc/testing/local-link';
import type { ArchivePart } from '#machine/volumes/volume-archives';
import { ownLevel } from '#model/levels/table';
import { AgentService } from '#proto/gen/shoal';
import { NodeDescription, NodeVolume } from '#proto/gen/swarm';
import type { Backend } from '../../backend.ts';
import { Harness } from '../../testing/harness.ts';
import { managerId, workerId } from '../../testing/objects.ts';

const part = (text: string, note = ''): ArchivePart => ({ data: Buffer.from(text), note });

async function* parts(...list: readonly ArchivePart[]): AsyncGenerator<ArchivePart> {
  yield* list;
}

async function textOf(archive: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of archive) chunks.push(chunk);
  return Buffer.concat(chunks).toString();
}

describe('volume archives', () => {
  let harness: Harness;
  const seen: unknown[] = [];

  const archivesOn = (node: string): Backend['volumeArchives'] => ({
    backup: (name) =>
      parts(part('', 'ü'), part('', 'b'), part(`${name} of ${node}`), part('', 'changed')),
    restore: async (request, archive) => {
      if (request.name === 'full') throw new ShoalError('already_exists', 'not empty');
      const { name, force } = request;
      seen.push({ node, name, force, length: (await textOf(archive)).length });
      return [`restored on ${node}`];
    },
  });

  before(async () => {
    harness = await Harness.start();
    const { backend } = harness;
    await backend.store.update((tx) => {
      const node = must(tx.node.get(workerId), 'the worker exists');
      const volumes = [NodeVolume.create({ name: 'db' })];
      const description = NodeDescription.create({ ...node.description, volumes, level: ownLevel });
      tx.update('node', { ...node, description });
    });
    backend.volumeArchives = archivesOn('m1');
    const peer = { role: 'manager', nodeId: 'm1', organization: '', address: '' } as const;
    const link = new LocalLink(peer, harness.clock);
    const worker = link.client(AgentService, {
      ...archiveCalls(archivesOn('w1')),
      inspectVolume: async ({ name }) => ({ json: name === 'db' ? '{}' : '' }),
    });
    backend.agents.set(workerId, worker);
    backend.agents.set(managerId, link.client(AgentService, archiveCalls(archivesOn('m1'))));
  });
  beforeEach(() => seen.splice(0));
  after(() => harness.stop());

  const archive = (name: string, query = ''): string => `/shoal/v1/volumes/${name}/archive${query}`;

  test('backup: of this node or of another one → the archive, with a note in the headers', async () => {
    const own = await harness.call('GET', archive('data'));
    assert.deepEqual([own.status, own.text], [200, 'data of m1']);
    assert.equal(own.headers['content-type'], 'application/x-tar');
    assert.equal(decodeURIComponent(String(own.headers['shoal-note'])), 'ü\nb');
    const other = await harness.call('GET', archive('db', '?node=w1'));
    assert.deepEqual([other.status, other.text], [200, 'db of w1']);
    assert.equal((await harness.call('GET', archive('db', '?node=w9'))).status, 404);
  });

  test('only another node has the volume → a backup finds it, and a restore only names it', async () => {
    const found = await harness.call('GET', archive('db'));
    assert.equal(found.text, 'db of w1');
    assert.match(decodeURIComponent(String(found.headers['shoal-note'])), /db is on node w1/);
    const { status, text } = await harness.call('PUT', archive('db'), { raw: 'tar' });
    assert.deepEqual([status, seen], [404, []]);
    assert.match(text, /volume db is on w1: add --node w1, or --node self/);
    assert.equal((await harness.call('GET', archive('db', '?node=self'))).text, 'db of m1');
  });

  test('restore: → the archive arrives here or at the other node, in parts', async () => {
    const here = await harness.call('PUT', archive('data', '?force=1'), { raw: 'tar' });
    assert.deepEqual(here.value, { Notes: ['restored on m1'] });
    const raw = Buffer.alloc(3e6, 1);
    const there = await harness.call('PUT', archive('db', '?node=w1'), { raw });
    assert.deepEqual(there.value, { Notes: ['restored on w1'] });
    assert.deepEqual(seen, [
      { node: 'm1', name: 'data', force: true, length: 3 },
      { node: 'w1', name: 'db', force: false, length: raw.length },
    ]);
  });

  test('restore: on a node that lacks the volume → names the node that has it', async () => {
    const { value } = await harness.call('PUT', archive('db', '?node=m1'), { raw: 'tar' });
    const note = 'db is a new volume on m1. The volume of that name on w1 has not changed';
    assert.deepEqual(value, { Notes: ['restored on m1', note] });
  });

  test('restore: refused before the upload is read → the reason arrives', async () => {
    const raw = Buffer.alloc(3e6, 1);
    for (const query of ['', '?node=w1']) {
      const { status, text } = await harness.call('PUT', archive('full', query), { raw });
      assert.deepEqual([status, text], [409, '{"message":"not empty"}\n']);
    }
  });
});
