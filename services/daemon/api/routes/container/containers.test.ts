import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { FakeClock } from '#lib/testing/fake-clock';
import { plainImageConfig } from '#machine/runtime/testing/defaults';
import { Duration } from '#proto/gen/google';
import { ContainerSpec, Mount, MountType, Task, TaskSpec } from '#proto/gen/swarm';
import { Harness, type Loose } from '../../testing/harness.ts';
import { busybox, fillRuntime, makeContainer, makeImage } from '../../testing/objects.ts';
import { chunk, filters, runPending } from '../../testing/reading.ts';

let harness: Harness;
before(async () => {
  harness = await Harness.start(new FakeClock(), 'worker');
});
after(() => harness.stop());

describe('containers', () => {
  beforeEach(() => {
    fillRuntime(harness.backend.runtime);
  });

  async function names(query: string): Promise<string[]> {
    const list = await harness.get(`/containers/json?${query}`);
    return list.map((container: Loose) => container.Names[0]);
  }

  test('list: → running containers; all, filters and limit → those, newest first', async () => {
    assert.deepEqual(await names(''), ['/web.1.t1', '/db.1.t3']);
    assert.deepEqual(await names('all=1'), ['/web.1.t1', '/db.1.t3', '/web.2.t2']);
    assert.deepEqual(await names('limit=1'), ['/web.1.t1']);
    assert.deepEqual(await names(filters({ name: ['^web'] })), ['/web.1.t1']);
    assert.deepEqual(await names(filters({ name: ['^/db'] })), ['/db.1.t3']);
    assert.deepEqual(await names(filters({ status: ['exited'] })), ['/web.2.t2']);
    assert.deepEqual(await names(filters({ exited: ['3'] })), ['/web.2.t2']);
    assert.deepEqual(await names(filters({ label: ['tier=back'] })), ['/db.1.t3']);
    assert.deepEqual(await names(filters({ 'is-task': ['true'] })), []);
    assert.deepEqual(await names(filters({ ancestor: ['busybox'], id: ['def'] })), ['/db.1.t3']);
    const wrong = await harness.call('GET', `/containers/json?${filters({ name: ['('] })}`);
    assert.equal(wrong.status, 400);
  });

  test('list: by network, ports, volume and age → matching containers; invalid values → 400', async () => {
    const id = 'abc1'.padEnd(64, '0');
    const [first, ...others] = harness.backend.runtime.containerFacts;
    const info = must(first, 'there are containers');
    const mount = { type: 'bind', source: '/v/data/_data', target: '/data', options: [] } as const;
    const request = { ...info.request, mounts: [{ ...mount, volume: 'data' }] };
    const createdAt = '2025-12-31T23:56:00Z';
    harness.backend.runtime.containerFacts = [{ ...info, request, createdAt }, ...others];
    const ports = [{ protocol: 'tcp', publishedPort: 8080, targetPort: 80 }] as const;
    const own = { kind: 'own', address: '172.17.0.2', gateway: '169.254.1.1' } as const;
    const network = { ...own, overlays: [], ports };
    harness.backend.agentStatuses.set(id, { health: undefined, network });
    const { Id } = await harness.get('/networks/bridge');
    try {
      const web: readonly Loose[] = [
        { network: ['bridge'] },
        { network: [Id.slice(0, 12)] },
        { volume: ['data'] },
        { volume: ['/data'] },
        { publish: ['8080'] },
        { publish: ['8000-8090/tcp'] },
        { expose: ['80'] },
        { since: ['db.1.t3'] },
      ];
      for (const wanted of web) {
        assert.deepEqual(await names(filters(wanted)), ['/web.1.t1'], JSON.stringify(wanted));
      }
      const none = [{ network: ['host'] }, { publish: ['80'] }, { publish: ['8080/udp'] }];
      for (const wanted of none) assert.deepEqual(await names(filters(wanted)), []);
      assert.deepEqual(await names(filters({ before: ['web.1.t1'] })), ['/db.1.t3']);
      const statusOf = async (wanted: Loose): Promise<number> =>
        (await harness.call('GET', `/containers/json?${filters(wanted)}`)).status;
      assert.equal(await statusOf({ since: ['missing'] }), 404);
      for (const wrong of [
        { status: ['x'] },
        { health: ['x'] },
        { publish: ['x'] },
        { exited: ['x'] },
      ]) {
        assert.equal(await statusOf(wrong), 400, JSON.stringify(wrong));
      }
      const volumes = async (dangling: string): Promise<string[]> => {
        const { Volumes } = await harness.get(`/volumes?${filters({ dangling: [dangling] })}`);
        return Volumes.map(({ Name }: Loose) => Name);
      };
      harness.backend.volumeFacts = ['data', 'other'].map((name) => {
        return { name, driver: 'local', mountpoint: '/', createdAt: '', labels: {}, options: {} };
      });
      assert.deepEqual([await volumes('true'), await volumes('false')], [['other'], ['data']]);
    } finally {
      harness.backend.agentStatuses.clear();
    }
  });

  test('inspect: by id, name, prefix → found; unknown and ambiguous → 404, 400', async () => {
    for (const wanted of ['abc1'.padEnd(64, '0'), 'web.1.t1', '%2Fweb.1.t1', 'abc1']) {
      const container = await harness.get(`/containers/${wanted}/json`);
      assert.equal(container.Name, '/web.1.t1');
      assert.equal(container.State.Running, true);
      assert.equal(container.Image, `sha256:${'b'.repeat(64)}`);
    }
    const missing = await harness.call('GET', '/containers/nope/json');
    assert.deepEqual(
      [missing.status, missing.value],
      [404, { message: 'No such container: nope' }],
    );
    assert.equal((await harness.call('GET', '/containers/abc/json')).status, 400);
  });

  test('list and inspect: → health, ports and address from the agent', async () => {
    const id = 'abc1'.padEnd(64, '0');
    const probe = { startedAt: 'a', endedAt: 'b', code: 1, output: 'no' };
    harness.backend.agentStatuses.set(id, {
      health: { status: 'starting', failures: 2, probes: [probe] },
      network: {
        kind: 'own',
        address: '10.240.0.2',
        address6: 'fd73:686f:616c::af0:2',
        overlays: [],
        gateway: '169.254.1.1',
        ports: [
          { protocol: 'tcp', publishedPort: 8080, targetPort: 80 },
          { protocol: 'tcp', publishedPort: 8081, targetPort: 81, hostIp: '192.0.2.9' },
        ],
      },
    });
    try {
      const [listed] = await harness.get(`/containers/json?${filters({ id: ['abc1'] })}`);
      assert.match(listed.Status, / \(health: starting\)$/);
      assert.deepEqual(listed.Ports, [
        { IP: '0.0.0.0', PrivatePort: 80, PublicPort: 8080, Type: 'tcp' },
        { IP: '::', PrivatePort: 80, PublicPort: 8080, Type: 'tcp' },
        { IP: '192.0.2.9', PrivatePort: 81, PublicPort: 8081, Type: 'tcp' },
      ]);
      const inspected = await harness.get('/containers/abc1/json');
      assert.deepEqual(inspected.State.Health, {
        Status: 'starting',
        FailingStreak: 2,
        Log: [{ Start: 'a', End: 'b', ExitCode: 1, Output: 'no' }],
      });
      const { Ports, Networks } = inspected.NetworkSettings;
      assert.deepEqual(Ports, {
        '80/tcp': [
          { HostIp: '0.0.0.0', HostPort: '8080' },
          { HostIp: '::', HostPort: '8080' },
        ],
        '81/tcp': [{ HostIp: '192.0.2.9', HostPort: '8081' }],
      });
      assert.equal(Networks.bridge.GlobalIPv6Address, 'fd73:686f:616c::af0:2');
      assert.deepEqual(Object.keys(Networks), ['bridge']);
      assert.equal(Networks.bridge.Gateway, '169.254.1.1');
      assert.equal(Networks.bridge.IPAddress, '10.240.0.2');
      assert.equal(Networks.bridge.NetworkID, (await harness.get('/networks/bridge')).Id);
      assert.deepEqual(await names(filters({ health: ['starting'] })), ['/web.1.t1']);
      assert.deepEqual(await names(filters({ health: ['none'] })), ['/db.1.t3']);
      const other = await harness.get('/containers/def3/json');
      assert.equal('Health' in other.State, false);
      assert.deepEqual(other.NetworkSettings.Networks, {});
    } finally {
      harness.backend.agentStatuses.clear();
    }
  });

  test('container of a service: its image sets variables and exposes ports → shown as the container’s', async () => {
    const { backend } = harness;
    const exposedPorts = ['80/tcp', '443/tcp'];
    const config = { ...plainImageConfig, env: ['A=image', 'B=2'], exposedPorts };
    backend.runtime.imageFacts = [makeImage(busybox, 'a', { config })];
    const ports = [{ protocol: 'tcp', publishedPort: 8080, targetPort: 80 }] as const;
    const place = { address: '10.240.0.2', gateway: '169.254.1.1', overlays: [], ports };
    const id = 'abc1'.padEnd(64, '0');
    try {
      backend.agentStatuses.set(id, { health: undefined, network: { ...place, kind: 'own' } });
      const [listed] = await harness.get(`/containers/json?${filters({ expose: ['443'] })}`);
      assert.equal(listed?.Names[0], '/web.1.t1');
      assert.deepEqual(listed.Ports, [
        { IP: '0.0.0.0', PrivatePort: 80, PublicPort: 8080, Type: 'tcp' },
        { PrivatePort: 443, Type: 'tcp' },
      ]);
      const { Config, NetworkSettings } = await harness.get(`/containers/${id}/json`);
      assert.deepEqual(Config.Env, ['A=1', 'B=2']);
      assert.deepEqual(Object.keys(Config.ExposedPorts), exposedPorts);
      assert.deepEqual(NetworkSettings.Ports, {
        '443/tcp': null,
        '80/tcp': [{ HostIp: '0.0.0.0', HostPort: '8080' }],
      });
      // On the host network no port is exposed, as in Docker.
      backend.agentStatuses.set(id, {
        health: undefined,
        network: { ...place, kind: 'host', ports: [] },
      });
      const [onHost] = await harness.get(`/containers/json?${filters({ id: [id] })}`);
      assert.deepEqual(onHost.Ports, []);
    } finally {
      backend.agentStatuses.clear();
    }
  });

  test('networks: → overlays by name, or else bridge, host or none', async () => {
    const id = 'abc1'.padEnd(64, '0');
    const overlay = (name: string, ...addresses: readonly string[]) => ({
      networkId: `id-${name}`,
      networkName: name,
      addresses,
    });
    const place = {
      kind: 'own',
      address: '10.240.0.2',
      gateway: '169.254.1.1',
      ports: [],
    } as const;
    const cases = [
      [[overlay('front', '10.0.1.3'), overlay('back', '10.0.2.4', 'fd00::4')], 'own', 'default'],
      [[], 'host', 'host'],
      [[], 'none', 'none'],
    ] as const;
    try {
      for (const [overlays, kind, mode] of cases) {
        const network = { ...place, kind, overlays };
        harness.backend.agentStatuses.set(id, { health: undefined, network });
        const [listed] = await harness.get(`/containers/json?${filters({ id: ['abc1'] })}`);
        const expected = overlays.length > 0 ? ['front', 'back'] : [kind];
        assert.deepEqual(Object.keys(listed.NetworkSettings.Networks), expected);
        assert.equal(listed.HostConfig.NetworkMode, mode);
        if (overlays.length === 0) continue;
        const { back } = listed.NetworkSettings.Networks;
        assert.deepEqual(
          [back.NetworkID, back.IPAddress, back.GlobalIPv6Address, back.MacAddress],
          ['id-back', '10.0.2.4', 'fd00::4', '02:67:0a:00:02:04'],
        );
        assert.deepEqual([back.IPPrefixLen, back.Gateway, back.IPv6Gateway], [32, '', '']);
      }
      const lan = {
        parent: 'eth0',
        mode: 'bridge',
        mtuBytes: undefined,
        addresses: ['fd00::4/64', '10.0.2.4/24'],
        gateways: ['10.0.2.1', 'fd00::1'],
      };
      const overlays = [{ ...overlay('lan', 'fd00::4', '10.0.2.4'), lan }];
      harness.backend.agentStatuses.set(id, { health: undefined, network: { ...place, overlays } });
      const [listed] = await harness.get(`/containers/json?${filters({ id: ['abc1'] })}`);
      const shown = listed.NetworkSettings.Networks.lan;
      assert.deepEqual(
        [shown.IPAddress, shown.IPPrefixLen, shown.Gateway, shown.MacAddress],
        ['10.0.2.4', 24, '10.0.2.1', '02:67:0a:00:02:04'],
      );
      assert.deepEqual(
        [shown.GlobalIPv6Address, shown.GlobalIPv6PrefixLen, shown.IPv6Gateway],
        ['fd00::4', 64, 'fd00::1'],
      );
    } finally {
      harness.backend.agentStatuses.clear();
    }
  });

  test('size: requested → bytes written by the container, and the same plus its image', async () => {
    const { runtime } = harness.backend;
    const id = 'abc1'.padEnd(64, '0');
    runtime.container(id).writtenBytes = 1_000;
    const sizeOf = ({ SizeRw, SizeRootFs }: Loose) => [SizeRw, SizeRootFs];
    const query = filters({ id: [id] });
    for (const [path, expected] of [
      ['size=1', [1_000, 4_301_000]],
      ['size=0', [undefined, undefined]],
    ] as const) {
      const [listed] = await harness.get(`/containers/json?${query}&${path}`);
      assert.deepEqual(sizeOf(listed), expected);
      assert.deepEqual(sizeOf(await harness.get(`/containers/${id}/json?${path}`)), expected);
    }
  });

  test('kill and stop: running → done; not running → 409, 304', async (t) => {
    const { runtime } = harness.backend;
    const kills = t.mock.method(runtime.containers, 'kill', async () => undefined);
    // The container keeps running, so that it can be stopped several times.
    const exit = { code: 0, exitedAt: '2026-01-01T00:00:00Z', oomKilled: false };
    const stops = t.mock.method(runtime.containers, 'stop', async () => exit);
    const id = 'abc1'.padEnd(64, '0');
    const kill = await harness.call('POST', '/containers/abc1/kill?signal=HUP');
    assert.equal(kill.status, 204);
    assert.equal((await harness.call('POST', '/containers/abc1/stop?t=3')).status, 204);
    assert.equal((await harness.call('POST', '/containers/abc1/stop?t=0')).status, 204);
    // Without a limit, the container may take any time.
    assert.equal((await harness.call('POST', '/containers/abc1/stop?t=-1')).status, 204);
    const calls = [...kills.mock.calls, ...stops.mock.calls].map((call) =>
      call.arguments.join(' '),
    );
    assert.deepEqual(
      calls,
      ['HUP', 3000, 0, Infinity].map((argument) => `${id} ${argument}`),
    );
    const dead = await harness.call('POST', '/containers/abc2/kill');
    assert.equal(dead.status, 409);
    assert.match(dead.text, /is not running/);
    assert.equal((await harness.call('POST', '/containers/abc2/stop')).status, 304);
  });

  test('stop: no time given → the grace period in the current spec of its service', async (t) => {
    const { backend } = harness;
    const stops = t.mock.method(backend.runtime.containers, 'stop');
    const [first, second, ...others] = backend.runtime.containerFacts;
    const [web, db] = [must(first, 'one'), must(others[0] ?? second, 'another')];
    const labels = { 'com.docker.swarm.task.id': 't1' };
    const madeWith = (info: typeof web) => ({ ...info.request, stopGraceMs: 20_000 });
    backend.runtime.containerFacts = [
      { ...web, labels, request: madeWith(web) },
      { ...db, request: madeWith(db) },
    ];
    const stopGracePeriod = Duration.create({ seconds: 45 });
    const container = ContainerSpec.create({ stopGracePeriod });
    backend.assigned = [Task.create({ id: 't1', spec: TaskSpec.create({ container }) })];
    try {
      for (const { id } of [web, db]) await harness.call('POST', `/containers/${id}/stop`);
    } finally {
      backend.assigned = [];
    }
    assert.deepEqual(
      stops.mock.calls.map((call) => call.arguments),
      [
        [web.id, 45_000],
        [db.id, 20_000],
      ],
    );
  });

  test('inspect: the container of a task → the DNS settings, hosts and mounts of its spec', async (t) => {
    const { backend } = harness;
    const info = makeContainer('a1', 'web', { labels: { 'com.docker.swarm.task.id': 't1' } });
    const mounts = [
      { type: 'bind', source: '/v', target: '/db', options: [], volume: 'db1' },
    ] as const;
    backend.runtime.containerFacts = [{ ...info, request: { ...info.request, mounts } }];
    const container = ContainerSpec.create({
      dnsConfig: { nameservers: ['10.0.0.53'], search: ['corp'], options: ['ndots:2'] },
      hosts: ['fd00::1 db sql'],
      mounts: [Mount.create({ type: MountType.VOLUME, source: 'db{{.Task.Slot}}', target: '/db' })],
    });
    backend.assigned = [Task.create({ id: 't1', spec: TaskSpec.create({ container }) })];
    t.after(() => {
      backend.assigned = [];
    });
    const { Dns, DnsSearch, DnsOptions, ExtraHosts, Mounts } = (
      await harness.get('/containers/web/json')
    ).HostConfig;
    assert.deepEqual([Dns, DnsSearch, DnsOptions], [['10.0.0.53'], ['corp'], ['ndots:2']]);
    assert.deepEqual(ExtraHosts, ['db:fd00::1', 'sql:fd00::1']);
    assert.deepEqual(Mounts, [{ Type: 'volume', Source: 'db1', Target: '/db' }]);
  });

  test('wait: running → headers at once, the exit code when it ends', async () => {
    const response = await harness.open('POST', '/containers/abc1/wait?condition=next-exit');
    assert.equal(response.statusCode, 200);
    const body = chunk(response);
    await runPending();
    harness.backend.runtime.end('abc1'.padEnd(64, '0'), 7);
    assert.deepEqual(JSON.parse(await body), { StatusCode: 7 });
    assert.deepEqual(
      (await harness.call('POST', '/containers/abc2/wait')).text,
      '{"StatusCode":3}\n',
    );
    assert.equal((await harness.call('POST', '/containers/abc2/wait?condition=x')).status, 400);
  });

  test('logs: both streams with times → one frame per line', async (t) => {
    const logs = t.mock.method(harness.backend.runtime.containers, 'logs', async function* () {
      yield [
        { stream: 'stdout', timestamp: '2026-01-01T00:00:00.000000001Z', data: Buffer.from('a\n') },
        { stream: 'stderr', timestamp: '2026-01-01T00:00:01Z', data: Buffer.from('b\n') },
      ];
    });
    const query =
      'stdout=1&stderr=1&timestamps=1&tail=5&since=1767225600.5&until=2026-01-02T00:00:00Z';
    const { text, headers } = await harness.call('GET', `/containers/abc1/logs?${query}`);
    assert.equal(headers['content-type'], 'application/vnd.docker.multiplexed-stream');
    const first = '2026-01-01T00:00:00.000000001Z a\n';
    const second = '2026-01-01T00:00:01Z b\n';
    assert.equal(
      text,
      `\x01\0\0\0\0\0\0${String.fromCharCode(first.length)}${first}` +
        `\x02\0\0\0\0\0\0${String.fromCharCode(second.length)}${second}`,
    );
    assert.deepEqual(logs.mock.calls[0]?.arguments[1], {
      stdout: true,
      stderr: true,
      follow: false,
      tail: 5,
      acceptsRuns: true,
      sinceMs: 1_767_225_600_500,
      untilMs: Date.UTC(2026, 0, 2),
    });
  });

  test('logs: details → before each text; the driver keeps no cache → refused', async (t) => {
    const { runtime } = harness.backend;
    runtime.container('abc1'.padEnd(64, '0')).write('stdout', 'a\n');
    t.mock.method(runtime.containers, 'logAttributes', async () => ({ tag: 'a b', label: '1,2' }));
    const { text } = await harness.call('GET', '/containers/abc1/logs?stdout=1&details=1');
    assert.equal(text.slice(8), 'label=1%2C2,tag=a+b a\n');
    const log = { driver: 'syslog', options: { 'cache-disabled': 'true' } };
    const sent = makeContainer('fff2'.padEnd(64, '0'), 'sent');
    runtime.addContainers({ ...sent, request: { ...sent.request, log } });
    const refused = await harness.call('GET', '/containers/sent/logs?stdout=1');
    assert.equal(refused.status, 501);
    assert.match(refused.text, /configured logging driver does not support reading/);
  });

  test('logs: of a terminal → raw; no stream chosen, invalid times → 400', async () => {
    const { runtime } = harness.backend;
    const tty = makeContainer('fff1'.padEnd(64, '0'), 'tty');
    runtime.addContainers({ ...tty, request: { ...tty.request, tty: true } });
    runtime.container(tty.id).write('stdout', 'raw');
    const { text, headers } = await harness.call('GET', '/containers/tty/logs?stdout=1');
    assert.equal(text, 'raw');
    assert.equal(headers['content-type'], 'application/vnd.docker.raw-stream');
    const none = await harness.call('GET', '/containers/tty/logs');
    assert.equal(none.status, 400);
    assert.match(none.text, /you must choose at least one stream/);
    const odd = await harness.call('GET', '/containers/tty/logs?stdout=1&since=yesterday');
    assert.equal(odd.status, 400);
  });
});
