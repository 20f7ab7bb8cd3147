/**
 * Runs `docker service logs --follow` on a busy service, then stalls the client and lets it catch
 * up. Fails if a line is missing or out of order, or if a task writes too slowly.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { uptime } from 'node:os';
import { hostsOf } from '../cluster/cluster.ts';
import { createService, wantedTasks } from '../cluster/swarm-api.ts';
import { type Measurement, type Setting, secondsSince, stepMs } from '../skeleton/measurement.ts';
import { awaitRunning } from '../skeleton/replicas.ts';
import { pause, until } from '../until.ts';
import { systemMs } from './logs.ts';
import {
  linesPerSecond,
  NumberedLines,
  numberedWriter,
  type WriterProgress,
} from './numbered-lines.ts';

const service = { name: 'writers', replicas: 20, command: numberedWriter };
const sampleMs = 3_000;
const sampleMsQuick = 1_000;
/** The client reads for this many times `sampleMs`, and then stalls for as long. */
const samples = 7;
/** The writers' clock has steps of 10 ms. */
const rateMin = 0.99 * linesPerSecond;

type Progress = ReadonlyMap<string, WriterProgress>;

class Follower {
  readonly client: ChildProcessWithoutNullStreams;
  readonly #lines = new NumberedLines();
  #failure: unknown;

  constructor(socket: string) {
    const command = ['service', 'logs', '--follow', '--raw', service.name];
    const fail = (error: unknown): void => {
      this.#failure ??= error;
    };
    this.client = spawn('docker', ['-H', `unix://${socket}`, ...command]);
    this.client.on('error', fail);
    this.client.on('close', (code) => fail(new Error(`docker ended with code ${code}`)));
    this.client.stderr.on('data', (text) => fail(new Error(`docker: ${text}`)));
    this.client.stdout.setEncoding('latin1').on('data', (text: string) => {
      try {
        this.#lines.add(text);
      } catch (error) {
        fail(error);
      }
    });
  }

  /** Resolves when all lines that were written before this call have arrived. */
  async catchUp(): Promise<Progress> {
    const now = uptime();
    const waiting = { what: 'the lines of all tasks arrive', deadlineMs: stepMs, periodMs: 20 };
    const progress = await until(waiting, async () => {
      const all = this.#lines.progress();
      const current = [...all.values()].filter(({ writtenAtSeconds }) => writtenAtSeconds > now);
      return current.length === service.replicas || this.#failure !== undefined ? all : undefined;
    });
    if (this.#failure !== undefined) throw this.#failure;
    return progress;
  }
}

/** Lines per second that the slowest task wrote between two snapshots. */
function slowestRate(before: Progress, after: Progress): number {
  const rates = [...before].map(([host, first]) => {
    const last = after.get(host) ?? first;
    return (last.count - first.count) / (last.writtenAtSeconds - first.writtenAtSeconds);
  });
  return Math.min(...rates);
}

/** The manager's memory and its private part, in MB. */
async function memoryOf({ cluster, leader }: Setting, id: string): Promise<Record<string, number>> {
  return {
    [id]: (await cluster.memoryBytes(leader)) / 1e6,
    [`${id}Private`]: (await cluster.memoryBytes(leader, 'RssAnon')) / 1e6,
  };
}

/** Waits for one phase. Returns the most memory that the manager used in it. */
async function peakOf(setting: Setting, id: string): Promise<Record<string, number>> {
  const peaks: Record<string, number> = {};
  for (let sample = 0; sample < samples; sample++) {
    await pause(setting.quick ? sampleMsQuick : sampleMs);
    for (const [key, size] of Object.entries(await memoryOf(setting, id))) {
      peaks[key] = Math.max(peaks[key] ?? 0, size);
    }
  }
  return peaks;
}

async function follow(setting: Setting, follower: Follower): Promise<Record<string, number>> {
  const { cluster } = setting;
  const first = await follower.catchUp();
  const began = performance.now();
  const usedBefore = systemMs(cluster);
  const followMemory = await peakOf(setting, 'followMemory');
  const followCpu = (systemMs(cluster) - usedBefore) / secondsSince(began);
  const ended = performance.now();
  const followRate = slowestRate(first, await follower.catchUp());
  const followDelay = secondsSince(ended);
  if (!(followRate >= rateMin)) throw new Error(`a task wrote only ${followRate} lines a second`);
  follower.client.stdout.pause();
  const stalledMemory = await peakOf(setting, 'stalledMemory');
  follower.client.stdout.resume();
  await follower.catchUp();
  const resumedMemory = await memoryOf(setting, 'resumedMemory');
  return {
    followRate,
    followDelay,
    followCpu,
    ...followMemory,
    ...stalledMemory,
    ...resumedMemory,
  };
}

export const followedLogs: Measurement = {
  name: 'followed logs',
  async run(setting) {
    const { cluster, client, leader } = setting;
    await createService(client, service);
    await awaitRunning(client, service);
    const nodes = new Set((await wantedTasks(client, service.name)).map(({ NodeID }) => NodeID));
    if (nodes.size < hostsOf(cluster).length)
      throw new Error(`only ${nodes.size} nodes have tasks`);
    const unfollowedMemory = await memoryOf(setting, 'unfollowedMemory');
    const follower = new Follower(cluster.socket(leader));
    try {
      return { ...unfollowedMemory, ...(await follow(setting, follower)) };
    } finally {
      follower.client.kill('SIGKILL');
      // The writers would take processor time from the other cluster's round.
      await client.must('DELETE', `/services/${service.name}`);
    }
  },
};
