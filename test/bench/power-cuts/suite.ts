/**
 * `npm run bench -- power-cuts`: cuts the power of managers and workers 50 times while clients
 * write. No acknowledged object may be lost, and each host must return by itself.
 */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { messageOf } from '#lib/errors';
import { Lab } from '../../e2e/support/lab.ts';
import { labScript } from '../../e2e/support/lab-folder.ts';
import { type BenchOptions, isChosen } from '../../measure/options.ts';
import { obedient } from '../cluster/images.ts';
import { serviceSpec } from '../cluster/swarm-api.ts';
import { downAtExit } from '../shutdown.ts';
import { pause, until } from '../until.ts';
import { base64, type Kind, kinds, send } from './objects.ts';

/** The hosts of each cut, in turn. No count divides that of the kinds, so the pairs vary. */
const swarms = [
  { name: 'one manager', managers: ['m1'], victims: [['m1'], ['w1'], ['m1'], ['m1', 'w1']] },
  {
    name: 'three managers',
    managers: ['m1', 'm2', 'm3'],
    victims: [['leader'], ['m1', 'm2', 'm3'], ['w1'], ['m2', 'm3'], ['m1']],
  },
];
type Swarm = (typeof swarms)[number];

const writePauseMs = 100;
/** Covers a restart of all hosts on a busy machine. */
const patience = { deadlineMs: 180_000, periodMs: 250 };

interface Written {
  readonly kind: Kind;
  readonly host: string;
  readonly name: string;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

class Trial {
  readonly #lab: Lab;
  readonly #swarm: Swarm;
  readonly #hosts: readonly string[];
  readonly #acknowledged: Written[] = [];
  readonly #lost = new Set<Written>();
  readonly #numbers = new Map<Kind, number>();

  constructor(lab: Lab, swarm: Swarm) {
    this.#lab = lab;
    this.#swarm = swarm;
    this.#hosts = [...swarm.managers, 'w1'];
  }

  /** Resolves to whether nothing was lost. Rejects if a host does not return. */
  async run(cuts: number): Promise<boolean> {
    const { name, managers, victims } = this.#swarm;
    await this.#lab.up('--managers', `${managers.length}`, '--workers', '1', '--disk', '1G');
    await this.#lab.loadImages(this.#hosts);
    await this.#createWitness();
    await this.#awaitWhole();
    for (let cut = 0; cut < cuts; cut++) {
      const leader = await this.#lab.leader('m1');
      const chosen = victims[cut % victims.length] ?? [];
      const hosts = chosen.map((host) => (host === 'leader' ? leader : host));
      print(`${name}, cut ${cut + 1}: ${await this.#round(hosts, cut)}`);
    }
    for (const kind of kinds) {
      const count = this.#acknowledged.filter((each) => each.kind === kind).length;
      print(`${String(count).padStart(7)}  acknowledged ${kind.name}`);
    }
    print(`${String(this.#lost.size).padStart(7)}  lost`);
    return this.#lost.size === 0;
  }

  /** A sync also saves earlier writes, so the kinds take turns in being the last before a cut. */
  async #round(hosts: readonly string[], cut: number): Promise<string> {
    const before = this.#acknowledged.length;
    const hasManager = hosts.some((host) => this.#swarm.managers.includes(host));
    const candidates = kinds.filter(({ scope }) => hasManager || scope === 'local');
    const last = candidates[cut % candidates.length] as Kind;
    const writeAll = (kind: Kind): Promise<void>[] =>
      this.#writersOf(kind, hosts).map((host) =>
        until({ what: `${host} accepts ${kind.name}`, ...patience }, () =>
          this.#write(kind, host).then(() => true),
        ).then(() => undefined),
      );
    await Promise.all(kinds.flatMap(writeAll));
    await Promise.all(writeAll(last));
    await this.#cutAmidWrites(hosts, last);
    const startMs = performance.now();
    await Promise.all(hosts.map((host) => this.#lab.lab('power-on', host)));
    await this.#awaitWhole();
    const seconds = ((performance.now() - startMs) / 1_000).toFixed(1);
    await this.#findAll(this.#acknowledged.slice(before));
    const count = this.#acknowledged.length - before;
    return `${hosts.join(' ')} amid ${last.name}; ${count} writes; back after ${seconds} s`;
  }

  #writersOf({ scope }: Kind, victims: readonly string[]): readonly string[] {
    return scope === 'local' ? victims : this.#swarm.managers;
  }

  async #write(kind: Kind, host: string): Promise<void> {
    const number = (this.#numbers.get(kind) ?? 0) + 1;
    this.#numbers.set(kind, number);
    const name = `${kind.name}-${number}`;
    await kind.write(this.#lab, host, name, number);
    this.#acknowledged.push({ kind, host, name });
  }

  async #cutAmidWrites(hosts: readonly string[], kind: Kind): Promise<void> {
    let isOn = true;
    const writers = this.#writersOf(kind, hosts).map(async (host) => {
      // A write that fails was not acknowledged, and may or may not be there afterwards.
      while (isOn) await Promise.allSettled([this.#write(kind, host), pause(writePauseMs)]);
    });
    await Promise.all(hosts.map((host) => this.#lab.lab('power-cut', host))).finally(() => {
      isOn = false;
    });
    await Promise.all(writers);
  }

  /** A global service on an overlay network, whose tasks run only with the right secret. */
  async #createWitness(): Promise<void> {
    const create = async (kind: string, body: object): Promise<string> =>
      JSON.parse(await send(this.#lab, 'm1', 'POST', `/${kind}/create`, body)).ID;
    const Name = 'witness';
    const SecretID = await create('secrets', { Name, Data: base64('right') });
    await create('networks', { Name, Driver: 'overlay' });
    const command = ['sh', '-c', `[ "$(cat /run/secrets/${Name})" = right ] && exec "$@"`, 'sh'];
    const spec = serviceSpec({ name: Name, replicas: 0, command: [...command, ...obedient] });
    const File = { Name, UID: '0', GID: '0', Mode: 0o444 };
    const Secrets = [{ SecretID, SecretName: Name, File }];
    const ContainerSpec = { ...spec.TaskTemplate.ContainerSpec, Secrets };
    const TaskTemplate = { ...spec.TaskTemplate, ContainerSpec, Networks: [{ Target: Name }] };
    await create('services', { Name, TaskTemplate, Mode: { Global: {} } });
  }

  /** Waits until each host runs its witness, and each manager finds all nodes well. */
  async #awaitWhole(): Promise<void> {
    const lab = this.#lab;
    await until({ what: 'all hosts are back', ...patience }, async () => {
      for (const host of this.#hosts) {
        const isRunning = (await lab.containers(host)).some(({ State }) => State === 'running');
        if (!isRunning) throw new Error(`${host} runs no task`);
      }
      for (const host of this.#swarm.managers) {
        for (const { Description, Status, ManagerStatus } of await lab.nodes(host)) {
          const states = `${Status.State}, ${ManagerStatus?.Reachability ?? 'reachable'}`;
          if (states !== 'ready, reachable') throw new Error(`${Description.Hostname}: ${states}`);
        }
      }
      return lab.awaitRunning('m1', 'witness', this.#hosts.length, 0);
    });
  }

  /** Looks for every object that was ever acknowledged, and reads the recent ones. */
  async #findAll(recent: readonly Written[]): Promise<void> {
    const lose = (written: Written, why: string): void => {
      if (!this.#lost.has(written)) print(`LOST ${written.name} of ${written.host}: ${why}`);
      this.#lost.add(written);
    };
    for (const kind of kinds) {
      for (const host of this.#writersOf(kind, this.#hosts)) {
        const what = `${host} lists ${kind.name}`;
        const names = new Set(await until({ what, ...patience }, () => kind.list(this.#lab, host)));
        const own = this.#acknowledged.filter((each) => each.kind === kind && each.host === host);
        for (const each of own) if (!names.has(each.name)) lose(each, 'it is not listed');
      }
    }
    for (const each of recent) {
      await each.kind
        .read?.(this.#lab, each.host, each.name)
        .catch((error: unknown) => lose(each, messageOf(error)));
    }
  }
}

async function runSwarm(swarm: Swarm, cuts: number): Promise<boolean> {
  const lab = new Lab();
  const downNow = (): void => {
    const env = { ...process.env, ...lab.environment };
    spawnSync(labScript, ['down'], { env, timeout: patience.deadlineMs });
    rmSync(lab.directory, { recursive: true, force: true });
  };
  const release = downAtExit([{ downNow }], () => {});
  try {
    return await new Trial(lab, swarm).run(cuts);
  } finally {
    await lab.down();
    release();
  }
}

export async function runPowerCuts({ rounds, chosen }: BenchOptions): Promise<boolean> {
  const results: boolean[] = [];
  for (const swarm of swarms.filter(({ name }) => isChosen(chosen, name))) {
    results.push(await runSwarm(swarm, rounds));
  }
  return results.length > 0 && results.every(Boolean);
}
