/** The OCI spec of a plugin, and the record of a plugin that Docker has installed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import type { OciSpec } from '../../oci/oci.ts';
import { plainHost } from '../../oci/testing/inputs.ts';
import { settingsOf } from '../settings.ts';
import { configOf, sampleJson } from '../testing/configs.ts';
import type { PluginRecord } from '../types.ts';
import { parseDockerRecord } from './docker-record.ts';
import { fuseLines } from './mounts.ts';
import { resolveSources } from './sources.ts';
import { renderPluginSpec } from './spec.ts';

function recordOf(changes: object): PluginRecord {
  const names = { id: 'id1', tree: 'rootfs-1', name: 'p:1', reference: 'p:1' };
  return { ...names, config: configOf(changes), isEnabled: true, overrides: [] };
}

function specOf(changes: object = {}): OciSpec {
  const record = recordOf(changes);
  const node = { path: '/dev/fuse', type: 'c', major: 10, minor: 229, uid: 0, gid: 0 } as const;
  return renderPluginSpec({
    ...{ record, settings: settingsOf(record.config, []), info: plainHost },
    devices: [{ node, permissions: 'rwm' }],
    ...{ sockets: '/run/p', propagated: '/data/p', networkFiles: ['/etc/hosts'] },
    cgroupParent: '/shoal',
  });
}

const bindsOf = ({ mounts }: OciSpec): string[] =>
  mounts
    .filter(({ type }) => type === 'bind')
    .map(({ source, destination, options }) => `${source} ${destination} ${options}`);
const namespacesOf = ({ linux }: OciSpec): string =>
  linux.namespaces.map(({ type }) => type).join();

test('spec: a FUSE driver → its command, mounts, device and capability, and no filter', () => {
  const spec = specOf();
  const { args, env } = spec.process;
  assert.deepEqual(args, ['driver', 'serve', '--quiet']);
  assert.deepEqual(env.slice(1), ['LEVEL=info', 'HOME=/state']);
  assert.deepEqual(bindsOf(spec), [
    '/data/p /mnt rbind,rshared',
    '/srv /state rbind,rslave',
    '/etc/hosts /etc/hosts rbind,ro,rprivate',
    '/run/p /run/docker/plugins rbind,rprivate',
  ]);
  assert.deepEqual([spec.linux.rootfsPropagation, spec.linux.seccomp], ['shared', undefined]);
  assert.ok(spec.process.capabilities.effective.includes('CAP_SYS_ADMIN'));
  assert.ok(!spec.process.capabilities.effective.includes('CAP_SYS_MODULE'));
  assert.equal(spec.linux.resources.devices.at(-1)?.minor, 229);
  assert.equal(namespacesOf(spec), 'pid,ipc,uts,mount,cgroup');
});

test("spec: no network, the node's processes and all devices → as the config says", () => {
  const mounts = [{ destination: '/tmp', type: 'tmpfs', options: ['size=1m'] }];
  const linux = { allowAllDevices: true };
  const spec = specOf({ network: {}, pidHost: true, ipcHost: true, linux, mounts });
  assert.equal(namespacesOf(spec), 'uts,mount,network,cgroup');
  assert.deepEqual(spec.linux.resources.devices, [{ allow: true, access: 'rwm' }]);
  assert.ok(!bindsOf(spec).join().includes('/etc/hosts'));
  assert.equal(spec.mounts.find(({ destination }) => destination === '/tmp')?.source, 'tmpfs');
  assert.throws(() => specOf({ entrypoint: [], args: {} }), /no entrypoint/);
});

test("sources: empty, Docker's socket or its directory → left out, replaced, created", async () => {
  const memory = new MemoryDisk();
  memory.place('/run/shoal.sock', '');
  const resolve = async (...sources: string[]): Promise<unknown[]> => {
    const mounts = sources.map((source) => ({ ...sampleJson.mounts[0], source }));
    const paths = { apiSocket: '/run/shoal.sock', volumes: '/data/volumes' };
    const found = await resolveSources(recordOf({ mounts, linux: {} }), paths, memory.mount());
    return found.settings.Mounts.map(({ Source }) => Source);
  };
  assert.deepEqual(await resolve('', '/var/run/docker.sock', '/var/lib/docker/plugins'), [
    '/run/shoal.sock',
    '/var/lib/docker/plugins',
  ]);
  await assert.rejects(resolve('/srv'), /\/srv, which does not exist.*set p:1 state.source=PATH/);
  await assert.rejects(resolve('srv'), /needs an absolute path/);
});

test('mounts: a table with several file systems → only those of FUSE can be dead', () => {
  const lines = [
    'fuse.rclone remote:',
    'nfs4 fuse:/x',
    'fuse s3',
    'fusectl none',
    'fuseblk /dev/a',
  ];
  const table = lines.map((rest) => `1 2 0:3 / /m rw - ${rest} rw`);
  assert.deepEqual(fuseLines(table.join('\n')).split('\n'), [table[0], table[2], table[4]]);
});

test("Docker's record: changed settings → the same settings here", () => {
  const Config = configOf();
  const Env = ['TOKEN=a=b', 'LEVEL=info', 'HOME=/state', 'OLD=1'];
  const Settings = { ...settingsOf(Config, []), Env, Args: ['-v'] };
  const plugin = { Config, Settings, Enabled: true, Name: 'p', PluginReference: 'docker.io/a/p:1' };
  const found = parseDockerRecord(Buffer.from(JSON.stringify({ plugin, Config: 'sha256:1' })), 'i');
  assert.deepEqual(settingsOf(found.config, found.overrides), Settings);
  assert.deepEqual(
    [found.name, found.reference, found.isEnabled],
    ['p:latest', 'docker.io/a/p:1', true],
  );
  assert.ok(!found.overrides.some(({ name }) => name === 'LEVEL'));
});
