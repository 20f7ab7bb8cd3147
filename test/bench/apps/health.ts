/** Measures the processor time of a cluster whose tasks do nothing but answer health checks. */
import type { Cluster } from '../cluster/cluster.ts';
import { wantedTasks } from '../cluster/swarm-api.ts';
import { type Measurement, secondsSince } from '../skeleton/measurement.ts';
import { pause } from '../until.ts';
import { publish } from './registry.ts';
import { Stack } from './stack.ts';

const replicas = 100;
/** As in the stack files. With a shorter one, Docker's checks alone can fill two cores. */
const intervalMs = 10_000;
/** As long as the period in which each shim collects its garbage. */
const windowMs = 3 * intervalMs;

/** Milliseconds per second on all hosts, including their containers. */
async function cpuRate(cluster: Cluster, ms: number): Promise<number> {
  const [before, began] = [await cluster.cpuMs(), performance.now()];
  await pause(ms);
  return ((await cluster.cpuMs()) - before) / secondsSince(began);
}

export const healthChecks: Measurement = {
  name: 'health checks',
  async run(setting) {
    const { cluster, client, quick } = setting;
    const healthEmpty = await cpuRate(cluster, intervalMs);
    const stack = await Stack.onColdHosts(setting, cluster.isShoal ? 'health-http' : 'health-wget');
    const taskIds = async (): Promise<string> =>
      `${(await wantedTasks(client, `${stack.name}_web`)).map(({ ID }) => ID).sort()}`;
    const image = await publish(cluster, 'shop', 'first');
    await stack.deploy({ WEB: image, REPLICAS: `${replicas}` });
    await stack.awaitRunning('web', replicas, image);
    const before = await taskIds();
    await pause(intervalMs);
    const health = await cpuRate(cluster, quick ? intervalMs : windowMs);
    if ((await taskIds()) !== before) throw new Error('a task was replaced during the window');
    return { health, healthEmpty };
  },
};
