/**
 * The parts of a manager that run only on the leader: the dispatcher and the reconcile loops. Each
 * term starts new ones; only the replicated state carries over.
 */

import type { AcmeNetwork } from '#lib/acme/network';
import type { AlertNetwork } from '#lib/alerts/network';
import { directFetch } from '#lib/http/client';
import { missingRestic } from '#lib/restic/problems';
import type { BackUpState, Repositories } from '#lib/restic/types';
import { createClient } from '#lib/rpc/client';
import type { Client } from '#lib/rpc/types';
import { systemActor } from '#model/events/actor';
import { defersTasks, isRestricted } from '#model/rebuild/record';
import { AgentService } from '#proto/gen/shoal';
import type { CopyStackRequest, Problem, StackCopy } from '#proto/gen/swarm';
import { type UpdateServiceRequest, WeightedPeer } from '#proto/gen/swarm';
import { planOneOffTask } from './control/one-off.ts';
import { imageBackups } from './data/backups/images/restore.ts';
import type { ImageAccess } from './data/backups/images/types.ts';
import { BackupKeeper, type BackupKeeperDeps } from './data/backups/keeper.ts';
import { type DrillDeps, type DrillRunner, Drills } from './data/copies/drills.ts';
import { CopyKeeper } from './data/copies/keeper.ts';
import { VolumeChores } from './data/volumes/chores/chores.ts';
import { Drainer } from './data/volumes/drain/drainer.ts';
import { VolumeOperations } from './data/volumes/operations.ts';
import { copyPass } from './data/volumes/transfer.ts';
import type { OperationDeps } from './data/volumes/types.ts';
import { Alerter } from './health/alerts/alerter.ts';
import { ProblemKeeper } from './health/problems/keeper.ts';
import { stalledWrites } from './health/problems/stalled-writes.ts';
import { RoleRecorder } from './health/roles/recorder.ts';
import { confirmLeadership } from './linearizable.ts';
import { type LoopName, loopStarts } from './model/rehearsal/loops.ts';
import type { Voter } from './model/voters.ts';
import { RootRotation } from './nodes/ca/rotation/root-rotation.ts';
import { UnseenNodes } from './nodes/ca/unseen-nodes.ts';
import { Dispatcher, type DispatcherDeps } from './nodes/dispatcher/dispatcher.ts';
import { RoleManager } from './nodes/membership/role-manager.ts';
import { LogBroker } from './nodes/relay/engine-logs/broker.ts';
import { Listeners } from './nodes/relay/listeners.ts';
import type { NodeCalls } from './nodes/relay/node-calls.ts';
import { GitFollower, type GitRunner } from './sources/git/follower.ts';
import { followActor } from './sources/image-tags/decide.ts';
import { Follower } from './sources/image-tags/follower.ts';
import type { TagDigests } from './sources/image-tags/lookups.ts';
import { createGroupKeeper } from './sources/takeover/keeper.ts';
import { DeploymentLogs } from './state/history/logs/keeper.ts';
import { createHistorySweeper } from './state/history/sweeper.ts';
import { DeferredLoop } from './state/loop/deferred.ts';
import { LeaderLoop, type Loop, type RandomLoopDeps } from './state/loop/leader-loop.ts';
import type { Raft } from './state/raft/types.ts';
import { actingAs, type Store } from './state/store/types.ts';
import { Allocator } from './tasks/allocator/allocator.ts';
import type { Releases } from './tasks/allocator/releases.ts';
import { Attachments } from './tasks/attachments/attachments.ts';
import { Autoscaler } from './tasks/autoscale/autoscaler.ts';
import { JobSchedules } from './tasks/cron/job-schedules.ts';
import type { SpareGrant } from './tasks/images/access.ts';
import { type ImageBackups, SpareKeeper } from './tasks/images/spare-keeper.ts';
import { TagKeeper } from './tasks/images/tag-keeper.ts';
import { Orchestrator } from './tasks/orchestrator/orchestrator.ts';
import { settleLostTasks } from './tasks/orchestrator/restart/returned-node.ts';
import { Judge } from './tasks/releases/judge.ts';
import { Rebalancer } from './tasks/scheduler/rebalance/rebalancer.ts';
import { Scheduler } from './tasks/scheduler/scheduler.ts';
import { CertificateKeeper } from './traffic/certificates/keeper.ts';
import { Orders } from './traffic/certificates/orders.ts';
import { LeaderEdge } from './traffic/edge/edge.ts';
import { AddressMover } from './traffic/edge/floating/mover.ts';
import { ProtectionKeeper } from './traffic/edge/protections/keeper.ts';
import { FitnessKeeper } from './traffic/fitness/keeper.ts';
import { createDefaultEncryption } from './traffic/network-tables/default-encryption.ts';
import { NetworkTables, type NetworkTablesDeps } from './traffic/network-tables/network-tables.ts';
import { revisionOfTask } from './traffic/network-tables/task-revision.ts';

/** Swarm's weight for a manager in the list that agents get. All managers have the same. */
const managerWeight = 10;

export interface LeaderDeps
  extends RandomLoopDeps,
    Pick<DispatcherDeps, 'readTcpTable' | 'isMachineUp' | 'isChosenState'>,
    Pick<BackupKeeperDeps, 'answersInTunnel'>,
    Pick<NetworkTablesDeps, 'ownGatewayTable'> {
  /** `HOST:PORT` of this manager. */
  readonly advertiseAddr?: string;
  readonly bootId?: string | undefined;
  readonly raft: Raft;
  /** Recently freed addresses and numbers, which are not reused yet. They outlive the term. */
  readonly releases: Releases;
  readonly nodeCalls: NodeCalls;
  readonly spareGrant: SpareGrant;
  /** Absent where no registry can be asked, as in the simulator. */
  readonly tagDigests?: TagDigests | undefined;
  /** Absent where no ACME authority can be asked. */
  readonly acmeNetwork?: AcmeNetwork | undefined;
  /** Absent where no alerts can be sent. */
  readonly alertNetwork?: AlertNetwork | undefined;
  /** Absent where no repository can be read. */
  readonly gitRunner?: GitRunner | undefined;
  /** Absent where the API is not served. */
  readonly drillRunner?: DrillRunner | undefined;
  /** Absent where no backups can be made. */
  readonly repositories?: Repositories | undefined;
  readonly backUpState?: BackUpState | undefined;
  readonly imageAccess?: ImageAccess | undefined;
  /** `UpdateService` of the control API, in the name of the store's actor. */
  updateServiceIn(store: Store, request: UpdateServiceRequest): Promise<unknown>;
  /** The same for `CopyStack`. */
  copyStackIn(store: Store, request: CopyStackRequest, signal: AbortSignal): Promise<StackCopy>;
}

function actingAsPart(deps: LeaderDeps, part: string): LeaderDeps {
  return { ...deps, store: actingAs(deps.store, systemActor(part)) };
}

/** A loop without a row in `loopStarts` is a type error. They start in the order of this record. */
type Loops = Readonly<Record<LoopName, Loop | undefined>>;

function inTheirTime(loops: Loops, store: Store): Loop[] {
  const waits = { always: undefined, 'with tasks': defersTasks, outward: isRestricted };
  return Object.entries(loops).flatMap(([name, loop]) => {
    const mustWait = waits[loopStarts[name as LoopName]];
    if (loop === undefined) return [];
    return mustWait === undefined ? loop : new DeferredLoop(loop, mustWait, store);
  });
}

function followerOf({ tagDigests, ...deps }: LeaderDeps): Loop | undefined {
  const store = actingAs(deps.store, followActor);
  const updateService = (request: UpdateServiceRequest): Promise<unknown> =>
    deps.updateServiceIn(store, request);
  return tagDigests && new Follower({ ...deps, store, tagDigests, updateService });
}

function gitFollowerOf({ gitRunner, ...deps }: LeaderDeps): Loop | undefined {
  return gitRunner && new GitFollower({ ...deps, gitRunner });
}

function drillsOf({ drillRunner, ...deps }: LeaderDeps): Loop | undefined {
  const copyStack: DrillDeps['copyStack'] = (...call) => deps.copyStackIn(deps.store, ...call);
  return drillRunner && new Drills({ ...deps, drillRunner, copyStack });
}

/** Larger logs get connections of their own, so that they delay no heartbeat. */
const sessionLogBytesMax = 64 * 1024;

/** Like repositories, the files of logs exist only in a real daemon. */
function deploymentLogsOf(deps: LeaderDeps, listeners: Listeners): DeploymentLogs | undefined {
  const copiesOf = (id: string, bytes: number): Client<typeof AgentService> | undefined => {
    const options = { useSession: bytes <= sessionLogBytesMax };
    return listeners.has(id)
      ? createClient(AgentService, deps.nodeCalls.channel(id, options))
      : undefined;
  };
  return deps.gitRunner && new DeploymentLogs({ ...deps, term: deps.raft.status().term, copiesOf });
}

function backupKeeperOf(deps: LeaderDeps): BackupKeeper | undefined {
  const { repositories, backUpState } = deps;
  return repositories && backUpState && new BackupKeeper({ ...deps, repositories, backUpState });
}

function alerterOf(nodeId: string, deps: LeaderDeps): Alerter | undefined {
  const { alertNetwork: network, raft, clock } = deps;
  const confirm = (signal: AbortSignal): Promise<void> =>
    confirmLeadership((either) => raft.readIndex(either), clock, signal);
  const unstoredProblems = (): Problem[] =>
    stalledWrites(deps.store.view, raft.status(), clock.now());
  return network && new Alerter({ ...deps, nodeId, network, confirm, unstoredProblems });
}

/** Calls about volumes have connections of their own, so that copies delay no heartbeat. */
function volumeDepsOf(
  { store, clock, log, random, raft, nodeCalls, repositories }: LeaderDeps,
  backups: BackupKeeper | undefined,
): OperationDeps {
  const agentOf = (id: string): Client<typeof AgentService> =>
    createClient(AgentService, nodeCalls.channel(id));
  return {
    ...{ store, clock, log, random, agentOf },
    term: raft.status().term,
    forNodes: async (access, signal) => {
      if (repositories === undefined) throw missingRestic();
      return repositories.forNodes(access, store.view.cluster.all()[0]?.id ?? '', signal);
    },
    targetIsFree: async (target, signal) => backups?.targetIsFree(target, signal),
    stateIsSaved: async (target, signal) => backups?.stateIsSaved(target, signal),
    copy: (pass, signal, onProgress) =>
      copyPass(pass, { store, clock, agentOf }, signal, onProgress),
  };
}

export class Leader {
  readonly dispatcher: Dispatcher;
  readonly networkTables: NetworkTables;
  readonly attachments: Attachments;
  readonly listeners: Listeners;
  readonly logBroker: LogBroker;
  readonly edge: LeaderEdge;
  readonly volumeOperations: VolumeOperations;
  readonly backups: BackupKeeper | undefined;
  readonly imageBackups: ImageBackups | undefined;
  readonly imageTags: TagKeeper;
  readonly alerter: Alerter | undefined;
  readonly problems: ProblemKeeper;
  readonly deploymentLogs: DeploymentLogs | undefined;
  readonly #deps: LeaderDeps;
  readonly #loops: readonly Loop[];
  #members = '';
  #unsubscribe: (() => void) | undefined;

  constructor(nodeId: string, deps: LeaderDeps) {
    this.#deps = deps;
    const as = (part: string): LeaderDeps => actingAsPart(deps, part);
    this.dispatcher = new Dispatcher(
      { nodeId, bootId: deps.bootId },
      { ...as('dispatcher'), managers: () => this.#managers(), settleLostTasks },
    );
    const agentOf = (id: string, isStanding = false): Client<typeof AgentService> | undefined =>
      this.listeners.has(id)
        ? createClient(AgentService, deps.nodeCalls.channel(id, { useSession: true, isStanding }))
        : undefined;
    const protections = new ProtectionKeeper({
      ...as('protections'),
      appliedBy: (id) => this.networkTables.gatewayVersionOf(id),
    });
    this.networkTables = new NetworkTables({
      ...as('primaries'),
      epoch: deps.raft.status().term,
      agentOf,
      onGateway: (table) => protections.follow(table),
      nodeId,
      isLate: (id) => this.dispatcher.isLate(id),
      onSight: () => fitness.wake(),
    });
    const fitness = new FitnessKeeper({ ...as('fitness'), sights: this.networkTables });
    this.attachments = new Attachments(as('attachments'));
    this.edge = new LeaderEdge({
      ...deps,
      revisionOfTask,
      agentOf: (id) => agentOf(id, true),
      lags: () => {
        this.networkTables.catchUp();
        return protections.lags();
      },
    });
    this.listeners = new Listeners({ ...deps, onListen: (id) => this.#nodeListens(id) });
    this.deploymentLogs = deploymentLogsOf(deps, this.listeners);
    this.logBroker = new LogBroker(deps);
    this.backups = backupKeeperOf(as('backups'));
    this.imageBackups = deps.imageAccess && imageBackups(deps.imageAccess, deps);
    this.imageTags = new TagKeeper({ ...as('images'), agentOf });
    const volumeDeps = volumeDepsOf(as('volumes'), this.backups);
    this.volumeOperations = new VolumeOperations(volumeDeps);
    this.alerter = alerterOf(nodeId, as('alerts'));
    this.problems = new ProblemKeeper({
      ...as('problems'),
      agentOf,
      edge: this.edge,
      voters: () => this.#voters(),
    });
    const own = { protections, fitness, volumeChores: new VolumeChores(volumeDeps) };
    this.#loops = inTheirTime(this.#allLoops(nodeId, agentOf, own), deps.store);
  }

  #allLoops(
    nodeId: string,
    agentOf: (id: string) => Client<typeof AgentService> | undefined,
    { protections, fitness, volumeChores }: Pick<Loops, 'protections' | 'fitness' | 'volumeChores'>,
  ): Loops {
    const { edge } = this;
    const deps = this.#deps;
    const as = (part: string): LeaderDeps => actingAsPart(deps, part);
    const roleRecorder = new RoleRecorder({ ...deps.raft.status(), nodeId }, deps);
    return {
      dispatcher: this.dispatcher,
      networkTables: this.networkTables,
      defaultEncryption: createDefaultEncryption(as('encryption')),
      attachments: this.attachments,
      listeners: this.listeners,
      logBroker: this.logBroker,
      edge,
      protections,
      fitness,
      // In the order in which a task passes them, so that their transactions share a log entry.
      orchestrator: new Orchestrator(as('orchestrator')),
      allocator: new Allocator({}, as('allocator')),
      scheduler: new Scheduler(as('scheduler')),
      imageTags: this.imageTags,
      spareImages: new SpareKeeper({ ...deps, agentOf, backups: this.imageBackups }),
      rebalancer: new LeaderLoop(new Rebalancer(deps), as('rebalancer')),
      roleRecorder: new LeaderLoop(roleRecorder, as('roles')),
      roleManager: new RoleManager(as('roles')),
      rootRotation: new RootRotation(as('ca')),
      unseenNodes: new UnseenNodes(as('ca')),
      certificates: new LeaderLoop(new CertificateKeeper(deps), as('certificates')),
      history: createHistorySweeper(as('history')),
      takeoverGroups: createGroupKeeper(as('takeover')),
      volumeOperations: this.volumeOperations,
      volumeChores,
      drainer: new Drainer(as('drain')),
      copies: new CopyKeeper(as('copies')),
      problems: this.problems,
      deploymentLogs: this.deploymentLogs,
      schedules: new JobSchedules(as('cron')),
      autoscaler: new Autoscaler({
        ...as('autoscaler'),
        agentOf,
        fetch: directFetch,
        traffic: edge,
      }),
      releaseJudge: new Judge({ ...as('judge'), fetch: directFetch, traffic: edge }),
      followedTags: followerOf(deps),
      addressJob: new LeaderLoop(new AddressMover({ ...deps, planOneOffTask }), as('address')),
      acmeOrders: new Orders({
        ...as('certificates'),
        challenges: edge,
        network: deps.acmeNetwork,
      }),
      backups: this.backups,
      alerts: this.alerter,
      git: gitFollowerOf(as('git')),
      drills: drillsOf(as('drills')),
    };
  }

  start(): void {
    for (const loop of this.#loops) loop.start();
    this.#unsubscribe = this.#deps.raft.onMembers(() => this.#announceMembers());
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    for (const loop of [...this.#loops].reverse()) await loop.stop();
  }

  #nodeListens(id: string): void {
    this.edge.nodeListens(id);
    this.imageTags.askSoon(id);
    this.deploymentLogs?.nodeListens(id);
  }

  #managers(): WeightedPeer[] {
    return this.#deps.raft
      .status()
      .members.map(({ nodeId, address }) =>
        WeightedPeer.create({ peer: { nodeId, addr: address }, weight: managerWeight }),
      );
  }

  #voters(): Voter[] {
    const { members, raftId: ownId } = this.#deps.raft.status();
    return members
      .filter(({ learner }) => learner !== true)
      .map((member) => ({ ...member, reachable: member.reachable || member.raftId === ownId }));
  }

  #announceMembers(): void {
    const { members } = this.#deps.raft.status();
    const now = members.map(({ nodeId, address }) => `${nodeId}@${address}`).join();
    if (now !== this.#members) this.dispatcher.managersChanged();
    this.#members = now;
  }
}
