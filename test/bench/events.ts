/**
 * `npm run bench -- events`: kills the leader every 10 s for 5 minutes while services are updated.
 * A consumer that follows the leader by cursor must have every event exactly once.
 */

import { isDeepStrictEqual } from 'node:util';
import { followEvents } from '#services/cli/commands/events/follow';
import type { EventJson, ServiceJson } from '#services/shared/api-types/cluster';
import { Client } from '#services/shared/client/client';
import type { BenchOptions } from '../measure/options.ts';
import type { Cluster } from './cluster/cluster.ts';
import { shoalCluster } from './cluster/clusters.ts';
import { createService, leaderOf } from './cluster/swarm-api.ts';
import { HttpClient } from './http.ts';
import { downAtExit } from './shutdown.ts';
import { pause, until } from './until.ts';

const killPeriodMs = 10_000;
/** The killed manager stays away for an election. */
const downMs = 2_000;
/** The backlog must hold the whole run, to be compared with what the consumer got. */
const updatePauseMs = 50;
const updatesPerRollOut = 100;
const lastImage = 'counter:last';

class Trial {
  readonly #cluster: Cluster;
  readonly #acknowledged: string[] = [];
  #leader = 'm1';
  #resumptions = 0;
  #isKilling = true;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async run(kills: number): Promise<boolean> {
    const client = new HttpClient(this.#cluster.socket(this.#leader));
    await createService(client, { name: 'counter', replicas: 0 });
    await createService(client, { name: 'web', replicas: 2 });
    const [events] = await Promise.all([
      this.#consume(() => this.#leader),
      this.#write(),
      this.#kill(kills),
    ]);
    const backlogs = await Promise.all(
      this.#cluster.managers.map((host) =>
        until({ what: `the backlog of ${host}`, deadlineMs: 60_000, periodMs: 500 }, () =>
          this.#consume(() => host),
        ),
      ),
    );
    const updates = events
      .map(({ Actor }) => Actor.Attributes)
      .filter((each) => 'image.new' in each);
    const images = new Set(updates.map((each) => each['image.new']));
    const faults = {
      'acknowledged updates without an event': this.#acknowledged.filter(
        (image) => !images.has(image),
      ).length,
      'updates that do not follow the one before': updates
        .slice(1)
        .filter((each, at) => each['image.old'] !== updates[at]?.['image.new']).length,
      'repeated events': events.length - new Set(events.map(({ cursor }) => cursor)).size,
      'managers whose backlog differs': backlogs.filter((each) => !isDeepStrictEqual(each, events))
        .length,
    };
    const counts = {
      'leaders killed': kills,
      resumptions: this.#resumptions,
      'acknowledged updates': this.#acknowledged.length,
      events: events.length,
      'events of tasks': events.filter(({ Type }) => Type === 'task').length,
      ...faults,
    };
    for (const [what, count] of Object.entries(counts))
      process.stdout.write(`${String(count).padStart(7)}  ${what}\n`);
    return Object.values(faults).every((count) => count === 0);
  }

  /** Reads from the start of the swarm to the last update, with the code of `shoal events`. */
  async #consume(host: () => string): Promise<EventJson[]> {
    const deps = {
      client: (): Client => new Client(`unix://${this.#cluster.socket(host())}`),
      note: (): void => void this.#resumptions++,
      nowMs: (): number => performance.now(),
      sleep: pause,
    };
    const events: EventJson[] = [];
    for await (const line of followEvents(deps, { after: '0', filters: '{"scope":["swarm"]}' })) {
      const event: EventJson = JSON.parse(line);
      if (event.Actor.Attributes['image.new'] === lastImage) break;
      events.push(event);
    }
    return events;
  }

  /** Writes through all managers in turn. */
  async #write(): Promise<void> {
    const { managers } = this.#cluster;
    for (let count = 1; this.#isKilling; count++) {
      const host = managers[count % managers.length] ?? this.#leader;
      const Image = `counter:${count}`;
      const update = async (): Promise<void> => {
        await this.#update(host, 'counter', { ContainerSpec: { Image } });
        this.#acknowledged.push(Image);
        if (count % updatesPerRollOut === 0)
          await this.#update(host, 'web', { ForceUpdate: count });
      };
      // A failed update may or may not have happened: the chain of images covers both.
      await Promise.allSettled([update(), pause(updatePauseMs)]);
    }
    await until({ what: 'the last update', deadlineMs: 60_000, periodMs: 500 }, () =>
      this.#update(this.#leader, 'counter', { ContainerSpec: { Image: lastImage } }),
    );
  }

  async #update(host: string, name: string, change: object): Promise<unknown> {
    const client = new HttpClient(this.#cluster.socket(host));
    const { Version, Spec } = await client.must<ServiceJson>('GET', `/services/${name}`);
    const spec = { ...Spec, TaskTemplate: { ...Spec.TaskTemplate, ...change } };
    return client.must('POST', `/services/${name}/update?version=${Version.Index}`, spec);
  }

  async #kill(kills: number): Promise<void> {
    const cluster = this.#cluster;
    const startMs = performance.now();
    for (let kill = 1; kill <= kills; kill++) {
      await pause(Math.max(0, startMs + kill * killPeriodMs - performance.now()));
      const victim = await leaderOf(cluster);
      await cluster.kill(victim);
      const managers = cluster.managers.filter((host) => host !== victim);
      await pause(downMs);
      this.#leader = await leaderOf({
        ...cluster,
        managers,
        socket: (host) => cluster.socket(host),
      });
      await cluster.start(victim);
    }
    this.#isKilling = false;
    process.stdout.write(`${Math.round((performance.now() - startMs) / 1_000)} s\n`);
  }
}

export async function runEvents(options: BenchOptions): Promise<boolean> {
  const cluster = shoalCluster();
  const release = downAtExit([cluster], () => {});
  try {
    await cluster.up();
    return await new Trial(cluster).run(options.quick ? 3 : 30);
  } finally {
    cluster.downNow();
    release();
  }
}
