import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { FakeClock } from '../testing/fake-clock.ts';
import { isReachable } from './own-loopback.ts';

test('isReachable: the connection arrives → true; another server gets it → false', async (t) => {
  const [own, other] = [createServer(), createServer()];
  for (const server of [own, other]) {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    server.on('connection', (socket) => socket.on('error', () => undefined));
    t.after(() => server.close());
  }
  const clock = new FakeClock();
  assert.equal(await isReachable(own, clock), true);
  own.address = () => other.address();
  const reached = isReachable(own, clock);
  await once(other, 'connection');
  clock.advance(60_000);
  assert.equal(await reached, false);
});
