import assert from 'node:assert/strict';
import { test } from 'node:test';
import { builtInDefaults, dnsWithDefaults, type LogConfig, logWithDefaults } from './defaults.ts';

const files: LogConfig = { name: 'json-file', options: { 'max-size': '1m', 'max-file': '3' } };
const remote: LogConfig = { name: 'syslog', options: { tag: 't', 'cache-max-file': '2' } };

const logCases: readonly [string, LogConfig, LogConfig | undefined, LogConfig][] = [
  ['nothing set → the node’s', remote, undefined, remote],
  [
    'the same driver → options are merged',
    files,
    { name: 'json-file', options: { 'max-file': '9' } },
    { name: 'json-file', options: { 'max-size': '1m', 'max-file': '9' } },
  ],
  [
    'another driver → none of the options',
    files,
    { name: 'gelf', options: {} },
    { name: 'gelf', options: {} },
  ],
  [
    'another driver with a cache → the options of the cache',
    remote,
    { name: 'gelf', options: {} },
    { name: 'gelf', options: { 'cache-max-file': '2' } },
  ],
  [
    'sizes without a driver, on a node with a log server → they limit the cache',
    remote,
    { name: '', options: files.options },
    { name: 'syslog', options: { tag: 't', 'cache-max-size': '1m', 'cache-max-file': '3' } },
  ],
];
for (const [title, log, own, expected] of logCases) {
  test(`log defaults: ${title}`, () => {
    assert.deepEqual(logWithDefaults(own, { ...builtInDefaults, log }), expected);
  });
}

test('DNS defaults: a container sets one part → the others are the node’s', () => {
  const dns = { nameservers: ['192.0.2.1'], search: ['a.test'], options: ['ndots:2'] };
  const own = { nameservers: [], search: ['.'], options: [] };
  assert.deepEqual(dnsWithDefaults(own, { ...builtInDefaults, dns }), { ...dns, search: ['.'] });
});
