import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { TaskNode } from '#agent/calls/testing/task-node';
import type { EdgeFigures } from '#agent/edge/types';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { nextTurn } from '#lib/slices';
import { FakeClock } from '#lib/testing/fake-clock';
import { newCounters } from '#machine/network/resolver/types';
import type { RaftStatus } from '#manager/state/raft/types';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { timestampOfMs } from '#model/base/time';
import { hostCertificates } from '#model/edge/certificates';
import { recordRoleMove, roleOwner } from '#model/events/role-changes';
import { NetworkTable } from '#proto/gen/shoal';
import {
  Annotations,
  ContainerSpec,
  FollowStatus,
  HostCertificate,
  HostCertificateIssuer,
  NodeRole,
  NodeStatus,
  NodeStatusState,
  ReleaseStatus,
  ReleaseVerdict,
  ResourceRequirements,
  Resources,
  Service,
  ServiceSpec,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { makeNode, makeTask } from '#services/daemon/api/testing/objects';
import { collectDeadlineMs, Exporter } from './exporter.ts';
import { type AgentState, agentFamilies } from './families/agent.ts';
import { certificateFamilies } from './families/certificates.ts';
import { clusterFamilies } from './families/cluster.ts';
import { edgeFamilies } from './families/edge.ts';
import { managerFamilies } from './families/manager.ts';
import { problemFamilies } from './families/problems.ts';
import { processFamilies } from './families/process.ts';
import { roleFamilies } from './families/roles.ts';
import { storageFamilies } from './families/storage.ts';
import { taskFamilies } from './families/tasks.ts';
import { total } from './testing/scraped.ts';

const { PENDING, RUNNING, FAILED } = TaskState;
const web = Service.create({
  id: 'web-id',
  spec: ServiceSpec.create({
    annotations: Annotations.create({
      name: 'web',
      labels: { 'com.docker.stack.namespace': 'a"} 1\n\\' },
    }),
    replicated: { replicas: 3 },
    task: TaskSpec.create({
      container: ContainerSpec.create({ image: 'busybox' }),
      resources: ResourceRequirements.create({ reservations: Resources.create({ nanoCpus: 5e8 }) }),
    }),
  }),
});
const member = { address: '', learner: false, reachable: false };
const leading: RaftStatus = {
  ...{ condition: 'running', role: 'leader', isLeader: true, raftId: 1, term: 2 },
  ...{ commit: 9, applied: 9, lastIndex: 10, removed: [] },
  members: [
    { ...member, raftId: 1, nodeId: 'm1' },
    { ...member, raftId: 2, nodeId: 'm2', matchIndex: 4 },
  ],
};

class World {
  readonly clock = new FakeClock();
  readonly store = createTestStore(this.clock);
  readonly node = new TaskNode(this.clock);
  readonly warnings: string[] = [];
  raft: RaftStatus | undefined = leading;
  agent: AgentState | undefined;
  edge: EdgeFigures | undefined;
  readonly exporter = new Exporter(
    { version: '1.2.3' },
    {
      clock: this.clock,
      log: {
        ...nullLogger,
        warn: (_, fields) => void this.warnings.push(String(fields?.collector)),
      },
      runtime: this.node.runtime,
      readKernelFile: (path) =>
        this.node.files.get(path.replace(/^\/proc\/\d+/, '/proc/PID')) ?? '',
      agent: () => this.agent,
      edge: () => this.edge,
      manager: () => this.raft && { raft: this.raft, store: this.store },
    },
  );

  /** One task runs, one ran on a node that is down, and one is pending. */
  async createService(): Promise<void> {
    await this.store.update((tx) => {
      const down = NodeStatus.create({ state: NodeStatusState.DOWN });
      tx.create('node', makeNode('n1', 'w1', NodeRole.WORKER));
      tx.create('node', { ...makeNode('n2', 'w2', NodeRole.WORKER), status: down });
      tx.create('service', web);
      tx.create('task', { ...makeTask(web, 1, RUNNING, 0), id: 't1', nodeId: 'n1' });
      tx.create('task', { ...makeTask(web, 2, RUNNING, 0), id: 't2', nodeId: 'n2' });
      tx.create('task', { ...makeTask(web, 3, PENDING, 0), id: 't3', nodeId: '' });
    });
  }

  async setState(id: string, state: TaskState): Promise<void> {
    await this.store.update((tx) =>
      tx.update('task', {
        ...must(tx.task.get(id), 'created'),
        status: TaskStatus.create({ state }),
      }),
    );
  }

  async runTask(): Promise<void> {
    await this.node.addTask('c1');
    this.node.files
      .set(
        '/proc/PID/net/dev',
        'lo: 9 0 0 0 0 0 0 0 9\neth0: 100 0 0 0 0 0 0 0 7\neth1: 20 0 0 0 0 0 0 0 1',
      )
      .set('/sys/fs/cgroup/c1/cpu.stat', 'usage_usec 1500000')
      .set('/sys/fs/cgroup/c1/memory.current', '5000')
      .set('/sys/fs/cgroup/c1/memory.stat', 'inactive_file 1000');
    const task = makeTask(web, 1, RUNNING, 0);
    this.agent = {
      ...{ nodeId: 'n1', clusterId: 'c', hostname: 'w1', isManager: false, hasSession: true },
      certificateEndMs: 0,
      warnings: [],
      tasks: [{ task, status: TaskStatus.create({ state: RUNNING }), containerId: 'c1' }],
      tables: ['good', 'behind', 'damaged'].map((name) =>
        NetworkTable.create({ networkId: name, name, version: 2 }),
      ),
      networks: {
        applied: new Map(Object.entries({ good: 2, behind: 1, damaged: 2 })),
        verifications: new Map(Object.entries({ good: '', damaged: 'a route is missing' })),
        gatewayAddresses: new Map(),
        silentNodes: [],
      },
      dns: { ...newCounters(), forwarded: 4 },
    };
  }
}

describe('metrics', () => {
  let world: World;
  const read = async (name: string, ...labels: string[]): Promise<number | undefined> =>
    total(await world.exporter.scrape(), name, ...labels);
  beforeEach(() => {
    world = new World();
  });
  afterEach(() => world.exporter.stop());

  it('leader → replicas as in service ls, reservations of ready nodes, lag of peers', async () => {
    await world.createService();
    const text = await world.exporter.scrape();
    assert.equal(total(text, 'shoal_service_replicas_desired', 'service="web"'), 3);
    assert.equal(total(text, 'shoal_service_replicas_running'), 1);
    assert.equal(total(text, 'shoal_service_replicas_finished'), 0);
    assert.equal(total(text, 'shoal_service_tasks_pending'), 1);
    assert.equal(total(text, 'shoal_service_tasks_completed'), undefined);
    assert.equal(total(text, 'shoal_tasks', '"running"'), 2);
    assert.equal(total(text, 'shoal_nodes', '"worker"', '"down"'), 1);
    assert.equal(total(text, 'shoal_nodes', '"manager"'), 0);
    assert.equal(total(text, 'shoal_node_ready', '"w2"'), 0);
    assert.equal(total(text, 'shoal_cluster_cpu_reserved_cores'), 0.5);
    assert.equal(total(text, 'shoal_raft_peer_lag_entries', '"m2"'), 6);
  });

  it('a change of the leader → counted by its reason, and the other reasons are 0', async () => {
    await world.store.update((tx) => {
      const [from, to] = [roleOwner(tx, 'm2'), roleOwner(tx, 'm1')];
      recordRoleMove(tx, { role: 'leader', from, to, reason: 'handover' });
    });
    assert.equal(await read('shoal_role_changes_total', '"leader"', '"handover"'), 1);
    assert.equal(await read('shoal_role_changes_total', '"leader"', '"election"'), 0);
  });

  it('a label with a quote and a line break → escaped', async () => {
    await world.createService();
    assert.equal(await read('shoal_service_info', String.raw`stack="a\"} 1\n\\"`), 1);
  });

  it('leadership ends, then membership → their series end', async () => {
    assert.equal(await read('shoal_tasks'), 0);
    world.raft = { ...leading, isLeader: false };
    assert.equal(await read('shoal_tasks'), undefined);
    assert.equal(await read('shoal_raft_term'), 2);
    world.raft = undefined;
    assert.equal(await read('shoal_raft_term'), undefined);
    assert.equal(await read('shoal_build_info', '"1.2.3"'), 1);
  });

  it('a task starts, fails and is removed between scrapes → counted once', async () => {
    await world.createService();
    assert.equal(await read('shoal_service_task_failures_total'), 0);
    world.clock.advance(2_000);
    for (const state of [RUNNING, RUNNING, FAILED, FAILED]) await world.setState('t3', state);
    await world.store.update((tx) => tx.remove('task', 't3'));
    assert.equal(await read('shoal_service_task_failures_total'), 1);
    assert.equal(await read('shoal_task_start_duration_seconds_sum', '"running"'), 2);
    await world.store.update((tx) => tx.remove('service', web.id));
    assert.doesNotMatch(await world.exporter.scrape(), /service="web"/);
  });

  it('a task runs → its usage in base units, until its process ends', async () => {
    await world.runTask();
    const text = await world.exporter.scrape();
    assert.equal(total(text, 'shoal_task_cpu_seconds_total', 'service="web"', 'slot="1"'), 1.5);
    assert.equal(total(text, 'shoal_task_memory_bytes'), 4_000);
    assert.equal(total(text, 'shoal_task_memory_limit_bytes'), undefined);
    assert.equal(total(text, 'shoal_task_network_receive_bytes_total'), 120);
    assert.equal(total(text, 'shoal_task_network_transmit_bytes_total'), 8);
    world.node.files.clear();
    assert.equal(await read('shoal_task_cpu_seconds_total'), undefined);
  });

  it('a network is behind or damaged → not in sync', async () => {
    await world.runTask();
    const text = await world.exporter.scrape();
    const states = ['good', 'behind', 'damaged'].map((name) =>
      total(text, 'shoal_network_in_sync', name),
    );
    assert.deepEqual(states, [1, 0, 0]);
    assert.equal(total(text, 'shoal_dns_queries_total', '"forwarded"'), 4);
  });

  it('a node serves routes → their requests by revision; without routes → no series', async () => {
    world.edge = { isUp: undefined, totals: () => [] };
    assert.doesNotMatch(await world.exporter.scrape(), /shoal_(edge|route)_/);
    const route = { serviceId: 'web-id', serviceName: 'web', route: 'shop.test/api' };
    const totals = [
      { ...route, revision: 1, requests: 90, errors: 0, latencyMs: 450 },
      { ...route, revision: 2, requests: 10, errors: 3, latencyMs: 2_500 },
    ];
    world.edge = { isUp: false, totals: () => totals };
    const text = await world.exporter.scrape();
    assert.match(text, /^shoal_edge_up 0$/m);
    assert.equal(total(text, 'shoal_route_requests_total', 'route="shop.test/api"', '"web"'), 100);
    assert.equal(total(text, 'shoal_route_errors_total', 'revision="2"'), 3);
    assert.equal(total(text, 'shoal_route_latency_seconds_total', 'revision="2"'), 2.5);
  });

  it('a routed service holds a release → the leader reports it, and its certificate', async () => {
    const labels = { 'shoal.route': 'shop.test', 'shoal.image.follow': '1h' };
    await world.store.update((tx) => {
      tx.create('service', {
        ...web,
        spec: ServiceSpec.create({
          ...web.spec,
          annotations: Annotations.create({ name: 'web', labels }),
        }),
        release: ReleaseStatus.create({
          step: 1,
          percent: 50,
          verdict: ReleaseVerdict.create({ step: 1 }),
        }),
        follow: FollowStatus.create({
          image: 'docker.io/library/busybox:latest',
          problem: 'denied',
        }),
      });
      for (const host of ['shop.test', 'removed.test']) {
        const [issuer, notAfter] = [HostCertificateIssuer.ACME, timestampOfMs(7_000)];
        const certificate = HostCertificate.create({ host, issuer, notAfter, error: 'wrong DNS' });
        hostCertificates.put(tx, host, certificate);
      }
    });
    const text = await world.exporter.scrape();
    assert.equal(total(text, 'shoal_service_release_state', '"holding"'), 1);
    assert.equal(total(text, 'shoal_service_release_step'), 2);
    assert.equal(total(text, 'shoal_service_release_percent'), 50);
    assert.equal(total(text, 'shoal_service_release_verdict', '"undecided"'), 1);
    assert.equal(total(text, 'shoal_service_follow_failing'), 1);
    assert.equal(total(text, 'shoal_route_certificate_expiry_timestamp_seconds', '"acme"'), 7);
    assert.equal(total(text, 'shoal_route_certificate_failing', '"shop.test"'), 1);
    assert.doesNotMatch(text, /removed\.test/);
  });

  it('containerd hangs → the other metrics are served, with one call and one warning', async (t) => {
    await world.runTask();
    const inspect = t.mock.method(
      world.node.runtime.containers,
      'inspect',
      () => new Promise(() => {}),
    );
    for (let round = 0; round < 2; round++) {
      const scrape = world.exporter.scrape();
      for (const _ of agentFamilies) await nextTurn();
      world.clock.advance(collectDeadlineMs);
      assert.equal(total(await scrape, 'shoal_collector_success', '"tasks"'), 0);
      assert.equal(total(await scrape, 'shoal_agent_connected'), 1);
    }
    assert.equal(inspect.mock.callCount(), 1);
    assert.equal(world.warnings.filter((collector) => collector === 'tasks').length, 1);
  });

  it('API requests → labelled by route and status, never by what the client wrote', async (t) => {
    const api = await Harness.start();
    t.after(() => api.stop());
    for (const path of ['/nodes/m1', '/v1.41/nodes/w1', '/nodes/zebra', '/zebra'])
      await api.call('GET', path);
    const text = await world.exporter.scrape();
    const name = 'shoal_api_request_duration_seconds_count';
    assert.equal(total(text, name, '"/nodes/{id}"', '"200"'), 2);
    assert.equal(total(text, name, '"/nodes/{id}"', '"404"'), 1);
    assert.equal(total(text, name, '"unknown"', '"404"'), 1);
    assert.doesNotMatch(text, /zebra/);
  });

  it('the manual names exactly the metrics that exist, and board and alerts use no others', async () => {
    const namesIn = (text: string): Set<string> =>
      new Set(
        text
          .match(/\b(shoal|process|nodejs)_\w+/g)
          ?.map((name) => name.replace(/_(bucket|count|sum)$/, '')),
      );
    const file = (path: string): string =>
      readFileSync(`${import.meta.dirname}/../../../${path}`, 'utf8');
    const known = namesIn(await world.exporter.scrape());
    for (const { name } of [
      agentFamilies,
      certificateFamilies,
      problemFamilies,
      clusterFamilies,
      edgeFamilies,
      managerFamilies,
      processFamilies,
      roleFamilies,
      storageFamilies,
      taskFamilies,
    ].flat())
      known.add(name);
    assert.deepEqual([...namesIn(file('docs/reference/metrics.md'))].sort(), [...known].sort());
    const used = namesIn(
      file('infra/monitoring/grafana.json') + file('infra/monitoring/alerts.yml'),
    );
    assert.deepEqual(
      [...used].filter((name) => !known.has(name)),
      [],
    );
  });
});
