/** A task with routes is ready only when it listens. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { durationOfMs } from '#model/base/time';
import { Endpoint, PortConfig, type Task, TaskState } from '#proto/gen/swarm';
import { publishedFirstMs } from '../task/executor/listening.ts';
import { type Node, onNode, taskOf } from './testing/node.ts';

const { RUNNING, SHUTDOWN, STARTING } = TaskState;
const anyAddress = '00000000';
const loopback = '0100007F';

function routed(...ports: readonly number[]): Task {
  const routePorts = Object.fromEntries(ports.map((port) => [`example.com/${port}`, port]));
  return { ...taskOf('a'), routePorts };
}

function listen(node: Node, ports: readonly number[], address = anyAddress): void {
  const lines = ports.map((port) => `0: ${address}:${port.toString(16)} 00000000:0000 0A 0:0`);
  node.tcpTable = ['header', ...lines].join('\n');
}

const errorOf = (node: Node): string => node.worker.tasks()[0]?.status.err ?? '';
const codeOf = (node: Node): string => node.worker.tasks()[0]?.status.reason?.code ?? '';

async function untilWaiting(node: Node, reason: RegExp): Promise<void> {
  await node.until(`${reason}`, () => reason.test(errorOf(node)));
}

test('routes: the task listens late → STARTING with the reason, until all ports are open', () =>
  onNode(async (node) => {
    await node.complete([routed(8080, 9090)]);
    await untilWaiting(node, /^waiting for the task to listen on port 8080 of its route$/);
    listen(node, [8080]);
    await untilWaiting(node, /port 9090 of its route$/);
    assert.equal(codeOf(node), 'not-listening');
    assert.equal(node.stateOf('a'), STARTING);
    listen(node, [8080, 9090]);
    await node.until('running', () => node.stateOf('a') === RUNNING);
    assert.equal(errorOf(node), '');
  }));

test('routes: the task listens at once → no error is reported', () =>
  onNode(async (node) => {
    listen(node, [8080]);
    await node.complete([routed(8080)]);
    await node.until('reported', () => node.reports.at(-1)?.status.state === RUNNING);
    assert.ok(node.reports.every(({ status }) => status.err === ''));
  }));

test('routes: the task listens on loopback → the status says so', () =>
  onNode(async (node) => {
    listen(node, [8080], loopback);
    await node.complete([routed(8080)]);
    await untilWaiting(node, /listens only on 127\.0\.0\.1:8080; make it listen on 0\.0\.0\.0/);
    assert.equal(codeOf(node), 'listens-elsewhere');
    assert.equal(node.stateOf('a'), STARTING);
  }));

test('routes: the task listens on its hostname → RUNNING if the node passes connections on', async () => {
  const networks = [{ networkId: 'n', networkName: 'n', addresses: ['10.0.1.5'] }];
  // Java binds an IPv4 address with a socket of IPv6.
  for (const address of ['0501000A', '0000000000000000FFFF00000501000A']) {
    await onNode(async (node) => {
      listen(node, [8080], address);
      await node.complete([routed(8080)]);
      await untilWaiting(node, /make it listen on 0\.0\.0\.0/);
      for (const [id, attachment] of node.network.attached) {
        const networking = { ...attachment.networking, networks };
        node.network.attached.set(id, { ...attachment, networking, servesHostname: true });
      }
      await node.until('running', () => node.stateOf('a') === RUNNING);
    });
  }
});

test('routes: a user corrects the port or removes the route → the same container is RUNNING', async () => {
  for (const corrected of [routed(3000), routed()]) {
    await onNode(async (node) => {
      listen(node, [3000]);
      await node.complete([routed(80)]);
      await untilWaiting(node, /it listens on 3000; .* name it in the route, as in HOST:3000/);
      assert.equal(codeOf(node), 'listens-elsewhere');
      await node.change([corrected], []);
      await node.until('running', () => node.stateOf('a') === RUNNING);
      assert.deepEqual([...node.runtime.starts.values()], [1]);
    });
  }
});

test('routes: the task opens a published port first → that is suggested only after a long wait', () =>
  onNode(async (node) => {
    listen(node, [2222]);
    const endpoint = Endpoint.create({ ports: [PortConfig.create({ targetPort: 2222 })] });
    await node.complete([{ ...routed(3000), endpoint }]);
    await untilWaiting(node, /port 3000 of its route$/);
    assert.equal(codeOf(node), 'not-listening');
    await node.clock.advanceAsync(publishedFirstMs);
    await untilWaiting(node, /it listens on 2222/);
  }));

test('routes: a task that never listens is retired → it stops', () =>
  onNode(async (node) => {
    await node.complete([routed(8080)]);
    await untilWaiting(node, /port 8080/);
    await node.change([{ ...routed(8080), desiredState: SHUTDOWN }], []);
    await node.until('stopped', () => node.stateOf('a') === SHUTDOWN);
  }));

test('routes: the container starts again after a reboot → no requests until it listens', () =>
  onNode(async (node) => {
    listen(node, [8080]);
    await node.complete([routed(8080)]);
    await node.until('running', () => node.stateOf('a') === RUNNING);
    await node.change([routed(8080)], []);
    listen(node, []);
    await node.reboot();
    await untilWaiting(node, /port 8080/);
    assert.ok(node.unhealthy.has('a'));
    listen(node, [8080]);
    await node.until('healthy', () => !node.unhealthy.has('a'));
    assert.equal(errorOf(node), '');
  }));

test('routes: a probation → RUNNING only after it, and no second one after a reboot', () =>
  onNode(async (node) => {
    const probationMs = 5_000;
    const task = { ...routed(8080), probation: durationOfMs(probationMs) };
    listen(node, [8080]);
    const startMs = node.clock.monotonic();
    await node.complete([task]);
    await node.until('running', () => node.stateOf('a') === RUNNING);
    assert.ok(node.clock.monotonic() - startMs >= probationMs);
    await node.change([task], []);
    listen(node, []);
    await node.reboot();
    await untilWaiting(node, /port 8080/);
    const againMs = node.clock.monotonic();
    listen(node, [8080]);
    await node.until('healthy', () => !node.unhealthy.has('a'));
    assert.ok(node.clock.monotonic() - againMs < probationMs);
  }));
