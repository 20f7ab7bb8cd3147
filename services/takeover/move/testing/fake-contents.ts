/** The images and the volumes at /data of the containers in a `World`. */
import type {
  DockerImage,
  DockerTasks,
  NodeSteps,
  OwnVolume,
  Replica,
} from '#services/daemon/takeover/steps';
import type { FakeSwarm, FakeTask } from './fake-swarm.ts';
import type { Call } from './world.ts';

type System = 'docker' | 'shoal';

/** What a container has started with. */
interface Content {
  readonly imageId: string;
  readonly volume: string;
  /** Stands for the files of the volume. */
  readonly data: string;
}

export class FakeContents {
  /** The services whose image declares /data a volume. */
  readonly declaring = new Set<string>();
  /** By node id. A tag that is not listed means an image that is named after it. */
  readonly images = new Map<string, readonly DockerImage[]>();
  /** By node id: the volumes that an undo would leave in Shoal. */
  readonly own = new Map<string, readonly OwnVolume[]>();
  /** Whether the tasks of Shoal get what their node has been told to keep. */
  inherits = true;
  readonly #swarms: Readonly<Record<System, FakeSwarm>>;
  readonly #contents = new Map<FakeTask, Content>();
  /** By `NODE NAME`: the data of the kept volumes. */
  readonly #kept = new Map<string, string>();
  readonly #inheritances = new Map<string, readonly Replica[]>();

  constructor(swarms: Readonly<Record<System, FakeSwarm>>) {
    this.#swarms = swarms;
  }

  /** One line for each running replica of the service, with its node, image and data. */
  of(system: System, name: string): string[] {
    const lines = this.#swarms[system].running(name).map((task) => {
      const { imageId, data } = this.#contents.get(task) ?? {};
      return `${task.nodeId} ${imageId} ${data}`;
    });
    return lines.sort();
  }

  /** The data of running tasks that lies in a named volume which Docker takes for unused. */
  prunable(): string[] {
    const tasks = [...this.#contents].filter(([{ hasProcess }]) => hasProcess);
    const kept = [...this.#kept.values()];
    return tasks.map(([, { volume }]) => volume).filter((volume) => kept.includes(volume));
  }

  start(system: System, task: FakeTask): void {
    const { id, nodeId, slot, service, template } = task;
    const { Image = '', Mounts = [] } = template.ContainerSpec;
    const replicas = system === 'shoal' && this.inherits ? this.#inheritances.get(nodeId) : [];
    const was = replicas?.find((one) => one.serviceId === service.id && one.slot === slot);
    const named = Mounts[0]?.Source?.replace('{{.Task.Slot}}', `${slot}`);
    const volume = named ?? was?.volumes[0]?.name ?? `anonymous-${system}-${id}`;
    const data = this.#kept.get(`${nodeId} ${volume}`) ?? volume;
    this.#contents.set(task, { imageId: was?.imageId ?? this.#find(nodeId, Image), volume, data });
  }

  dockerTasks(nodeId: string): DockerTasks {
    const tasks = this.#running('docker', nodeId).map(([{ id, service }, { imageId, volume }]) => {
      const isAnonymous = this.declaring.has(service.spec.Name ?? '') && !volume.includes('-kept-');
      const volumes = isAnonymous ? [{ name: volume, target: '/data', canKeep: true }] : [];
      return { id, containerId: id, service: service.spec.Name ?? '', imageId, volumes };
    });
    const listed = this.images.get(nodeId) ?? [];
    const others = this.#swarms.docker.services
      .map(({ spec }) => spec.TaskTemplate.ContainerSpec.Image ?? '')
      .filter((tag) => !listed.some(({ references }) => references.includes(tag)))
      .map((tag) => ({ id: `sha256:${tag}`, references: [tag], bytes: 0 }));
    return { tasks, images: [...listed, ...others] };
  }

  steps(nodeId: string, call: Call): Partial<NodeSteps> {
    return {
      dockerTasks: () => call('dockerTasks', () => this.dockerTasks(nodeId)),
      keepReplicas: ({ replicas }) => call('keepReplicas', () => this.#keep(nodeId, replicas)),
      unkeepVolumes: ({ volumes }) =>
        call('unkeepVolumes', () => {
          const present = this.#running('docker', nodeId).map(([, { volume }]) => volume);
          for (const { source, name } of volumes) {
            if (present.includes(source)) this.#kept.delete(`${nodeId} ${name}`);
          }
        }),
      shoalTasks: () =>
        call('shoalTasks', () =>
          this.#running('shoal', nodeId).map(([{ id }, { imageId, volume }]) => {
            return { id, imageIds: [imageId], volumes: [volume] };
          }),
        ),
      ownVolumes: () => call('ownVolumes', () => this.own.get(nodeId) ?? []),
      keepOwnVolumes: () => call('keepOwnVolumes', () => this.own.get(nodeId) ?? []),
    };
  }

  #find(nodeId: string, reference: string): string {
    if (reference.startsWith('sha256:')) return reference;
    const found = this.images.get(nodeId)?.find(({ references }) => references.includes(reference));
    return found?.id ?? `sha256:${reference}`;
  }

  #running(system: System, nodeId: string): (readonly [FakeTask, Content])[] {
    return this.#swarms[system].tasks.flatMap((task) => {
      const content = this.#contents.get(task);
      return content && task.hasProcess && task.nodeId === nodeId ? [[task, content] as const] : [];
    });
  }

  /** An anonymous volume has gone once its container has stopped. */
  #keep(nodeId: string, replicas: readonly Replica[]): void {
    const present = this.#running('docker', nodeId).map(([, { volume }]) => volume);
    for (const { source, name } of replicas.flatMap(({ volumes }) => volumes)) {
      if (present.includes(source)) this.#kept.set(`${nodeId} ${name}`, source);
    }
    this.#inheritances.set(nodeId, replicas);
  }
}
