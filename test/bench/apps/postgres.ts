/** Measures how long PostgreSQL is away in an update, and what the network costs its clients. */
import { rotated } from '../../measure/rotation.ts';
import { median } from '../../measure/summary.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { type Measurement, stepMs, type Values } from '../skeleton/measurement.ts';
import { awaitCalm } from '../skeleton/neighbours.ts';
import { until } from '../until.ts';
import { publish } from './registry.ts';
import { Stack } from './stack.ts';

const serverHost = 'w1';
const clientHost = 'w2';
const ready = 'ready to accept connections';
/** The two paths take turns in short runs, because the speed of the machine varies. */
const pairs = 5;
const pairsQuick = 3;
const load = ['--client=4', '--time=2', '--no-vacuum'];
const workloads = { pgbench: 'tpcb-like', pgbenchSelect: 'select-only' };

/** Docker's service addresses need IPVS, which not every kernel has. Its name is the task's address. */
function endpointMode({ isShoal }: Cluster): string {
  return isShoal ? 'vip' : 'dnsrr';
}

/** The seconds between the last two lines of PostgreSQL's log that have these texts. */
function secondsBetween(log: string, from: string, to: string): number {
  const [fromMs = 0, toMs = 0] = [from, to].map((text) => {
    const lines = [
      ...log.matchAll(new RegExp(`(\\d{4}-\\S+ \\S+) \\w+ \\[1\\] LOG: .*${text}`, 'g')),
    ];
    if (lines.length === 0) throw new Error(`PostgreSQL has not logged '${text}':\n${log}`);
    return Math.max(...lines.map(([, time]) => Date.parse(`${time}Z`)));
  });
  return (toMs - fromMs) / 1000;
}

export const postgresAway: Measurement = {
  name: 'postgres away',
  async run(setting) {
    const { cluster } = setting;
    const stack = await Stack.onColdHosts(setting, 'postgres');
    const variables = {
      CLIENT: await publish(cluster, 'shop', 'first'),
      MODE: endpointMode(cluster),
    };
    await stack.deploy({ ...variables, DB: await publish(cluster, 'postgres', 'first') });
    await stack.awaitLog('client', clientHost, /connected/);
    await stack.deploy({ ...variables, DB: await publish(cluster, 'postgres', 'rebuilt') });
    const gap = /away (\d+)/;
    const away = Number(gap.exec(await stack.awaitLog('client', clientHost, gap))?.[1]) / 1000;
    const log = await stack.awaitLog('db', serverHost, new RegExp(ready));
    const own =
      secondsBetween(log, 'received fast shutdown request', 'is shut down') +
      secondsBetween(log, 'starting PostgreSQL', ready);
    return { away, awayOwn: own, awayMore: away - own };
  },
};

/** Runs pgbench in the client's container, and returns its output. */
type Client = (...args: readonly string[]) => Promise<string>;

async function clientOf(cluster: Cluster, stack: Stack, service: string): Promise<Client> {
  const [id = ''] = await stack.containers(service, clientHost);
  return (...args) => cluster.exec(clientHost, ['docker', 'exec', id, 'pgbench', ...args]);
}

async function transactionsPerSecond(client: Client, workload: string): Promise<number> {
  const output = await client(...load, `--builtin=${workload}`);
  const rate = /^tps = ([\d.]+)/m.exec(output)?.[1];
  if (rate === undefined) throw new Error(`pgbench has printed no rate:\n${output}`);
  return Number(rate);
}

async function compare(overlay: Client, direct: Client, count: number): Promise<Values> {
  const values: Record<string, number> = {};
  for (const [id, workload] of Object.entries(workloads)) {
    const [rates, ratios]: [number[], number[]] = [[], []];
    for (let pair = 0; pair < count; pair++) {
      const rate = new Map<Client, number>();
      for (const client of rotated([overlay, direct], pair)) {
        rate.set(client, await transactionsPerSecond(client, workload));
      }
      const [own = 0, plain = 0] = [rate.get(overlay), rate.get(direct)];
      rates.push(own);
      ratios.push(own / plain);
    }
    Object.assign(values, { [id]: median(ratios), [`${id}Rate`]: median(rates) });
  }
  return values;
}

export const pgbench: Measurement = {
  name: 'pgbench',
  async run(setting) {
    const { cluster, quick } = setting;
    const stack = await Stack.onColdHosts(setting, 'pgbench');
    const image = await publish(cluster, 'postgres', 'first');
    const address = (await cluster.exec(serverHost, ['hostname', '-I'])).split(' ')[0] ?? '';
    await stack.deploy({ DB: image, MODE: endpointMode(cluster), ADDRESS: address });
    for (const service of ['db', 'direct', 'client', 'direct-client']) {
      await stack.awaitRunning(service, 1, image);
    }
    const overlay = await clientOf(cluster, stack, 'client');
    const direct = await clientOf(cluster, stack, 'direct-client');
    const waiting = { what: 'the tables of pgbench', deadlineMs: stepMs, periodMs: 500 };
    for (const client of [overlay, direct]) await until(waiting, () => client('-i', '--scale=4'));
    await awaitCalm([cluster]);
    return compare(overlay, direct, quick ? pairsQuick : pairs);
  },
};
