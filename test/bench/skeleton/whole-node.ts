/** Measures what one idle manager costs with its containers, including their shims. */
import { createService, type ServiceInit } from '../cluster/swarm-api.ts';
import { pause } from '../until.ts';
import { bytesPerMb, shimPeriodMs } from './idle.ts';
import { type Measurement, secondsSince } from './measurement.ts';
import { awaitRunning } from './replicas.ts';

const host = 'm1';

function idleNode(name: string, id: string, services: readonly ServiceInit[]): Measurement {
  return {
    name,
    async prepare({ client }) {
      for (const init of services) await createService(client, { ...init, on: host });
      for (const init of services) await awaitRunning(client, init);
    },
    async run({ cluster }) {
      const [began, cpuBefore] = [performance.now(), cluster.systemCpuMs(host)];
      await pause(shimPeriodMs);
      return {
        [`${id}Cpu`]: (cluster.systemCpuMs(host) - cpuBefore) / secondsSince(began),
        [`${id}Memory`]: cluster.systemPrivateBytes(host) / bytesPerMb,
      };
    },
  };
}

export const nodeWithReplicas: Measurement = idleNode('whole node, 100 containers', 'node100', [
  { name: 'sleeping', replicas: 100 },
]);

export const nodeWithStack: Measurement = idleNode(
  'whole node, 20 services',
  'node20',
  Array.from({ length: 20 }, (_, at) => {
    return { name: `mixed_${at}`, replicas: 1, stack: 'mixed', hasVolume: at % 3 === 0 };
  }),
);
