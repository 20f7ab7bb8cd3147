import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { connect, type LookupFunction } from 'node:net';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { HttpClient } from '#lib/http/client';
import { allowSlowAddresses } from './address-attempts.ts';

/** Accepts nothing until it is told to, so that the kernel drops a SYN when its queue is full. */
const stalledServer = `
  const { parentPort, workerData } = require('node:worker_threads');
  const server = require('node:http').createServer((_request, response) => response.end());
  server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(workerData, 0, 0);
  });`;

test('two address families: the first SYN is lost, the other address refuses → answered', async (t) => {
  const gate = new Int32Array(new SharedArrayBuffer(4));
  const server = new Worker(stalledServer, { eval: true, execArgv: [], workerData: gate });
  t.after(() => server.terminate());
  const [port] = await once(server, 'message');
  // Linux queues one connection more than the backlog.
  for (const _ of [1, 2]) {
    const queued = connect(port, '127.0.0.1').on('error', () => undefined);
    t.after(() => queued.destroy());
    await once(queued, 'connect');
  }
  const lookup: LookupFunction = (_name, _options, done) =>
    setImmediate(() => {
      done(null, [
        { address: '127.0.0.1', family: 4 },
        { address: '::1', family: 6 },
      ]);
      setImmediate(() => {
        Atomics.store(gate, 0, 1);
        Atomics.notify(gate, 0);
      });
    });
  allowSlowAddresses();
  const { status } = await HttpClient.once({ lookup }, (client) =>
    client.send(new URL(`http://both.test:${port}`), { method: 'GET' }, t.signal),
  );
  assert.equal(status, 200);
});

for (const program of ['cli', 'daemon']) {
  test(`two address families: the ${program} → waits longer than Linux to repeat a SYN`, async () => {
    const report = `import { getDefaultAutoSelectFamilyAttemptTimeout as get } from 'node:net';
      process.on('exit', () => process.stdout.write(String(get())));`;
    const { stdout } = await promisify(execFile)(process.execPath, [
      '--conditions=source',
      `--import=data:text/javascript,${encodeURIComponent(report)}`,
      `services/${program}/main.ts`,
      '--version',
    ]);
    assert.ok(Number(stdout.trim().split('\n').at(-1)) > 1_000, stdout);
  });
}
