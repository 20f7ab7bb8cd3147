/**
 * An application with clients and a receiver of alerts. In each run it works normally for minutes, or
 * has one long failure, during which daemons restart and the leader changes. `on-call.ts` judges.
 */
import { must } from '#lib/assert';
import type { Random } from '#lib/random';
import { settings } from '#model/settings/table';
import {
  Annotations,
  CreateSecretRequest,
  SecretSpec,
  UpdateClusterRequest,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { Cafe, type Part, parts, stack } from '../support/cafe.ts';
import { disturb, type Way } from '../support/link-faults.ts';
import { OnCall } from '../support/on-call.ts';
import { removeAll, servicesNamed } from '../support/services.ts';
import { restartWithinMs } from '../support/victims.ts';

const hook = 'cafe-hook';
/** A failure outlasts the other faults by at most this long, until it had to be told. */
const lastingMs = 130_000;
/** Longer than a new leader keeps problems that it does not see. */
const afterRestartMs = 45_000;
const normalWorkMs = 120_000;

/** An empty name removes the receiver. */
async function setReceiver(cluster: SimCluster, random: Random, name: string): Promise<void> {
  const { id: clusterId, meta, spec: stored } = must(cluster.view.cluster.all()[0], 'a swarm');
  const labels = { ...stored?.annotations?.labels, [settings.alertSecret.name]: name };
  const spec = stored && {
    ...stored,
    annotations: Annotations.create({ ...stored.annotations, labels }),
  };
  await cluster.control(random, `send alerts to "${name}"`, (control) =>
    control.updateCluster(
      UpdateClusterRequest.create({ clusterId, clusterVersion: meta?.version, spec }),
    ),
  );
}

class Story {
  readonly #cluster: SimCluster;
  readonly #cafe: Cafe;
  readonly #onCall: OnCall;
  #hasBegun = false;
  #hasClients = true;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#cafe = new Cafe(cluster, must(cluster.hosts.at(-1), 'a host'));
    this.#onCall = new OnCall(cluster);
  }

  async setUp(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const annotations = Annotations.create({ name: hook });
    const spec = SecretSpec.create({ annotations, data: Buffer.from('https://hook.test/') });
    await cluster.control(random, `store ${hook}`, (control) =>
      control.createSecret(CreateSecretRequest.create({ spec })),
    );
    await setReceiver(cluster, random, hook);
    for (const part of parts) await this.#cafe.deploy(random, part);
    await cluster.sleep(5_000);
    this.#ask();
  }

  #ask(): void {
    if (!this.#hasClients) return;
    this.#onCall.see(this.#cafe.ask());
    this.#cluster.world.scheduler.after(1_000, () => this.#ask());
  }

  async tearDown(): Promise<void> {
    const cluster = this.#cluster;
    const { random } = cluster.world;
    this.#hasClients = false;
    await removeAll(cluster, stack);
    for (const { id: secretId } of cluster.view.secret.where('name', hook)) {
      await setReceiver(cluster, random, '');
      await cluster.control(random, `remove ${hook}`, (control) =>
        control.removeSecret({ secretId }),
      );
    }
  }

  async play(random: Random): Promise<void> {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    const failures = {
      'hung starts': () => this.#hang(random, pick(random, ['db', 'site'] as const)),
      'flapping links': () => this.#repeat(random, (ms) => this.#cutHome(ms)),
      'bursts of errors': () => this.#repeat(random, (ms) => this.#break(ms)),
    };
    const failure = Object.entries(failures)[random.integer(4)];
    this.#onCall.isMended = failure === undefined;
    if (failure === undefined) await this.#cluster.sleep(normalWorkMs);
    else await Promise.all([failure[1](), this.#respond(random, failure[0])]);
  }

  /** The person on call first tries a restart, and only then mends the failure. */
  async #respond(random: Random, what: string): Promise<void> {
    const cluster = this.#cluster;
    cluster.tell(`the cafe has ${what}`);
    for (let calmMs = 0; calmMs < lastingMs && !this.#onCall.hasRequired;) {
      await cluster.sleep(1_000);
      if (cluster.isCalm) calmMs += 1_000;
    }
    if (this.#onCall.hasRequired) {
      cluster.count(`${what} that had to be told`);
      const host = (random.integer(3) > 0 && cluster.leader) || pick(random, cluster.hosts);
      if (host === cluster.leader) cluster.count('changes of the leader while clients failed');
      const over = cluster.fault('restart', [host], 5_000, { isFixed: true });
      await Promise.all([host.stop(restartWithinMs), over]);
      host.start();
      await cluster.sleep(afterRestartMs);
    }
    this.#onCall.isMended = true;
  }

  async #hang(random: Random, part: Part): Promise<void> {
    let hangs = false;
    while (!this.#onCall.isMended) {
      if (!hangs) hangs = await this.#cafe.deploy(random, part, true);
      await this.#cluster.sleep(1_000);
    }
    while (!(await this.#cafe.deploy(random, part))) await this.#cluster.sleep(1_000);
  }

  async #repeat(random: Random, fail: (durationMs: number) => Promise<void>): Promise<void> {
    const [durationMs, pauseMs] = [10_000 + random.integer(3_000), 12_000 + random.integer(12_000)];
    while (!this.#onCall.isMended) {
      await fail(durationMs);
      await this.#cluster.sleep(pauseMs);
    }
  }

  #cutHome(durationMs: number): Promise<void> {
    const { home } = this.#cafe;
    const others = this.#cluster.hosts.filter((host) => host !== home);
    const ways = others.flatMap((other): Way[] => [
      [home, other],
      [other, home],
    ]);
    const what = { kind: 'partition', ways, delayMs: Number.POSITIVE_INFINITY, isFixed: true };
    return disturb(this.#cluster, what, durationMs, `the link of ${home.name} flaps`);
  }

  async #break(durationMs: number): Promise<void> {
    this.#cafe.isBroken = true;
    await this.#cluster.sleep(durationMs);
    this.#cafe.isBroken = false;
  }
}

function start(cluster: SimCluster): Behaviour {
  const story = new Story(cluster);
  const isLeft = (): boolean =>
    servicesNamed(cluster, stack).length + cluster.view.secret.where('name', hook).length > 0;
  return {
    setUp: (random) => story.setUp(random),
    faults: {
      'a day of the cafe': { everyMs: 3_000, isAlways: true, run: (random) => story.play(random) },
    },
    tearDown: () => story.tearDown(),
    leftover: () => (isLeft() ? 'the cafe or its receiver exists' : undefined),
  };
}

export const feature: Feature = {
  workloadWeight: 0.7,
  mustBeSeen: [
    'hung starts that had to be told',
    'flapping links that had to be told',
    'bursts of errors that had to be told',
    'changes of the leader while clients failed',
    'problems of clients that ended',
    'minutes of normal work',
  ],
  start,
};
