import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep } from '#lib/clock';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createNetworkTable, createTableEndpoint, EndpointState } from '#proto/gen/shoal';
import { TablePace } from './table-pace.ts';

const { signal } = new AbortController();

function tableWith(state: EndpointState, serviceId = 'web') {
  const endpoint = createTableEndpoint({
    taskId: 'task',
    serviceId,
    addresses: ['10.0.1.2'],
    state,
  });
  return createNetworkTable({ endpoints: [endpoint] });
}

test('table pace: slow write → other changes wait; a task begins to drain or serves first → written at once', async () => {
  const clock = new FakeClock();
  const pace = new TablePace(clock);
  let writes = 0;
  const write = async (): Promise<void> => {
    writes++;
    await sleep(clock, 1_000);
  };
  const first = pace.run(write, signal);
  await clock.advanceAsync(1_000);
  await first;
  pace.changed('net', tableWith(EndpointState.ENDPOINT_STARTING));
  void pace.run(write, signal);
  await clock.advanceAsync(100);
  assert.equal(writes, 1);
  pace.changed('net', tableWith(EndpointState.ENDPOINT_DRAINING));
  await settle();
  assert.equal(writes, 2);
  await clock.advanceAsync(1_000);
  // It drains already, so nothing new waits for this node.
  pace.changed('net', tableWith(EndpointState.ENDPOINT_DRAINING));
  void pace.run(write, signal);
  await settle();
  assert.equal(writes, 2);
  await clock.advanceAsync(500);
  assert.equal(writes, 3);
  await clock.advanceAsync(1_000);
  void pace.run(write, signal);
  pace.changed('net', tableWith(EndpointState.ENDPOINT_READY));
  await settle();
  assert.equal(writes, 4);
});

test('table pace: a ready task gets a new route → written at once', async () => {
  const clock = new FakeClock();
  const pace = new TablePace(clock);
  const table = tableWith(EndpointState.ENDPOINT_READY);
  pace.changed('net', table);
  const slow = pace.run(() => sleep(clock, 1_000), signal);
  await clock.advanceAsync(1_000);
  await slow;
  let isWritten = false;
  void pace.run(async () => {
    isWritten = true;
  }, signal);
  await settle();
  assert.equal(isWritten, false);
  const endpoints = table.endpoints.map((each) => ({ ...each, routePorts: { 'a.test': 80 } }));
  pace.changed('net', { ...table, endpoints });
  await settle();
  assert.equal(isWritten, true);
});

test('table pace: a second container is attached → written at once', async () => {
  const clock = new FakeClock();
  const pace = new TablePace(clock);
  const table = tableWith(EndpointState.ENDPOINT_READY, '');
  pace.changed('net', table);
  const slow = pace.run(() => sleep(clock, 1_000), signal);
  await clock.advanceAsync(1_000);
  await slow;
  let isWritten = false;
  void pace.run(async () => {
    isWritten = true;
  }, signal);
  await settle();
  assert.equal(isWritten, false);
  const others = table.endpoints.map((each) => ({ ...each, taskId: 'other' }));
  pace.changed('net', { ...table, endpoints: [...table.endpoints, ...others] });
  await settle();
  assert.equal(isWritten, true);
});
