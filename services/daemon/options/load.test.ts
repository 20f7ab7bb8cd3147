import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { checkPaths } from './docker-paths.ts';
import { loadOptions } from './load.ts';
import { OptionReader } from './option-reader.ts';
import type { Values } from './options.ts';

async function machine(context: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-settings-'));
  context.after(() => rm(folder, { recursive: true }));
  const paths = { own: join(folder, 'own.json'), docker: join(folder, 'docker.json') };
  return { folder, paths, load: (given: Values = {}) => loadOptions(given, {}, paths) };
}

test('settings: Docker’s file → only mentioned, unless it is named; Shoal’s own → read', async (context) => {
  const { paths, load } = await machine(context);
  assert.deepEqual((await load()).notes, []);
  await writeFile(paths.docker, '{"mtu": 1400, "live-restore": true}');
  const beside = await load();
  assert.equal(beside.flags.defaults.mtuBytes, undefined);
  assert.match(beside.notes.join(), /docker\.json is not read: .* copy it to .*own\.json$/);
  const named = await load({ 'config-file': paths.docker });
  assert.equal(named.flags.defaults.mtuBytes, 1400);
  assert.match(named.notes.join(), /^"live-restore" in .*docker\.json is ignored: [^,]*$/);
  await writeFile(paths.own, '{"mtu": 1300}');
  const own = await load();
  assert.deepEqual([own.flags.defaults.mtuBytes, own.notes], [1300, []]);
});

test('settings: directories of a Docker Engine, also behind a link → refused and untouched', async (context) => {
  const { folder, load } = await machine(context);
  const [data, link] = [join(folder, 'docker'), join(folder, 'link')];
  await mkdir(join(data, 'volumes'), { recursive: true });
  await writeFile(join(data, 'volumes', 'metadata.db'), '');
  await symlink(data, link);
  await assert.rejects(
    load({ 'data-root': link }),
    /data directory of Docker Engine.*name another/,
  );
  assert.deepEqual(await readdir(data), ['volumes']);
  const usual = { 'data-root': '/var/lib/docker/', 'exec-root': '/var/run/docker' };
  await assert.rejects(load({ ...usual, pidfile: '/var/run/docker.pid' }), /3 problems/);
  // A node that has run there before goes on running.
  await writeFile(join(data, 'format.json'), '');
  assert.equal((await load({ 'data-root': data })).flags.dataRoot, data);
});

test('settings: a node that has run with Docker’s usual paths → starts, unless Docker uses them', async (context) => {
  const { folder } = await machine(context);
  const [execRoot, pidfile] = [join(folder, 'run'), join(folder, 'docker.pid')];
  const check = (): void => {
    const read = new OptionReader({ values: {} });
    const paths = { dataRoot: folder, execRoot, pidfile };
    checkPaths(read, paths, { ...paths, dataRoot: join(folder, 'docker') });
    read.finish();
  };
  assert.throws(check, /2 problems/);
  await writeFile(join(folder, 'format.json'), '');
  assert.doesNotThrow(check);
  await mkdir(join(execRoot, 'libnetwork'), { recursive: true });
  assert.throws(check, /a problem:\n.*--exec-root: .* belongs to Docker Engine/);
});

test('settings: the data of version 0.1.0 → accepted, also at Docker’s usual path', async (context) => {
  const { folder, load } = await machine(context);
  await writeFile(join(folder, 'engine-id'), '');
  assert.equal((await load({ 'data-root': folder })).flags.dataRoot, folder);
  await mkdir(join(folder, 'containerd'));
  await writeFile(join(folder, 'containerd', 'config.toml'), '');
  const read = new OptionReader({ values: {} });
  const paths = { dataRoot: folder, execRoot: join(folder, 'run'), pidfile: join(folder, 'pid') };
  checkPaths(read, paths, paths);
  assert.deepEqual(read.problems, []);
});
