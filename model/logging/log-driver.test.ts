import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Driver } from '#proto/gen/swarm';
import {
  effectiveLogSettings,
  hasReadableLog,
  type LogSettings,
  logSettingsOf,
} from './log-driver.ts';

type Options = Record<string, string>;
const settingsOf = (name: string, options: Options): LogSettings =>
  logSettingsOf(Driver.create({ name, options }));

describe('log options of json-file', () => {
  const driver = 'json-file';
  const good: [Options, LogSettings][] = [
    [{}, { driver }],
    [
      { 'max-size': '10m', 'max-file': '3', compress: 'true' },
      { driver, fileBytesMax: 10 * 2 ** 20, filesMax: 3, isCompressed: true },
    ],
    [{ 'max-size': '1.5KB' }, { driver, fileBytesMax: 1536 }],
    [{ 'max-size': '-1' }, { driver }],
    [{ mode: 'non-blocking', 'max-buffer-size': '4m' }, { driver }],
    [
      { tag: '{{.Name}}', labels: 'a,b', 'max-file': '3' },
      { driver, filesMax: 3, options: { tag: '{{.Name}}', labels: 'a,b' } },
    ],
  ];
  for (const [options, expected] of good) {
    it(`${JSON.stringify(options)} → accepted`, () => {
      assert.deepEqual(settingsOf('', options), expected);
    });
  }

  it('local with some sizes → Docker’s defaults for the others; with none → the node’s', () => {
    const sizes = { driver, fileBytesMax: 20 * 2 ** 20, filesMax: 5 };
    assert.deepEqual(settingsOf('local', { compress: 'true' }), { ...sizes, isCompressed: true });
    assert.deepEqual(settingsOf('local', { 'max-size': '1k' }), { ...sizes, fileBytesMax: 1024 });
    assert.deepEqual(settingsOf('local', {}), { driver });
  });

  const wrong: [Options, RegExp][] = [
    [{ colour: 'x' }, /unknown log opt 'colour' for json-file log driver, which has max-size/],
    [{ 'max-size': 'big' }, /log option max-size: invalid size: 'big'/],
    [{ 'max-size': '0' }, /log option max-size: must be a positive number/],
    [{ 'max-file': '0' }, /log option max-file: "0" is not a number from 1/],
    [{ compress: 'yes' }, /log option compress: "yes": invalid syntax/],
    [{ compress: 'true' }, /cannot be true when max-file is less than 2 or max-size is not set/],
    [{ mode: 'fast' }, /logging mode not supported: fast/],
    [{ 'max-buffer-size': '1m' }, /only supported with 'mode=non-blocking'/],
    [{ tag: '{{.Colour}}' }, /log option tag: there is no \.Colour/],
    [{ tag: '{{if .Name}}{{.Colour}}{{end}}' }, /log option tag: there is no \.Colour/],
    [{ tag: '{{' }, /log option tag/],
    [{ 'labels-regex': '(' }, /log option labels-regex/],
  ];
  for (const [options, expected] of wrong) {
    it(`${JSON.stringify(options)} → refused, with the name of the option`, () => {
      assert.throws(() => settingsOf(driver, options), { code: 'invalid_argument' });
      assert.throws(() => settingsOf(driver, options), expected);
    });
  }
});

describe('log options of drivers with a server', () => {
  it('syslog, gelf → all options are kept, those for the cache set its size', () => {
    const options = { 'cache-max-size': '1m', 'cache-max-file': '2', 'cache-compress': '1' };
    const sizes = { fileBytesMax: 2 ** 20, filesMax: 2, isCompressed: true };
    const expected = { driver: 'syslog', ...sizes, options };
    assert.deepEqual(settingsOf('syslog', options), expected);
    const address = { 'gelf-address': 'udp://logs:12201' };
    assert.deepEqual(settingsOf('gelf', address), { driver: 'gelf', options: address });
  });

  const wrong: [string, Options, RegExp][] = [
    ['syslog', { 'max-size': '1m' }, /unknown log opt 'max-size' for syslog log driver/],
    ['syslog', { 'syslog-address': 'logs:514' }, /should be in form proto:\/\/address/],
    ['syslog', { 'syslog-address': 'http://logs' }, /unsupported scheme: 'http'/],
    ['syslog', { 'syslog-address': 'udp://logs/a' }, /should not contain a path element/],
    ['syslog', { 'syslog-address': 'udp://logs:0' }, /invalid port/],
    ['syslog', { 'syslog-address': 'unix://' }, /path is empty/],
    ['syslog', { 'syslog-facility': 'x' }, /invalid syslog facility/],
    ['syslog', { 'syslog-format': 'x' }, /invalid syslog format/],
    ['fluentd', { 'fluentd-address': 'udp://a' }, /fluentd-address: unsupported scheme: 'udp'/],
    ['fluentd', { 'fluentd-async': 'x' }, /fluentd-async: "x": invalid syntax/],
    ['fluentd', { 'fluentd-retry-wait': '1' }, /fluentd-retry-wait: invalid duration/],
    ['fluentd', { 'fluentd-async-reconnect-interval': '1m' }, /between 100ms and 10s/],
    ['journald', { 'syslog-format': 'x' }, /unknown log opt 'syslog-format' for journald/],
    ['gelf', {}, /gelf-address is a required parameter$/],
    ['gelf', { 'gelf-address': 'udp://logs' }, /invalid port/],
    [
      'gelf',
      { 'gelf-address': 'tcp://logs:1', 'gelf-compression-type': 'none' },
      /gelf-compression-type: only supported on UDP/,
    ],
    ['gelf', { 'gelf-address': 'udp://a:1', 'gelf-compression-level': '10' }, /from -1 to 9/],
  ];
  for (const [name, options, expected] of wrong) {
    it(`${name} ${JSON.stringify(options)} → refused`, () => {
      assert.throws(() => settingsOf(name, options), expected);
    });
  }

  it('cache-disabled → the log cannot be read; likewise none', () => {
    assert.ok(hasReadableLog('syslog', {}));
    assert.ok(!hasReadableLog('syslog', { 'cache-disabled': 'true' }));
    assert.ok(!hasReadableLog('none'));
    assert.ok(hasReadableLog());
  });
});

describe('log settings of a stored service', () => {
  it('options of files that only an older version accepted → the size is kept', () => {
    const old = (options: Options) => effectiveLogSettings(Driver.create({ options }));
    const driver = 'json-file';
    assert.deepEqual(old({ colour: 'x', 'max-file': '3' }), { driver, filesMax: 3 });
    assert.deepEqual(old({ 'max-file': 'x' }), { driver });
  });

  it('a driver that no node has, wrong options of a server → refused', () => {
    const plugin = Driver.create({ name: 'splunk' });
    assert.throws(() => effectiveLogSettings(plugin), /no log driver named 'splunk' is registered/);
    const gelf = Driver.create({ name: 'gelf' });
    assert.throws(() => effectiveLogSettings(gelf), /gelf-address is a required/);
  });

  it('a plugin → its options are not checked', () => {
    const options = { 'splunk-url': 'x' };
    assert.deepEqual(settingsOf('splunk', options), { driver: 'splunk' });
  });
});
