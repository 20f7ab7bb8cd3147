/**
 * Replays what the stock client sends for a stack file: its deployment, the same deployment again,
 * and the removal of the stack.
 */

import { describeNode } from '#agent/description/node-description';
import { containerRequest } from '#agent/task/executor/container-request';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { MemoryStore } from '#manager/state/store/store';
import { Allocator } from '#manager/tasks/allocator/allocator';
import { addDefaultNetworks } from '#manager/tasks/allocator/network/default-networks';
import { Releases } from '#manager/tasks/allocator/releases';
import { Orchestrator } from '#manager/tasks/orchestrator/orchestrator';
import { Scheduler } from '#manager/tasks/scheduler/scheduler';
import { expandTemplate, templateContextOf } from '#model/templates/expand';
import { Annotations, NodeRole, type Task, TaskState } from '#proto/gen/swarm';
import { Harness, type Loose, type Reply } from '#services/daemon/api/testing/harness';
import { makeNode, makeTask } from '#services/daemon/api/testing/objects';

export interface RecordedRequest {
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body: Loose;
}

/** The last part of `/services/create` and of the ids in the recorded references. */
const kinds = ['network', 'secret', 'config', 'service'] as const;
type Kind = (typeof kinds)[number];

interface Created {
  readonly kind: Kind;
  readonly id: string;
  readonly body: Loose;
}

/**
 * Returns every refusal, warning and wrong answer once, as `NAME: TEXT`, and why tasks do not get a
 * node.
 */
export async function replay(requests: readonly RecordedRequest[]): Promise<string[]> {
  const clock = new FakeClock();
  const harness = await Harness.start(clock);
  const { store } = harness.backend;
  const releases = new Releases(() => clock.now());
  const deps = { store, clock, random: seededRandom(5), log: nullLogger, releases };
  const loops = [new Allocator({}, deps), new Scheduler(deps), new Orchestrator(deps)];
  try {
    await createNodes(store, requests);
    await store.update((tx) => addDefaultNetworks(tx, deps.random, releases));
    for (const loop of loops) loop.start();
    return await new Replay(harness).run(requests);
  } finally {
    for (const loop of loops.toReversed()) await loop.stop();
    await harness.stop();
  }
}

/** Replaces the nodes by enough for all replicas, with the labels that the constraints require. */
async function createNodes(
  store: MemoryStore,
  requests: readonly RecordedRequest[],
): Promise<void> {
  const constraints = requests.flatMap(
    ({ body }): string[] => body.TaskTemplate?.Placement?.Constraints ?? [],
  );
  const labels = Object.fromEntries(
    constraints.flatMap((text) => {
      const [, name, value] = /^node\.labels\.(\S+?) *== *(.*)$/i.exec(text) ?? [];
      return name === undefined ? [] : [[name, value ?? '']];
    }),
  );
  const machine = { machine: 'x86_64', os: 'linux', processors: 64, memoryBytes: 2 ** 38 };
  const engine = { version: '0.1.0', labels: {} };
  await store.update((tx) => {
    for (const { id } of tx.node.all()) tx.remove('node', id);
    for (const role of [NodeRole.MANAGER, NodeRole.WORKER]) {
      for (const number of [1, 2, 3]) {
        const hostname = `${role === NodeRole.MANAGER ? 'manager' : 'worker'}${number}`;
        const plugins = { canEncrypt: true, hasMacvlan: true };
        const description = describeNode({ ...machine, hostname }, engine, plugins);
        const node = makeNode(hostname, hostname, role);
        const spec = node.spec && { ...node.spec, annotations: Annotations.create({ labels }) };
        tx.create('node', { ...node, spec, description });
      }
    }
  });
}

class Replay {
  readonly #harness: Harness;
  readonly #problems: string[] = [];
  readonly #created: Created[] = [];
  /** Maps the recorded ids, such as `secret-id-NAME`, to those of this cluster. */
  readonly #ids = new Map<string, string>();

  constructor(harness: Harness) {
    this.#harness = harness;
  }

  async run(requests: readonly RecordedRequest[]): Promise<string[]> {
    await this.#createExternals(requests);
    for (const request of requests) await this.#create(request);
    const tasks = await this.#tasks();
    this.#checkTasks(tasks);
    for (const created of this.#created) await this.#deployAgain(created);
    const ids = (all: readonly Task[]): string => all.map(({ id }) => id).join();
    if (ids(await this.#tasks()) !== ids(tasks)) {
      this.#problems.push('the same deployment again replaces tasks');
    }
    for (const { kind, id, body } of this.#created.toReversed()) {
      this.#check(body.Name, await this.#harness.call('DELETE', `/${kind}s/${id}`));
    }
    return [...new Set(this.#problems)];
  }

  /** Each service that is not scaled to 0 must have tasks, and each task a node. */
  #checkTasks(tasks: readonly Task[]): void {
    for (const { id, spec } of this.#harness.backend.store.view.service.all()) {
      const own = tasks.filter(({ serviceId }) => serviceId === id);
      const waiting = own.filter(({ status }) => status?.state !== TaskState.ASSIGNED);
      const texts = waiting.map(({ status }) => status?.err || 'its task has no node');
      if (own.length === 0 && spec?.replicated?.replicas !== 0) texts.push('it has no tasks');
      this.#problems.push(...texts.map((text) => `${spec?.annotations?.name}: ${text}`));
    }
  }

  /** The tasks, once the managers have nothing left to do. */
  async #tasks(): Promise<readonly Task[]> {
    const { store } = this.#harness.backend;
    for (let version = -1; version !== store.version;) {
      version = store.version;
      for (let turn = 0; turn < 5; turn++) await settle();
    }
    return store.view.task.all();
  }

  /** Creates the external networks, secrets and configs that the services refer to. */
  async #createExternals(requests: readonly RecordedRequest[]): Promise<void> {
    const own = new Set(requests.map(({ path, body }) => `${path} ${body.Name}`));
    const create = async (kind: Kind, name: string, rest: object): Promise<void> => {
      const path = `/${kind}s/create`;
      if (own.has(`${path} ${name}`) || name === 'host') return;
      own.add(`${path} ${name}`);
      const reply = await this.#harness.call('POST', path, { body: { Name: name, ...rest } });
      if (this.#check(name, reply)) this.#ids.set(`${kind}-id-${name}`, idOf(reply));
    };
    for (const { path, body } of requests) {
      if (path !== '/services/create') continue;
      const { Networks = [], ContainerSpec } = body.TaskTemplate;
      for (const { Target } of Networks) {
        await create('network', Target, { Driver: 'overlay', Attachable: true });
      }
      for (const { SecretName } of ContainerSpec.Secrets ?? []) {
        await create('secret', SecretName, { Data: 'eA==' });
      }
      for (const { ConfigName } of ContainerSpec.Configs ?? []) {
        await create('config', ConfigName, { Data: 'eA==' });
      }
    }
  }

  async #create({ path, query = {}, body: recorded }: RecordedRequest): Promise<void> {
    const kind = kinds.find((each) => path === `/${each}s/create`);
    if (kind === undefined) throw new Error(`unknown request: POST ${path}`);
    const body = this.#withIds(recorded);
    const reply = await this.#harness.call('POST', `${path}?${new URLSearchParams(query)}`, {
      body,
    });
    if (!this.#check(body.Name, reply)) return;
    const id = idOf(reply);
    this.#ids.set(`${kind}-id-${body.Name}`, id);
    this.#created.push({ kind, id, body });
    await this.#compare({ kind, id, body });
    if (kind === 'service') this.#makeContainer(id);
  }

  #withIds(body: Loose): Loose {
    return JSON.parse(JSON.stringify(body), (_, value) => this.#ids.get(value) ?? value);
  }

  /** Deploying an unchanged stack updates all its objects, except the networks. */
  async #deployAgain({ kind, id, body }: Created): Promise<void> {
    if (kind === 'network') return;
    const before = await this.#harness.get(`/${kind}s/${id}`);
    const path = `/${kind}s/${id}/update?version=${before.Version.Index}`;
    // The client leaves out the data of a secret, which cannot be read.
    const reply = await this.#harness.call('POST', path, { body });
    if (!this.#check(body.Name, reply)) return;
    const after = await this.#harness.get(`/${kind}s/${id}`);
    if (JSON.stringify(before.Spec) === JSON.stringify(after.Spec)) return;
    this.#problems.push(`${body.Name}: the same deployment again changes the spec`);
  }

  /** Everything that was sent must be shown by `inspect`. */
  async #compare({ kind, id, body }: Created): Promise<void> {
    const shown = await this.#harness.get(`/${kind}s/${id}`);
    const { Data, ...rest } = body;
    const sent = kind === 'config' ? body : rest;
    for (const path of missing(sent, kind === 'network' ? shown : shown.Spec)) {
      this.#problems.push(`${body.Name}: inspect shows another ${path}`);
    }
  }

  /** Expands the templates as the agent does. */
  #makeContainer(serviceId: string): void {
    const { view } = this.#harness.backend.store;
    const service = view.service.get(serviceId);
    const container = service?.spec?.task?.container;
    if (service === undefined || container === undefined) return;
    const task = makeTask(service, 1, TaskState.ASSIGNED, 0);
    const context = templateContextOf(task, view.node.get(task.nodeId)?.description);
    try {
      const { image } = container;
      const rest = { healthcheck: undefined, mounts: [], netnsPath: '' };
      containerRequest(task, container, { image, context, ...rest });
      for (const { source } of container.mounts) expandTemplate(source, context);
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      this.#problems.push(`${service.spec?.annotations?.name}: ${error.message}`);
    }
  }

  /** Notes a refusal and warnings. Returns whether the request succeeded. */
  #check(name: string, { status, text, value }: Reply): boolean {
    const { message = text, Warnings, Warning } = (value ?? {}) as Loose;
    const isDone = status >= 200 && status < 300;
    const texts = isDone ? [...(Warnings ?? []), ...(Warning ? [Warning] : [])] : [message];
    this.#problems.push(...texts.map((each) => `${name}: ${each}`));
    return isDone;
  }
}

function idOf({ value }: Reply): string {
  const { ID, Id } = value as Loose;
  return ID ?? Id;
}

/** Paths of values in `sent` that `shown` lacks. Empty values mean the default. */
function missing(sent: Loose, shown: Loose, path = ''): string[] {
  if (sent === null || sent === '' || sent === 0 || sent === false) return [];
  // Services name their networks; inspect shows the ids.
  if (/\.Networks\.\d+\.Target$/.test(path)) return [];
  if (typeof sent !== 'object') return sent === shown ? [] : [path.slice(1)];
  if (Array.isArray(sent) && sent.length !== (shown?.length ?? 0)) return [path.slice(1)];
  return Object.entries(sent).flatMap(([key, value]) =>
    missing(value, shown?.[key], `${path}.${key}`),
  );
}
