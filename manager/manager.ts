/**
 * A manager: its copy of the replicated state, its Raft member, and the services that it offers to
 * agents and other managers. While it leads, it also runs the parts in `leader.ts`.
 */

import { must } from '#lib/assert';
import { explain } from '#lib/errors';
import type { Standing } from '#lib/rpc/authorize';
import { createClient } from '#lib/rpc/client';
import { withoutEffect } from '#lib/rpc/leader-client';
import type { Service } from '#lib/rpc/service';
import type { Server } from '#lib/rpc/transport';
import type { CallContext, CallOptions, Client, Handlers } from '#lib/rpc/types';
import { newUnlockKey } from '#model/cluster/unlock-key';
import { systemActor } from '#model/events/actor';
import { isDockerEngine } from '#model/levels/nodes';
import { defaultGatewayRange } from '#model/network/gateway-range';
import {
  AgentService,
  type CallNotice,
  ImagesService,
  JoinsService,
  NetworkTablesService,
  type NotifyRequest,
  RaftPeerService,
  RelayService,
  VolumesService,
} from '#proto/gen/shoal';
import {
  CAService,
  type Cluster,
  ControlService,
  DispatcherService,
  HealthService,
  LogBrokerService,
  type Node,
  NodeCAService,
  RaftMembershipService,
  ResourceAllocatorService,
} from '#proto/gen/swarm';
import { type Membership as ControlMembership, createControl } from './control/control.ts';
import { copyStack } from './control/copies/begin.ts';
import { type ClusterCopy, copyCluster } from './control/dry-run.ts';
import { joinsHandlers } from './control/node/withdrawal.ts';
import { taskMemoryBytes } from './control/service/capacity.ts';
import { updateService } from './control/service/update.ts';
import type { ControlDeps } from './control/types.ts';
import type { ImageFiles } from './data/backups/images/types.ts';
import { keptFromPrune } from './data/volumes/guard.ts';
import { Leader, type LeaderDeps } from './leader.ts';
import { delegate, notLeader } from './leader-only.ts';
import { confirmLeadership, linearizableReads } from './linearizable.ts';
import { CaService } from './nodes/ca/ca-service.ts';
import { rotateJoinTokens } from './nodes/ca/join-token.ts';
import { updatedRootCa } from './nodes/ca/rotation/next-root.ts';
import { standingOf } from './nodes/ca/standing.ts';
import { healthHandlers, Membership, type MembershipDeps } from './nodes/membership/membership.ts';
import { callEngineLogs } from './nodes/relay/engine-logs/call.ts';
import { readEngineLogs } from './nodes/relay/engine-logs/read.ts';
import { NodeCalls } from './nodes/relay/node-calls.ts';
import { EventLog } from './state/events/event-log.ts';
import { RaftNode } from './state/raft/node.ts';
import type { RaftDeps, RaftOptions, StartMode } from './state/raft/types.ts';
import { MemoryStore } from './state/store/store.ts';
import { actingAs } from './state/store/types.ts';
import { allocateNetwork } from './tasks/allocator/network/allocate.ts';
import { addDefaultNetworks, setGatewayRange } from './tasks/allocator/network/default-networks.ts';
import { Releases } from './tasks/allocator/releases.ts';
import type { SpareGrant } from './tasks/images/access.ts';
import { ImageDirectory } from './tasks/images/directory.ts';
import { BlobTransfers } from './tasks/images/transfers.ts';
import { previewMoves } from './tasks/scheduler/rebalance/preview.ts';
import { heirAtStop } from './traffic/fitness/successor.ts';
import { sharedTablesService } from './traffic/network-tables/shared-encoding.ts';

type NodeImages = Pick<Client<typeof AgentService>, 'findImage' | 'readImage'>;

export type ManagerOptions = RaftOptions;
export type ManagerDeps = Omit<RaftDeps, 'stateMachine'> &
  Pick<ControlDeps, 'verifier'> &
  Pick<MembershipDeps, 'dialBack'> &
  Pick<LeaderDeps, 'answersInTunnel'> &
  Pick<LeaderDeps, 'readTcpTable' | 'isMachineUp' | 'tagDigests' | 'acmeNetwork' | 'gitRunner'> &
  Pick<LeaderDeps, 'drillRunner'> &
  Pick<LeaderDeps, 'alertNetwork' | 'repositories' | 'backUpState' | 'ownGatewayTable'> & {
    /** Connects to the leader, to call nodes. A transfer must not delay the messages of Raft. */
    connectRelay(address: string, nodeId: string, use?: 'transfer'): Client<typeof RelayService>;
    /** Passes a call of this manager to the agent of its own node. */
    notifyOwnAgent(notice: CallNotice): void;
    /** The images of its own node, which need no relay. */
    readonly ownImages: NodeImages;
    /** Absent where no backups can be made. */
    readonly imageFiles?: ImageFiles | undefined;
  };

export class Manager {
  readonly store: MemoryStore;
  readonly events: EventLog;
  readonly raft: RaftNode;
  /** The control API. Its writes and linearizable reads work only while this manager leads. */
  readonly control: Handlers<typeof ControlService>;
  /** The control API without linearizable reads: it answers from this manager's own copy. */
  readonly localControl: Handlers<typeof ControlService>;
  readonly blobs: BlobTransfers;
  /** The control service on a copy of this manager's state, for a dry run. */
  readonly copyCluster: (charge: (bytes: number) => void) => ClusterCopy;
  readonly #images: ImageDirectory;
  readonly #spareGrant: SpareGrant = { current: undefined };
  readonly #options: ManagerOptions;
  readonly #deps: ManagerDeps;
  readonly #ca: CaService;
  readonly #membership: Membership;
  readonly #joins: Handlers<typeof JoinsService>;
  readonly #releases: Releases;
  readonly #nodeCalls: NodeCalls;
  readonly #controlCalls: Pick<LeaderDeps, 'updateServiceIn' | 'copyStackIn'>;
  #leader: Leader | undefined;
  /** Set once the leader's parts have started: calls from agents are refused until then. */
  #serving: Leader | undefined;
  /** From a restore or `--force-new-cluster` until this manager first leads. */
  #isChosenState = false;
  /** The last gain or loss of leadership; the next one waits until it is done. */
  #transition: Promise<void> = Promise.resolve();
  #unsubscribe: () => void = () => {};

  constructor(options: ManagerOptions, deps: ManagerDeps) {
    this.#options = options;
    this.#deps = deps;
    const { clock, random, log } = deps;
    const proposer = {
      propose: (data: Uint8Array) => this.raft.propose(data),
      confirm: (signal: AbortSignal) => this.raft.readIndex(signal),
    };
    this.events = new EventLog(
      {},
      { clock, catchUp: (signal) => confirmLeadership(proposer.confirm, clock, signal) },
    );
    this.store = new MemoryStore({}, { clock, proposer, log, journal: this.events });
    this.#releases = new Releases(() => clock.now());
    this.store.watch((commit) => this.#releases.follow(commit));
    this.raft = new RaftNode(options, { ...deps, stateMachine: this.store });
    const leaderAddress = (): string | undefined => this.#leaderAddress();
    const ownAddress = (): string => options.address;
    const caStore = actingAs(this.store, systemActor('ca'));
    this.#ca = new CaService({ store: caStore, clock, random, log, leaderAddress, ownAddress });
    const onJoined = (): void => this.#serving?.dispatcher.managersChanged();
    this.#membership = new Membership({ ...deps, raft: this.raft, store: this.store, onJoined });
    const controlDeps: ControlDeps & { readonly store: MemoryStore } = {
      store: this.store,
      clock,
      random,
      taskMemoryBytes: taskMemoryBytes(),
      verifier: deps.verifier,
      web: deps.acmeNetwork,
      membership: () => this.#controlMembership(),
      allocateNetwork: (view, network) => allocateNetwork(view, network, this.#releases),
      rotateJoinTokens: ({ joinTokens }, roles) =>
        rotateJoinTokens(must(joinTokens, 'a cluster has join tokens'), roles, random),
      previewMoves,
      agentOf: (nodeId) => this.agentOf(nodeId),
      edge: () => this.#serving?.edge,
      alerter: () => this.#serving?.alerter,
      nodesAdvice: () => this.#serving?.problems.advice ?? [],
      deploymentLogs: () => this.#serving?.deploymentLogs,
      gitRunner: deps.gitRunner,
      writeProgress: () => this.raft.status(),
      backups: () => this.#serving?.backups,
      imageBackups: () => this.#serving?.imageBackups,
      volumeOperations: () => this.#serving?.volumeOperations,
      newUnlockKey: () => newUnlockKey(random),
      updateRootCa: (rootCa, stored, requested) =>
        updatedRootCa(rootCa, stored, requested, clock.now(), random),
    };
    this.#joins = joinsHandlers({ ...controlDeps, store: caStore });
    const control = createControl(controlDeps);
    this.#controlCalls = {
      updateServiceIn: (store, request) => updateService({ ...controlDeps, store }, request),
      copyStackIn: (store, ...call) => copyStack({ ...controlDeps, store }, ...call),
    };
    this.copyCluster = (charge) => copyCluster(controlDeps, options.nodeId, charge);
    this.#nodeCalls = new NodeCalls({
      clock,
      random,
      store: this.store,
      nodeId: options.nodeId,
      get address(): string {
        return options.address;
      },
      readTcpTable: deps.readTcpTable,
      notifyOwnAgent: (notice) => deps.notifyOwnAgent(notice),
      notify: (request, callOptions) => this.#notifyNode(request, callOptions),
    });
    const { store } = this;
    const imageDeps = { store, clock, spareGrant: this.#spareGrant };
    this.blobs = new BlobTransfers({ ...imageDeps, agentOf: (id) => this.#imagesOf(id) });
    this.#images = new ImageDirectory({
      ...imageDeps,
      nodeId: options.nodeId,
      managers: () => this.raft.status().members,
      agentOf: (id) => this.#imagesOf(id, { useSession: true }),
    });
    this.localControl = control;
    const reads = linearizableReads(ControlService, control, proposer.confirm, clock);
    this.control = { ...control, ...reads };
  }

  async start(mode: StartMode): Promise<void> {
    this.#isChosenState = mode.mode === 'recover' || 'state' in mode;
    await this.raft.start(mode);
    this.#unsubscribe = this.raft.onLeadership(({ isLeader }) => this.#leadershipChanged(isLeader));
  }

  /** Transfers leadership if this manager has it, then stops. */
  async stop(): Promise<void> {
    if (this.raft.status().isLeader) {
      const heir = heirAtStop(this.store.view, this.raft.status());
      await this.raft.transferLeadership(heir?.raftId).catch((error: unknown) => {
        this.#deps.log.info('leadership transfer failed', { reason: explain(error) });
      });
    }
    this.#unsubscribe();
    this.events.close();
    this.#nodeCalls.stop();
    this.#leadershipChanged(false);
    await this.#transition;
    await this.raft.stop();
  }

  /** Issues certificates while this manager leads. */
  get nodeCa(): Handlers<typeof NodeCAService> {
    return this.#ca.nodeCaHandlers;
  }

  /** Calls the agent of any node; see `proto/shoal/v1/agent.proto`. */
  agentOf(nodeId: string): Client<typeof AgentService> {
    const agent = createClient(AgentService, this.#nodeCalls.channel(nodeId));
    const node = this.store.view.node.get(nodeId);
    if (node === undefined || !isDockerEngine(node)) return agent;
    const deps = { clock: this.#deps.clock, leader: () => this.#connectLeader() };
    return { ...agent, readLogs: (options) => callEngineLogs(node, deps, options) };
  }

  /** The leader calls itself, too, so that logs take the same way from every manager. */
  #connectLeader(): Client<typeof RelayService> {
    const { leader } = this.raft.status();
    if (leader === undefined) throw notLeader(undefined);
    return this.#deps.connectRelay(leader.address, leader.nodeId, 'transfer');
  }

  #imagesOf(nodeId: string, options = { useSession: false }): NodeImages {
    if (nodeId === this.#options.nodeId) return this.#deps.ownImages;
    return createClient(AgentService, this.#nodeCalls.channel(nodeId, options));
  }

  /** Registers all services of a manager on the server. */
  serve(server: Pick<Server, 'handle'>): void {
    const refuse = () => notLeader(this.#leaderAddress());
    const offer = <S extends Service>(
      service: S,
      current: (context: CallContext) => Handlers<S> | undefined,
    ): void => server.handle(service, delegate(service, current, refuse));
    const offerUnlessClone: typeof offer = (service, current) =>
      offer(service, (context) => {
        this.#serving?.dispatcher.refuseClone(context.peer);
        return current(context);
      });
    const leading = <T>(handlers: T): T | undefined =>
      this.raft.status().isLeader ? handlers : undefined;
    // Only the leader knows for certain that the caller is still a manager.
    const { getUnlockKey } = delegate(CAService, () => leading(this.#ca.caHandlers), refuse);
    server.handle(CAService, {
      ...this.#ca.caHandlers,
      getUnlockKey: must(getUnlockKey, 'every method of a service is delegated'),
    });
    server.handle(NodeCAService, this.#ca.nodeCaHandlers);
    // A manager that lags behind gets newer state from members that its own copy may not list yet.
    server.handle(RaftPeerService, this.raft.handlers, 'certificate');
    server.handle(HealthService, healthHandlers);
    const refuseControl = () => withoutEffect(refuse());
    server.handle(
      ControlService,
      delegate(ControlService, () => leading(this.control), refuseControl),
    );
    offerUnlessClone(RaftMembershipService, () => leading(this.#membership.handlers));
    offerUnlessClone(JoinsService, () => leading(this.#joins));
    offer(DispatcherService, () => this.#serving?.dispatcher.handlers);
    server.handle(
      sharedTablesService,
      delegate(NetworkTablesService, () => this.#serving?.networkTables.handlers, refuse),
    );
    offerUnlessClone(ResourceAllocatorService, () => this.#serving?.attachments.handlers);
    const volumes: Handlers<typeof VolumesService> = {
      findNeeded: async ({ names }, { peer }) => ({
        names: keptFromPrune(this.store.view, peer.nodeId, names),
      }),
    };
    offer(VolumesService, () => this.#serving && volumes);
    const images = () =>
      this.#serving && { ...this.#images.handlers, ...this.#serving.imageTags.handlers };
    server.handle(ImagesService, {
      ...delegate(ImagesService, images, refuse),
      fetch: (request, { peer, signal }) => this.blobs.fetch(request, peer.nodeId, signal),
    });
    server.handle(RelayService, {
      ...delegate(RelayService, () => this.#serving?.listeners.handlers, refuse),
      ...this.#nodeCalls.handlers,
      readEngineLogs: (requests, { signal }) => {
        if (this.#serving === undefined) throw refuse();
        const deps = {
          broker: this.#serving.logBroker,
          store: this.store,
          clock: this.#deps.clock,
        };
        return readEngineLogs(requests, deps, signal);
      },
    });
    offer(LogBrokerService, () => this.#serving?.logBroker.handlers);
  }

  /** Passes the request to the leader, which may be this manager. */
  async #notifyNode(request: NotifyRequest, options: CallOptions): Promise<unknown> {
    const { isLeader, leader } = this.raft.status();
    if (!isLeader && leader !== undefined) {
      return this.#deps.connectRelay(leader.address, leader.nodeId).notify(request, options);
    }
    if (this.#serving === undefined) throw notLeader(undefined);
    return this.#serving.listeners.notify(request, this.#options.nodeId);
  }

  /** The role of a node in the cluster state; undefined if newer state may say otherwise. */
  standingOf(nodeId: string): Standing | undefined {
    return standingOf(nodeId, this.store.view, this.#leader !== undefined);
  }

  /** Writes the first objects of a new cluster: the cluster, its networks and its first node. */
  async createCluster(cluster: Cluster, node: Node, range = defaultGatewayRange): Promise<void> {
    await this.store.update((tx) => {
      tx.create('cluster', cluster);
      addDefaultNetworks(tx, this.#deps.random, this.#releases);
      setGatewayRange(tx, range);
      tx.create('node', node);
    }, systemActor('init'));
  }

  #controlMembership(): ControlMembership {
    const { leader, raftId, members } = this.raft.status();
    return {
      leader: leader?.nodeId,
      members: members.map((member) => ({
        ...member,
        reachable: member.reachable || member.raftId === raftId,
      })),
    };
  }

  #leaderAddress(): string | undefined {
    const { leader, raftId } = this.raft.status();
    return leader === undefined || leader.raftId === raftId ? undefined : leader.address;
  }

  /** Tells the store at once; the leader's parts start and stop in order. */
  #leadershipChanged(isLeader: boolean): void {
    this.store.leadershipChanged(isLeader);
    const next = isLeader ? this.#makeLeader() : undefined;
    const previous = this.#leader;
    this.#leader = next;
    this.#serving = undefined;
    this.#transition = this.#transition.then(async () => {
      await previous?.stop();
      if (next === undefined || this.#leader !== next) return;
      next.start();
      this.#serving = next;
    });
    this.#transition.catch((error: unknown) => {
      this.#deps.onFatal(error instanceof Error ? error : new Error(String(error)));
    });
  }

  #makeLeader(): Leader {
    this.#deps.log.info('this manager leads the swarm', { term: this.raft.status().term });
    const { imageFiles: files, tagDigests } = this.#deps;
    const deps = {
      ...this.#deps,
      imageAccess: files && {
        files,
        locate: (reference: string) => this.#images.resolve(reference),
        holderOf: (nodeId: string) => this.#imagesOf(nodeId),
        isPublic: tagDigests?.isPublic?.bind(tagDigests),
      },
      store: this.store,
      raft: this.raft,
      releases: this.#releases,
      spareGrant: this.#spareGrant,
      nodeCalls: this.#nodeCalls,
      advertiseAddr: this.#options.address,
      bootId: this.#options.bootId,
      isChosenState: this.#isChosenState,
      ...this.#controlCalls,
    };
    this.#isChosenState = false;
    return new Leader(this.#options.nodeId, deps);
  }
}
