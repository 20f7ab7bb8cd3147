/** Reading a plugin's config, and what follows from it: privileges, settings and names. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configBytesMax, parseConfig } from './config.ts';
import { findPlugin, nameOfRemote, pluginName } from './names.ts';
import { permissionsOf, privilegesOf, requireGranted } from './privileges.ts';
import { carryOver, settingBytesMax, settingsOf, withAssignments } from './settings.ts';
import { configOf, sampleJson } from './testing/configs.ts';
import type { PluginRecord } from './types.ts';

const config = configOf();

test('config: as Docker stores it, with a BOM, CRLF or in UTF-16 → the same config', () => {
  const text = JSON.stringify(sampleJson, null, 2).replaceAll('\n', '\r\n');
  const stored = JSON.stringify({ ...config, Documentation: null, DockerVersion: '20.10' });
  const files = [stored, `\ufeff${text}`].map((each) => Buffer.from(each));
  for (const bytes of [...files, Buffer.from(`\ufeff${text}`, 'utf16le')]) {
    assert.deepEqual(parseConfig(bytes, 'plugin p'), config);
  }
});

test('config: a wrong field → refused with its path', () => {
  const api = sampleJson.interface;
  const cases: readonly [object, RegExp][] = [
    [{ interface: { ...api, types: ['docker.logdriver/1.0'] } }, /is a docker.logdriver.*only vol/],
    [{ interface: null }, /names no interface/],
    [{ interface: { ...api, socket: '../x.sock' } }, /Interface.Socket: want the name of a file/],
    [{ interface: { ...api, protocolScheme: 'grpc' } }, /ProtocolScheme: want moby/],
    [{ entrypoint: 'driver' }, /config of plugin p: Entrypoint: want a list/],
    [{ entrypoint: ['a\0'] }, /Entrypoint\[0\]: it has a NUL/],
    [{ entrypoint: Array(1_001).fill('a') }, /more than 1000 entries/],
    [{ env: [{ name: 'A=B' }] }, /Env\[0\].Name/],
    [{ mounts: [{ source: '/a' }] }, /Mounts\[0\].Destination: it is missing/],
    [{ linux: { capabilities: ['CAP_FLY'] } }, /"CAP_FLY" is not a capability/],
    [{ pidHost: 'yes' }, /PidHost: want true or false/],
    [{ user: { uid: -1 } }, /User.UID/],
    [{ propagatedMount: 'mnt' }, /not an absolute path/],
    [{ propagatedMount: '/a/..' }, /below the root/],
    [{ description: 'x'.repeat(configBytesMax) }, /larger than/],
  ];
  for (const [changes, expected] of cases) assert.throws(() => configOf(changes), expected);
});

test('config: not JSON → the line, but none of its text', () => {
  assert.throws(() => parseConfig(Buffer.from('{\n"a": "hunter2" 1}'), 'plugin p'), {
    message: 'the config of plugin p is not valid JSON in line 2',
  });
});

test("privileges: everything that a config can ask for → Docker's list, and the policy's words", () => {
  const linux = { ...sampleJson.linux, allowAllDevices: true };
  const all = configOf({ pidHost: true, ipcHost: true, linux });
  assert.deepEqual(
    privilegesOf(all).map(({ Name, Value }) => `${Name}: ${Value}`),
    [
      ...['network: host', 'host ipc namespace: true', 'host pid namespace: true', 'mount: /srv'],
      ...['device: /dev/fuse', 'allow-all-devices: true', 'capabilities: CAP_SYS_ADMIN'],
    ],
  );
  assert.deepEqual(permissionsOf(all, []), ['privileged', 'devices', 'host-namespaces']);
  assert.deepEqual(privilegesOf(configOf({ network: {}, linux: {}, mounts: [] })), []);
});

test('privileges: a device that only a setting names → needs the permission, too', () => {
  const open = configOf({ linux: { devices: [{ name: 'disk', settable: ['path'] }] } });
  assert.deepEqual(permissionsOf(open, []), []);
  assert.deepEqual(permissionsOf(open, withAssignments(open, [], ['disk=/dev/sdb'])), ['devices']);
});

test('privileges: granted in another order → accepted; fewer, more or others → refused', () => {
  const asked = privilegesOf(config);
  requireGranted('plugin p', config, asked.toReversed());
  const other = asked.map((one) => (one.Name === 'mount' ? { ...one, Value: ['/'] } : one));
  for (const granted of [asked.slice(1), [...asked, ...asked], other]) {
    assert.throws(
      () => requireGranted('plugin p', config, granted),
      /incorrect priv.*mount \[\/srv/,
    );
  }
});

test('settings: assignments → replace the defaults, and the last one counts', () => {
  const texts = ['TOKEN=old', 'TOKEN.value=a=b, c', 'state.source=/x', 'args=-v  --fast'];
  const { Env, Mounts, Args } = settingsOf(config, withAssignments(config, [], texts));
  assert.deepEqual(Env, ['TOKEN=a=b, c', 'LEVEL=info', 'HOME=/state']);
  assert.deepEqual([Mounts[0]?.Source, Args], ['/x', ['-v', '--fast']]);
  assert.deepEqual(settingsOf(config, []).Env, ['LEVEL=info', 'HOME=/state']);
  assert.deepEqual(settingsOf(config, withAssignments(config, [], ['args='])).Args, []);
});

test('settings: a wrong assignment → refused with the choices, and without its value', () => {
  const cases: readonly [string, RegExp][] = [
    ['TOKN=hunter2', /"TOKN" not found .*: it has TOKEN, LEVEL, state.source, args$/],
    ['HOME=hunter2', /"HOME" is not settable/],
    ['state.destination=hunter2', /"state.destination" is not settable/],
    ['=hunter2', /invalid format/],
    ['TOKEN=hunter2\0', /NUL/],
    [`TOKEN=hunter2${'x'.repeat(settingBytesMax)}`, /longer than/],
  ];
  for (const [text, expected] of cases) {
    assert.throws(
      () => withAssignments(config, [], [text]),
      ({ message }: Error) => expected.test(message) && !message.includes('hunter2'),
    );
  }
});

test("settings: another version → keeps the user's values that it has, with its own defaults", () => {
  const overrides = withAssignments(config, [], ['TOKEN=t', 'state=/x']);
  const env = [sampleJson.env[0], { name: 'LEVEL', value: 'warn' }];
  const next = configOf({ env, mounts: [] });
  const { kept, dropped } = carryOver(overrides, next);
  assert.deepEqual([settingsOf(next, kept).Env, dropped], [['TOKEN=t', 'LEVEL=warn'], ['state']]);
});

test('names: any form → the short one with a tag', () => {
  const digest = `@sha256:${'a'.repeat(64)}`;
  assert.equal(pluginName('docker.io/library/rclone'), 'rclone:latest');
  assert.equal(nameOfRemote(`example.com:5000/a/b:2${digest}`), 'example.com:5000/a/b:2');
  assert.equal(nameOfRemote(`a/b${digest}`), 'a/b:latest');
  assert.throws(() => pluginName(`a/b${digest}`), /cannot use digest/);
});

test('names: a name that also begins an id → the name wins; an ambiguous id → refused', () => {
  const ids = ['ab1', 'ab2'].map((start) => start.padEnd(64, '0'));
  const records = [
    { id: ids[0], name: 'ab2:latest' },
    { id: ids[1], name: 'other:1' },
  ] as PluginRecord[];
  assert.equal(findPlugin(records, 'ab2'), records[0]);
  assert.equal(findPlugin(records, ids[1] ?? ''), records[1]);
  assert.throws(() => findPlugin(records, 'ab'), /multiple plugins found/);
  for (const text of ['other', '', 'UPPER']) {
    assert.throws(() => findPlugin(records, text), { code: 'not_found' });
  }
});
