/** The database of a stack of the example `postgres-ha`. */
import assert from 'node:assert/strict';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { waitFor } from '../support/wait.ts';
import { type AppsLab, deadlineMs } from './lab.ts';

export class Patroni {
  readonly #lab: AppsLab;
  readonly #stack: string;

  constructor(lab: AppsLab, stack: string) {
    this.#lab = lab;
    this.#stack = stack;
  }

  async primary(): Promise<{ host: string; task: string }> {
    const { PrimaryStatus } = await this.#lab.get<ServiceJson>('m1', `/services/${this.#stack}_db`);
    const node = (await this.#lab.nodes('m1')).find(({ ID }) => ID === PrimaryStatus?.NodeID);
    assert.ok(node && PrimaryStatus?.TaskID, 'there is a primary');
    return { host: node.Description.Hostname, task: PrimaryStatus.TaskID };
  }

  /** Asks the primary as the superuser. */
  async query(sql: string, database = 'shop'): Promise<string[]> {
    const { task } = await this.primary();
    const rows = await this.#lab.cli(
      `service exec ${task} -- psql -h /tmp -d ${database} -qAtc`,
      sql,
    );
    return rows.trim().split('\n');
  }

  patronictl(line: string): Promise<string> {
    return this.#lab.cli(`service exec ${this.#stack}_db.1 -- patronictl ${line}`);
  }

  /** Waits until all members run, and both replicas follow the primary. */
  async awaitMembers(): Promise<void> {
    for (const name of ['etcd', 'db']) {
      await this.#lab.awaitRunning('m1', `${this.#stack}_${name}`, 3, 2 * deadlineMs);
    }
    const sql = `select sync_state from pg_stat_replication where state = 'streaming' order by 1`;
    await waitFor('two replicas', deadlineMs, async () => {
      assert.deepEqual(await this.query(sql, 'postgres'), ['async', 'sync']);
      return true;
    });
  }
}
