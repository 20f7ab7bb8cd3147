import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { nullLogger } from '#lib/log';
import { parseMetricsAddress } from './address.ts';
import { listenForScrapes, type MetricsListener } from './listener.ts';

describe('metrics listener', () => {
  const host = '127.0.0.1';
  const deps = { log: nullLogger, scrape: async (): Promise<string> => 'up{name="ü"} 1\n' };
  let listener: MetricsListener;
  const call = (path: string, init?: RequestInit): Promise<Response> =>
    fetch(`http://${host}:${listener.port}${path}`, init);
  before(async () => {
    listener = await listenForScrapes({ host, port: 0 }, deps);
  });
  after(() => listener.close());

  it('GET /metrics → the text, compressed only if the client accepts that', async () => {
    const cases = { 'br, gzip': 'gzip', identity: null, 'gzip; q=0': null };
    for (const [accepted, encoding] of Object.entries(cases)) {
      const response = await call('/metrics?x', { headers: { 'accept-encoding': accepted } });
      assert.equal(response.headers.get('content-encoding'), encoding);
      assert.match(response.headers.get('content-type') ?? '', /^text\/plain; version=0\.0\.4/);
      assert.equal(await response.text(), await deps.scrape());
    }
  });

  it('another path or method → refused', async () => {
    assert.equal((await call('/info')).status, 404);
    assert.equal((await call('/metrics', { method: 'POST' })).status, 405);
  });

  it('the port is in use → an error that names the option', async () => {
    await assert.rejects(
      listenForScrapes({ host, port: listener.port }, deps),
      /--metrics-addr 127.*already in use/,
    );
  });

  it('addresses → a port is required, a host is not', () => {
    assert.equal(parseMetricsAddress(''), undefined);
    assert.deepEqual(parseMetricsAddress(':9323'), { host: '', port: 9323 });
    assert.deepEqual(parseMetricsAddress('[::1]:9323'), { host: '::1', port: 9323 });
    for (const text of ['9323', 'localhost', ':0', ':65536', 'http://localhost:9323', '::1']) {
      assert.throws(() => parseMetricsAddress(text), /must be HOST:PORT/, text);
    }
  });
});
