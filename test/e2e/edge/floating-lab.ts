/** Three managers with a site, and clients in the switch that ask for it at a floating address. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { StatusJson } from '#services/shared/api-types/status';
import { waitFor } from '../support/wait.ts';
import { EdgeLab } from './edge-lab.ts';

export const lanAddresses = ['10.77.0.250', 'fd77::250'] as const;
export const site = 'web.internal';
export const deadlineMs = 180_000;

export class FloatingLab extends EdgeLab {
  #root: string | undefined;
  #visits = 0;

  constructor() {
    super(3, 0);
  }

  swarmStatus(host = 'm1'): Promise<StatusJson> {
    return this.get(host, '/shoal/v1/status');
  }

  /** The running hosts whose kernel has the address. */
  async hostsWith(address: string = lanAddresses[0]): Promise<string[]> {
    const shown = await Promise.all(
      this.hosts.map((host) => this.exec(host, 'ip', '-o', 'address')),
    );
    return this.hosts.filter((_, at) => shown[at]?.stdout.includes(` ${address}/`));
  }

  /** Waits until all nodes take part and one holds the address, and returns that one. */
  settled(): Promise<string> {
    return waitFor('one holder', deadlineMs, async () => {
      const { Nodes = [], Job, Addresses = [] } = (await this.swarmStatus()).EdgeAddress ?? {};
      const holders = Nodes.filter(({ Holds }) => Holds).map(({ Hostname }) => Hostname);
      if (holders.length !== 1 || Nodes.some(({ Excluded, Unfit }) => Excluded || Unfit)) {
        throw new Error(JSON.stringify(Nodes));
      }
      const expected = Job === undefined ? holders : this.hosts;
      return `${await this.hostsWith(Addresses[0])}` === `${expected}` && holders[0];
    });
  }

  /** Waits until keepalived on each host has seen its proxy pass the check. */
  async allFit(): Promise<void> {
    for (const host of this.hosts) {
      await waitFor(`${host} is fit`, deadlineMs, async () => {
        const log = await this.inFolder(host, 'grep VRRP_Script keepalived.log');
        return / (succeeded|successful on reload)$/.test(log.trim());
      });
    }
  }

  /** Runs a script in the directory of the host's keepalived. */
  inFolder(host: string, script: string): Promise<string> {
    return this.mustExec(host, 'sh', '-c', `cd /run/shoal/floating && ${script}`);
  }

  /** Runs `event` while clients ask. Returns the longest time without an answer at each address. */
  async silencesMs(addresses: readonly string[], event: () => Promise<unknown>): Promise<number[]> {
    this.#root ??= await this.mustShoal('m1', 'route ca');
    const program = [process.execPath, join(import.meta.dirname, 'testdata', 'visitor.mjs')];
    const [names, pids]: [string[], string[]] = [[], []];
    try {
      for (const address of addresses) {
        const name = `visitor-${this.#visits++}`;
        names.push(name);
        pids.push(await this.spawn('switch', name, ...program, address, site, this.#root));
      }
      await Promise.all(names.map((name) => this.#answers(name)));
      await event();
      const times = await Promise.all(names.map((name) => this.#answers(name)));
      return times.map((all) => Math.max(...all.map((atMs, at) => atMs - (all[at - 1] ?? atMs))));
    } finally {
      await this.exec('switch', 'kill', ...pids);
    }
  }

  /** Waits for the answer to a request that begins from now on. Returns the times of all answers. */
  #answers(name: string): Promise<number[]> {
    const nowMs = Date.now();
    return waitFor(`an answer for ${name}`, deadlineMs, async () => {
      const lines = [...(await readFile(this.logOf(name), 'utf8')).matchAll(/^(\d+) (\d+)\n/gm)];
      const isAnswered = lines.some(([, beganMs]) => Number(beganMs) > nowMs);
      return isAnswered && lines.map(([, , endedMs]) => Number(endedMs));
    });
  }
}
