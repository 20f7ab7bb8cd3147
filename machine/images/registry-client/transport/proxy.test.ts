import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withCode } from '../../../runtime/testing/runtime-suite.ts';
import { registrySettings } from '../settings.ts';
import { maskPassword, proxyFor, proxyUrl } from './proxy.ts';

describe('proxy', () => {
  const proxies = (none: string) => ({ http: 'http://p:1', https: 'http://p:2', none });
  const cases: readonly [url: string, none: string, proxy: string][] = [
    ['https://reg.test/', '', 'http://p:2'],
    ['http://reg.test/', '', 'http://p:1'],
    ['http://localhost:5000/', '', ''],
    ['http://127.0.0.3/', '', ''],
    ['http://[::1]:5000/', '', ''],
    ['https://reg.test/', '*', ''],
    ['https://reg.test/', 'other.test, reg.test', ''],
    ['https://a.reg.test/', 'REG.test', ''],
    ['https://areg.test/', 'reg.test', 'http://p:2'],
    ['https://reg.test/', '.reg.test', 'http://p:2'],
    ['https://a.reg.test/', '.reg.test', ''],
    ['https://a.reg.test/', '*.reg.test', ''],
    ['https://reg.test:5000/', 'reg.test:5000', ''],
    ['https://reg.test/', 'reg.test:5000', 'http://p:2'],
    ['https://reg.test/', 'reg.test:443', ''],
    ['https://10.1.2.3/', '10.0.0.0/8', ''],
    ['https://11.1.2.3/', '10.0.0.0/8', 'http://p:2'],
    ['https://10.1.2.3:5000/', '10.1.2.3', ''],
    ['https://[fd00::5]/', 'fd00::/16', ''],
    ['https://[fd00::5]/', 'fd00::5', ''],
    ['https://reg.test/', '10.0.0.0/8,,/,a/99', 'http://p:2'],
  ];
  for (const [url, none, expected] of cases) {
    it(`${url} except ${none || 'nothing'} → ${expected || 'direct'}`, () => {
      assert.equal(proxyFor(new URL(url), proxies(none)), expected);
    });
  }

  it('address without a scheme → HTTP; malformed → refused, password masked', () => {
    assert.equal(proxyUrl('proxy.test:3128'), 'http://proxy.test:3128');
    for (const bad of ['socks5://u:secret@proxy.test', 'http://u:secret@']) {
      assert.throws(
        () => proxyUrl(bad),
        (error: Error) => withCode('invalid_argument')(error) && !error.message.includes('secret'),
      );
    }
    assert.equal(maskPassword('http://u:p@proxy.test/'), 'http://xxxxx:xxxxx@proxy.test/');
    assert.equal(maskPassword('http://proxy.test/'), 'http://proxy.test/');
  });

  it('mirrors → origins; with a path, another protocol or malformed → refused', () => {
    const mirrors = ['https://mirror.test/', 'http://10.0.0.1:5000'];
    assert.deepEqual(registrySettings({ mirrors }).mirrors, [
      'https://mirror.test',
      'http://10.0.0.1:5000',
    ]);
    for (const bad of ['mirror.test', 'https://mirror.test/hub', 'ftp://mirror.test', '']) {
      assert.throws(() => registrySettings({ mirrors: [bad] }), withCode('invalid_argument'));
    }
  });
});
