import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { LocalLink } from '#lib/rpc/testing/local-link';
import { nextTurn } from '#lib/slices';
import { FakeClock } from '#lib/testing/fake-clock';
import { AgentService } from '#proto/gen/shoal';
import { Harness } from '#services/daemon/api/testing/harness';
import { managerId, workerId } from '#services/daemon/api/testing/objects';
import { Client } from '#services/shared/client/client';
import { inventory } from '#services/takeover/import/testing/docker-swarm';
import { remoteSteps } from '#services/takeover/remote-steps';
import { blocks } from './findings.ts';
import { readDeadlineMs, StepServer, turnDeadlineMs } from './step-server.ts';
import type { Inventory, InventoryJson, NodeSteps } from './steps.ts';

const none = { containers: [] };
const nobodyRuns = { docker: [], shoal: [] };
const members = { serviceIds: [], containerIds: [] };

function serverOf(open: () => Partial<NodeSteps>, clock = new FakeClock()): StepServer {
  return new StepServer({ clock, log: nullLogger, open: async () => open() as NodeSteps });
}

describe('steps through the API', () => {
  let harness: Harness;
  let client: Client;
  let steps: Partial<NodeSteps> | undefined;
  const nodes: string[] = [];

  before(async () => {
    harness = await Harness.start();
    client = new Client(`unix://${harness.socketPath}`);
    const serverOn = (node: string): StepServer =>
      serverOf(() => {
        nodes.push(node);
        if (steps === undefined) throw new ShoalError('failed_precondition', 'no takeover here');
        return steps;
      });
    const [here, there] = [serverOn('here'), serverOn('there')];
    Object.assign(harness.backend, {
      takeoverSteps: {
        runTakeoverStep: (call: never) => here.run(call, new AbortController().signal),
      },
    });
    const peer = { role: 'manager', nodeId: managerId, organization: '', address: '' } as const;
    const agent = new LocalLink(peer, harness.clock).client(AgentService, {
      runTakeoverStep: (call, { signal }) => there.run(call, signal),
    });
    harness.backend.agents.set(workerId, agent);
  });
  beforeEach(() => nodes.splice(0));
  after(() => harness.stop());

  test('on this node and on another → request, progress and a long result arrive', async () => {
    const notes = Array.from({ length: 30_000 }, (_, index) => `nöte ${index}`);
    steps = {
      prepare: async ({ images }, progress) => {
        images.forEach(progress);
        return [];
      },
      retire: async () => notes,
    };
    for (const nodeId of ['', managerId, workerId]) {
      const lines: string[] = [];
      const remote = remoteSteps(client, nodeId);
      const images = ['a', 'b'];
      assert.deepEqual(await remote.prepare({ images }, (line) => lines.push(line)), []);
      assert.deepEqual(lines, images);
    }
    assert.deepEqual(nodes, ['here', 'here', 'there']);
    assert.deepEqual(await remoteSteps(client, workerId).retire({}, assert.fail), notes);
  });

  test('a step fails, its node is down or has no takeover → the reason arrives', async () => {
    steps = { parkContainers: () => Promise.reject(new Error('Docker says no')) };
    const park = (nodeId: string): Promise<void> =>
      remoteSteps(client, nodeId).parkContainers(none);
    await assert.rejects(park(workerId), { message: 'Docker says no', status: 500 });
    await assert.rejects(park('w9'), { message: 'node w9 is down', status: 503 });
    steps = undefined;
    await assert.rejects(park(workerId), { message: 'no takeover here', status: 400 });
  });

  test('the findings of an inventory → travel as JSON, and arrive whole', async () => {
    const findings = [blocks({ kind: 'volume', name: 'v' }, 'p', 'r')];
    steps = { inventory: async () => inventory(workerId, { findings }) };
    const { result } = await client.post<{ result: InventoryJson }>(
      '/shoal/v1/takeover/steps/inventory',
      { query: { node: workerId }, body: {} },
    );
    assert.deepEqual(result.findings, [
      { severity: 'blocks', kind: 'volume', name: 'v', problem: 'p', remedy: 'r' },
    ]);
    assert.deepEqual((await remoteSteps(client, workerId).inventory()).findings, findings);
  });

  test('an inventory that names another node, or none → refused', async () => {
    const ask = (nodeId: string): Promise<Inventory> => {
      steps = { inventory: async () => inventory(nodeId, {}) };
      return remoteSteps(client, workerId).inventory();
    };
    assert.deepEqual(await ask(workerId), inventory(workerId, {}));
    for (const other of [managerId, '']) await assert.rejects(ask(other), /is no longer node/);
  });

  test('a malformed request → refused before the node is touched', async () => {
    const cases: readonly (readonly [string, unknown, RegExp])[] = [
      ['constructor', {}, /no takeover step "constructor"/],
      ['running', { serviceIds: [] }, /containerIds.*want a list/],
      ['running', { ...members, containerIds: ['../x'] }, /containerIds\[0\].*full id/],
      ['examine', { ...none, ports: [], volumes: ['../etc'] }, /volumes\[0\].*name of a volume/],
      ['parkContainers', { containers: [{ id: 7 }] }, /containers\[0\]\.id/],
      ['takePort', { port: 0 }, /want a port from 1 to 65535/],
      ['prepare', { images: ['x'.repeat(1_000_001)] }, /1000000 are allowed/],
      ['prepare', [], /object/],
    ];
    for (const [step, body, reason] of cases) {
      await assert.rejects(client.post(`/shoal/v1/takeover/steps/${step}`, { body }), reason);
    }
    assert.deepEqual(nodes, []);
  });
});

describe('turns of steps', () => {
  function start(server: StepServer, step: string, request: object) {
    const caller = new AbortController();
    const call = { step, request: Buffer.from(JSON.stringify(request)) };
    const read = async (): Promise<string> => {
      for await (const _ of server.run(call, caller.signal));
      return 'done';
    };
    return { kill: () => caller.abort(new Error('killed')), outcome: read().catch(String) };
  }

  test('a caller dies → its step keeps its turn, and one that only waited never begins', async () => {
    const done: string[] = [];
    const resumed = Promise.withResolvers<void>();
    const note = (name: string) => async (): Promise<void> => void done.push(name);
    const server = serverOf(() => ({
      resumeContainers: () => resumed.promise.then(note('resume')),
      removeContainers: note('remove'),
      parkContainers: note('park'),
      prepare: () => note('prepare')().then(() => []),
      running: () => note('running')().then(() => nobodyRuns),
    }));
    const killed = [
      start(server, 'resumeContainers', none),
      start(server, 'removeContainers', none),
    ];
    await nextTurn();
    for (const { kill } of killed) kill();
    const next = [start(server, 'parkContainers', none), start(server, 'running', members)];
    await start(server, 'prepare', { images: [] }).outcome;
    await nextTurn();
    assert.deepEqual(done, ['prepare']);
    resumed.resolve();
    for (const { outcome } of next) assert.equal(await outcome, 'done');
    for (const { outcome } of killed) assert.equal(await outcome, 'Error: killed');
    assert.deepEqual(done, ['prepare', 'resume', 'park', 'running']);
  });

  test('Docker hangs → a question is given up; a change keeps its turn, and the next step says so', async () => {
    const clock = new FakeClock();
    const hang = (): Promise<never> => new Promise(() => {});
    const server = serverOf(() => ({ running: hang, parkContainers: hang }), clock);
    const question = start(server, 'running', members);
    await nextTurn();
    await clock.advance(readDeadlineMs);
    assert.match(await question.outcome, /the step running has not ended/);
    start(server, 'parkContainers', none);
    const next = start(server, 'running', members);
    await nextTurn();
    await clock.advance(turnDeadlineMs);
    assert.match(await next.outcome, /an earlier step of the takeover has not ended/);
  });
});
