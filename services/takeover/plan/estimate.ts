/** What the move of each group takes: bytes of images, and time without service. Pure. */
import { addCount, sum } from '#lib/collections';
import { unlessInvalid } from '#lib/errors';
import { healthCheckOf, mergeHealthcheck } from '#machine/containers/health';
import { stackOf } from '#model/access/roles';
import { imageReferenceText, parseImageReference } from '#model/base/image-reference';
import { isWanted } from '#model/base/task-state';
import { attachmentsOf, networkName } from '#model/network/network';
import { stopGraceMs } from '#model/service/defaults';
import type { Service, StoreSnapshot, Task } from '#proto/gen/swarm';
import type { DockerImage, Inventory, StandaloneContainer } from '#services/daemon/takeover/steps';
import type { Group } from './types.ts';

/** Docker's pause between the end of a task's traffic and the signal to its container. */
const pauseMs = 2_000;
/** A node's time to start one container. */
const startMs = 100;

/** The longest wait of some kind in a group. */
export interface Slowest {
  /** The services and containers that have it. */
  readonly names: readonly string[];
  readonly ms: number;
}

/** Without the time that the applications need to start. */
export interface Interruption {
  /** If all containers stop at their signal. */
  readonly leastMs: number;
  /** If the slowest takes its whole grace period. */
  readonly mostMs: number;
  /** The grace period. */
  readonly stop: Slowest;
  /** What an undo adds: Docker sends a task no traffic until its first health check has passed. */
  readonly health: Slowest;
}

/** A network that joins several stacks, or all services, into one group. */
export interface Hub {
  readonly network: string;
  readonly services: number;
  readonly stacks: number;
}

export interface Estimate {
  /** An image with several names counts once. */
  readonly imageCount: number;
  /** Undefined if no examined node has any of them. */
  readonly imageBytes: number | undefined;
  /** Undefined if nothing runs. */
  readonly interruption: Interruption | undefined;
  readonly hub: Hub | undefined;
}

/** A digest identifies the image whatever its tag. */
function keyOf(text: string): string {
  const reference = unlessInvalid(() => parseImageReference(text));
  if (reference === undefined) return text;
  return imageReferenceText(reference.digest ? { ...reference, tag: undefined } : reference);
}

/** A check that only the image defines is not known here. */
function healthIntervalMs({ spec }: Task): number {
  const own = mergeHealthcheck(spec?.container?.healthcheck, undefined);
  // A spec that sets only the times of a check relies on the command of its image.
  const check = own?.test.length === 0 ? { ...own, test: ['CMD', 'of the image'] } : own;
  return healthCheckOf(check)?.intervalMs ?? 0;
}

function slowestOf<T extends { readonly name: string }>(
  all: readonly T[],
  msOf: (one: T) => number,
): Slowest {
  const ms = all.reduce((longest, one) => Math.max(longest, msOf(one)), 0);
  const slowest = all.filter((one) => ms > 0 && msOf(one) === ms);
  return { names: [...new Set(slowest.map(({ name }) => name))], ms };
}

export class Estimator {
  readonly #services: ReadonlyMap<string, Service>;
  readonly #networkNames: ReadonlyMap<string, string>;
  /** Those that should run and have a node, by service id. */
  readonly #tasks: ReadonlyMap<string, readonly Task[]>;
  readonly #containers: ReadonlyMap<string, StandaloneContainer>;
  readonly #images: ReadonlyMap<string, readonly { nodeId: string; image: DockerImage }[]>;

  constructor(docker: StoreSnapshot, inventories: readonly Inventory[]) {
    this.#services = new Map(docker.services.map((service) => [service.id, service]));
    this.#networkNames = new Map(docker.networks.map((one) => [one.id, networkName(one)]));
    const isLive = (task: Task): boolean => task.nodeId !== '' && isWanted(task);
    this.#tasks = Map.groupBy(docker.tasks.filter(isLive), ({ serviceId }) => serviceId);
    const containers = inventories.flatMap((inventory) => inventory.containers);
    this.#containers = new Map(containers.map((container) => [container.id, container]));
    const named = inventories.flatMap(({ nodeId, images }) =>
      images.flatMap((image) =>
        [image.id, ...image.references].map((name) => ({ key: keyOf(name), nodeId, image })),
      ),
    );
    this.#images = Map.groupBy(named, ({ key }) => key);
  }

  of(group: Group): Estimate {
    const images = this.#imagesOf([group]).map(({ image }) => image);
    const ids = group.images.map((name) => this.#images.get(keyOf(name))?.[0]?.image.id ?? name);
    return {
      imageCount: new Set(ids).size,
      imageBytes: images.length === 0 ? undefined : bytesOf(images),
      interruption: this.#interruptionOf(group),
      hub: this.#hubOf(group),
    };
  }

  /** By node id: the bytes of the images that these groups use there. Shared layers count twice. */
  imageBytesByNode(groups: readonly Group[]): Map<string, number> {
    const byNode = Map.groupBy(this.#imagesOf(groups), ({ nodeId }) => nodeId);
    return new Map([...byNode].map(([id, all]) => [id, bytesOf(all.map(({ image }) => image))]));
  }

  #imagesOf(groups: readonly Group[]): { nodeId: string; image: DockerImage }[] {
    const names = new Set(groups.flatMap(({ images }) => images));
    return [...names].flatMap((name) => this.#images.get(keyOf(name)) ?? []);
  }

  #interruptionOf({ services, containers }: Group): Interruption | undefined {
    const running = [
      ...services.flatMap(({ id, name }) =>
        (this.#tasks.get(id) ?? []).map((task) => {
          const times = { stopMs: stopGraceMs(task.spec), healthMs: healthIntervalMs(task) };
          return { name, nodeId: task.nodeId, ...times };
        }),
      ),
      ...containers.flatMap(({ nodeId, id, name }) => {
        const { isRunning = false, stopTimeoutMs: stopMs = 0 } = this.#containers.get(id) ?? {};
        return isRunning ? [{ name, nodeId, stopMs, healthMs: 0 }] : [];
      }),
    ];
    if (running.length === 0) return undefined;
    const counts = new Map<string, number>();
    for (const { nodeId } of running) addCount(counts, nodeId, 1);
    const leastMs = pauseMs + startMs * Math.max(...counts.values());
    const stop = slowestOf(running, ({ stopMs }) => stopMs);
    const health = slowestOf(running, ({ healthMs }) => healthMs);
    return { leastMs, mostMs: leastMs + stop.ms, stop, health };
  }

  #hubOf(group: Group): Hub | undefined {
    const own = new Set(group.networks);
    const attached = group.services.flatMap(({ id }) => {
      const spec = this.#services.get(id)?.spec;
      return attachmentsOf(spec?.task, spec)
        .map(({ target }) => this.#networkNames.get(target) ?? '')
        .filter((network) => own.has(network))
        .map((network) => ({ network, stack: stackOf(spec?.annotations) }));
    });
    const hubs = [...Map.groupBy(attached, ({ network }) => network)].map(([network, users]) => ({
      network,
      services: users.length,
      stacks: new Set(users.map(({ stack }) => stack).filter((stack) => stack !== '')).size,
    }));
    const [hub] = hubs.sort((a, b) => b.stacks - a.stacks || b.services - a.services);
    if (hub === undefined) return undefined;
    const isEverything = hub.services > 1 && group.services.length === this.#services.size;
    return hub.stacks > 1 || isEverything ? hub : undefined;
  }
}

function bytesOf(images: readonly DockerImage[]): number {
  return sum([...new Map(images.map(({ id, bytes }) => [id, bytes])).values()]);
}
