import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { discover, parseSpec } from './discovery.ts';

test('discovery: sockets, files and their own folders → the first of each name', async () => {
  const memory = new MemoryDisk();
  const files = {
    '/run/a.sock': '',
    '/run/b/b.sock': '',
    '/run/0f3c/of-docker.sock': '',
    '/run/local.sock': '',
    '/etc/a.spec': 'unix:///other.sock',
    '/etc/c.json': '{"Addr":"unix:///json.sock"}',
    '/etc/c.spec': 'unix:///c.sock',
    '/lib/c.spec': 'unix:///late.sock',
    '/lib/d/d.json': '{',
    '/lib/README': 'text',
  };
  for (const [path, text] of Object.entries(files)) memory.place(path, text);
  const places = { socketDirectory: '/run', specDirectories: ['/etc', '/lib', '/missing'] };
  const { plugins, directories } = await discover(memory.mount(), places);
  assert.deepEqual(
    plugins.map((found) => [found.name, 'address' in found ? found.address : found.problem]),
    [
      ['a', { socket: '/run/a.sock' }],
      ['b', { socket: '/run/b/b.sock' }],
      ['c', { socket: '/c.sock' }],
      ['d', '/lib/d/d.json is not valid JSON'],
    ],
  );
  for (const wanted of ['/run/b', '/missing']) assert.ok(directories.includes(wanted), wanted);
});

test('spec files: each encoding and line end → the same address', () => {
  const TLSConfig = { cafile: '/ca.pem', CertFile: '/c.pem', KeyFile: '/k.pem' };
  const tls = { caFile: '/ca.pem', certFile: '/c.pem', keyFile: '/k.pem', isVerified: true };
  const cases = [
    ['a.spec', 'tcp://[::1]:8080', { host: '::1', port: 8080 }],
    ['a.spec', 'unix:///run/my plugin.sock', { socket: '/run/my plugin.sock' }],
    [
      'a.json',
      JSON.stringify({ addr: 'https://nas/x', TLSConfig }),
      { host: 'nas', port: 443, tls },
    ],
  ] as const;
  for (const [file, text, address] of cases) {
    const marked = `\ufeff${text}\r\n`;
    for (const bytes of [Buffer.from(text), Buffer.from(marked), Buffer.from(marked, 'utf16le')]) {
      assert.deepEqual(parseSpec(file, bytes), address);
    }
  }
});

test('spec files: no usable address → an error with the file and the forms', () => {
  for (const text of [
    '',
    '/a.sock',
    'unix://a',
    'tcp://nas',
    'http://nas:0',
    'tcp://a:1\ntcp://b:2',
  ]) {
    assert.throws(() => parseSpec('a.spec', Buffer.from(text)), /a\.spec must have one address/);
  }
  const cases = [
    ['[]', /is not a JSON object/],
    ['{"Addr":1}', /no string in Addr/],
    ['{"TLSConfig":{"CertFile":"/c"}}', /both CertFile and KeyFile/],
    ['{"TLSConfig":{"InsecureSkipVerify":"no"}}', /no boolean/],
  ] as const;
  for (const [text, message] of cases) {
    assert.throws(() => parseSpec('a.json', Buffer.from(text)), message);
  }
});
