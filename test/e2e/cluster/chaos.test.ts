/**
 * Kills daemons, partitions hosts and cuts power, for the leader and for a follower, while clients
 * update a service. Their history must be linearizable: no acknowledged write is lost, no read
 * returns an older value. `npm run sim` runs thousands of such schedules.
 */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { seededRandom } from '#lib/random';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { checkLinearizable } from '../../lin/check.ts';
import type { Operation } from '../../lin/history.ts';
import {
  type RegisterInput,
  type RegisterOutput,
  registerModel,
} from '../../lin/models/register.ts';
import { Lab } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';

const managers = ['m1', 'm2', 'm3'];
const faults = ['kill', 'partition', 'power-off'];
const clients = 3;
/**
 * Long enough for an election under load, short enough not to block a client on a lost response.
 */
const requestMs = 8_000;
const seed = Number(process.env.SHOAL_SEED ?? '1');

type Recorded = Operation<RegisterInput, RegisterOutput>;

describe('chaos', () => {
  const lab = new Lab();
  const history: Recorded[] = [];
  const random = seededRandom(seed);
  let stopping = false;
  /** The last error per kind of request and host, shown when no write succeeds any more. */
  const problems = new Map<string, string>();
  /** Each value is written once, so a value identifies a version. */
  let nextValue = 1;

  before(() => lab.up('--managers', '3', '--workers', '0'));
  after(() => lab.down());

  function record(client: number, input: RegisterInput, callAt: number, output?: RegisterOutput) {
    const returnAt = output === undefined ? Number.POSITIVE_INFINITY : performance.now();
    history.push({ client, input, output, callAt, returnAt });
  }

  function written(): number {
    return history.filter(({ output }) => output?.kind === 'done').length;
  }

  async function read(client: number, host: string): Promise<ServiceJson | undefined> {
    const callAt = performance.now();
    const input: RegisterInput = { kind: 'read' };
    try {
      const { status, body } = await lab.http(host, 'GET', '/services/cell', undefined, requestMs);
      if (status !== 200) {
        problems.set(`read ${host}`, `${status} ${body}`);
        return undefined;
      }
      const service: ServiceJson = JSON.parse(body);
      record(client, input, callAt, { kind: 'value', value: Number(service.Spec.Labels?.value) });
      return service;
    } catch (error) {
      // A failed read says nothing about the state, so it is not recorded.
      problems.set(`read ${host}`, String(error));
      return undefined;
    }
  }

  async function swap(client: number, host: string, found: ServiceJson): Promise<void> {
    const value = nextValue++;
    const input: RegisterInput = {
      kind: 'cas',
      from: Number(found.Spec.Labels?.value),
      to: value,
    };
    const callAt = performance.now();
    const body = { ...found.Spec, Labels: { value: String(value) } };
    const path = `/services/cell/update?version=${found.Version.Index}`;
    try {
      const { status, body: text } = await lab.http(host, 'POST', path, body, requestMs);
      if (status === 200) record(client, input, callAt, { kind: 'done' });
      // "out of sequence" means that nothing was written. It does not mean that the value differs,
      // because the manager's own loops also update the object.
      else {
        problems.set(`write ${host}`, `${status} ${text}`);
        if (!/out of sequence/.test(text)) record(client, input, callAt);
      }
    } catch (error) {
      problems.set(`write ${host}`, String(error));
      record(client, input, callAt);
    }
  }

  /** Reads and updates the service through random managers until the end of the test. */
  async function run(client: number): Promise<void> {
    while (!stopping) {
      const host = managers[random.integer(managers.length)] ?? 'm1';
      const found = await read(client, host);
      if (found !== undefined) await swap(client, host, found);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  async function allReachable(): Promise<void> {
    await waitFor('three managers that reach each other', 60_000, async () => {
      const nodes = await lab.nodes('m1');
      return nodes.every(
        (node) => node.Status.State === 'ready' && node.ManagerStatus?.Reachability === 'reachable',
      );
    });
  }

  /** Injects one fault into one manager; the majority must accept writes meanwhile. */
  async function round(fault: string, isLeader: boolean): Promise<string> {
    const leader = await lab.leader('m1');
    const followers = managers.filter((host) => host !== leader);
    const victim = isLeader ? leader : (followers[random.integer(followers.length)] ?? 'm1');
    const before = written();
    await lab.lab(fault, victim);
    await waitFor(`a write with ${victim} gone (${fault})`, 60_000, async () => {
      if (written() > before + 2) return true;
      throw new Error([...problems].map(([what, why]) => `${what}: ${why}`).join('; '));
    });
    if (fault === 'partition') await lab.lab('heal');
    else await lab.lab(fault === 'kill' ? 'start' : 'power-on', victim);
    await allReachable();
    return `${fault} ${isLeader ? 'leader' : 'follower'} ${victim}`;
  }

  test('faults of leader and followers under load → linearizable history', async (t) => {
    const body = {
      Name: 'cell',
      Labels: { value: '0' },
      TaskTemplate: { ContainerSpec: { Image: 'none' } },
      Mode: { Replicated: { Replicas: 0 } },
    };
    const callAt = performance.now();
    const created = await lab.http('m1', 'POST', '/services/create', body);
    record(clients, { kind: 'write', value: 0 }, callAt, { kind: 'done' });
    assert.equal(created.status, 201, created.body);
    const load = Array.from({ length: clients }, (_, client) => run(client));
    const done: string[] = [];
    try {
      for (const fault of faults) {
        for (const isLeader of [true, false]) done.push(await round(fault, isLeader));
      }
    } finally {
      stopping = true;
      await Promise.all(load);
    }
    await read(clients, 'm1');
    const answered = history.filter(({ output }) => output !== undefined).length;
    t.diagnostic(`seed ${seed}: ${done.join(', ')}`);
    t.diagnostic(`${history.length} operations, ${answered} answered`);
    const { verdict, explanation } = checkLinearizable(registerModel, history);
    assert.equal(verdict, 'linearizable', explanation);
    assert.ok(answered > done.length, 'the load did something');
  });
});
