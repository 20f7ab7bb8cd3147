import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openProbe } from './probe-socket.ts';

/** The kernel at once refuses packets to its own closed ports. */
const address = '127.0.0.1';

test('probe socket: probes before and after it is connected → answered', async () => {
  let answered = Promise.withResolvers<void>();
  const probe = openProbe(address, () => answered.resolve());
  try {
    probe.ask();
    probe.ask(1_000);
    await answered.promise;
    answered = Promise.withResolvers<void>();
    probe.ask(600);
    await answered.promise;
  } finally {
    probe.close();
  }
  assert.doesNotThrow(() => probe.ask(), 'a closed socket sends nothing');
});

test('probe socket: the daemon is busy until the next probe → the answer is marked as late', async (t) => {
  let answered = Promise.withResolvers<boolean | undefined>();
  const probe = openProbe(address, (isLate) => answered.resolve(isLate));
  t.after(() => probe.close());
  probe.ask();
  assert.equal(await answered.promise, false);
  // A busy kernel may send its refusal only after the second probe.
  for (let tries = 0; tries < 100; tries++) {
    answered = Promise.withResolvers();
    probe.ask();
    probe.ask();
    if (await answered.promise) return;
  }
  assert.fail('no answer was late');
});
