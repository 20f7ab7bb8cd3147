/** The leader's edge and that of one node, connected without a network. */
import { NodeEdge } from '#agent/edge/edge';
import { must } from '#lib/assert';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { LocalLink } from '#lib/rpc/testing/local-link';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { NodeConditions } from '#machine/conditions/node-conditions';
import { ModelProxy } from '#machine/edge/testing/model-proxy';
import type { NetworkReport } from '#machine/network/table-source';
import { addCluster, serviceSpec } from '#manager/control/testing/fixture';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { LeaderEdge } from '#manager/traffic/edge/edge';
import { listRoutes } from '#manager/traffic/edge/route-status';
import { timestampOfMs } from '#model/base/time';
import { hostCertificates } from '#model/edge/certificates';
import { ownLevel } from '#model/levels/table';
import {
  AgentService,
  NetworkTable,
  TableEndpoint,
  type TableHold,
  TableRoute,
  TableService,
} from '#proto/gen/shoal';
import {
  Annotations,
  HostCertificate,
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  type RouteStatus,
  Service,
} from '#proto/gen/swarm';

export const host = 'shop.test';
export const keysPath = '/data/worker/edge';
const dayMs = 86_400_000;

const flip = (bytes: Uint8Array): Uint8Array => bytes.map((byte) => byte ^ 0xff);

export class EdgeWorld {
  readonly clock = new FakeClock();
  readonly store = createTestStore(this.clock);
  readonly memory = new MemoryDisk();
  readonly proxy = new ModelProxy();
  readonly conditions = new NodeConditions({ log: nullLogger });
  /** Whether the node has a session with the leader. */
  isConnected = true;
  calls = 0;
  readonly takenPorts: string[] = [];
  readonly silentNodes = new Set<string>();
  table: NetworkTable | undefined;
  node!: NodeEdge;
  readonly #listeners = new Set<() => void>();
  readonly #link = new LocalLink(
    { role: 'manager', nodeId: 'm1', organization: '', address: '' },
    this.clock,
  );
  /** By path. All containers have the pid 7. */
  readonly kernelFiles = new Map<string, string>();
  readonly leader = new LeaderEdge({
    store: this.store,
    clock: this.clock,
    log: nullLogger,
    lags: () => [],
    revisionOfTask: () => 1,
    agentOf: () =>
      this.#link.client(AgentService, {
        serveEdge: (updates, context) => {
          this.calls += 1;
          return this.node.serve(updates, context);
        },
      }),
  });

  async start(): Promise<void> {
    await addCluster(this.store);
    const edge = { haproxyVersion: '2.6' };
    const description = NodeDescription.create({ hostname: 'w1', edge, level: ownLevel });
    const status = NodeStatus.create({ state: NodeStatusState.READY });
    await this.store.update((tx) =>
      tx.create('node', Node.create({ id: 'n1', description, status })),
    );
    await this.startNode();
    this.leader.start();
    await this.setTasks(undefined);
  }

  /** Starts another run of the node's daemon. */
  async startNode(): Promise<void> {
    const world = this;
    const onChange = (listener: () => void): (() => void) => {
      this.#listeners.add(listener);
      return () => this.#listeners.delete(listener);
    };
    this.node = new NodeEdge(
      { dataRoot: '/data' },
      {
        ...{ clock: this.clock, log: nullLogger, proxy: this.proxy, conditions: this.conditions },
        disk: this.memory.mount(),
        sealing: { seal: flip, open: flip },
        isLeader: () => this.isConnected,
        runtime: { containers: { inspect: async () => ({ pid: 7 }) } },
        readKernelFile: (path) => this.kernelFiles.get(path) ?? '',
        tables: {
          tables: () => (this.table === undefined ? [] : [this.table]),
          onChange: (listener) => onChange(() => listener([])),
          reportChanged: () => undefined,
          get isConnected(): boolean {
            return world.isConnected;
          },
        },
      },
    );
    await this.node.load();
    this.node.start(
      {
        onChange,
        silentNodes: this.silentNodes,
        takenPorts: this.takenPorts,
        pathTo: () => ({ address: '172.18.0.2', source: '' }),
        get table(): NetworkTable | undefined {
          return world.table;
        },
      },
      () => this.store.view.task.all().map((task) => ({ task })),
    );
    await settle();
  }

  /** Sends the node a table with the route and these tasks; without the route for undefined. */
  async setTasks(
    tasks: readonly Partial<TableEndpoint>[] | undefined,
    hold?: TableHold,
  ): Promise<void> {
    const routes = [TableRoute.create({ host })];
    const common = { serviceId: 'web', revision: 1, routePorts: { [host]: 80 } };
    this.table = NetworkTable.create({
      networkId: 'gateway',
      gateway: true,
      version: (this.table?.version ?? 0) + 1,
      services: tasks ? [TableService.create({ serviceId: 'web', name: 'web', routes, hold })] : [],
      endpoints: (tasks ?? []).map((task) => TableEndpoint.create({ ...common, ...task })),
    });
    for (const listener of [...this.#listeners]) listener();
    await settle();
  }

  async addService(): Promise<void> {
    const annotations = Annotations.create({ name: 'web', labels: { 'shoal.route': host } });
    const spec = serviceSpec('web', { annotations });
    await this.store.update((tx) => tx.create('service', Service.create({ id: 'web', spec })));
  }

  async storeCertificate(init: Partial<HostCertificate> = {}): Promise<void> {
    const notAfter = timestampOfMs(this.clock.now() + dayMs);
    const stored = HostCertificate.create({
      host,
      chain: 'chain',
      key: 'the key',
      notAfter,
      ...init,
    });
    await this.store.update((tx) => hostCertificates.write(tx, stored.host, stored));
    await settle();
  }

  async setClusterLabels(labels: Record<string, string>): Promise<void> {
    await this.store.update((tx) => {
      const cluster = must(tx.cluster.all()[0], 'made at the start');
      const spec = must(cluster.spec, 'made at the start');
      const annotations = Annotations.create({ ...spec.annotations, labels });
      tx.update('cluster', { ...cluster, spec: { ...spec, annotations } });
    });
  }

  /** What the node reports once its kernel has the newest table. */
  report(): NetworkReport {
    return this.node.confirm({
      applied: new Map([['gateway', this.table?.version ?? 0]]),
      ...{ gatewayAddresses: new Map(), silentNodes: [], verifications: new Map() },
    });
  }

  route(): RouteStatus {
    const input = { view: this.store.view, nowMs: this.clock.now(), observed: this.leader };
    return must(listRoutes({ ...input, desiredTasks: () => 0 }).routes[0], 'added by the test');
  }

  async stop(): Promise<void> {
    await this.leader.stop();
    await this.node.stop();
  }
}
