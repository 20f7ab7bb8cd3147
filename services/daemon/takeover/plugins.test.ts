import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { type PluginDeps, sharePlugins } from './plugins.ts';
import { cannedDaemon, containerOf, taskOf } from './testing/canned-daemon.ts';

const pluginOf = (Id: string, type = 'docker.volumedriver/1.0') => ({
  ...{ Id, Name: `${Id}:latest`, Enabled: true },
  Config: { Interface: { Types: [type] } },
});

test('plugins of Docker: one does not start, one hangs → only their volumes stay', async () => {
  const volumes = [
    ['db', 'local'],
    ['media', 'rclone:latest'],
    ['a'.repeat(64), 'rclone:latest'],
    ['disk', 'broken:latest'],
    ['one', 'hanging'],
    ['two', 'hanging'],
    ['share', 'beside'],
  ];
  const engine = cannedDaemon({
    '/plugins': [pluginOf('rclone'), pluginOf('broken'), pluginOf('loki', 'docker.logdriver/1.0')],
    '/containers/json': [],
    '/volumes': { Volumes: volumes.map(([Name, Driver]) => ({ Name, Driver })) },
  });
  const calls: string[] = [];
  const deps: PluginDeps = {
    adopt: async (id) => {
      calls.push(`adopt ${id}`);
      if (id === 'broken') throw new ShoalError('failed_precondition', 'it has ended');
      return { hasFiles: true };
    },
    pluginVolumes: {
      share: async ({ name, driver }, isCopy) => {
        calls.push(`share ${name}${isCopy ? ' of a copy' : ''}`);
        if (driver === 'hanging') throw new ShoalError('unavailable', 'no answer');
      },
    },
  };
  const unshared = await sharePlugins(engine, deps, () => undefined, new AbortController().signal);
  assert.deepEqual(
    unshared.map(({ problem }) => problem.split('. Repair')[0]),
    ['volume disk: it has ended', 'volume one: no answer', 'volume two: no answer'],
  );
  const adopted = ['adopt rclone', 'adopt broken'];
  assert.deepEqual(calls, [...adopted, 'share media of a copy', 'share one', 'share share']);
});

test('anonymous volumes of a plugin → shared if a stand-alone container has them', async () => {
  const names = ['a', 'b', 'c'].map((digit) => digit.repeat(64));
  const [kept = '', ofTask = ''] = names;
  const mounting = (Name: string) => ({ Mounts: [{ Type: 'volume', Name, Destination: '/v' }] });
  const engine = cannedDaemon({
    '/plugins': null,
    '/containers/json': [containerOf('db', mounting(kept)), taskOf('web', mounting(ofTask))],
    '/volumes': { Volumes: names.map((Name) => ({ Name, Driver: 'beside' })) },
  });
  const deps: PluginDeps = {
    adopt: () => assert.fail('Docker runs no plugin'),
    pluginVolumes: { share: () => Promise.reject(new ShoalError('unavailable', 'no answer')) },
  };
  const unshared = await sharePlugins(engine, deps, () => undefined, new AbortController().signal);
  assert.deepEqual(unshared, [{ name: kept, problem: `volume ${kept}: no answer` }]);
});
