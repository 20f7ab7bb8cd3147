/** Measures the start of a worker's daemon that had 20 running tasks when it was stopped. */
import type { InfoJson } from '#services/shared/api-types/node';
import { HttpClient } from '../http.ts';
import { until } from '../until.ts';
import { type Measurement, stepMs } from './measurement.ts';
import { timeToRun } from './replicas.ts';

export const restart: Measurement = {
  name: 'daemon start',
  once: 'peers',
  async run(setting) {
    const { cluster } = setting;
    const [on = ''] = cluster.workers;
    await timeToRun(setting, { name: 'kept', replicas: 20, on });
    await cluster.stop(on);
    const client = new HttpClient(cluster.socket(on));
    await cluster.start(on);
    const began = performance.now();
    await until({ what: `${on} is active`, deadlineMs: stepMs, periodMs: 20 }, async () => {
      const { Swarm } = await client.must<InfoJson>('GET', '/info');
      return Swarm.LocalNodeState === 'active' ? true : undefined;
    });
    const ended = performance.now();
    const seconds = (ended - Math.min(began, await cluster.startedAtMs(on))) / 1000;
    return { restart: seconds };
  },
};
