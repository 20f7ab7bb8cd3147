/** Counts the requests that fail while the one replica of a web application is updated. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { clientPath } from '../../support/current-clients.ts';
import { checkout } from '../checkout.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { type Measurement, secondsSince, stepMs } from '../skeleton/measurement.ts';
import { awaitRunning } from '../skeleton/replicas.ts';
import { pause, until } from '../until.ts';
import { publish } from './registry.ts';
import { Stack } from './stack.ts';

const proxyHost = 'm1';
const periodMs = 100;

async function isServed(cluster: Cluster): Promise<boolean> {
  try {
    const socket = await cluster.connect(proxyHost, 80);
    const options = { createConnection: () => socket, signal: AbortSignal.timeout(stepMs) };
    const asked = request({ ...options, headers: { host: 'site.test' } }).end();
    const [response] = (await once(asked, 'response')) as [IncomingMessage];
    await response.toArray();
    return response.statusCode === 200;
  } catch {
    return false;
  }
}

/** `layout` begins the names of the stack files and of the results. `images` are recipes by variable. */
const updatesOf = (layout: string, images: Readonly<Record<string, string>>): Measurement => ({
  name: `${layout} updates`,
  once: 'all',
  async run(setting) {
    const { cluster, client, quick } = setting;
    const stack = await Stack.onColdHosts(
      setting,
      `${layout}-${cluster.isShoal ? 'route' : 'traefik'}`,
    );
    const variables: Record<string, string> = {
      STACK: stack.name,
      DESK: join(checkout.root, 'test', 'e2e', 'apps', 'desk'),
      TRAEFIK: clientPath('traefik'),
      SOCKET: cluster.socket(proxyHost),
    };
    for (const [name, recipe] of Object.entries(images)) {
      variables[name] = await publish(cluster, recipe, 'first');
    }
    const deploy = async (round: number): Promise<void> => {
      await stack.deploy({ ...variables, ROUND: `${round}` });
      await awaitRunning(
        client,
        { name: `${stack.name}_web`, replicas: 1 },
        ({ Spec }) => Spec.ContainerSpec?.Env?.includes(`ROUND=${round}`) === true,
        { periodMs },
      );
      const waiting = { what: 'the site answers', deadlineMs: stepMs, periodMs };
      await until(waiting, async () => (await isServed(cluster)) || undefined);
      await pause(1_000);
    };
    await deploy(0);
    const visits: Promise<{ isGood: boolean; seconds: number }>[] = [];
    const timer = setInterval(() => {
      const began = performance.now();
      visits.push(isServed(cluster).then((isGood) => ({ isGood, seconds: secondsSince(began) })));
    }, periodMs);
    try {
      for (let round = 1; round <= (quick ? 2 : 20); round++) await deploy(round);
    } finally {
      clearInterval(timer);
    }
    const ended = await Promise.all(visits);
    return {
      [`${layout}Failed`]: ended.filter(({ isGood }) => !isGood).length,
      [`${layout}Sent`]: ended.length,
      [`${layout}Wait`]: Math.max(...ended.map(({ seconds }) => seconds)),
    };
  },
});

export const lostRequests: readonly Measurement[] = [
  updatesOf('volume', { WEB: 'shop' }),
  updatesOf('django', { NGINX: 'nginx', PYBASE: 'pybase', POSTGRES: 'postgres' }),
];
