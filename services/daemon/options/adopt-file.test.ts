import assert from 'node:assert/strict';
import { lstat, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import type { Fields } from '#lib/objects';
import { adoptIntoFile } from './adopt-file.ts';
import type { Environment } from './flags.ts';
import { loadOptions } from './load.ts';
import type { Values } from './options.ts';

async function machine(
  context: TestContext,
  commandLine: Values = {},
  variables: Environment = {},
) {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-adopt-'));
  context.after(() => rm(folder, { recursive: true }));
  const paths = { own: join(folder, 'own.json'), docker: join(folder, 'docker.json') };
  let values: Values = {};
  return {
    paths,
    restart: async () => {
      ({ values } = await loadOptions(commandLine, variables, paths));
    },
    adopt: (settings: Fields) => {
      const running = { commandLine, environment: variables, values };
      return adoptIntoFile({ settings, dockerFile: paths.docker }, running, systemDisk, paths);
    },
    file: async (): Promise<unknown> => JSON.parse(await readFile(paths.own, 'utf8')),
  };
}

test('adopted settings: no file → written as sent; in effect only after a restart', async (context) => {
  const { adopt, restart, file, paths } = await machine(context);
  const settings = {
    labels: ['disk=ssd'],
    'log-driver': 'gelf',
    'log-opts': { 'gelf-address': 'udp://logs.example:12201' },
    'default-ulimits': { nofile: { Name: 'nofile', Soft: 10, Hard: 20 } },
    'default-address-pools': [{ base: '10.10.0.0/16', size: 24 }],
    'default-network-opts': { bridge: { 'com.docker.network.driver.mtu': '1400' } },
    proxies: { 'https-proxy': 'http://user:secret@proxy.example:3128' },
    'default-shm-size': '128m',
    mtu: 1400,
    icc: false,
  };
  assert.equal((await adopt(settings)).isInEffect, false);
  assert.deepEqual(await file(), settings);
  assert.equal((await stat(paths.own)).mode & 0o777, 0o600);
  assert.equal((await adopt(settings)).isInEffect, false);
  await restart();
  const { added, left, isInEffect } = await adopt(settings);
  assert.deepEqual([added, left, isInEffect], [[], [], true]);
});

test('adopted settings: the operator has set some → these stay, and lists add up', async (context) => {
  const own = {
    labels: ['zone=a'],
    dns: ['10.0.0.1'],
    'log-driver': 'local',
    'live-restore': true,
  };
  const { adopt, file, paths } = await machine(context, { mtu: '1300' }, { NO_PROXY: 'a.example' });
  const real = `${paths.own}.real`;
  await writeFile(real, Buffer.from(`\uFEFF${JSON.stringify(own)}`, 'utf16le'), { mode: 0o640 });
  await symlink(real, paths.own);
  const { added, left } = await adopt({
    labels: ['zone=b', 'disk=ssd'],
    dns: ['10.0.0.2'],
    'log-opts': { 'max-size': '1m' },
    proxies: { 'no-proxy': 'b.example' },
    mtu: 1400,
  });
  assert.deepEqual(await file(), { ...own, labels: ['zone=a', 'disk=ssd'] });
  assert.deepEqual(added, ['labels']);
  assert.deepEqual(
    left.map(({ key }) => key),
    ['log-driver', 'labels', 'no-proxy', 'dns', 'mtu'],
  );
  assert.ok((await lstat(paths.own)).isSymbolicLink());
  assert.equal((await stat(real)).mode & 0o777, 0o640);
});

test('adopted settings: a value with which shoald would not start → left out', async (context) => {
  const { adopt, restart, file } = await machine(context);
  const { left } = await adopt({ dns: ['10.0.0.1', 'name'], mtu: 5, 'log-driver': 'awslogs' });
  assert.deepEqual(await file(), { dns: ['10.0.0.1'] });
  assert.equal(left.length, 3);
  await restart();
});

test('adopted settings: a path, a damaged file, or the file of Docker → refused', async (context) => {
  const { adopt, paths } = await machine(context);
  await assert.rejects(adopt({ 'data-root': '/x' }), /"data-root" is not taken over/);
  await writeFile(paths.own, '{"dns": ');
  await assert.rejects(adopt({ mtu: 1400 }), /is not JSON/);
  assert.equal(await readFile(paths.own, 'utf8'), '{"dns": ');
  await writeFile(paths.own, '{}');
  await symlink(paths.own, paths.docker);
  await assert.rejects(adopt({ mtu: 1400 }), /which Docker reads too/);
  assert.equal(await readFile(paths.own, 'utf8'), '{}');
});
