import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, type TestContext, test } from 'node:test';
import { RecentMap } from '#lib/collections';
import { resultsMax } from '../buildah/results.ts';
import { programStarter } from '../program.ts';
import { FakeDirectory } from '../testing/fake-directory.ts';
import { Workspace } from '../workspace.ts';
import { copiesMax, DirectoryCopies } from './copies.ts';
import { filterPaths, Sources, type SourcesDeps } from './sources.ts';

interface Node {
  readonly copies: DirectoryCopies;
  start(request: Partial<SourcesDeps['request']>): Promise<readonly [Sources, () => Promise<void>]>;
}

async function makeNode(t: TestContext): Promise<Node> {
  const root = await mkdtemp(join(tmpdir(), 'shoal-sources-'));
  t.after(() => rm(root, { recursive: true }));
  const copies = new DirectoryCopies(join(root, 'copies'));
  const roots = { disk: join(root, 'disk'), memory: join(root, 'memory'), cgroups: '' };
  const results = new RecentMap<string, string>(resultsMax);
  let count = 0;
  const start: Node['start'] = async (request) => {
    const workspace = new Workspace(roots, `${count++}`);
    await workspace.create();
    const sources = new Sources({
      request: {
        context: new FakeDirectory([]),
        dockerfile: { name: '', from: undefined },
        namedContexts: new Map(),
        ...request,
      },
      ...{
        workspace,
        copies,
        results,
        startProgram: programStarter({}),
        signal: t.signal,
      },
      download: () => Readable.from([Buffer.from('downloaded')]),
      report: async () => {},
    });
    return [sources, () => workspace.giveBack(assert.ifError)];
  };
  return { copies, start };
}

describe('sources of a build', () => {
  test('DOCKERFILE.dockerignore → replaces .dockerignore, but only of the main context', async (t) => {
    const node = await makeNode(t);
    const ignore = { path: '.dockerignore', data: '# note\n/a//b/\n! ./a/b/c\r\n' };
    const [context, other] = [new FakeDirectory([ignore]), new FakeDirectory([ignore], 'other')];
    const from = new FakeDirectory([
      { path: 'Dockerfile.dockerignore', data: 'own' },
      { path: 'dockerfile', data: 'FROM a' },
    ]);
    const namedContexts = new Map([['other', other]]);
    const [sources] = await node.start({ context, namedContexts, dockerfile: { name: '', from } });
    assert.equal(await sources.dockerfile(), 'FROM a');
    await sources.files(undefined, ['/src/*.c', '/go.mod']);
    await sources.files('other', ['/a', '/']);
    assert.deepEqual(context.filters, [{ excludes: ['own'], paths: ['go.mod', 'src/*.c'] }]);
    assert.deepEqual(other.filters.at(-1), { excludes: ['a/b', '!a/b/c'], paths: [] });
  });

  test('paths that the client would misread → it sends all files', () => {
    for (const path of ['/!a', '/a ', '/a\\b', `/${'a'.repeat(9_000)}`]) {
      assert.deepEqual(filterPaths(['/b', path]), []);
    }
  });

  test('builds of one directory → a copy each while they run, and a used one later', async (t) => {
    const node = await makeNode(t);
    const context = new FakeDirectory([{ path: 'a', data: 'a' }]);
    const [first, endFirst] = await node.start({ context });
    const [second] = await node.start({ context });
    const { path } = await first.files(undefined, ['/']);
    assert.notEqual((await second.files(undefined, ['/'])).path, path);
    await endFirst();
    const [third] = await node.start({ context });
    assert.deepEqual([(await third.files(undefined, ['/'])).path, context.requested], [path, []]);
  });

  test('the digest of a path → follows the content from build to build, not the time', async (t) => {
    const node = await makeNode(t);
    const digests: unknown[] = [];
    for (const [data, modifiedNs] of [
      ['a', 1n],
      ['a', 1n],
      ['a', 2n],
      ['b', 3n],
    ] as const) {
      const context = new FakeDirectory([{ path: 'a', data, modifiedNs }]);
      const [sources, end] = await node.start({ context });
      digests.push(await (await sources.files(undefined, ['/'])).digest('/a', t.signal));
      await end();
    }
    assert.deepEqual(
      digests.map((digest) => digests.indexOf(digest)),
      [0, 0, 0, 3],
    );
  });

  test('a failed transfer leaves no copy, and the number of copies is bounded', async (t) => {
    const node = await makeNode(t);
    const [failing] = await node.start({ context: new FakeDirectory([{ path: 'a', size: 1 }]) });
    await assert.rejects(failing.files(undefined, ['/']));
    assert.deepEqual(await node.copies.list(), []);
    for (let index = 0; index <= copiesMax; index++) {
      const [sources, end] = await node.start({ context: new FakeDirectory([], `${index}`) });
      await sources.files(undefined, ['/']);
      await end();
    }
    await node.copies.removeExcess();
    assert.equal((await node.copies.list()).length, copiesMax);
  });

  test('URLs with a Dockerfile from the client → that file wins; a named one is one file', async (t) => {
    const context = { kind: 'remote', url: 'http://files.invalid/a' } as const;
    const dockerfile = { name: '', from: { kind: 'text', text: 'FROM a' } } as const;
    const namedContexts = new Map([['named', context]]);
    const [sources] = await (await makeNode(t)).start({ context, dockerfile, namedContexts });
    assert.equal(await sources.dockerfile(), 'FROM a');
    assert.deepEqual(await readdir((await sources.files('named', ['/'])).path), ['context']);
  });
});
