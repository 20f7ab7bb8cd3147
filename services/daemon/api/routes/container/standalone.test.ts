import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { plainRecord } from '#machine/containers/standalone/testing/records';
import { plainImageConfig } from '#machine/runtime/testing/defaults';
import { Harness, type Loose } from '../../testing/harness.ts';
import { busybox, makeContainer, makeImage } from '../../testing/objects.ts';
import { filters } from '../../testing/reading.ts';

const tasks = 'b'.repeat(64);

import { FakeStandalone, standaloneId as mine } from '../../testing/fake-standalone.ts';

describe('standalone containers', () => {
  let harness: Harness;
  let standalone: FakeStandalone;
  before(async () => {
    standalone = new FakeStandalone();
    harness = await Harness.start(new FakeClock(), 'worker', undefined, standalone);
  });
  after(() => harness.stop());
  beforeEach(() => {
    const { backend } = harness;
    standalone.calls.length = 0;
    standalone.isChanged = true;
    standalone.refusal = undefined;
    const labels = { 'com.docker.swarm.service.name': 'web' };
    const exit = { code: 1, exitedAt: '2025-12-31T01:00:00Z', oomKilled: false };
    backend.runtime.containerFacts = [
      makeContainer(mine, 'debug', { state: 'exited', exit, createdAt: '2025-12-31T00:00:00Z' }),
      makeContainer(tasks, 'web.1.t1', { labels }),
    ];
    const record = plainRecord({ id: mine, hasStarted: true, restarts: 2, error: 'no manager' });
    standalone.records.set(mine, record);
    backend.agentStatuses.set(mine, { health: undefined, network: undefined, standalone: record });
  });

  const call = async (method: string, path: string, body?: unknown) => {
    const { status, text } = await harness.call(method, path, body === undefined ? {} : { body });
    return `${status} ${text.trim()}`;
  };

  test('create for a takeover → with the ids of the original; other texts are refused', async () => {
    const original = { id: mine, imageId: `sha256:${tasks}` };
    const take = (id: string) =>
      call('POST', `/shoal/v1/takeover/containers?id=${id}&image=${original.imageId}`, {
        Image: 'a',
      });
    assert.match(await take(mine), /^201 /);
    assert.deepEqual(standalone.created?.original, original);
    assert.match(await take('short'), /^400 .*want 64 hexadecimal digits/);
  });

  test('create → the id; errors of the node are passed on', async () => {
    const body = { Image: 'busybox', Cmd: ['true'], HostConfig: { NetworkMode: 'net' } };
    const made = await call('POST', '/containers/create?name=debug', body);
    assert.equal(made, `201 {"Id":"${mine}","Warnings":[]}`);
    assert.deepEqual([standalone.created?.name, standalone.created?.args], ['debug', ['true']]);
    standalone.refusal = new ShoalError('not_found', 'No such image: busybox');
    const absent = await call('POST', '/containers/create', body);
    assert.equal(absent, '404 {"message":"No such image: busybox"}');
    assert.match(
      await call('POST', '/containers/create', { Image: 'a', Shell: ['x'] }),
      /^501 .*Shell/,
    );
    assert.match(await call('POST', '/containers/create', { Image: 1 }), /^400 .*Image/);
  });

  test("create with a mount of Docker's log files → created, with a warning", async () => {
    const body = { Image: 'busybox', HostConfig: { Binds: ['/var/lib/docker/containers:/logs'] } };
    assert.match(await call('POST', '/containers/create', body), /^201 .*keeps no logs/);
  });

  test('create with a memory limit that the kernel cannot enforce → created, with a warning', async () => {
    const { runtime } = harness.backend;
    const { features } = runtime;
    runtime.features = { ...features, controllers: new Set() };
    try {
      const body = { Image: 'busybox', HostConfig: { Memory: 64 * 1024 * 1024 } };
      const made = await call('POST', '/containers/create', body);
      assert.match(made, /^201 .*"Warnings":\["the memory limit is ignored/);
    } finally {
      runtime.features = features;
    }
  });

  test('create for another platform than the local image’s → 404, so that the client pulls', async () => {
    const config = {
      ...plainImageConfig,
      platform: { os: 'linux', architecture: 'amd64', variant: '' },
    };
    harness.backend.runtime.imageFacts = [makeImage(busybox, 'a', { config })];
    const create = (platform: string): Promise<string> =>
      call('POST', `/containers/create?platform=${platform}`, { Image: 'busybox' });
    assert.match(
      await create('linux/arm64'),
      /^404 .*it is for linux\/amd64, not for linux\/arm64/,
    );
    assert.deepEqual(standalone.calls, []);
    assert.match(await create('linux/amd64'), /^201/);
  });

  test('start, stop, restart, kill, wait, remove → passed on to the node; nothing to do → 304', async () => {
    assert.match(await call('POST', '/containers/debug/start'), /^204/);
    assert.match(await call('POST', '/containers/debug/stop?t=3'), /^204/);
    assert.match(await call('POST', '/containers/debug/restart'), /^204/);
    assert.equal(
      await call('POST', '/containers/debug/wait?condition=removed'),
      '200 {"StatusCode":7}',
    );
    assert.match(await call('DELETE', '/containers/debug?force=1&v=1'), /^204/);
    assert.match(await call('POST', '/networks/net/connect', { Container: 'debug' }), /^200/);
    assert.deepEqual(standalone.calls, [
      'start',
      'stop 3000',
      'restart undefined',
      'wait removed',
      'remove a true true',
      'connect net',
    ]);
    standalone.isChanged = false;
    assert.match(await call('POST', '/containers/debug/start'), /^304/);
    assert.match(await call('POST', '/containers/debug/stop'), /^304/);
  });

  test('disconnect from bridge and connect again, with the old address → passed on to the node', async () => {
    const { Id } = await harness.get('/networks/bridge');
    const EndpointConfig = {
      MacAddress: '02:67:ac:11:00:02',
      IPAddress: '172.17.0.2',
      NetworkID: Id,
    };
    const off = await call('POST', `/networks/${Id}/disconnect`, {
      Container: 'debug',
      Force: true,
    });
    assert.match(off, /^200/);
    const on = await call('POST', '/networks/bridge/connect', {
      Container: 'debug',
      EndpointConfig,
    });
    assert.match(on, /^200/);
    assert.deepEqual(standalone.calls, ['disconnect bridge', 'connect bridge']);
  });

  test('update → passed on to the node; container of a task → refused with the right command', async () => {
    const updated = await call('POST', '/containers/debug/update', { PidsLimit: 20 });
    assert.equal(updated, '200 {"Warnings":[]}');
    assert.equal(standalone.resources.pids, 20);
    assert.match(
      await call('POST', '/containers/web.1.t1/update', { PidsLimit: 20 }),
      /^501 .*belongs to service web: .*docker service update --limit-memory/,
    );
    const Memory = 64 * 1024 * 1024;
    await call('POST', '/containers/debug/update', { Memory, MemorySwap: Memory });
    assert.match(
      await call('POST', '/containers/debug/update', { Memory: 2 * Memory }),
      /^409 .*update the memoryswap at the same time/,
    );
  });

  test('start, remove: container of an unknown task → refused with the reason', async () => {
    for (const [method, path] of [
      ['POST', '/containers/web.1.t1/start'],
      ['DELETE', '/containers/web.1.t1?force=1'],
    ] as const) {
      const answer = await call(method, path);
      assert.match(answer, /^501 .*web\.1\.t1 belongs to service web, but this node does not know/);
    }
    assert.deepEqual(standalone.calls, []);
  });

  test('prune → removes stopped standalone containers only, and returns the freed space', async () => {
    harness.backend.runtime.container(mine).writtenBytes = 5;
    assert.equal(
      await call('POST', '/containers/prune'),
      `200 {"ContainersDeleted":["${mine}"],"SpaceReclaimed":5}`,
    );
    const young = `/containers/prune?${filters({ until: ['2025-01-01T00:00:00Z'] })}`;
    assert.equal(await call('POST', young), '200 {"ContainersDeleted":null,"SpaceReclaimed":0}');
    assert.deepEqual(standalone.calls, ['remove a false false']);
    for (const code of ['not_found', 'already_exists'] as const) {
      standalone.refusal = new ShoalError(code, 'gone, or started, since the list');
      const answer = await call('POST', '/containers/prune');
      assert.equal(answer, '200 {"ContainersDeleted":null,"SpaceReclaimed":0}');
    }
  });

  test('inspect and list: waits for a restart → its policy, its error and state restarting', async () => {
    const record = plainRecord({
      ...standalone.records.get(mine),
      phase: 'up',
      restart: { name: 'on-failure', retriesMax: 5 },
    });
    harness.backend.agentStatuses.set(mine, {
      health: undefined,
      network: undefined,
      standalone: record,
    });
    const shown: Loose = await harness.get('/containers/debug/json');
    assert.equal(shown.State.Status, 'restarting');
    assert.equal(shown.State.Error, 'no manager');
    assert.equal(shown.RestartCount, 2);
    assert.deepEqual(shown.HostConfig.RestartPolicy, { Name: 'on-failure', MaximumRetryCount: 5 });
    assert.deepEqual(Object.keys(shown.NetworkSettings.Networks), ['bridge']);
    const [first]: Loose = await harness.get(`/containers/json?${filters({ name: ['debug'] })}`);
    assert.match(first.Status, /^Restarting \(1\)/);
  });

  test('logs: log driver none → refused', async () => {
    const LogConfig = { Type: 'none', Config: {} };
    const shown = { config: {}, hostConfig: { LogConfig } };
    const record = plainRecord({ id: mine, shown });
    harness.backend.agentStatuses.set(mine, {
      health: undefined,
      network: undefined,
      standalone: record,
    });
    const answer = await call('GET', '/containers/debug/logs?stdout=1');
    assert.match(answer, /^501 .*debug keeps no log: its log driver is \\"none\\"/);
  });

  test('removed → an event', async () => {
    const nowS = harness.clock.now() / 1000;
    for (const listener of standalone.listeners) listener(makeContainer(mine, 'debug'));
    // The event has been emitted when the next request is answered.
    await harness.get('/containers/json');
    const events = await harness.call('GET', `/events?since=${nowS}&until=${nowS}`);
    assert.match(events.text, /"Action":"destroy"/);
  });
});
