/** The steps of this node: connects them to its Docker Engine, its machine and its own API. */

import { join } from 'node:path';
import type { Disks } from '#lib/disk/space';
import { ShoalError } from '#lib/errors';
import { readProcNet } from '#lib/linux/kernel-files';
import type { Logger } from '#lib/log';
import { runCommand } from '#lib/process/command';
import type { Machine } from '#machine/machine';
import { hasChain } from '#machine/network/kernel/open';
import { usersOf } from '#machine/volumes/volume-users';
import type { Swarm } from '#services/daemon/api/backend';
import { readTakeoverFile, type TakeoverFile } from '#services/daemon/node/takeover/takeover-file';
import { Client } from '#services/shared/client/client';
import { copiesOf, listBoth } from './containers/copies.ts';
import { listContainers } from './containers/source.ts';
import { type ContainerSteps, containerSteps } from './containers/steps.ts';
import { answerOf, connectEngine } from './engine.ts';
import { examine } from './examine.ts';
import { findEngine } from './find-engine.ts';
import type { GuardDeps } from './guard.ts';
import { firewallFindings } from './host/firewall.ts';
import { type CopyDeps, copyImages } from './images.ts';
import { readDockerTasks, readInventory } from './inventory.ts';
import { type PluginDeps, sharePlugins } from './plugins.ts';
import { inheritanceOf, keepEndedVolumes, keepVolume, unkeepVolume } from './replicas.ts';
import { retire } from './retire/retire.ts';
import { systemHost } from './retire/system-host.ts';
import { unseenVolumeNotes } from './retire/unseen-volumes.ts';
import { requireIdleEngine, runningOf, serviceIdLabel } from './running.ts';
import { keepOwnVolumes, ownVolumes, shoalTaskOf, taskContainers } from './shoal-data.ts';
import { StepServer } from './step-server.ts';
import type {
  KeepRequest,
  NodeSteps,
  OwnVolume,
  OwnVolumesRequest,
  Progress,
  UnsharedVolume,
} from './steps.ts';
import { type ShareDeps, shareVolumes } from './volumes.ts';

export interface LocalDeps extends GuardDeps {
  readonly log: Logger;
  readonly disks: Pick<Disks, 'space'>;
  readonly machine: Machine;
  readonly swarm: Pick<Swarm, 'membership'>;
  /** The path of this daemon's own API. */
  readonly apiSocket: string;
  hostname(): string;
}

/** One call of a step. */
interface Call extends LocalDeps, TakeoverFile {
  readonly shoal: Client;
  /** Aborts when the caller has gone. */
  readonly signal: AbortSignal;
}

function shareDepsOf({ disk, dataRoot, machine }: Call): ShareDeps {
  return {
    disk,
    volumes: machine.volumes,
    directory: join(dataRoot, 'volumes'),
    usersOf: async (name) => usersOf(name, await machine.containers.list(), machine.tasks()),
  };
}

/** Shares all volumes of the Engine that it can, and returns why the others stay. */
async function shareAll(
  call: Call,
  engine: Client,
  progress: Progress,
): Promise<readonly UnsharedVolume[]> {
  const { machine, dockerRoot, signal } = call;
  const deps: PluginDeps = {
    pluginVolumes: machine.pluginVolumes,
    adopt: (id) => machine.plugins.adopt({ dockerRoot, id }, signal),
  };
  await machine.volumes.binds.saveDockerRoot(dockerRoot);
  return [
    ...(await shareVolumes(engine, shareDepsOf(call), progress, signal)),
    ...(await sharePlugins(engine, deps, progress, signal)),
  ];
}

function copyDepsOf({ clock, disks, dataRoot, machine }: Call, engine: Client): CopyDeps {
  const { imageStore: store, adoptImage } = machine.runtime;
  const availableBytes = async (): Promise<number> => {
    const space = await disks.space((await store.directory()) ?? dataRoot);
    return space.sizeBytes === 0 ? Number.POSITIVE_INFINITY : space.availableBytes;
  };
  const pull: CopyDeps['pull'] = (reference, signal) =>
    machine.runtime.images.pull(reference, undefined, signal);
  return { clock, engine, store, adoptImage, pull, availableBytes };
}

async function prepare(
  call: Call,
  images: readonly string[],
  progress: Progress,
): Promise<readonly UnsharedVolume[]> {
  const { signal } = call;
  const engine = await connectEngine(call.dockerHost, call.clock);
  // This step changes nothing in Docker, so it may end with its caller.
  const close = (): void => engine.close();
  signal.addEventListener('abort', close);
  try {
    const unshared = await shareAll(call, engine, progress);
    await copyImages(images, copyDepsOf(call, engine), progress, signal);
    return unshared;
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

async function keepReplicas(
  call: Call,
  { serviceIds, replicas }: KeepRequest,
  progress: Progress,
): Promise<void> {
  const { machine, signal } = call;
  const engine = await connectEngine(call.dockerHost, call.clock);
  try {
    const imageIds = replicas.map(({ imageId }) => imageId);
    await copyImages(imageIds, copyDepsOf(call, engine), progress, signal);
    const images = await machine.runtime.imageStore.list();
    const inheritances = replicas.map((replica) => inheritanceOf(replica, images));
    const volumes = replicas.flatMap((replica) => replica.volumes);
    for (const volume of volumes) await keepVolume(volume, { ...call, engine }, progress);
    await keepEndedVolumes(serviceIds, { ...call, engine }, progress);
    const unshared =
      volumes.length === 0 ? [] : await shareVolumes(engine, shareDepsOf(call), progress, signal);
    const own = unshared.find(({ name }) => volumes.some((volume) => volume.name === name));
    if (own !== undefined) throw new ShoalError('failed_precondition', own.problem);
    await machine.taskFiles.inheritances.replace(serviceIds, inheritances);
  } finally {
    engine.close();
  }
}

async function listOwnVolumes(
  { clock, disk, dockerHost, machine, shoal }: Call,
  { serviceIds, containerIds, sources }: OwnVolumesRequest,
): Promise<OwnVolume[]> {
  const all = await machine.containers.list();
  const engine = containerIds.length > 0 ? await connectEngine(dockerHost, clock) : undefined;
  const copies = engine ? copiesOf(await listBoth({ engine, shoal }), containerIds) : [];
  const standalone = all.filter(({ id }) => copies.some(({ Id }) => Id === id));
  const ofTasks = all.filter(({ labels }) => serviceIds.includes(labels[serviceIdLabel] ?? ''));
  const containers = [...ofTasks, ...standalone];
  return ownVolumes(containers, sources, { disk, volumes: machine.volumes });
}

/** Shares the volumes that are new since the last move, and owns all once the Engine is gone. */
async function retireEngine(call: Call, progress: Progress): Promise<readonly string[]> {
  const { clock, machine } = call;
  const { links } = machine.volumes;
  const engine = (await links.areShared()) ? await findEngine(call.dockerHost, clock) : undefined;
  const handOver = async (docker: Client): ReturnType<typeof shareVolumes> => {
    const unshared = await shareAll(call, docker, progress);
    requireIdleEngine(await answerOf(docker, listContainers(docker), clock), clock.now());
    return unshared;
  };
  const unshared = engine === undefined ? [] : await handOver(engine).finally(() => engine.close());
  const host = systemHost(clock, (addresses) => machine.networks.keptAddresses.keep(addresses));
  const notes = await retire(call, host, progress);
  await links.takeOwnership();
  return [
    ...notes,
    `New volumes are in ${join(call.dataRoot, 'volumes')}. Add that to backups that run on the ` +
      "host; a container that mounts Docker's directory of volumes sees both.",
    ...(await unseenVolumeNotes(await machine.containers.list())),
    ...unshared.map(({ problem }) => problem),
  ];
}

function stepsOf(call: Call): NodeSteps {
  const { clock, disk, machine, shoal, dockerHost } = call;
  const connect = (): Promise<Client> => connectEngine(dockerHost, clock);
  const ofContainers = async (): Promise<ContainerSteps> =>
    containerSteps({ engine: await connect(), shoal, clock });
  return {
    inventory: async () => {
      const found = await readInventory(await connect());
      const ofRules = await firewallFindings(found.hostname, { runCommand, readProcNet, hasChain });
      return { ...found, findings: [...found.findings, ...ofRules] };
    },
    prepare: ({ images }, progress) => prepare(call, images, progress),
    running: async (members) =>
      runningOf(members, await listBoth({ engine: await connect(), shoal }), clock.now()),
    dockerTasks: async () => readDockerTasks(await connect()),
    keepReplicas: (request, progress) => keepReplicas(call, request, progress),
    unkeepVolumes: async ({ volumes }) => {
      const engine = await connect();
      for (const volume of volumes) await unkeepVolume(volume, { clock, disk, engine });
    },
    shoalTasks: async ({ serviceIds }) => {
      const containers = taskContainers(await machine.containers.list(), serviceIds);
      const images = await machine.runtime.imageStore.list();
      return containers.map((container) => shoalTaskOf(container, images));
    },
    ownVolumes: (request) => listOwnVolumes(call, request),
    keepOwnVolumes: async ({ serviceIds }) =>
      keepOwnVolumes(await machine.containers.list(), serviceIds, {
        disk,
        volumes: machine.volumes,
      }),
    describeContainers: async (request) => (await ofContainers()).describeContainers(request),
    parkContainers: async (request) => (await ofContainers()).parkContainers(request),
    startContainers: async (request) => (await ofContainers()).startContainers(request),
    removeContainers: async (request) => (await ofContainers()).removeContainers(request),
    resumeContainers: async (request) => (await ofContainers()).resumeContainers(request),
    examine: async (request) =>
      examine(request, {
        ...call,
        engine: await findEngine(dockerHost, clock),
        volumes: call.machine.volumes,
        hostname: call.hostname(),
        addresses: [call.swarm.membership().nodeAddr, '127.0.0.1'].filter(Boolean),
      }),
    retire: (_, progress) => retireEngine(call, progress),
    takePort: async ({ port }) => {
      await shoal.post('/shoal/v1/takeover/port', { body: { Port: port } });
    },
  };
}

export function localStepServer(deps: LocalDeps): StepServer {
  const shoal = new Client(`unix://${deps.apiSocket}`);
  const open = async (signal: AbortSignal): Promise<NodeSteps> => {
    const file = await readTakeoverFile(deps.disk, deps.dataRoot);
    if (file !== undefined) return stepsOf({ ...deps, ...file, shoal, signal });
    throw new ShoalError(
      'failed_precondition',
      `node ${deps.hostname()} takes part in no takeover: run "shoal takeover start" on Docker's leader`,
    );
  };
  return new StepServer({ ...deps, open });
}
