/** A stack of the directory `stacks`. Both sides get it from the `docker` client of their hosts. */
import { join } from 'node:path';
import { mustRun } from '../../e2e/support/command.ts';
import { hostsOf } from '../cluster/cluster.ts';
import { HttpClient } from '../http.ts';
import { type Setting, stepMs } from '../skeleton/measurement.ts';
import { awaitCalm } from '../skeleton/neighbours.ts';
import { awaitRunning } from '../skeleton/replicas.ts';
import { until } from '../until.ts';

export type Variables = Readonly<Record<string, string>>;

/** Each stack has a new name, so that it finds no volume of an earlier one. */
let stacks = 0;

export class Stack {
  readonly name = `s${++stacks}`;
  readonly #setting: Setting;
  readonly #file: string;

  private constructor(setting: Setting, file: string) {
    this.#setting = setting;
    this.#file = join(import.meta.dirname, 'stacks', `${file}.yml`);
  }

  /** Removes all images from the hosts, so that the first deployment has to pull its own. */
  static async onColdHosts(setting: Setting, file: string): Promise<Stack> {
    for (const host of hostsOf(setting.cluster)) {
      const client = new HttpClient(setting.cluster.socket(host));
      const filters = encodeURIComponent(JSON.stringify({ dangling: ['false'] }));
      await client.must('POST', `/images/prune?filters=${filters}`);
      const left = await client.must<readonly unknown[]>('GET', '/images/json');
      if (left.length > 0) throw new Error(`${host} still has ${left.length} images after a prune`);
    }
    return new Stack(setting, file);
  }

  /**
   * Waits until the hosts and the disk are calm, and deploys without waiting for tasks. Returns
   * `Date.now` and the lab's processor time at the start of the client.
   */
  async deploy(variables: Variables): Promise<{ beganMs: number; cpuMs: number }> {
    const { cluster, leader } = this.#setting;
    await mustRun('sync', ['--file-system', cluster.labDirectory], { timeoutMs: stepMs });
    await awaitCalm([cluster]);
    const script = 'date +%s%3N; exec docker stack deploy --detach=true -c "$1" "$2"';
    const settings = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const command = ['env', ...settings, 'sh', '-c', script, 'deploy', this.#file, this.name];
    const cpuMs = await cluster.cpuMs();
    return { beganMs: Number.parseInt(await cluster.exec(leader, command), 10), cpuMs };
  }

  /** Waits until all replicas of a service run this image. */
  async awaitRunning(service: string, replicas: number, image: string): Promise<void> {
    await awaitRunning(
      this.#setting.client,
      { name: `${this.name}_${service}`, replicas },
      ({ Spec }) => Spec.ContainerSpec?.Image?.startsWith(image) === true,
      { periodMs: replicas > 2 ? 1000 : 50, deadlineMs: 2 * stepMs },
    );
  }

  /** The ids of the service's containers on a host, including stopped ones. */
  async containers(service: string, host: string): Promise<readonly string[]> {
    const label = [`com.docker.swarm.service.name=${this.name}_${service}`];
    const path = `/containers/json?all=1&filters=${encodeURIComponent(JSON.stringify({ label }))}`;
    const list = await this.#on(host).must<readonly { Id: string }[]>('GET', path);
    return list.map(({ Id }) => Id);
  }

  /** Waits until the output of the service's containers on a host matches. */
  awaitLog(service: string, host: string, pattern: RegExp): Promise<string> {
    const waiting = { what: `${pattern} from ${service}`, deadlineMs: stepMs, periodMs: 500 };
    return until(waiting, async () => {
      let text = '';
      for (const id of await this.containers(service, host)) {
        const path = `/containers/${id}/logs?stdout=1&stderr=1`;
        text += (await this.#on(host).request('GET', path)).body;
      }
      return pattern.test(text) ? text : undefined;
    });
  }

  #on(host: string): HttpClient {
    return new HttpClient(this.#setting.cluster.socket(host));
  }
}
