/**
 * `npm run bench -- backups`: single files out of a large backup, beside restic on the same repository.
 * With `--against`, another swarm of that build lists the same repository.
 */
import { randomFillSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun } from '../../e2e/support/command.ts';
import { renderComparison } from '../../measure/comparison.ts';
import { ratioAtMost } from '../../measure/goal.ts';
import type { BenchOptions, Build } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { rotated } from '../../measure/rotation.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { checkout } from '../checkout.ts';
import { LabCluster } from '../cluster/lab-cluster.ts';
import { say } from '../output.ts';
import { Children } from '../processes/children.ts';
import { downAtExit } from '../shutdown.ts';
import { until } from '../until.ts';
import { fileBytes, writeFiles } from './workload.ts';

const commandMs = 20 * 60_000;

class SingleNode extends LabCluster {
  override readonly managers = ['m1'];
  override readonly workers = [];
}

/** A swarm whose target is `repository` in the directory, with the password in `password`. */
class Swarm {
  readonly cluster: SingleNode;
  readonly #launcher: string;
  readonly #directory: string;

  constructor(build: Build, directory: string) {
    this.cluster = new SingleNode(build);
    this.#launcher = join(build.root, 'infra', 'commands', 'shoal');
    this.#directory = directory;
  }

  /** Runs a script in the directory, in which `shoal` and `restic` reach the swarm and its target. */
  run(script: string): Promise<string> {
    const env = {
      ...{ HOME: this.#directory, DOCKER_HOST: `unix://${this.cluster.socket('m1')}` },
      ...{ RESTIC_REPOSITORY: 'repository', RESTIC_PASSWORD_FILE: 'password' },
    };
    const head = 'set -o pipefail; cd "$1"; shoal() { "$0" "$@"; }';
    const args = ['-ec', `${head}; ${script}`, this.#launcher, this.#directory];
    return mustRun('bash', args, { env, timeoutMs: commandMs });
  }

  async secondsOf(script: string): Promise<number> {
    await this.run('rm -rf out; mkdir out');
    const startMs = performance.now();
    await this.run(script);
    return (performance.now() - startMs) / 1_000;
  }

  async up(): Promise<void> {
    await this.cluster.up();
    await this.run(`shoal secret create key password
      shoal backup target create far --password-secret key --url "$PWD/repository" --schedule off`);
  }

  /** Returns the id of the backup. */
  async backUp(files: number): Promise<string> {
    await this.run('shoal volume create data');
    const root = join(this.cluster.labDirectory, 'm1', 'data', 'volumes', 'data', '_data');
    writeFiles(root, 0, files);
    writeFileSync(join(root, '1', 'wanted'), randomFillSync(Buffer.alloc(1e6)));
    const waiting = { what: 'the leader knows the volume', deadlineMs: 60_000, periodMs: 500 };
    await until(waiting, async () => (await this.run('shoal volume ls -q')).trim() || undefined);
    await this.run('shoal backup run data; sync');
    return (await this.run('shoal backup ls -q data')).trim();
  }
}

interface Row extends Metric {
  readonly own: string;
  readonly peer: string;
}

function rowsOf(files: number, id: string): Row[] {
  const size = `${(files * fileBytes) / 1e6} MB`;
  return [
    {
      ...{ id: 'file', what: `a file of 1 MB out of ${size}`, unit: 's', goal: ratioAtMost(1.5) },
      own: 'shoal backup cp data:1/wanted out',
      peer: `restic dump ${id} /_data/1/wanted >out/wanted`,
    },
    {
      ...{ id: 'folder', what: 'a folder of 100 files', unit: 's' },
      own: 'shoal backup cp data:2 out',
      peer: `restic dump ${id} /_data/2 | tar -xC out`,
    },
    {
      ...{ id: 'all', what: `all ${size}`, unit: 's' },
      own: 'shoal backup cp data:/ out',
      peer: `restic dump ${id} /_data | tar -xC out`,
    },
    {
      ...{ id: 'files', what: `the names of ${files} files`, unit: 's' },
      own: 'shoal backup ls --files data >out/list',
      peer: `restic ls -l ${id} >out/list`,
    },
    { ...listing, peer: 'restic snapshots' },
  ];
}

const listing = { id: 'ls', what: 'a repeated backup ls', unit: 's', own: 'shoal backup ls' };

export async function runBackups({ rounds, quick, alone, old }: BenchOptions): Promise<boolean> {
  const children = new Children();
  const swarm = new Swarm(checkout, children.directory);
  const older = old && new Swarm(old, children.directory);
  const parts = [swarm.cluster, ...(older ? [older.cluster] : []), children];
  const release = downAtExit(parts, () => undefined);
  try {
    writeFileSync(join(children.directory, 'password'), 'a password for the benchmark');
    await swarm.up();
    const files = quick ? 2_000 : 20_000;
    const metrics = rowsOf(files, await swarm.backUp(files));
    await older?.up();
    const [own, peer, before] = [
      new SampleCollector(),
      new SampleCollector(),
      new SampleCollector(),
    ];
    for (const row of metrics) {
      const sides: (readonly [Swarm, string, SampleCollector])[] = [[swarm, row.own, own]];
      if (!alone) sides.push([swarm, row.peer, peer]);
      if (older && row.id === listing.id) sides.push([older, row.own, before]);
      // The first run fills the caches.
      for (const [on, script] of sides) await on.secondsOf(script);
      for (let round = 0; round < rounds; round++) {
        for (const [on, script, collector] of rotated(sides, round)) {
          collector.add({ [row.id]: await on.secondsOf(script) });
        }
      }
    }
    const column = { title: checkout.title, samples: own.samples };
    say(renderReport({ metrics, own: column, peer: { title: 'restic', samples: peer.samples } }));
    if (old === undefined) return true;
    const oldColumn = { title: old.title, samples: before.samples };
    say(renderComparison({ metrics: [listing], own: column, old: oldColumn }));
    return true;
  } finally {
    for (const part of parts) part.downNow();
    release();
  }
}
