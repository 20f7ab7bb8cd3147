/**
 * A fake daemon for tests of the API server: a cluster of one manager with the real store and
 * control service.
 */

import { lookup } from 'node:dns';
import { Readable } from 'node:stream';
import { SystemNetwork } from '#lib/acme/system-network';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import type { CallContext, CallOptions, Client } from '#lib/rpc/types';
import { NodeContainers } from '#machine/containers/containers';
import type { Requester } from '#machine/containers/exec-record';
import { registrySettings } from '#machine/images/registry-client/settings';
import type { Registries } from '#machine/images/types';
import { fakeBridges } from '#machine/network/bridge/testing/fake-bridges';
import { FakeRuntime } from '#machine/runtime/testing/fake';
import { type ControlDeps, createControl } from '#manager/control/control';
import { copyCluster } from '#manager/control/dry-run';
import { EventLog } from '#manager/state/events/event-log';
import { memoryLogs } from '#manager/state/history/logs/testing/memory-logs';
import type { MemoryStore } from '#manager/state/store/store';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { allocateNetwork } from '#manager/tasks/allocator/network/allocate';
import { Releases } from '#manager/tasks/allocator/releases';
import { previewMoves } from '#manager/tasks/scheduler/rebalance/preview';
import { newUnlockKey, unlockKeyOf } from '#model/cluster/unlock-key';
import type { AgentService } from '#proto/gen/shoal';
import { ControlService, JoinTokens, type Task } from '#proto/gen/swarm';
import type {
  AgentStatus,
  Backend,
  BridgeAddresses,
  EngineInfo,
  InitRequest,
  JoinRequest,
  LocalNodeState,
  NetworkAttachments,
  NetworkReports,
  SwarmMembership,
  VolumeInfo,
} from '../backend.ts';
import { FakeImageTransfers } from './fake-image-transfers.ts';
import { FakeStandalone } from './fake-standalone.ts';
import { fakeVolumes } from './fake-volumes.ts';
import { clusterId, managerId } from './objects.ts';

const notInSwarmText =
  'This node is not a swarm manager. Use "docker swarm init" or "docker swarm join" to connect ' +
  'this node to swarm and try again.';
const notManagerText =
  "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster " +
  'state. Please run this command on a manager node or promote the current node to a manager.';

function controlDeps(store: MemoryStore, clock: Clock): ControlDeps & { store: MemoryStore } {
  let rotations = 0;
  const releases = new Releases(() => clock.now());
  return {
    store,
    clock,
    random: seededRandom(7),
    membership: () => ({
      leader: managerId,
      members: [{ nodeId: managerId, raftId: 1, address: '10.77.0.11:2377', reachable: true }],
    }),
    allocateNetwork: (view, network) => allocateNetwork(view, network, releases),
    previewMoves,
    web: new SystemNetwork({ proxyFor: () => '', roots: async () => [], lookup }),
    newUnlockKey: () => newUnlockKey(seededRandom(++rotations)),
    updateRootCa: (rootCa) => rootCa,
    rotateJoinTokens: (rootCa, roles) => {
      rotations++;
      const { worker = '', manager = '' } = rootCa.joinTokens ?? {};
      return JoinTokens.create({
        worker: roles.worker ? `SWMTKN-1-worker-${rotations}` : worker,
        manager: roles.manager ? `SWMTKN-1-manager-${rotations}` : manager,
      });
    },
  };
}

/** Calls the handlers of the real control service directly, as the daemon does on the leader. */
function controlClient(deps: ControlDeps): Client<typeof ControlService> {
  const logs = memoryLogs();
  const handlers = createControl({ ...deps, deploymentLogs: () => logs });
  const context: CallContext = {
    peer: { role: 'manager', nodeId: managerId, organization: clusterId, address: '' },
    signal: new AbortController().signal,
  };
  const calls = Object.keys(ControlService.methods).map((name) => {
    const handler = handlers[name as keyof typeof handlers] as
      | ((request: unknown, context: CallContext) => Promise<unknown>)
      | undefined;
    const call = async (request: unknown, options?: CallOptions): Promise<unknown> => {
      if (handler === undefined) throw new ShoalError('unimplemented', name);
      return handler(request, { ...context, actor: options?.actor });
    };
    return [name, call];
  });
  return Object.fromEntries(calls) as Client<typeof ControlService>;
}

function reject(reason: string): Promise<never> {
  return Promise.reject(new ShoalError('unavailable', reason));
}

/** Registries that never answer. */
export const silentRegistries: Registries = {
  resolve: () => reject('no registry'),
  login: () => reject('no registry'),
};

export type SwarmRole = 'manager' | 'worker' | 'outside';

export class FakeBackend implements Backend {
  swarmRole: SwarmRole = 'manager';
  readonly runtime: FakeRuntime;
  readonly #events: EventLog;
  readonly #controlDeps: ReturnType<typeof controlDeps>;
  readonly store: MemoryStore;
  volumeFacts: VolumeInfo[] = [];
  readonly bridges = fakeBridges();
  bridgeAddresses: BridgeAddresses | undefined;
  registrySettings = registrySettings();
  registries: Registries = silentRegistries;
  imageTransfers = new FakeImageTransfers();
  builds: Backend['builds'] = {
    build: () => reject('no builder'),
    prune: async () => ({ ids: [], freedBytes: 0 }),
    prepare: () => reject('no builder'),
    cacheRecords: async () => [],
  };
  resolveImage: Backend['resolveImage'] = async () => undefined;
  forgetTag: Backend['forgetTag'] = async () => false;
  findUnusedImages: Backend['findUnusedImages'] = async (images) => images.map(({ id }) => id);
  findNeededVolumes: Backend['findNeededVolumes'] = async () => [];
  gatewayTable: Backend['gatewayTable'] = () => undefined;
  localRegistry: Backend['localRegistry'] = {
    open: async () => ({ address: '127.0.0.1:1', username: 'shoal', password: 'secret' }),
  };
  networks: NetworkReports = { verifications: () => reject('no reports') };
  /** The agents of nodes, by node id. */
  readonly agents = new Map<string, Client<typeof AgentService>>();
  attachments: NetworkAttachments = {
    attach: () => reject('no networks'),
    detach: () => reject('no networks'),
  };
  readonly containers: NodeContainers;
  /** The answer of every program of the node. */
  commandResult = { code: 0, stdout: '', stderr: '' };
  /** What the kernel tells about containers, by path. */
  readonly kernelFiles = new Map<string, string>();
  readonly agentStatuses = new Map<string, AgentStatus>();
  /** The tasks that managers assigned to this node. */
  assigned: Task[] = [];
  inits: InitRequest[] = [];
  joins: JoinRequest[] = [];
  /** If set, the node is locked and waits for this key. */
  lockedWith: Uint8Array | undefined;
  /** Tests replace it to simulate a cluster that does not answer. */
  control: Client<typeof ControlService>;

  constructor(clock: Clock, standalone = new FakeStandalone()) {
    this.runtime = new FakeRuntime({}, { clock });
    this.#events = new EventLog({ laneBytesMax: 100_000 }, { clock, catchUp: async () => {} });
    this.store = createTestStore(clock, {}, nullLogger, this.#events);
    this.#controlDeps = controlDeps(this.store, clock);
    this.control = controlClient(this.#controlDeps);
    const attach = (id: string) => this.runtime.containers.attach(id);
    const rename = (id: string, name: string) => this.runtime.containers.rename(id, name);
    this.containers = new NodeContainers({
      runtime: this.runtime,
      clock,
      random: seededRandom(3),
      log: nullLogger,
      runCommand: async () => this.commandResult,
      readKernelFile: (path) => this.kernelFiles.get(path) ?? '',
      holdVolumes: async () => () => undefined,
      own: Object.assign(standalone, { attach, rename }),
    });
  }

  async requesterOf(): Promise<Requester> {
    return { pid: 7, uid: 1000 };
  }

  events(): EventLog | undefined {
    return this.swarmRole === 'manager' ? this.#events : undefined;
  }

  agentOf(nodeId: string): Client<typeof AgentService> {
    const agent = this.agents.get(nodeId);
    if (agent === undefined) throw new ShoalError('unavailable', `node ${nodeId} is down`);
    return agent;
  }

  readonly swarm: Backend['swarm'] = {
    membership: (): SwarmMembership => ({
      state: this.#state(),
      nodeId: this.swarmRole === 'outside' ? '' : managerId,
      clusterId: this.swarmRole === 'outside' ? '' : clusterId,
      nodeAddr: this.swarmRole === 'outside' ? '' : '10.77.0.11',
      controlAvailable: this.swarmRole === 'manager',
      error: '',
      remoteManagers:
        this.swarmRole === 'outside' ? [] : [{ nodeId: managerId, addr: '10.77.0.11:2377' }],
      nodes: this.swarmRole === 'manager' ? 2 : 0,
      managers: this.swarmRole === 'manager' ? 1 : 0,
      warnings: [],
    }),
    isManagerStarting: () => false,
    init: async (init) => {
      if (this.swarmRole !== 'outside' && !init.forceNewCluster) {
        throw new ShoalError('unavailable', 'This node is already part of a swarm.');
      }
      this.inits.push(init);
      this.swarmRole = 'manager';
      return managerId;
    },
    join: async (join) => {
      this.joins.push(join);
      this.swarmRole = 'worker';
      return [];
    },
    leave: async (force) => {
      if (!force && this.swarmRole === 'manager') {
        throw new ShoalError('unavailable', 'You are attempting to leave the swarm: use --force');
      }
      this.swarmRole = 'outside';
    },
    control: () => {
      if (this.swarmRole === 'manager') return this.control;
      throw new ShoalError(
        'unavailable',
        this.swarmRole === 'worker' ? notManagerText : notInSwarmText,
      );
    },
    watch: (listener) => {
      if (this.swarmRole !== 'manager') throw new ShoalError('unavailable', notManagerText);
      return this.store.watch(listener);
    },
    localStore: () => {
      this.swarm.control();
      return this.store;
    },
    copy: async (charge) => copyCluster(this.#controlDeps, managerId, charge),
    cluster: () => this.store.view.cluster.get(clusterId),
    backup: () => reject('no backup'),
    restore: () => reject('no backup'),
    restoreFromTarget: () => reject('no backup'),
    enterTakeover: () => reject('no takeover'),
    takePort: () => reject('no takeover'),
    unlockKey: async () => {
      this.swarm.control();
      const cluster = this.store.view.cluster.get(clusterId);
      return cluster && unlockKeyOf(cluster);
    },
    unlock: async (key) => {
      if (this.lockedWith === undefined) {
        this.swarm.control();
        throw new ShoalError('already_exists', 'swarm is not locked');
      }
      if (Buffer.compare(this.lockedWith, key) !== 0) {
        throw new ShoalError(
          'unauthenticated',
          'swarm could not be unlocked: invalid key provided',
        );
      }
      this.lockedWith = undefined;
    },
  };

  #state(): LocalNodeState {
    if (this.lockedWith !== undefined) return 'locked';
    return this.swarmRole === 'outside' ? 'inactive' : 'active';
  }

  machine(): EngineInfo {
    return {
      daemonId: 'daemon-1',
      hostname: 'm1',
      cpus: 2,
      memoryBytes: 4_000_000_000,
      kernelVersion: '6.1.0',
      operatingSystem: 'Debian GNU/Linux 12 (bookworm)',
      architecture: 'x86_64',
      cgroupVersion: '2',
      dataRoot: '/var/lib/shoal',
      version: '0.1.0',
      gitCommit: 'abc1234',
      labels: [],
      debug: false,
      startedAtMs: Date.UTC(2026, 0, 1),
      registries: this.registrySettings,
      warnings: [],
    };
  }

  tasks(): readonly Task[] {
    return this.assigned;
  }

  agentStatus(containerId: string): AgentStatus {
    return this.agentStatuses.get(containerId) ?? { health: undefined, network: undefined };
  }

  async bridge(): Promise<BridgeAddresses | undefined> {
    return this.bridgeAddresses;
  }

  volumes(): Promise<readonly VolumeInfo[]> {
    return Promise.resolve(this.volumeFacts);
  }

  restic: Backend['restic'] = { read: () => Readable.from([]) };
  volumeArchives: Backend['volumeArchives'] = {
    backup: () => {
      throw new ShoalError('unavailable', 'no archives');
    },
    restore: () => reject('no archives'),
  };

  get localVolumes(): Backend['localVolumes'] {
    return fakeVolumes(this);
  }
}
