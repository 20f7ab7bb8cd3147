/**
 * Runs the network part of an agent in the namespace of a node: tables, networks and resolver,
 * wired as in shoald. The suite plays the managers.
 */

import { join } from 'node:path';
import { NodeTables } from '#agent/tables/tables';
// Import by path, because this process runs the build, which does not contain test support.
import { FakeTables } from '#agent/tables/testing/fake-tables';
import { systemClock } from '#lib/clock';
import { systemDisk } from '#lib/disk/system-disk';
import { readProcNet } from '#lib/linux/kernel-files';
import { nullLogger } from '#lib/log';
import { runCommand } from '#lib/process/command';
import { startDetached } from '#lib/process/detached';
import { systemRandom } from '#lib/random';
import { ContainerNetworks } from '#machine/network/container-networks';
import { openKernel } from '#machine/network/kernel/open';
import { openProbe } from '#machine/network/mesh/probe-socket';
import { type ProbeReport, probeNetwork } from '#machine/network/probe/probe';
import { NodeResolver } from '#machine/network/resolver/node-resolver';
import { resolverOnHost } from '#machine/network/resolver/process/placement';
import { planDns } from '#machine/network/resolver/render-dns';
import { wireguardLink } from '#machine/network/wireguard/numbers';
import { defaultTunnelPort } from '#model/network/tunnel-ports';
import type { TablesMessage } from '#proto/gen/shoal';
import { createNetwork, createNetworkAttachment, createTask, type Task } from '#proto/gen/swarm';
import { serveMethods } from '../processes/methods.ts';
import { monotonicMs } from '../processes/monotonic.ts';
import { until } from '../until.ts';
import type { AttachOptions, AttachResult, NodeConfig, NodeMethods, Version } from './methods.ts';
import { underlayMtu } from './topology.ts';

const settleMs = 60_000;
const pollMs = 20;

interface Waiting {
  readonly versions: readonly Version[];
  done(): void;
}

class NodeAgent {
  readonly #managers = new FakeTables();
  readonly #tables: NodeTables;
  readonly #networks: ContainerNetworks;
  readonly #names: NodeResolver;
  readonly #tasks: Task[] = [];
  readonly #containers = new Map<string, string>();
  #waiting: readonly Waiting[] = [];

  constructor(place: NodeConfig, probe: ProbeReport) {
    const deps = { clock: systemClock, random: systemRandom, log: nullLogger };
    this.#tables = new NodeTables(
      { dataRoot: place.dataRoot },
      {
        ...deps,
        disk: systemDisk,
        connect: () => this.#managers.client(),
        leader: () => 'leader',
        describe: () => ({ wireguardKey: '', underlayMtu, lacks: [] }),
        report: () => this.#networks.report(),
      },
    );
    const tables = this.#tables;
    this.#networks = new ContainerNetworks(
      {
        ...place,
        ...probe,
        mtuBytes: underlayMtu,
        tunnelPort: defaultTunnelPort,
        planContainer: planDns,
        // This suite has no encrypted networks.
        encryption: {
          mode: { kind: 'none', reason: 'not measured here' },
          key: undefined,
          link: wireguardLink,
          underlayMtuBytes: underlayMtu,
          pidFile: join(place.dataRoot, 'wireguard.pid'),
        },
      },
      {
        ...deps,
        run: runCommand,
        kernel: openKernel(place, { run: runCommand }),
        startDetached,
        disk: systemDisk,
        readProcNet,
        openProbe,
        tables: {
          table: (id) => tables.table(id),
          tables: () => tables.tables(),
          onChange: (listener) => tables.onChange(listener),
          get isConnected() {
            return tables.isConnected;
          },
          isDrained: (id) => tables.isDrained(id),
          forgetDrained: (id) => tables.forgetDrained(id),
          reportChanged: () => this.#reportChanged(),
        },
      },
    );
    this.#names = new NodeResolver({
      placeResolver: resolverOnHost(),
      ...deps,
      networks: this.#networks.forResolver,
      tasks: () => this.#tasks,
      containerIdOf: (taskId) => this.#containers.get(taskId) ?? '',
      readResolvConf: () => '',
      tables,
    });
  }

  async start(): Promise<void> {
    await this.#tables.start();
    await this.#networks.start();
    await this.#networks.retain([]);
    this.#names.start();
    const what = 'the node asks for tables';
    await until({ what, deadlineMs: settleMs, periodMs: pollMs }, async () =>
      this.#managers.streams.length > 0 ? true : undefined,
    );
  }

  tables(message: Partial<TablesMessage>, versions: readonly Version[]): Promise<number> {
    return new Promise((resolve) => {
      this.#waiting = [...this.#waiting, { versions, done: () => resolve(monotonicMs()) }];
      this.#managers.push(message);
    });
  }

  async attach(options: AttachOptions): Promise<AttachResult> {
    const { taskId, containerId, networkId, networkName, address } = options;
    const network = createNetwork({ id: networkId });
    const networks = [createNetworkAttachment({ network, addresses: [address] })];
    this.#tasks.push(createTask({ id: taskId, networks }));
    this.#containers.set(taskId, containerId);
    const attachment = await this.#networks.attach(containerId, {
      taskId,
      kind: 'own',
      networks: [{ networkId, networkName, addresses: [address] }],
      isInternal: false,
    });
    return { netnsPath: attachment.netnsPath, gatewayAddress: attachment.address.v4 };
  }

  /** Resolves waiting calls whose table versions the kernel has applied now. */
  #reportChanged(): void {
    this.#tables.reportChanged();
    const { applied } = this.#networks.report();
    const isThere = ({ versions }: Waiting): boolean =>
      versions.every(({ networkId, version }) => (applied.get(networkId) ?? -1) >= version);
    const ready = this.#waiting.filter(isThere);
    this.#waiting = this.#waiting.filter((each) => !ready.includes(each));
    for (const { done } of ready) done();
  }
}

let started: NodeAgent | undefined;

function agent(): NodeAgent {
  if (started === undefined) throw new Error('this node has not been started');
  return started;
}

serveMethods<NodeMethods>({
  start: async (place) => {
    const kernel = openKernel(place, { run: runCommand });
    const deps = { kernel, disk: systemDisk, runCommand, readProcNet };
    started = new NodeAgent(place, await probeNetwork(place, deps));
    await started.start();
  },
  tables: (message, versions) => agent().tables(message, versions),
  attach: (options) => agent().attach(options),
});
