/**
 * Carries out the steps of a container task on this node: image, volumes, network, files and
 * container. Every operation can be repeated; it keeps what exists already.
 */

import { sleep, within } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import { definedFields } from '#lib/objects';
import { abortable, settleAll } from '#lib/signal';
import {
  afterReport,
  type HealthCheck,
  healthChange,
  mergeHealthcheck,
} from '#machine/containers/health';
import { anonymousPathsOf } from '#machine/containers/mounts';
import {
  detailOf,
  type ProbeDeps,
  type ProberDeps,
  probeUntilChange,
} from '#machine/containers/prober';
import type { Healthcheck } from '#machine/images/registry-client/image-config';
import type { ImageGate } from '#machine/images/signatures/gate';
import type { ImageInfo } from '#machine/images/types';
import type { ContainerNetworking } from '#machine/network/attachment/container-networking';
import type { ContainerNetworks } from '#machine/network/container-networks';
import type { HealthReport } from '#machine/runtime/health-report';
import type { ContainerRequest, MountRequest, Runtime } from '#machine/runtime/types';
import type { VolumeGate } from '#machine/volumes/gate';
import { stackOf } from '#model/access/roles';
import { containerIdOf } from '#model/base/container-ids';
import { taskIdLabel, taskName } from '#model/base/task-name';
import { isRouted } from '#model/edge/routes';
import { carriesFiles } from '#model/files/carried';
import { isBuilt } from '#model/images/built';
import { removedLogMs } from '#model/logging/removed-log';
import { hasPrimaryCheck } from '#model/probes/primary';
import { unhealthyGraceMs } from '#model/probes/ready';
import type { Reason } from '#model/reasons/sentences';
import { stopGraceMs } from '#model/service/defaults';
import { expandNames, templateContextOf } from '#model/templates/expand';
import { needsOwnUserns } from '#model/userns/mode';
import { cannotBePrivate, serviceObstacle } from '#model/userns/obstacles';
import { nodeBoundSources } from '#model/volumes/node-bound';
import type { ContainerSpec, Listeners, PortConfig, Task } from '#proto/gen/swarm';
import { TaskState } from '#proto/gen/swarm';
import type { ContainerView } from '../next-step.ts';
import type { Survivor } from '../surviving-files.ts';
import type {
  ContainerTaskExecutor,
  ReadyObserver,
  StartObserver,
  WatchOutcome,
} from '../types.ts';
import { Adoptions } from './adoptions.ts';
import { checkCarried, filesOwnerOf, volumeUsesOf } from './carried-files.ts';
import { followChecks, healthCheckOfTask } from './checks.ts';
import { containerRequest } from './container-request.ts';
import { viewOf } from './container-view.ts';
import { ImagePuller, type ImagePullerDeps } from './image-puller.ts';
import { type ListeningDeps, untilListening } from './listening.ts';
import { type OwnFilesDeps, writeOwnFiles } from './own-files.ts';
import { hostPortRequests, portConfigs, shareHostPort } from './ports.ts';
import { isSameRegistry, parseRegistryAuth } from './registry-auth.ts';
import { mountInputOf, startWithMounts } from './task-mounts.ts';
import { networkingOf } from './task-networking.ts';
import { socketsOf, untilListeningAsBefore, untilUnused } from './upstream.ts';

/**
 * How many containers are created, started or removed at once. More would only slow each of them
 * down. Creations wait for the disk and starts for a processor, so each kind has its own queue.
 */
const containerOperationsMax = 8;
const healthChecksMax = 4;
/** A release takes milliseconds. After this time it hangs, and the start fails at the taken port. */
const portWaitMsMax = 30_000;
/** 128 plus the number of SIGKILL. */
const killedExitCode = 137;

/** The parts of the network that the executor uses. */
export type TaskNetwork = Pick<
  ContainerNetworks,
  'attach' | 'publish' | 'started' | 'detach' | 'find' | 'has' | 'waitForDrain' | 'hasOtherBackends'
>;

export interface ExecutorDeps extends OwnFilesDeps, ListeningDeps {
  /** `machine/containerd/containers/containers.ts` implements its `containers`. */
  readonly runtime: Runtime;
  readonly copier: ImagePullerDeps['copier'];
  readonly network: TaskNetwork;
  readonly imageGate: Pick<ImageGate, 'admit'>;
  readonly volumes: { readonly gate: Pick<VolumeGate, 'probe' | 'thawOf'> };
  readonly log: Logger;
  /** Gets the results of primary checks; undefined if there is none at present. */
  onPrimaryCheck(taskId: string, passes: boolean | undefined): void;
}

export class ContainerExecutor implements ContainerTaskExecutor {
  readonly #deps: ExecutorDeps;
  readonly #images: ImagePuller;
  readonly #creations = new Limiter(containerOperationsMax);
  readonly #starts: Limiter;
  readonly #removals: Limiter;
  readonly #probes: Limiter;
  /** The health check of each container, by container id. Known after the first `inspect`. */
  readonly #checks = new Map<string, Healthcheck | undefined>();
  readonly #anonymousPaths = new Map<string, readonly string[]>();
  /** The results of the health checks, by container id. */
  readonly #health = new Map<string, HealthReport>();
  /** Containers whose files this process has written for their coming start. */
  readonly #prepared = new Set<string>();
  readonly #adoptions: Adoptions;
  /** Ended tasks that are giving up their networks and host ports. */
  readonly #releases = new Map<Promise<void>, Task>();

  constructor(deps: ExecutorDeps) {
    this.#deps = deps;
    this.#starts = new Limiter(containerOperationsMax, deps.clock);
    this.#removals = new Limiter(containerOperationsMax, deps.clock);
    this.#probes = new Limiter(healthChecksMax, deps.clock);
    this.#adoptions = new Adoptions(deps);
    const onPulled = (image: ImageInfo): void =>
      deps.runtime.emit({ kind: 'pull', id: image.configDigest, image });
    this.#images = new ImagePuller({ ...deps, images: deps.runtime.images, onPulled });
  }

  containerId({ id }: Task): string {
    return containerIdOf(id);
  }

  async inspect(
    task: Task,
    _observed: TaskState,
    shouldRun: boolean,
    signal: AbortSignal,
  ): Promise<ContainerView> {
    const id = containerIdOf(task.id);
    const { containers } = this.#deps.runtime;
    const info = await containers.inspect(id);
    if (info !== undefined) {
      this.#checks.set(id, info.request.healthcheck);
      this.#anonymousPaths.set(id, anonymousPathsOf(task, info.request.mounts));
    }
    // The runtime records an exit a moment after it happened, or after its own start.
    const isUnrecorded = info?.state === 'exited' && info.exit === undefined;
    const view = viewOf(isUnrecorded ? { ...info, exit: await containers.wait(id, signal) } : info);
    if (view.kind !== 'running') this.#adoptions.forget(id);
    const unmounting = info?.state === 'exited' && this.#deps.taskFiles.unmountAfter(info);
    if (unmounting) await abortable(unmounting, signal);
    if (view.kind === 'running') await this.#adoptions.adopt(task, view.pid);
    else if ((view.kind === 'exited' || !shouldRun) && !this.holdsNetwork(task)) {
      // `release` follows only for a task with an address. One on the host's network has none.
      await this.#removeSecrets(task);
    }
    return view;
  }

  async prepare(
    task: Task,
    signal: AbortSignal,
    onStatus: (message: string) => void,
  ): Promise<void> {
    const spec = specOf(task);
    const { dependencies, imageGate, runtime, taskFiles } = this.#deps;
    const context = templateContextOf(task, this.#deps.describeNode());
    // The leader cannot place a task by names that are over their budget, so make no such volume.
    expandNames(nodeBoundSources(task.spec), context);
    dependencies.filesOf(spec, task.id, context);
    checkCarried(task, spec, dependencies);
    const networking = await this.#networkingOf(task);
    const auth = parseRegistryAuth(spec.pullOptions?.registryAuth ?? '');
    const waiter = { taskId: task.id, stack: stackOf(task.serviceAnnotations), signal, onStatus };
    const imageAndMounts = async (): Promise<[ImageInfo, MountRequest[], object]> => {
      const inherited = await taskFiles.inheritances.of(task);
      const own = { ...waiter, isBuilt: isBuilt(task.serviceAnnotations, spec.image) };
      const found = inherited.image ?? (await this.#images.ensure(spec.image, auth, own));
      const admitted = await imageGate.admit(spec.image, found, { ...waiter, login: auth });
      const input = {
        ...mountInputOf(task, spec, found, taskFiles.heirs),
        mounts: inherited.mounts,
        context,
        privateName: networking.firstId === undefined ? undefined : taskName(task),
      };
      const findImage = async (reference: string): Promise<ImageInfo> => {
        const login = isSameRegistry(reference, spec.image) ? auth : undefined;
        const mounted = await this.#images.ensure(reference, login, waiter);
        await imageGate.admit(reference, mounted, { ...waiter, login });
        return mounted;
      };
      return [found, await taskFiles.prepareMounts(input, found, signal, findImage), admitted];
    };
    // Wait for both even if one fails, so that none continues in the background.
    const [[image, mounts, admitted], attachment] = await settleAll([
      imageAndMounts(),
      this.#deps.network.attach(containerIdOf(task.id), networking),
    ]);
    const filesOwner = await filesOwnerOf(task, image, runtime.images);
    const files = await writeOwnFiles(this.#deps, task, spec, attachment, filesOwner, mounts);
    const base = containerRequest(task, spec, {
      image: image.name,
      imageDigest: image.targetDigest,
      imageLabels: image.labels,
      healthcheck: mergeHealthcheck(spec.healthcheck, image.healthcheck),
      context,
      mounts: [...mounts, ...files],
      netnsPath: attachment.netnsPath,
      defaults: this.#deps.defaults,
    });
    const request = await this.complete(task, {
      ...base,
      ...admitted,
      ...definedFields({ firstId: networking.firstId }),
      ...(filesOwner && { filesOwner }),
    });
    await this.#creations.run(() => runtime.containers.create(request), signal);
    this.#prepared.add(request.id);
  }

  async #networkingOf(task: Task): Promise<ContainerNetworking> {
    const networking = networkingOf(task);
    if (!needsOwnUserns(task)) return networking;
    // A rollback may have returned to a spec from before the swarm's default.
    const obstacle = serviceObstacle(specOf(task), networking.kind === 'host');
    if (obstacle !== undefined) throw cannotBePrivate(`task ${taskName(task)}`, obstacle);
    const firstId = await this.#deps.runtime.containers.reserveIds(containerIdOf(task.id));
    return { ...networking, firstId };
  }

  /** Adds what only a special kind of task has. */
  protected async complete(_task: Task, request: ContainerRequest): Promise<ContainerRequest> {
    return request;
  }

  async start(task: Task, signal: AbortSignal): Promise<{ pid: number }> {
    const id = containerIdOf(task.id);
    const { clock, network, runtime, taskFiles } = this.#deps;
    // A primary that starts again after a reboot may return as a replica.
    if (hasPrimaryCheck(task.spec)) this.#deps.onPrimaryCheck(task.id, false);
    const created = await runtime.containers.inspect(id);
    if (needsOwnUserns(task) && created !== undefined && created.request.firstId === undefined) {
      const message = 'an older shoald has created the container without its own user namespace';
      throw new ShoalError('failed_precondition', message);
    }
    // After a restart of the node, the namespace and the files on the tmpfs are gone.
    const attachment = await network.attach(id, await this.#networkingOf(task));
    const { mounts = [], filesOwner } = created?.request ?? {};
    const owner = carriesFiles(task.spec) ? filesOwner : undefined;
    const isPrepared = this.#prepared.delete(id);
    if (!isPrepared) await writeOwnFiles(this.#deps, task, specOf(task), attachment, owner, mounts);
    // The task that this one replaces has ended by now, so its volumes show what it has written.
    const uses = owner && volumeUsesOf(task, specOf(task), owner, this.#deps.dependencies);
    if (uses !== undefined) await taskFiles.readyCarried(id, uses);
    // Managers start a replacement once the old task has ended, and that may still have its ports.
    const held = [...this.#releases].filter(([, ended]) => shareHostPort(ended, task));
    if (held.length > 0) {
      const released = Promise.allSettled(held.map(([release]) => release));
      await within(clock, portWaitMsMax, abortable(released, signal));
    }
    await network.publish(id, taskName(task), hostPortRequests(task));
    const start = (): Promise<{ pid: number }> =>
      this.#starts.run(() => runtime.containers.start(id), signal);
    const { pid } = await startWithMounts(task, mounts, taskFiles, start, signal);
    network.started(id, pid);
    return { pid };
  }

  async restoreFiles({ task, spec, volume, archive, followsFailure }: Survivor): Promise<void> {
    const data = this.#deps.dependencies.archiveOf(spec, task.id, archive);
    await this.#deps.taskFiles.carriedVolumes.restore(volume, data, followsFailure);
  }

  hasStartCheck(task: Task): boolean {
    return this.#healthCheck(task) !== undefined || mustListen(task);
  }

  socketsOf(task: Task, pid: number): Listeners {
    return socketsOf(task, pid, this.#deps);
  }

  /** The results of a container's health checks; undefined if it has none. */
  health(containerId: string): HealthReport | undefined {
    return this.#health.get(containerId);
  }

  #healthCheck(task: Task): HealthCheck | undefined {
    const known = this.#checks.get(containerIdOf(task.id));
    return healthCheckOfTask(task, known);
  }

  async watch(
    task: Task,
    starting: StartObserver | undefined,
    signal: AbortSignal,
    ready?: ReadyObserver,
  ): Promise<WatchOutcome> {
    const id = containerIdOf(task.id);
    const { containers } = this.#deps.runtime;
    const check = this.#healthCheck(task);
    const either = new AbortController();
    const both = AbortSignal.any([signal, either.signal]);
    const ended = containers.wait(id, both).then((): WatchOutcome => ({ kind: 'ended' }));
    const isProbed = check !== undefined || starting !== undefined;
    const broken = this.#deps.taskFiles
      .whenBroken(id, both)
      ?.then((detail): WatchOutcome => ({ kind: 'unhealthy', detail }));
    const observers = { ready, onPrimaryCheck: this.#deps.onPrimaryCheck };
    const asked = starting ? [] : followChecks(task, this.#probeDeps(task, id), observers, both);
    if (!isProbed && !broken && asked.length === 0 && !this.#adoptions.hasFailed(id)) return ended;
    const probed = isProbed ? this.#probe(task, check, starting, both) : undefined;
    const adopted = this.#adoptions.keepAdopting(task, both);
    try {
      return await Promise.race([ended, probed ?? ended, broken ?? ended, ...asked]);
    } finally {
      either.abort();
      // The abort also ends the other waits, whose results do not matter.
      await Promise.allSettled([ended, probed, broken, ...asked, adopted]);
    }
  }

  /** Resolves when the container becomes unhealthy or, with `starting`, ready. */
  async #probe(
    task: Task,
    check: HealthCheck | undefined,
    starting: StartObserver | undefined,
    signal: AbortSignal,
  ): Promise<WatchOutcome> {
    const id = containerIdOf(task.id);
    const isStarting = starting !== undefined;
    const outcome: WatchOutcome = check
      ? await probeUntilChange(check, isStarting, this.#proberDeps(task, id, starting), signal)
      : { kind: 'healthy' };
    if (outcome.kind !== 'healthy' || !isStarting || !mustListen(starting.task())) return outcome;
    const view = viewOf(await this.#deps.runtime.containers.inspect(id));
    if (view.kind !== 'running') return { kind: 'ended' };
    await untilListening(view.pid, starting, this.#deps, signal);
    const isHealthy = check !== undefined;
    await untilListeningAsBefore({ pid: view.pid, isHealthy }, starting, this.#deps, signal);
    if (isHealthy || starting.probationMs === 0) return outcome;
    await sleep(this.#deps.clock, starting.probationMs, signal);
    await untilListening(view.pid, starting, this.#deps, signal);
    return outcome;
  }

  async isRunning(task: Task): Promise<boolean> {
    const { containers } = this.#deps.runtime;
    const id = containerIdOf(task.id);
    // `inspect` may answer from memory, while the list of processes comes from the kernel.
    const view = viewOf(await containers.inspect(id));
    return view.kind === 'running' && (await containers.processIds(id)).includes(view.pid);
  }

  #probeDeps(task: Task, id: string): ProbeDeps {
    const { clock, dependencies, runtime, volumes } = this.#deps;
    return {
      clock,
      masked: (output) => dependencies.maskOf(task).apply(output),
      exec: (command, timeoutMs) => runtime.containers.exec(id, command, timeoutMs),
      connect: (port, signal) => runtime.containers.connect(id, port, signal),
      outsideFreezes: (probe, signal) => volumes.gate.probe(id, probe, signal),
    };
  }

  #proberDeps(task: Task, id: string, starting: StartObserver | undefined): ProberDeps {
    const status = starting ? 'starting' : 'healthy';
    const first = this.#health.get(id) ?? { status, failures: 0, probes: [] };
    this.#health.set(id, first);
    return {
      ...this.#probeDeps(task, id),
      limiter: this.#probes,
      onProbe: (state, probe) => {
        const before = this.#health.get(id) ?? first;
        const after = afterReport(before, state, probe);
        this.#health.set(id, after);
        if (before.failures === 0 && after.failures > 0) starting?.onFailedCheck(detailOf(probe));
        const change = healthChange(before, after);
        if (change !== undefined) this.#deps.runtime.emit({ kind: 'health', id, status: change });
      },
    };
  }

  async shutdown(task: Task, signal: AbortSignal): Promise<Reason | undefined> {
    // Do not drain an ended or unhealthy container: managers do not know about its state yet.
    if (task.desiredState >= TaskState.SHUTDOWN) {
      await this.#deps.network.waitForDrain(task.id, signal, task);
      if (task.upstream !== undefined) await this.#finishRequests(task, signal);
      if (signal.aborted) throw signal.reason;
    }
    const { clock, runtime, volumes } = this.#deps;
    // The stop would thaw the container during an edit of its carried files.
    if (carriesFiles(task.spec)) await volumes.gate.thawOf(containerIdOf(task.id));
    const isUnhealthy = this.#health.get(containerIdOf(task.id))?.status === 'unhealthy';
    const graceMs = isUnhealthy ? unhealthyGraceMs(task.spec) : stopGraceMs(task.spec);
    const startMs = clock.monotonic();
    const { code } = await runtime.containers.stop(containerIdOf(task.id), graceMs);
    // A user who allows no grace period expects the kill.
    const isLate = graceMs > 0 && clock.monotonic() - startMs >= graceMs;
    if (!isLate || code !== killedExitCode) return undefined;
    return { code: 'killed', detail: `${graceMs / 1000}s` };
  }

  /** Before the last task of a service stops, the leader holds the routes and waits for their requests. */
  async #finishRequests(task: Task, signal: AbortSignal): Promise<void> {
    if (!this.#deps.network.hasOtherBackends(task.id)) return;
    const view = viewOf(await this.#deps.runtime.containers.inspect(containerIdOf(task.id)));
    if (view.kind === 'running') await untilUnused(task, view.pid, this.#deps, signal);
  }

  holdsNetwork({ id }: Task): boolean {
    return this.#deps.network.has(containerIdOf(id));
  }

  hostPorts({ id }: Task): readonly PortConfig[] {
    return portConfigs(this.#deps.network.find(containerIdOf(id))?.ports ?? []);
  }

  anonymousPaths({ id }: Task): readonly string[] {
    return this.#anonymousPaths.get(containerIdOf(id)) ?? [];
  }

  async release(task: Task): Promise<void> {
    const release = this.#removeSecrets(task).then(() =>
      this.#deps.network.detach(containerIdOf(task.id)),
    );
    this.#releases.set(release, task);
    await release.finally(() => this.#releases.delete(release));
  }

  async #removeSecrets({ id, spec }: Task): Promise<void> {
    const containerId = containerIdOf(id);
    this.#prepared.delete(containerId);
    const { secrets = [], configs = [] } = spec?.container ?? {};
    if (secrets.length + configs.length > 0) await this.#deps.taskFiles.secrets.remove(containerId);
  }

  async remove(task: Task): Promise<void> {
    await this.#removeAll(task.id, containerIdOf(task.id));
  }

  async containersByTask(): Promise<readonly { taskId: string; containerId: string }[]> {
    const all = await this.#deps.runtime.containers.list();
    return all.flatMap(({ id, labels }) => {
      const taskId = labels[taskIdLabel];
      return taskId === undefined ? [] : [{ taskId, containerId: id }];
    });
  }

  /** The task is no longer known, so the grace period comes from the container's own request. */
  async removeOrphan(taskId: string, containerId: string): Promise<void> {
    const { containers } = this.#deps.runtime;
    const info = await containers.inspect(containerId);
    if (viewOf(info).kind === 'running') {
      const graceMs = info?.request.stopGraceMs ?? stopGraceMs(undefined);
      await containers.stop(containerId, graceMs);
    }
    await this.#removeAll(taskId, containerId);
  }

  async #removeAll(taskId: string, containerId: string): Promise<void> {
    const { runtime, network, taskFiles } = this.#deps;
    await this.#removals.run(() => runtime.containers.remove(containerId, removedLogMs));
    await network.detach(containerId);
    this.#prepared.delete(containerId);
    this.#checks.delete(containerId);
    this.#anonymousPaths.delete(containerId);
    this.#health.delete(containerId);
    this.#deps.onPrimaryCheck(taskId, undefined);
    await taskFiles.remove(taskId, containerId);
  }
}

function mustListen(task: Task): boolean {
  return isRouted(task) || Boolean(task.upstream?.awaitedListeners.length);
}

function specOf(task: Task): ContainerSpec {
  const spec = task.spec?.container;
  if (spec !== undefined) return spec;
  throw new ShoalError(
    'unimplemented',
    `task ${task.id} is not a container: this node runs nothing else`,
  );
}
