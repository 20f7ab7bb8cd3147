/**
 * Measures writes per second: clients create services without replicas through the leader's socket.
 */
import { serviceSpec } from '../cluster/swarm-api.ts';
import { HttpClient } from '../http.ts';
import { type Measurement, secondsSince, type Values } from './measurement.ts';

export const clientsMany = 64;
const rateMsDefault = 2_000;
const rateMsQuick = 1_000;

export interface Writer {
  create(name: string): Promise<unknown>;
  /** All created objects, as another manager than the leader lists them. */
  listOnFollower(): Promise<readonly unknown[]>;
}

export async function createRates(quick: boolean, writer: Writer): Promise<Values> {
  const rateMs = quick ? rateMsQuick : rateMsDefault;
  let sent = 0;
  const perSecond = async (clients: number): Promise<number> => {
    const [began, before] = [performance.now(), sent];
    const client = async (): Promise<void> => {
      while (performance.now() - began < rateMs) await writer.create(`created-${sent++}`);
    };
    await Promise.all(Array.from({ length: clients }, client));
    return (sent - before) / secondsSince(began);
  };
  // Warm up first, because the sustained rate counts, not that of a daemon that has just started.
  await perSecond(clientsMany);
  const values = { creates1: await perSecond(1), creates64: await perSecond(clientsMany) };
  const { length } = await writer.listOnFollower();
  if (length !== sent) throw new Error(`${sent} creates acknowledged, ${length} listed`);
  return values;
}

export const writes: Measurement = {
  name: 'writes',
  run({ cluster, leader, quick }) {
    const client = new HttpClient(cluster.socket(leader), clientsMany);
    const other = cluster.managers.find((host) => host !== leader) ?? leader;
    return createRates(quick, {
      create: (name) => client.must('POST', '/services/create', serviceSpec({ name, replicas: 0 })),
      listOnFollower: () => new HttpClient(cluster.socket(other)).must('GET', '/services'),
    }).finally(() => client.close());
  },
};
