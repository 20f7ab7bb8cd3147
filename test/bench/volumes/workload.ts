/** A service whose task serves a volume over HTTP and changes 1 % of its files each second. */
import { randomFillSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type EdgeLab, publishedPort } from '../../e2e/edge/edge-lab.ts';
import { httpRequest } from '../../support/http-request.ts';
import { pause, until } from '../until.ts';

export const fileBytes = 100_000;
const filesPerDirectory = 100;
const probePeriodMs = 50;
const probeDeadlineMs = 250;
const name = 'data';

/** Writes to the first file of each directory. */
const script = `trap "exit 0" TERM
echo ok > /data/ping
httpd -p 80 -h /data
while :; do
  for file in /data/*/0; do [ -f $file ] && echo $((count += 1)) 1<> $file; done
  sleep 1 & wait $!
done`;

/** Writes files of random bytes, with the numbers from `first` to before `end`. */
export function writeFiles(root: string, first: number, end: number): void {
  const content = Buffer.alloc(fileBytes);
  for (let number = first; number < end; number++) {
    const directory = join(root, `${Math.floor(number / filesPerDirectory)}`);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, `${number % filesPerDirectory}`), randomFillSync(content));
  }
}

export class Workload {
  readonly #lab: EdgeLab;
  #files = 0;
  owner = 'w1';

  constructor(lab: EdgeLab) {
    this.#lab = lab;
  }

  /** The worker that does not have the volume. */
  get other(): string {
    return this.owner === 'w1' ? 'w2' : 'w1';
  }

  async start(): Promise<void> {
    const flags = [
      `--name ${name} --no-resolve-image --constraint node.role==worker`,
      `--mount type=volume,src=${name},dst=/data --publish ${publishedPort}:80`,
    ].join(' ');
    await this.#lab.mustShoal('m1', `service create ${flags} busybox sh -c`, script);
    const [task] = await this.#lab.awaitRunning('m1', name, 1);
    const nodes = await this.#lab.nodes('m1');
    this.owner = nodes.find(({ ID }) => ID === task?.NodeID)?.Description.Hostname ?? '';
  }

  async directory(): Promise<string> {
    const format = ['--format', '{{.Mountpoint}}'];
    return (await this.#lab.mustDocker(this.owner, 'volume', 'inspect', ...format, name)).trim();
  }

  /** Adds files of random bytes until the volume has this many. */
  async growTo(files: number): Promise<void> {
    const root = await this.directory();
    writeFiles(root, this.#files, files);
    this.#files = files;
    await this.#lab.mustExec(this.owner, 'sync', '-f', root);
  }

  /** Returns when the task runs on the other worker. */
  async move(): Promise<void> {
    const { other } = this;
    const cli = join(import.meta.dirname, '..', '..', '..', 'dist', 'services', 'cli', 'main.js');
    const command = [process.execPath, cli, 'volume', 'move', name, '--to', other];
    await this.#lab.lab('exec', 'm1', '--', ...command);
    this.owner = other;
  }

  /** Removes the copy that the last move has left. */
  async removeFormerCopy(): Promise<void> {
    const [lab, host] = [this.#lab, this.other];
    const waiting = { what: 'the former copy is set aside', deadlineMs: 60_000, periodMs: 200 };
    const copy = await until(waiting, async () => {
      const names = (await lab.mustShoal('m1', 'volume ls -q')).split('\n');
      return names.find((each) => each.startsWith(`${name}.moved-`));
    });
    await lab.mustDocker(host, 'volume', 'rm', copy);
    await lab.mustExec(host, 'sync', '-f', lab.path(host, 'data'));
  }

  /** Runs `work` while a client asks the task. Returns the longest time between two answers. */
  async longestGapMs(work: () => Promise<void>): Promise<number> {
    const waiting = { what: 'the task answers', deadlineMs: 60_000, periodMs: probePeriodMs };
    let [answeredAtMs, longestMs, isWorking] = [Number.POSITIVE_INFINITY, 0, true];
    const probe = async (): Promise<true | undefined> => {
      if (!(await this.#answers())) return undefined;
      longestMs = Math.max(longestMs, performance.now() - answeredAtMs);
      answeredAtMs = performance.now();
      return true;
    };
    await until(waiting, probe);
    // The probes overlap, so that a lost packet does not count as time without a task.
    const probing = (async () => {
      for (; isWorking; await pause(probePeriodMs)) void probe();
    })();
    try {
      await work();
      await until(waiting, probe);
    } finally {
      isWorking = false;
      await probing;
    }
    return longestMs;
  }

  async #answers(): Promise<boolean> {
    const socketPath = this.#lab.gate('m1', publishedPort);
    const signal = AbortSignal.timeout(probeDeadlineMs);
    const request = httpRequest({ socketPath, method: 'GET', path: '/ping', signal });
    return (await request.catch(() => undefined))?.status === 200;
  }
}
