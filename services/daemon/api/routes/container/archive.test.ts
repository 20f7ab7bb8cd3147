import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { pack } from 'tar-stream';
import { Harness, type Loose, type Reply } from '../../testing/harness.ts';
import { fillRuntime } from '../../testing/objects.ts';

const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
let harness: Harness;
let root = '';

before(async () => {
  harness = await Harness.start();
  const { runtime } = harness.backend;
  fillRuntime(runtime);
  root = join(harness.directory, 'root');
  await mkdir(join(root, 'srv'), { recursive: true });
  await writeFile(join(root, 'srv/page'), 'hello');
  runtime.rootDirectory = root;
});
after(() => harness.stop());

const url = (path: string, container = 'abc1'): string =>
  `/containers/${container}/archive?path=${encodeURIComponent(path)}`;

function statOf({ headers }: Reply): { readonly name: string; readonly size: number } {
  const header = String(headers['x-docker-container-path-stat']);
  return JSON.parse(Buffer.from(header, 'base64').toString());
}

test('archive: HEAD and GET → what the path is, in a header', async () => {
  const head = await harness.call('HEAD', url('/srv/page'));
  assert.equal(head.status, 200);
  const { name, size } = statOf(head);
  assert.deepEqual([name, size], ['page', 5]);
  const got = await harness.call('GET', url('/srv'));
  assert.equal(got.headers['content-type'], 'application/x-tar');
  assert.equal(statOf(got).name, 'srv');
  assert.match(got.text, /^srv\/\0.*srv\/page\0.*hello/s);
});

test('archive: PUT → the files are there', async () => {
  const archive = pack();
  archive.entry({ name: 'new', ...owner }, 'text');
  archive.finalize();
  const chunks: Uint8Array[] = [];
  for await (const chunk of archive) chunks.push(chunk as Uint8Array);
  const reply = await harness.call('PUT', url('/srv'), { raw: Buffer.concat(chunks) });
  assert.deepEqual([reply.status, reply.text], [200, '']);
  assert.equal(await readFile(join(root, 'srv/new'), 'utf8'), 'text');
});

test('export and changes → all files, and what differs from the image', async (t) => {
  const { text, status } = await harness.call('GET', '/containers/abc1/export');
  assert.equal(status, 200);
  assert.match(text, /^srv\/\0.*srv\/page\0/s);
  const list = async (): Promise<unknown> =>
    (await harness.call('GET', '/containers/abc1/changes')).value;
  assert.equal(await list(), null);
  t.mock.method(harness.backend.runtime.containers, 'changes', async () => [
    { path: '/etc', kind: 'changed' },
    { path: '/etc/new', kind: 'added' },
    { path: '/old', kind: 'deleted' },
  ]);
  assert.deepEqual(await list(), [
    { Path: '/etc', Kind: 0 },
    { Path: '/etc/new', Kind: 1 },
    { Path: '/old', Kind: 2 },
  ]);
});

test('archive: wrong requests → status and text of Docker', async () => {
  const outcome = async (method: string, path: string): Promise<string> => {
    const { status, value } = await harness.call(method, path);
    return `${status} ${(value as { message?: string } | undefined)?.message}`;
  };
  assert.equal(await outcome('GET', url('')), '400 bad parameter: path cannot be empty');
  assert.equal(await outcome('GET', url('/x', 'nope')), '404 No such container: nope');
  const missing = '404 Could not find the file /x in container abc1';
  assert.equal(await outcome('GET', url('/x')), missing);
  assert.equal(await outcome('PUT', url('/x')), missing);
  assert.equal((await harness.call('HEAD', url('/x'))).status, 404);
  assert.equal(await outcome('PUT', url('/srv/page')), '400 extraction point is not a directory');
});

test('commit → an image with the changed configuration; the container waits meanwhile', async (t) => {
  const { runtime } = harness.backend;
  const container = runtime.container('abc1'.padEnd(64, '0'));
  const commit = t.mock.method(runtime.containers, 'commit', async () => {
    assert.equal(container.state, 'paused');
    return 'sha256:new';
  });
  const query = '?container=abc1&repo=me/app&tag=2&comment=c&changes=ENV%20A=1&changes=CMD%20x';
  const { status, value } = await harness.call('POST', `/commit${query}`);
  assert.deepEqual([status, value], [201, { Id: 'sha256:new' }]);
  assert.equal(container.state, 'running');
  const request: Loose = commit.mock.calls[0]?.arguments[1];
  assert.equal(request.name, 'docker.io/me/app:2');
  assert.equal(request.comment, 'c');
  assert.ok(request.config.Env.includes('A=1'));
  assert.deepEqual(request.config.Cmd, ['/bin/sh', '-c', 'x']);
  const refused = await harness.call('POST', '/commit?container=abc1&repo=UPPER');
  assert.equal(refused.status, 400);
  assert.match(refused.text, /invalid reference format/);
});
