/** Runs a fault against the machine that has the lead, the address and the primary. */
import assert from 'node:assert/strict';
import type { StatusJson } from '#services/shared/api-types/status';
import { waitFor } from '../../support/wait.ts';
import { failedSeconds } from '../clients/customers.ts';
import type { Alert, Receiver } from '../clients/receiver.ts';
import { assertEachOnce } from '../clients/writers.ts';
import { deadlineMs } from '../lab.ts';
import type { HaLab } from '../postgres-ha.ts';
import type { Fault } from './table.ts';

/** Successes in a row that show a shop that works, not one that fails every few requests. */
const steadyVisits = 30;
/** A problem that has returned several times stays listed for up to ten minutes. */
const calmMs = 11 * 60_000;
const writeTimeoutMs = 2_000;

interface RoleMove {
  readonly Action: 'leader' | 'address' | 'primary';
  readonly Actor: { readonly Attributes: Readonly<Record<string, string>> };
}

export interface Outcome {
  /** The machine, or both ends of the link. */
  readonly faulty: readonly string[];
  /** All alerts, up to the one that announces the end. */
  readonly alerts: readonly Alert[];
  /** The events of the roles that have moved. */
  readonly moves: readonly RoleMove[];
  readonly seconds: {
    /** These two count the seconds with a failed request, also after the repair. */
    readonly pages: number;
    readonly orders: number;
    /** These two count from the fault's beginning: a write to the swarm, and the first alert. */
    readonly write: number;
    readonly alert: number;
  };
}

export async function movePrimary(lab: HaLab, host: string): Promise<void> {
  const isThere = async (): Promise<boolean> => (await lab.database.primary()).host === host;
  if (await isThere()) return;
  const candidate = `db-${await lab.slotOn(host, 'shop_db')}`;
  // Only a synchronous replica can take over.
  await lab.database.patronictl('edit-config --force --quiet -s synchronous_node_count=2');
  await waitFor(`${host} has the primary`, deadlineMs, async () => {
    if (await isThere()) return true;
    throw new Error(await lab.database.patronictl(`switchover --force --candidate ${candidate}`));
  });
  await lab.database.patronictl('edit-config --force --quiet -s synchronous_node_count=1');
  await lab.database.awaitMembers();
}

/** Waits until no problem is listed, and the receiver has been told so. */
export function awaitCalm(lab: HaLab, receiver?: Receiver): Promise<unknown> {
  return waitFor('no problem', calmMs, async () => {
    const { Problems } = await lab.get<StatusJson>('m1', '/shoal/v1/status?only=problems');
    const { Begun = [], Lasting = [] } = receiver?.alerts().at(-1) ?? {};
    assert.deepEqual([...Problems, ...Begun, ...Lasting], []);
    return true;
  });
}

/**
 * Gives all roles to a new leader, and returns it before the two other hosts. The former leader
 * remembers the failed requests of earlier trials, and would list their repetition as a problem.
 */
async function gatherRoles(lab: HaLab, { link }: Fault): Promise<[string, string, string]> {
  const former = await lab.leader('m1');
  for (const command of ['stop', 'start']) await lab.lab(command, former);
  await lab.floating.awaitHolder();
  await lab.database.awaitMembers();
  await lab.cli('service rebalance shop_web');
  const host = await lab.leader('m1');
  const [peer = '', witness = ''] = lab.hosts.filter((other) => other !== host);
  await lab.customers.pauseDuring(() =>
    Promise.all([
      movePrimary(lab, link?.primary === 'peer' ? peer : host),
      lab.floating.moveTo(host),
    ]),
  );
  await lab.customers.awaitService();
  assert.deepEqual([await lab.leader('m1'), await lab.floating.awaitHolder()], [host, host]);
  return [host, peer, witness];
}

async function movesSince(lab: HaLab, fromMs: number): Promise<RoleMove[]> {
  const period = `--since ${fromMs / 1000} --until 0s`;
  const lines = await lab.cli(`events ${period} --filter type=role --format json`);
  return lines.match(/.+/g)?.map((line): RoleMove => JSON.parse(line)) ?? [];
}

function awaitWrite(lab: HaLab, host: string): Promise<unknown> {
  return waitFor('a write to the swarm', deadlineMs, async () => {
    const config = { Name: `trial-${process.hrtime.bigint()}`, Data: btoa('text') };
    const { status } = await lab.http(host, 'POST', '/configs/create', config, writeTimeoutMs);
    return status === 201;
  });
}

/**
 * Repairs the fault only after an alert has come and the shop serves again. Throws if that does not
 * happen, or if an acknowledged order is not stored exactly once.
 */
export async function runTrial(lab: HaLab, receiver: Receiver, fault: Fault): Promise<Outcome> {
  await awaitCalm(lab, receiver);
  const [host, peer, witness] = await gatherRoles(lab, fault);
  const earlier = receiver.alerts().length;
  const alerts = (): Alert[] => receiver.alerts().slice(earlier);
  const fromMs = Date.now();
  const elapsed = (): number => (Date.now() - fromMs) / 1000;
  const repair = await fault.begin(lab, host, peer);
  let write: number;
  let alert: number;
  try {
    write = await awaitWrite(lab, witness).then(elapsed);
    alert = await waitFor('an alert', deadlineMs, async () => alerts().length > 0).then(elapsed);
    await lab.customers.awaitService(steadyVisits);
  } finally {
    await repair();
  }
  await awaitCalm(lab, receiver);
  await lab.database.awaitMembers();
  await lab.customers.awaitService();
  assertEachOnce(lab.customers.acknowledged(), await lab.database.query('select item from orders'));
  const pages = failedSeconds(lab.customers.pages, fromMs);
  const orders = failedSeconds(lab.customers.orders, fromMs);
  const faulty = fault.link ? [host, peer] : [host];
  const moves = await movesSince(lab, fromMs);
  return { faulty, moves, alerts: alerts(), seconds: { pages, orders, write, alert } };
}
