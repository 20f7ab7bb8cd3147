/** A floating address on the LAN of a lab. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { StatusJson } from '#services/shared/api-types/status';
import type { Ask } from '../edge/client.ts';
import { waitFor } from '../support/wait.ts';
import { type AppsLab, deadlineMs } from './lab.ts';

export const floatingAddress = '10.77.0.100';

export class FloatingAddress {
  readonly #lab: AppsLab;

  constructor(lab: AppsLab) {
    this.#lab = lab;
  }

  async add(): Promise<void> {
    await this.#lab.cli('swarm update --edge-address', floatingAddress);
    await this.#lab.openGates('floating-gate', [`${floatingAddress}:443`]);
  }

  async remove(): Promise<void> {
    await this.#lab.cli('swarm update --edge-address', '');
  }

  /** A request that reaches a route through the address. */
  async site(host: string): Promise<Ask> {
    const gate = join(this.#lab.directory, `${floatingAddress}:443`);
    return { gate, host, ca: await this.#lab.cli('route ca') };
  }

  /** The hosts whose kernel has the address. */
  async holders(): Promise<string[]> {
    const lab = this.#lab;
    const lists = await Promise.all(lab.hosts.map((host) => lab.mustExec(host, 'ip', 'address')));
    return lab.hosts.filter((_, at) => lists[at]?.includes(`${floatingAddress}/`));
  }

  /** Waits until one host has the address, and `status` says so and that all others can take over. */
  awaitHolder(): Promise<string> {
    return waitFor('one holder of the address', deadlineMs, async () => {
      const { EdgeAddress } = await this.#lab.get<StatusJson>('m1', '/shoal/v1/status');
      const able = EdgeAddress?.Nodes.filter(({ Excluded, Unfit }) => !Excluded && !Unfit) ?? [];
      assert.equal(able.length, this.#lab.hosts.length, JSON.stringify(EdgeAddress));
      const named = able.filter(({ Holds }) => Holds).map(({ Hostname }) => Hostname);
      assert.equal(named.length, 1, JSON.stringify(EdgeAddress));
      assert.deepEqual(await this.holders(), named);
      return named[0];
    });
  }

  /** Takes all other hosts out of the edge until this one has the address. */
  async moveTo(host: string): Promise<void> {
    const lab = this.#lab;
    const isThere = async (): Promise<boolean> => (await this.holders()).join() === host;
    if (await isThere()) return;
    const others = lab.hosts.filter((other) => other !== host);
    for (const other of others)
      await lab.cli('node update --label-add shoal.edge.health=fail', other);
    try {
      await waitFor(`${host} has the address`, deadlineMs, isThere);
    } finally {
      for (const other of others) await lab.cli('node update --label-rm shoal.edge.health', other);
    }
    assert.equal(await this.awaitHolder(), host);
  }
}
