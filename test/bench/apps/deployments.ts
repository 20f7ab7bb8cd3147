/** Measures the first deployment of an application, and its update, until it answers. */
import type { Cluster } from '../cluster/cluster.ts';
import { HttpClient } from '../http.ts';
import { type Measurement, type Setting, stepMs } from '../skeleton/measurement.ts';
import { until } from '../until.ts';
import { publish, type Version } from './registry.ts';
import { Stack } from './stack.ts';

interface Application {
  /** The name of its stack file, and of the recipe of its service `web`. */
  readonly name: string;
  readonly database: string;
  /** The hosts on which `web` runs. */
  readonly hosts: readonly string[];
  /** A request that needs the database, and the status of its success. */
  readonly request: readonly [method: string, path: string, body?: string];
  readonly status: number;
}

const applications: readonly Application[] = [
  {
    name: 'shop',
    database: 'postgres',
    hosts: ['w1', 'w2'],
    request: ['POST', '/orders', 'teapot'],
    status: 201,
  },
  {
    name: 'wordpress',
    database: 'mariadb',
    hosts: ['w1'],
    request: ['GET', '/wp-admin/install.php'],
    status: 200,
  },
];

const port = 8080;
/** A request that fails in the application costs processor time, which the start needs. */
const pollMs = 100;

async function ask(cluster: Cluster, host: string, { request }: Application): Promise<number> {
  const client = new HttpClient(() => cluster.connect(host, port), 1);
  try {
    return (await client.request(...request)).status;
  } finally {
    client.close();
  }
}

/** Returns the seconds until all replicas run this version and answer, and the time of all hosts. */
async function timeDeployment(
  { cluster }: Setting,
  stack: Stack,
  application: Application,
  version: Version,
): Promise<{ seconds: number; cpuSeconds: number }> {
  const { name, database, hosts, status } = application;
  const image = await publish(cluster, name, version);
  const variables = { WEB: image, DB: await publish(cluster, database, 'first') };
  // The first connection starts a process in the lab.
  await Promise.allSettled(hosts.map((host) => ask(cluster, host, application)));
  const { beganMs, cpuMs } = await stack.deploy(variables);
  // A host port has one owner, so from here on no old task can answer.
  await stack.awaitRunning('web', hosts.length, image);
  for (const host of hosts) {
    const waiting = { what: `${name} answers on ${host}`, deadlineMs: stepMs, periodMs: pollMs };
    await until(
      waiting,
      async () => (await ask(cluster, host, application)) === status || undefined,
    );
  }
  const seconds = (Date.now() - beganMs) / 1000;
  return { seconds, cpuSeconds: ((await cluster.cpuMs()) - cpuMs) / 1000 };
}

/** Deploys the versions in turn, and reports the last one. */
function measurement(
  verb: string,
  application: Application,
  versions: readonly Version[],
): Measurement {
  const name = `${verb} ${application.name}`;
  return {
    name,
    async run(setting) {
      const stack = await Stack.onColdHosts(setting, application.name);
      let values = {};
      for (const version of versions) {
        const { seconds, cpuSeconds } = await timeDeployment(setting, stack, application, version);
        values = { [name]: seconds, [`${name} cpu`]: cpuSeconds };
      }
      return values;
    },
  };
}

export const deployments: readonly Measurement[] = applications.flatMap((application) => [
  measurement('deploy', application, ['first']),
  measurement('update', application, ['first', 'next']),
]);
