/** A task behind a route reports its listeners, and is ready only when it listens like earlier ones. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Task, TaskState } from '#proto/gen/swarm';
import { type Node, onNode, taskOf } from './testing/node.ts';

const { RUNNING, SHUTDOWN, STARTING } = TaskState;

function upstream(...awaitedListeners: string[]): Task {
  return { ...taskOf('a'), upstream: { awaitedListeners } };
}

const socket = (port: number, state = '0A', address = '00000000', peer = '00000000'): string =>
  `0: ${address}:${port.toString(16)} ${peer}:0000 ${state} 0:0`;

function show(node: Node, ...sockets: readonly string[]): void {
  node.tcpTable = ['header', ...sockets].join('\n');
}

const statusOf = (node: Node) => node.worker.tasks()[0]?.status;
const listenersOf = (node: Node) => statusOf(node)?.container?.listeners?.names;
const untilRunning = (node: Node) => node.until('running', () => node.stateOf('a') === RUNNING);

test('upstream: a running task is marked → it reports the ports that others can reach', () =>
  onNode(async (node) => {
    show(node, socket(8000), socket(6060, '0A', '0100007F'), socket(41_234));
    await node.complete([taskOf('a')]);
    await untilRunning(node);
    assert.equal(listenersOf(node), undefined);
    await node.complete([upstream()]);
    await node.until('a report', () => listenersOf(node) !== undefined);
    assert.deepEqual(listenersOf(node), ['8000']);
    show(node, socket(9000));
    await node.until('another port', () => listenersOf(node)?.join() === '8000,9000');
  }));

test('upstream: connections come and go → it reports the clients of its ports, except itself', () =>
  onNode(async (node) => {
    const clients = () => statusOf(node)?.container?.listeners?.clients.join();
    const from = (peer: string, port: number, state = '01') => socket(port, state, undefined, peer);
    show(
      node,
      socket(8000),
      from('0100007F', 8000),
      from('0200000A', 40_000),
      from('0300000A', 8000),
    );
    await node.complete([upstream()]);
    await node.until('an open connection', () => clients() === '10.0.0.3');
    show(node, socket(8000), from('0000000000000000FFFF00000400000A', 8000, '06'));
    await node.until('a closed connection', () => clients() === '10.0.0.3,10.0.0.4');
  }));

test('upstream: the task listens late → STARTING with the reason, until all ports are open', () =>
  onNode(async (node) => {
    await node.complete([upstream('4369', '5672')]);
    const reason = /^waiting for the task to listen on port (\d+), as earlier tasks did$/;
    const awaited = (): string | undefined => reason.exec(statusOf(node)?.err ?? '')?.[1];
    await node.until('the first port', () => awaited() === '4369');
    show(node, socket(4369));
    await node.until('the second port', () => awaited() === '5672');
    assert.equal(node.stateOf('a'), STARTING);
    show(node, socket(4369), socket(5672));
    await untilRunning(node);
  }));

test('upstream: the new program has another port, or none → it runs in the end, and reports that', async () => {
  for (const ports of [[9000], []]) {
    await onNode(async (node) => {
      show(node, ...ports.map((port) => socket(port)));
      await node.complete([upstream('8000')]);
      await node.until('starting', () => node.stateOf('a') === STARTING);
      for (let second = 0; second < 310; second += 10) await node.clock.advanceAsync(10_000);
      await node.until('a report', () => listenersOf(node) !== undefined);
      assert.deepEqual([node.stateOf('a'), listenersOf(node)], [RUNNING, ports.map(String)]);
    });
  }
});

test('upstream: a stop while a client is connected → it waits only if another task serves', async () => {
  for (const hasOthers of [true, false]) {
    await onNode(async (node) => {
      node.network.hasOtherBackends = () => hasOthers;
      show(node, socket(8000), socket(8000, '01'), socket(40_000, '01'));
      await node.complete([upstream('8000')]);
      await untilRunning(node);
      await node.complete([{ ...upstream('8000'), desiredState: SHUTDOWN }]);
      const startMs = node.clock.now();
      node.clock.schedule(2_000, () => show(node, socket(8000), socket(40_000, '01')));
      await node.until('stopped', () => node.stateOf('a') === SHUTDOWN);
      const waitedMs = node.clock.now() - startMs;
      assert.deepEqual([waitedMs >= 2_000, waitedMs < 5_000], [hasOthers, true]);
    });
  }
});
