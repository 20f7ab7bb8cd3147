/**
 * The answer to a write is true: an acknowledged config or label is in the state of every later
 * leader and in every later answer, and a refused one is never stored.
 */
import type { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import {
  Annotations,
  type Config,
  ConfigSpec,
  CreateConfigRequest,
  ListConfigsRequest,
  RemoveConfigRequest,
  UpdateConfigRequest,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { Control, SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';

const prefix = 'note';
/** Writers add their labels to this config, so they conflict. */
const board = 'noteboard';
/** Longer than an election. */
const stopMs = 3_000;

function nameOf({ spec }: Config): string {
  return spec?.annotations?.name ?? '';
}

function ownOf(configs: readonly Config[]): Config[] {
  return configs.filter((config) => nameOf(config).startsWith(prefix));
}

/** Each write has a unique mark, which is the data of a config or the name of a label. */
function marksOf(configs: readonly Config[]): string[] {
  return ownOf(configs).flatMap(({ spec }) => [
    Buffer.from(spec?.data ?? []).toString(),
    ...Object.keys(spec?.annotations?.labels ?? {}),
  ]);
}

function isRefusal({ code }: ShoalError): boolean {
  return code !== 'unknown' && code !== 'deadline_exceeded';
}

class Writes {
  readonly #cluster: SimCluster;
  readonly #acknowledged = new Set<string>();
  readonly #refused = new Map<string, ShoalError>();
  readonly #stored = new Set<string>();
  #count = 0;
  /** A leader of an earlier term has been deposed, although it may not know that yet. */
  #term = 0;
  /** The last state that was found complete. */
  #checked = '';

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.on('commit', ({ changes }) => {
      const configs = changes.flatMap((each) => (each.table === 'config' ? [each.object] : []));
      if (configs.length === 0) return;
      this.#term = Math.max(this.#term, cluster.leader?.daemon?.manager?.raft.status().term ?? 0);
      for (const mark of marksOf(configs)) {
        this.#stored.add(mark);
        this.#checkRefusal(mark);
      }
    });
  }

  /** Creates a config; with a name of its own unless one is given. Returns whether that worked. */
  create(random: Random, given?: string): Promise<boolean> {
    const mark = `mark-${++this.#count}`;
    const name = given ?? `${prefix}${this.#count}`;
    const annotations = Annotations.create({ name });
    const spec = ConfigSpec.create({ annotations, data: Buffer.from(mark) });
    return this.#write(random, `create config ${name} with ${mark}`, mark, (control) =>
      control.createConfig(CreateConfigRequest.create({ spec })),
    );
  }

  label(random: Random): Promise<boolean> {
    const [{ id, meta, spec } = {} as Partial<Config>] = this.#cluster.view.config.where(
      'name',
      board,
    );
    if (spec === undefined) return this.create(random, board);
    const mark = `mark-${++this.#count}`;
    const labels = { ...spec.annotations?.labels, [mark]: '' };
    const request = UpdateConfigRequest.create({
      configId: id ?? '',
      configVersion: meta?.version,
      spec: { ...spec, annotations: Annotations.create({ name: board, labels }) },
    });
    return this.#write(random, `label ${board} with ${mark}`, mark, (c) => c.updateConfig(request));
  }

  async read(random: Random): Promise<void> {
    const earlier = [...this.#acknowledged];
    const { value } = await this.#cluster.control(random, 'list configs', (control) =>
      control.listConfigs(ListConfigsRequest.create()),
    );
    if (value !== undefined) this.#require(earlier, value.configs, 'a list of configs');
  }

  checkLeader(): void {
    const { leader } = this.#cluster;
    const manager = leader?.daemon?.manager;
    const term = manager?.raft.status().term ?? 0;
    const state = `${leader?.name} ${term} ${this.#acknowledged.size}`;
    if (manager === undefined || term < this.#term || state === this.#checked) return;
    this.#checked = state;
    this.#require(this.#acknowledged, manager.store.view.config.all(), `leader ${leader?.name}`);
  }

  /** Users remove what they have written. */
  async removeAll(): Promise<void> {
    const cluster = this.#cluster;
    this.#acknowledged.clear();
    const removals = ownOf(cluster.view.config.all()).map((config) =>
      cluster.control(cluster.world.random, `remove config ${nameOf(config)}`, (control) =>
        control.removeConfig(RemoveConfigRequest.create({ configId: config.id })),
      ),
    );
    await Promise.all(removals);
  }

  async #write(
    random: Random,
    what: string,
    mark: string,
    request: (control: Control) => Promise<unknown>,
  ): Promise<boolean> {
    const cluster = this.#cluster;
    const { error } = await cluster.control(random, what, request);
    if (error === undefined) this.#acknowledged.add(mark);
    else if (isRefusal(error)) this.#refused.set(mark, error);
    const outcome = error && (isRefusal(error) ? 'refused' : 'with an unknown outcome');
    cluster.count(`writes ${outcome ?? 'acknowledged'}`);
    this.#checkRefusal(mark);
    return error === undefined;
  }

  #checkRefusal(mark: string): void {
    const error = this.#refused.get(mark);
    if (error === undefined || !this.#stored.has(mark)) return;
    const facts = `${mark} is stored, and its user was told ${error.code}: ${error.message}`;
    this.#cluster.fail('a refused write has no effect', facts);
  }

  #require(marks: Iterable<string>, configs: readonly Config[], where: string): void {
    const present = new Set(marksOf(configs));
    const lost = [...marks].find((mark) => !present.has(mark));
    if (lost !== undefined)
      this.#cluster.fail('an acknowledged write stays', `${where} lacks ${lost}`);
  }
}

/** Cuts the power of the leader amid a write, or of all managers right after its answer. */
async function cutAtWrite(cluster: SimCluster, writes: Writes, random: Random): Promise<void> {
  const isAfter = random.integer(2) === 0;
  const writing = writes.create(random);
  await (isAfter ? writing : cluster.sleep(random.fraction() * 6));
  const hosts = cluster.hosts.filter((host) =>
    isAfter ? host.daemon?.manager !== undefined : host === cluster.leader,
  );
  if (hosts.length > 0 && !cluster.isCalm) {
    const over = cluster.fault('power cut', hosts, pick(random, [200, 2_500]));
    for (const host of hosts) host.powerCut();
    await over;
    for (const host of hosts) host.start();
  }
  await writing;
}

/** Kills or pauses the leader amid two writes, which the other managers may then commit. */
async function stopAtWrite(cluster: SimCluster, writes: Writes, random: Random): Promise<void> {
  const writing = Promise.all([writes.create(random), writes.create(random)]);
  await cluster.sleep(random.fraction() * 4);
  const { leader } = cluster;
  if (leader !== undefined && !cluster.isCalm) {
    const isPause = random.integer(2) === 0;
    const over = cluster.fault(isPause ? 'pause' : 'kill', [leader], stopMs, { isFixed: isPause });
    if (isPause) leader.daemon?.process.freeze(stopMs);
    else leader.kill();
    await over;
    if (!isPause) leader.start();
  }
  await writing;
}

function start(cluster: SimCluster): Behaviour {
  const writes = new Writes(cluster);
  const write = async (random: Random): Promise<void> => {
    const requests = [
      () => writes.create(random),
      () => writes.create(random, board),
      () => writes.label(random),
      () => writes.label(random),
      () => writes.read(random),
    ];
    await Promise.all([pick(random, requests)(), pick(random, requests)()]);
  };
  return {
    operations: { 'write configs and labels': { everyMs: 4_000, run: write } },
    faults: {
      'leader stops at a write': {
        everyMs: 15_000,
        run: (random) => stopAtWrite(cluster, writes, random),
      },
      'power cut at a write': {
        everyMs: 40_000,
        run: (random) => cutAtWrite(cluster, writes, random),
      },
    },
    check: () => writes.checkLeader(),
    tearDown: () => writes.removeAll(),
    leftover: () => ownOf(cluster.view.config.all()).map((each) => `${nameOf(each)} exists`)[0],
  };
}

export const feature: Feature = {
  mustBeSeen: ['writes acknowledged', 'writes refused', 'writes with an unknown outcome'],
  start,
};
