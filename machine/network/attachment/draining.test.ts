import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import {
  EndpointState,
  NetworkTable,
  TableEndpoint,
  TableRoute,
  TableService,
} from '#proto/gen/shoal';
import { Task, TaskState, TaskStatus } from '#proto/gen/swarm';
import { noTables } from '../table-source.ts';
import { waitForDrain } from './draining.ts';

const routePorts = { 'example.com': 80 };
const task = Task.create({ status: TaskStatus.create({ state: TaskState.RUNNING }), routePorts });

function gatewayWith(drainMs: number, taskIds = ['t']): NetworkTable {
  const state = EndpointState.ENDPOINT_READY;
  return NetworkTable.create({
    gateway: true,
    services: [TableService.create({ serviceId: 'web', routes: [TableRoute.create()], drainMs })],
    endpoints: taskIds.map((taskId) =>
      TableEndpoint.create({ taskId, serviceId: 'web', routePorts, state }),
    ),
  });
}

for (const [situation, all, isConnected, waitMs] of [
  ['its drain time is long', [gatewayWith(60_000)], true, 60_000],
  ['its drain time is short', [gatewayWith(1_000)], true, 10_000],
  ['its replacement serves', [gatewayWith(1_000, ['t', 'u'])], true, 60_000],
  ['the tables are lost', [], false, 10_000],
] as const) {
  test(`drain: a task has only a route, and ${situation} → waits ${waitMs} ms for the leader`, async () => {
    const clock = new FakeClock();
    const tables = { ...noTables, tables: () => all, isConnected, isDrained: () => false };
    let isOver = false;
    void waitForDrain({ clock, tables }, 't', new AbortController().signal, task).then(() => {
      isOver = true;
    });
    await clock.advanceAsync(waitMs - 1);
    assert.equal(isOver, false);
    await clock.advanceAsync(1);
    assert.equal(isOver, true);
  });
}

for (const virtualIps of [[], ['10.0.1.2']]) {
  test(`drain: the stop overtakes a table with ${virtualIps.length} new virtual addresses → that table decides`, async () => {
    const overlay = (state: EndpointState, addresses: string[]): NetworkTable =>
      NetworkTable.create({
        services: [TableService.create({ serviceId: 'web', virtualIps: addresses })],
        endpoints: [TableEndpoint.create({ taskId: 't', serviceId: 'web', state })],
      });
    const clock = new FakeClock();
    let table = overlay(EndpointState.ENDPOINT_READY, []);
    let notify: (networkIds: string[]) => void = () => undefined;
    const onChange: typeof noTables.onChange = (listener) => {
      notify = listener;
      return () => undefined;
    };
    const tables = {
      ...noTables,
      tables: () => [table],
      isConnected: true,
      isDrained: () => false,
      onChange,
    };
    let isOver = false;
    void waitForDrain({ clock, tables }, 't', new AbortController().signal).then(() => {
      isOver = true;
    });
    await clock.advanceAsync(1);
    assert.equal(isOver, false);
    table = overlay(EndpointState.ENDPOINT_DRAINING, virtualIps);
    notify([]);
    await clock.advanceAsync(1);
    assert.equal(isOver, virtualIps.length === 0);
  });
}
