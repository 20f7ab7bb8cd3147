/** Managers of two versions, and a client that writes through all of them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { awaitWorkerSocket, isReachableManager, type Member, show } from '../membership/swarm.ts';
import { waitFor } from '../support/wait.ts';
import { deadlineMs } from '../upgrade/lab.ts';
import { type Build, MixedLab, versionOf } from './mixed-lab.ts';

/** Leaves processor time for the daemons. */
const writePauseMs = 50;

export class MixedManagersLab extends MixedLab {
  readonly managers = new Set(['m1', 'm2', 'm3']);
  /** The data of each acknowledged config, by its id. */
  readonly acknowledged = new Map<string, string>();
  /** Reads that missed an acknowledged config. */
  readonly staleReads: string[] = [];
  /** The hosts that have acknowledged a write of the client since `settle` began. */
  readonly #writtenThrough = new Set<string>();
  #writes = 0;

  /** Returns the id of the new config, or undefined if the write was not acknowledged. */
  async write(host: string, bytes: number): Promise<string | undefined> {
    const Name = `config-${this.#writes++}`;
    const spec = { Name, Data: Buffer.alloc(bytes, Name).toString('base64') };
    const answer = await this.http(host, 'POST', '/configs/create', spec).catch(() => undefined);
    if (answer?.status !== 201) return undefined;
    const { ID } = JSON.parse(answer.body);
    this.acknowledged.set(ID, spec.Data);
    return ID;
  }

  /** Writes through each manager in turn, and reads each config back through all of them. */
  async runClient(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      for (const host of [...this.managers]) {
        await sleep(writePauseMs);
        const id = await this.write(host, 16);
        if (id === undefined) continue;
        this.#writtenThrough.add(host);
        for (const reader of this.managers) {
          const answer = await this.http(reader, 'GET', `/configs/${id}`).catch(() => undefined);
          if (answer?.status === 404) this.staleReads.push(`${id} through ${reader}`);
        }
      }
    }
  }

  /** Waits until these hosts are the reachable managers and each of them works. Returns the leader. */
  async settle(hosts: readonly string[] = [...this.managers]): Promise<string> {
    this.#writtenThrough.clear();
    for (const host of hosts) {
      await waitFor(`a write through ${host}`, deadlineMs, async () =>
        this.#writtenThrough.has(host),
      );
      // Most reads go to the leader. For this one, a follower asks Raft for a read index.
      await waitFor(`a read on ${host}`, deadlineMs, () => this.get(host, '/swarm/unlockkey'));
    }
    const [asked = ''] = hosts;
    await waitFor(`the managers are ${hosts}`, deadlineMs, async () => {
      const nodes = await this.get<Member[]>(asked, '/nodes');
      const found = nodes.filter(isReachableManager).map(({ Description }) => Description.Hostname);
      assert.deepEqual(found.sort(), [...hosts].sort(), nodes.map(show).join(', '));
      return true;
    });
    return this.leader(asked);
  }

  /** Restarts leaders until one has this build. Two of the other could hand over back and forth. */
  leaderOf(build: Build): Promise<string> {
    return waitFor(`a leader of ${versionOf[build]}`, deadlineMs, async () => {
      const leader = await this.settle();
      const found = this.builds.get(leader) ?? assert.fail(leader);
      if (found === build) return leader;
      await this.restart(leader, found);
      return undefined;
    });
  }

  /** The new manager can get the start of the log only as a snapshot. */
  async promote(host: string, leader: string): Promise<void> {
    const count = (): number => this.logLines(host, 'raft snapshot received and loaded').length;
    const before = count();
    await this.mustDocker(leader, 'node', 'promote', host);
    this.managers.add(host);
    assert.equal(await this.settle(), leader);
    assert.ok(count() > before, `${host} has received no snapshot`);
  }

  /** Returns the leader of the remaining managers. */
  async demote(host: string, through: string): Promise<string> {
    await this.mustDocker(through, 'node', 'demote', host);
    await awaitWorkerSocket(this, host);
    this.managers.delete(host);
    return this.settle();
  }

  logLines(host: string, text = ''): string[] {
    const lines = readFileSync(this.path(host, 'shoald.log'), 'utf8').split('\n');
    return lines.filter((line) => line.includes(text));
  }

  /** The acknowledged configs that a manager's own copy lacks. It reads that only without a leader. */
  async missingOn(host: string): Promise<string[]> {
    // After this read, the manager has applied all acknowledged writes.
    await waitFor(`a read on ${host}`, deadlineMs, () => this.get(host, '/swarm/unlockkey'));
    await this.lab('partition', host);
    const configs = await waitFor(`the copy of ${host}`, deadlineMs, () =>
      this.get<{ ID: string; Spec: { Data: string } }[]>(host, '/configs?stale=true'),
    );
    await this.lab('heal');
    const found = new Map(configs.map(({ ID, Spec }) => [ID, Spec.Data]));
    return [...this.acknowledged].filter(([id, data]) => found.get(id) !== data).map(([id]) => id);
  }

  /** What each host's port answers, and the id, process and start time of each of its containers. */
  async workload(): Promise<string[]> {
    const found: string[] = [];
    for (const host of this.hosts) {
      const url = `http://${this.address(host)}:8080/`;
      found.push(await this.mustExec('switch', 'busybox', 'wget', '-qO-', url));
      const ids = (await this.containers(host)).map(({ Id }) => Id);
      const format = '{{.Id}} {{.State.Pid}} {{.State.StartedAt}}';
      found.push(await this.mustDocker(host, 'inspect', '--format', format, ...ids));
    }
    return found;
  }
}
