/** `npm run bench -- log-search`: a search of 1 GB of a node's logs, beside `zstd -dc | grep`. */
import { spawnSync } from 'node:child_process';
import { request } from 'node:http';
import { mustRun } from '../e2e/support/command.ts';
import { Lab } from '../e2e/support/lab.ts';
import { labScript } from '../e2e/support/lab-folder.ts';
import { ratioAtMost } from '../measure/goal.ts';
import type { BenchOptions } from '../measure/options.ts';
import { type Metric, renderReport } from '../measure/report.ts';
import { SampleCollector } from '../measure/sample-collector.ts';
import { makeAccessLines } from './interactive/access-lines.ts';
import { cpuMs, largestMB } from './processes/process-usage.ts';
import { downAtExit } from './shutdown.ts';
import { pause, until } from './until.ts';

const fileBytes = 10_000_000;
const needle = 'id=7f3a9c-needle';
const goal = ratioAtMost(2);

const searches = [
  { id: 'text', what: 'CPU, a text', query: `grep=${needle}`, grep: `-F ${needle}` },
  {
    id: 'context',
    what: '  with 5 lines of context',
    query: `grep=${needle}&context=5`,
    grep: `-F -C5 ${needle}`,
  },
  { id: 'case', what: '  in any case', query: 'grep=NEEDLE&ignore-case=1', grep: '-i NEEDLE' },
  {
    id: 'regexp',
    what: '  an expression',
    query: 'grep=error|panic|needle$&regexp=1',
    grep: "-E 'error|panic|needle$'",
  },
];

const metrics: readonly Metric[] = [
  ...searches.map(({ id, what }) => ({ id, what, unit: 's', goal })),
  { id: 'first', what: 'first recent match; peer: --tail 100', unit: 'ms', goal: ratioAtMost(1) },
  { id: 'memoryBefore', what: "the daemon's private memory, without logs", unit: 'MB' },
  { id: 'memoryAfter', what: '  with the logs, after the searches', unit: 'MB' },
  { id: 'disk', what: 'the logs on the disk', unit: 'MB' },
];

/** Returns the milliseconds until the first bytes, and until the end. */
function read(lab: Lab, query: string): Promise<{ firstMs: number; endMs: number }> {
  const began = performance.now();
  const path = `/services/web/logs?stdout=1&stderr=1&details=1&${encodeURI(query)}`;
  return new Promise((resolve, reject) => {
    request({ socketPath: lab.socket('m1'), path }, (answer) => {
      let [firstMs, text] = [0, ''];
      answer.on('data', (data: Buffer) => {
        firstMs ||= performance.now() - began;
        text += data;
      });
      answer.on('error', reject).on('end', () => {
        if (text.includes(needle) && !text.includes('warning')) {
          resolve({ firstMs, endMs: performance.now() - began });
        } else reject(new Error(`${path}: ${text.slice(0, 300)}`));
      });
    })
      .on('error', reject)
      .end();
  });
}

/** The processor time of the pipeline over the same files. */
async function grepSeconds(folder: string, grep: string): Promise<number> {
  const pipeline = `find . -name '*.zst' -print0 | xargs -0 zstd -dc | grep -a ${grep} | wc -l`;
  const script = `cd ${folder}; TIMEFORMAT='%U %S'; { time (${pipeline}) >/dev/null; } 2>&1`;
  const [user = 0, system = 0] = (await mustRun('bash', ['-c', script])).split(' ').map(Number);
  return user + system;
}

/** Two tasks write the lines, and the first is removed. Returns when the last line was written. */
async function writeLogs(lab: Lab, bytes: number): Promise<number> {
  const files = Math.round(bytes / fileBytes / 2);
  const write = `for i in $(seq ${files}); do cat /lines; sleep 0.2; done; echo written; sleep 1d`;
  const create = 'service create --name web --no-resolve-image --stop-grace-period 0s -d busybox';
  const has = (line: string) => async () =>
    (await lab.mustShoal('m1', 'service logs --running -n 1 web')).includes(line) || undefined;
  for (const isLast of [false, true]) {
    await lab.mustShoal('m1', `${create} sh -c`, `${makeAccessLines(fileBytes)}; ${write}`);
    await until(
      { what: 'the lines are stored', deadlineMs: 600_000, periodMs: 1_000 },
      has('written'),
    );
    if (!isLast) await lab.mustShoal('m1', 'service rm web');
  }
  // It stands for an hour in which the service has written little.
  await pause(1_000);
  const recentMs = Date.now();
  const recent = `{ head -n 1000 /lines; echo ${needle}; } >/proc/1/fd/1`;
  await lab.mustShoal('m1', 'service exec web sh -c', recent);
  await until({ what: 'the needle is stored', deadlineMs: 60_000, periodMs: 200 }, has(needle));
  return recentMs;
}

export async function runLogSearch({ rounds, quick }: BenchOptions): Promise<boolean> {
  const lab = new Lab();
  const [own, peer] = [new SampleCollector(), new SampleCollector()];
  const report = (): void => {
    const sides = {
      own: { title: 'Shoal', samples: own.samples },
      peer: { title: 'zstd | grep', samples: peer.samples },
    };
    process.stdout.write(`${renderReport({ metrics, ...sides })}\n`);
  };
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    await lab.up('--managers', '1', '--workers', '0');
    await lab.loadImages(['m1']);
    await lab.mustShoal('m1', 'swarm update --yes --log-retention 2GB');
    const pid = Number((await lab.status())[0]?.pid);
    const megabytes = (): number => largestMB([pid], 'RssAnon');
    own.add({ memoryBefore: megabytes() });
    const recentMs = await writeLogs(lab, quick ? 1e8 : 1e9);
    const folder = lab.path('m1', 'data', 'container-logs');
    own.add({ disk: Number.parseInt(await mustRun('du', ['-sB1', folder]), 10) / 1e6 });
    for (let round = 0; round < rounds; round++) {
      for (const { id, query, grep } of searches) {
        const before = cpuMs([pid]);
        await read(lab, `earlier=1&${query}`);
        own.add({ [id]: (cpuMs([pid]) - before) / 1000 });
        peer.add({ [id]: await grepSeconds(folder, grep) });
      }
      for (let turn = 0; turn < 5; turn++) {
        const recent = await read(lab, `earlier=1&since=${recentMs / 1000}&grep=${needle}`);
        own.add({ first: recent.firstMs });
        peer.add({ first: (await read(lab, 'tail=100')).endMs });
      }
    }
    // The thread for expressions ends after 15 s.
    await pause(30_000);
    own.add({ memoryAfter: megabytes() });
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
