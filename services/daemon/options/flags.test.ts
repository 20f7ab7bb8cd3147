import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { explain } from '#lib/errors';
import type { Flags } from './flags.ts';
import { options } from './options.ts';
import { flagsFrom } from './testing/flags.ts';
import { usage } from './usage.ts';

const flags = (...args: string[]) => flagsFrom({ args });

/** The options of one of Shoal's systemd units. */
async function readUnit(name: string): Promise<ReadonlyMap<string, string>> {
  const path = join(import.meta.dirname, '../../../infra/systemd', name);
  const text = (await readFile(path, 'utf8')).replaceAll('\\\n', ' ');
  const settings = text.matchAll(/^(\w+)=(.*)$/gm);
  return new Map([...settings].map(([, key = '', value = '']) => [key, value]));
}

/** The command line in the unit. */
function flagsIn(unit: ReadonlyMap<string, string>): Flags {
  const [program, ...args] = unit.get('ExecStart')?.split(/\s+/) ?? [];
  assert.equal(program, '/usr/local/bin/shoald');
  // Last, so that the administrator's options can replace those of the unit.
  assert.equal(args.pop(), '$SHOALD_OPTS');
  return flags(...args);
}

describe('flags', () => {
  test('defaults: no flags → the installed paths', () => {
    const { hosts, dataRoot, execRoot, logLevel, cgroupParent } = flags();
    assert.deepEqual(
      { hosts, dataRoot, execRoot, logLevel, cgroupParent },
      {
        hosts: ['unix:///run/shoal/docker.sock'],
        dataRoot: '/var/lib/shoal',
        execRoot: '/run/shoal',
        logLevel: 'info',
        cgroupParent: '/shoal',
      },
    );
  });

  test('sockets: none given → also Docker’s path, if it is free; some given → only those', () => {
    assert.deepEqual(flags().optionalHosts, ['unix:///run/docker.sock']);
    assert.deepEqual(flags('-H', 'fd://').hosts, ['fd://']);
    assert.deepEqual(flags('-H', 'fd://').optionalHosts, []);
  });

  test('timeouts: defaults → 2 minutes for a restart, 90 seconds for a shutdown; 0 → none', () => {
    assert.deepEqual([flags().restartMs, flags().shutdownMs], [120_000, 90_000]);
    assert.equal(flags('--restart-timeout', '0').restartMs, 0);
    assert.equal(flags('--restart-timeout', '1m30s').restartMs, 90_000);
  });

  test('systemd unit: stop timeout → longer than containers may take to stop', async () => {
    const unit = await readUnit('shoald.service');
    const waitMs = Number(unit.get('TimeoutStopSec')) * 1_000;
    // Leaves time for containers that have to be killed.
    assert.ok(waitMs >= flagsIn(unit).shutdownMs + 20_000, `${waitMs} ms`);
  });

  test('systemd unit: stop → only the daemon, before the network and remote volumes', async () => {
    const unit = await readUnit('shoald.service');
    assert.equal(unit.get('KillMode'), 'process');
    // Delegation keeps the service running if the kernel kills a containerd shim for lack of
    // memory.
    assert.equal(unit.get('Delegate'), 'yes');
    const before = unit.get('After')?.split(' ') ?? [];
    for (const name of ['network-online.target', 'remote-fs.target']) {
      assert.ok(before.includes(name), name);
    }
  });

  test('systemd sockets: settings → passed to the daemon, for root and Docker’s group', async () => {
    const unit = await readUnit('shoald.service');
    assert.deepEqual(flagsIn(unit).hosts, ['fd://']);
    const names = unit.get('Sockets')?.split(' ') ?? [];
    assert.deepEqual(names, ['shoald.socket', 'shoald-docker.socket']);
    for (const name of names) {
      const socket = await readUnit(name);
      assert.equal(socket.get('SocketMode'), '0660');
      const path = socket.get('ListenStream');
      assert.equal(socket.get('ExecStartPost'), `-/bin/chgrp docker ${path}`);
    }
  });

  test('config file: a fixed setting with the supported value → accepted', () => {
    const text = '{"live-restore": true, "shutdown-timeout": 15, "group": "wheel"}';
    const { shutdownMs, group } = flagsFrom({ text });
    assert.deepEqual([shutdownMs, group], [15_000, 'wheel']);
  });

  test('prune threshold: default → 85; 0 in the config file → off', () => {
    const off = flagsFrom({ text: '{"prune-threshold": 0}' });
    assert.deepEqual([flags().pruneThresholdPercent, off.pruneThresholdPercent], [85, 0]);
  });

  test('command line: lists repeat, -D is debug', () => {
    const given = flags('-H', 'unix:///a', '-H', 'unix:///b', '--label', 'k=v', '-D');
    assert.deepEqual(given.hosts, ['unix:///a', 'unix:///b']);
    assert.deepEqual(given.labels, ['k=v']);
    assert.equal(given.logLevel, 'debug');
  });

  const refused: [string, string[], RegExp][] = [
    ['unknown option', ['--nope'], /nope/],
    ['stray argument', ['run'], /unexpected argument: run/],
    ['http host', ['-H', 'http://0.0.0.0:2375'], /only unix/],
    ['tcp port', ['-H', 'tcp://0.0.0.0:70000'], /want tcp:/],
    [
      'certificate without key',
      ['-H', 'tcp://', '--tlscert', 'c.pem'],
      /both --tlscert and --tlskey/,
    ],
    ['name of the daemon', ['-H', 'tcp://[::]', '--tls-san', 'a b'], /want a DNS name/],
    ['restart timeout', ['--restart-timeout', '2 days'], /--restart-timeout: invalid duration/],
    ['long restart', ['--restart-timeout', '1h30m'], /--restart-timeout: 1h30m must be at most 1h/],
    ['shutdown timeout', ['--shutdown-timeout', '2m'], /must be a number of seconds/],
    ['prune threshold', ['--prune-threshold', '0.9'], /must be a whole percentage/],
    ['label without value', ['--label', 'k'], /key=value/],
    ['mirror with a path', ['--registry-mirror', 'https://m/x'], /want https:\/\/host/],
    ['proxy', ['--http-proxy', 'ftp://p'], /proxy ftp:\/\/p is not usable/],
    ['log level', ['--log-level', 'loud'], /must be debug, info, warn or error/],
  ];
  for (const [name, args, message] of refused) {
    test(`refused: ${name} → invalid_argument that says what to do`, () => {
      assert.throws(() => flags(...args), { code: 'invalid_argument', message });
    });
  }

  test('config file: dockerd’s plurals, merged with the command line', () => {
    const text = '{"data-root": "/d", "labels": ["a=b"], "debug": true}';
    const merged = flagsFrom({ text, args: ['--exec-root', '/e'] });
    assert.deepEqual(
      [merged.dataRoot, merged.execRoot, merged.labels, merged.logLevel],
      ['/d', '/e', ['a=b'], 'debug'],
    );
  });

  test('registries: flags, file and environment → settings; the environment has the lowest priority', () => {
    const text = '{"registry-mirrors": ["https://m.test"], "proxies": {"https-proxy": "p.test:1"}}';
    const environment = {
      HTTPS_PROXY: 'http://e:1',
      http_proxy: 'http://e:2',
      NO_PROXY: 'a,b',
      SSL_CERT_FILE: '/ca.pem',
    };
    const args = ['--insecure-registry', 'r.test:5000'];
    const { registries } = flagsFrom({ args, text, environment });
    assert.deepEqual(registries.insecure, ['r.test:5000']);
    assert.deepEqual(registries.mirrors, ['https://m.test']);
    const expected = { http: 'http://e:2', https: 'http://p.test:1', none: 'a,b' };
    assert.deepEqual(registries.proxies, expected);
    assert.equal(registries.authoritiesFile, '/ca.pem');
  });

  const badFiles: [string, string, RegExp][] = [
    ['no JSON', '{', /is not JSON/],
    ['a list', '[]', /must hold a JSON object/],
    ['unknown key', '{"nope": 1}', /"nope": unknown option/],
    ['wrong type', '{"data-root": 5}', /"data-root": must be a string/],
    ['list of numbers', '{"labels": [1]}', /must be a list of strings/],
    ['text for a number', '{"shutdown-timeout": "15"}', /"shutdown-timeout": must be a number/],
    ['a proxy outside of proxies', '{"http-proxy": "p"}', /belongs in "proxies"/],
    ['stray proxies', '{"proxies": {"x": "y"}}', /"proxies": must be an object with http-proxy/],
    ['command line only', '{"config-file": "x"}', /unknown option/],
  ];
  for (const [name, text, message] of badFiles) {
    test(`config file: ${name} → refused with the path`, () => {
      assert.throws(() => flagsFrom({ text }), { code: 'invalid_argument', message });
    });
  }

  test('config file: a syntax error next to a password → the error does not contain it', () => {
    const text = '{"proxies": {"http-proxy": http://ann:hunter2@proxy}}';
    assert.throws(
      () => flagsFrom({ text }),
      (error) => /is not JSON/.test(explain(error)) && !/hunter2|ann|proxies/.test(explain(error)),
    );
  });

  test('an option in both places → refused by name', () => {
    const merge = () => flagsFrom({ args: ['--data-root', '/a'], text: '{"data-root": "/b"}' });
    assert.throws(merge, { message: /"data-root": is also set by --data-root/ });
  });

  test('usage: names every option, in 80 columns', () => {
    for (const name of Object.keys(options)) assert.ok(usage.includes(`--${name} `), name);
    assert.ok(usage.split('\n').every((line) => line.length <= 80));
  });
});
