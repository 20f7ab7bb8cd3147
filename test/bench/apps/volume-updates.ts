/** Counts the requests that fail while one replica with a volume is updated. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { clientPath } from '../../support/current-clients.ts';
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

export const volumeUpdates: Measurement = {
  name: 'volume updates',
  once: 'all',
  async run(setting) {
    const { cluster, client, quick } = setting;
    const stack = await Stack.onColdHosts(
      setting,
      cluster.isShoal ? 'volume-route' : 'volume-traefik',
    );
    const WEB = await publish(cluster, 'shop', 'first');
    const variables = { WEB, TRAEFIK: clientPath('traefik'), SOCKET: cluster.socket(proxyHost) };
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
      volumeFailed: ended.filter(({ isGood }) => !isGood).length,
      volumeSent: ended.length,
      volumeWait: Math.max(...ended.map(({ seconds }) => seconds)),
    };
  },
};
