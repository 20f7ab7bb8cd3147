/**
 * Measures commands in containers: the time to the first byte, and streams in both directions.
 * SHOAL_EXEC_MB=1000 changes the size of the streams, to see whether memory grows with it.
 */
import { createHash } from 'node:crypto';
import { systemRandom } from '#lib/random';
import { summarize } from '../../measure/summary.ts';
import { stubborn } from '../cluster/images.ts';
import { createService } from '../cluster/swarm-api.ts';
import { HttpClient } from '../http.ts';
import type { Measurement, Setting } from '../skeleton/measurement.ts';
import { awaitRunning } from '../skeleton/replicas.ts';
import { withContainer } from './container.ts';
import { type ExecRun, runExec } from './exec-stream.ts';

const starts = 15;
const bytesPerMb = 1e6;
const megabytes = Number(process.env.SHOAL_EXEC_MB ?? '200');
/** In the container. It lets the hashes be computed outside of the measured time. */
const file = '/data';

type Exec = (command: readonly string[], input?: Uint8Array) => Promise<ExecRun>;

function perSecond({ totalMs }: ExecRun): number {
  return (megabytes / totalMs) * 1000;
}

function hashOf(parts: readonly Uint8Array[]): string {
  return parts.reduce((hash, part) => hash.update(part), createHash('md5')).digest('hex');
}

/** Sends random bytes into the container and reads them back. Throws if they change on the way. */
async function roundTrip(exec: Exec): Promise<{ readonly into: number; readonly out: number }> {
  const data = systemRandom.bytes(megabytes * bytesPerMb);
  const sent = hashOf([data]);
  const check = (direction: string, hash: string): void => {
    if (hash !== sent) throw new Error(`exec: the ${direction} has the hash ${hash}, not ${sent}`);
  };
  const input = await exec(['dd', `of=${file}`, 'bs=64k', 'status=none'], data);
  const { output: stored } = await exec(['md5sum', file]);
  check('input', Buffer.concat(stored).toString().split(' ')[0] ?? '');
  const output = await exec(['dd', `if=${file}`, 'bs=64k', 'status=none']);
  check('output', hashOf(output.output));
  await exec(['rm', file]);
  return { into: perSecond(input), out: perSecond(output) };
}

/** A worker has no other work while the cluster is idle. */
function workerOf({ cluster }: Setting): string {
  return cluster.workers[0] ?? '';
}

export const execs: Measurement = {
  name: 'exec',
  async run(setting) {
    const worker = workerOf(setting);
    const socket = setting.cluster.socket(worker);
    const client = new HttpClient(socket);
    return withContainer(client, stubborn, async (id) => {
      const path = `/containers/${id}/exec`;
      const times: number[] = [];
      for (let at = 0; at < starts; at++) {
        times.push((await runExec(client, socket, path, ['echo', 'a'])).firstByteMs);
      }
      const growth = await setting.cluster.watchMemory(worker);
      const { into, out } = await roundTrip((...args) => runExec(client, socket, path, ...args));
      const execFirst = summarize(times)?.median ?? 0;
      return { execFirst, execOut: out, execIn: into, execMemory: growth() / bytesPerMb };
    });
  },
};

/** Only Shoal can do this. */
export const remoteExecs: Measurement = {
  name: 'exec on another node',
  async run(setting) {
    const { client, cluster, leader } = setting;
    if (!cluster.isShoal) return {};
    const init = { name: 'remote', replicas: 1, on: workerOf(setting), command: stubborn };
    await createService(client, init);
    await awaitRunning(client, init);
    const path = `/shoal/v1/services/${init.name}/exec`;
    const socket = cluster.socket(leader);
    const nodeGrowth = await cluster.watchMemory(init.on);
    const managerGrowth = await cluster.watchMemory(leader);
    const { into, out } = await roundTrip((...args) => runExec(client, socket, path, ...args));
    return {
      remoteOut: out,
      remoteIn: into,
      remoteNodeMemory: nodeGrowth() / bytesPerMb,
      remoteManagerMemory: managerGrowth() / bytesPerMb,
    };
  },
};
