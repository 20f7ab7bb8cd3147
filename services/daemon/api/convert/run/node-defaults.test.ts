import assert from 'node:assert/strict';
import { test } from 'node:test';
import { builtInDefaults, type NodeDefaults } from '#machine/containers/defaults';
import { createRequestOf } from './create.ts';

const defaults: NodeDefaults = {
  ...builtInDefaults,
  log: { name: 'json-file', options: { 'max-size': '1m' } },
  ulimits: [{ name: 'nofile', soft: 1, hard: 2 }],
  shmBytes: 9,
  namespaces: { ipc: 'shareable' },
  init: true,
  noNewPrivileges: true,
  seccomp: { name: '/profile.json', profile: '{}' },
  stopTimeoutSeconds: 3,
  hostIp: '127.0.0.1',
};

function create(HostConfig: object, changes: Partial<NodeDefaults> = {}) {
  const context = { image: undefined, cgroupVersion: '2', defaults: { ...defaults, ...changes } };
  return createRequestOf({ Image: 'busybox', HostConfig }, '', context);
}

test('node defaults: a container that sets nothing → has them, and inspect shows them', () => {
  const request = create({ LogConfig: { Type: '', Config: {} }, ShmSize: 0, Ulimits: null });
  const { log, ulimits, shmBytes, init, noNewPrivileges, seccompProfile, stopGraceMs } = request;
  assert.deepEqual(
    [log?.fileBytesMax, ulimits, shmBytes, init, noNewPrivileges, seccompProfile, stopGraceMs],
    [1_048_576, defaults.ulimits, 9, true, true, '{}', 3_000],
  );
  const { LogConfig, Ulimits, ShmSize, IpcMode, SecurityOpt } = request.shown?.hostConfig ?? {};
  assert.deepEqual(
    { LogConfig, Ulimits, ShmSize, IpcMode, SecurityOpt },
    {
      LogConfig: { Type: 'json-file', Config: { 'max-size': '1m' } },
      Ulimits: [{ Name: 'nofile', Hard: 2, Soft: 1 }],
      ShmSize: 9,
      IpcMode: 'shareable',
      SecurityOpt: null,
    },
  );
});

test('node defaults: a container’s own settings, in any case of their names → win', () => {
  const { log, ulimits, shmBytes, init, noNewPrivileges, seccompProfile } = create({
    logconfig: { Type: 'none' },
    ulimits: [{ Name: 'nofile', Soft: 7, Hard: 8 }],
    shmSize: 5,
    Init: false,
    SecurityOpt: ['no-new-privileges=false', 'seccomp=builtin'],
  });
  assert.deepEqual(
    [log, ulimits, shmBytes, init, noNewPrivileges, seccompProfile],
    [undefined, [{ name: 'nofile', soft: 7, hard: 8 }], 5, false, false, 'default'],
  );
  assert.equal(create({ Privileged: true }).seccompProfile, 'default');
});

test('node defaults: an address for ports → on the network bridge, for ports that name none', () => {
  const PortBindings = { '80/tcp': [{ HostPort: '1' }, { HostPort: '2', HostIp: '0.0.0.0' }] };
  const addresses = (NetworkMode: string) =>
    create({ PortBindings, NetworkMode }).place.ports.map(({ hostIp }) => hostIp);
  assert.deepEqual(addresses('default'), ['127.0.0.1', '0.0.0.0']);
  assert.deepEqual(addresses('other'), [undefined, '0.0.0.0']);
});

test('node defaults: a link on a bridge that keeps containers apart → refused', () => {
  assert.throws(() => create({ Links: ['db'] }, { isBridgeIsolating: true }), /"icc": false/);
});
