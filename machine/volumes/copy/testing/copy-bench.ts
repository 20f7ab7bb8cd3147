/** Two directories and two real copiers, and a description of trees that does not rely on rsync. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { must } from '#lib/assert';
import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { sha256Hex } from '#lib/sha256';
import { settleAll } from '#lib/signal';
import { RsyncCopier } from '../rsync-copier.ts';
import type { Pass, PassControl, PassResult } from '../types.ts';

const hasPrograms = ['rsync', 'getfattr', 'setfacl'].every((name) =>
  existsSync(`/usr/bin/${name}`),
);
export const skipWithoutRsync: string | false =
  process.getuid?.() === 0 && hasPrograms ? false : 'needs root, rsync, attr and acl';

export const never: AbortSignal = new AbortController().signal;
const loopback = '127.0.0.1';
/** Longer than a tick of the kernel's clock, and shorter than the start of a pass. */
const settleMs = 10;

export type Route = 'local' | 'remote';

export class CopyBench {
  readonly root: string;
  readonly from: string;
  readonly to: string;
  sender: RsyncCopier;
  receiver: RsyncCopier;

  constructor(root: string) {
    this.root = root;
    this.from = join(root, 'from');
    this.to = join(root, 'to');
    this.sender = this.copier('sender');
    this.receiver = this.copier('receiver');
  }

  /** Returns the copier of a daemon that has just started. */
  copier(name: string): RsyncCopier {
    const deps = { clock: systemClock, random: systemRandom, log: nullLogger };
    return new RsyncCopier({ directory: join(this.root, name), port: 0, settleMs }, deps);
  }

  /** Runs a script in the source, and returns its output. */
  async sh(script: string, cwd: string = this.from): Promise<string> {
    return (await promisify(execFile)('sh', ['-ec', script], { cwd, encoding: 'latin1' })).stdout;
  }

  async pass(
    route: Route,
    isLast: boolean,
    control: Partial<PassControl> = {},
  ): Promise<PassResult> {
    if (route === 'local') {
      return this.sender.copy(passOf(isLast), this.from, this.to, { signal: never, ...control });
    }
    return (await settleAll(await this.ends(isLast, control)))[0];
  }

  /** Starts both ends of a remote pass. `control` is that of the sender. */
  async ends(
    isLast: boolean,
    control: Partial<PassControl> = {},
  ): Promise<[Promise<PassResult>, Promise<void>]> {
    const { sender, receiver, from, to } = this;
    const awaited = must(await sender.direct.expect(loopback), 'loopback has free ports');
    const link = must(await receiver.direct.connect(loopback, awaited.offer, never), 'it listens');
    const accepted = await awaited.link;
    return [
      sender
        .send(passOf(isLast), from, accepted, { signal: never, ...control })
        .finally(awaited.close),
      receiver.receive(passOf(isLast), to, link, { signal: never }).finally(link.close),
    ];
  }

  async assertEqual(): Promise<void> {
    assert.deepEqual(await this.#describe(this.to), await this.#describe(this.from));
  }

  async #describe(root: string): Promise<string[]> {
    const dump = await this.sh('getfattr -R -P -h -d -m - -e hex .', root);
    const attributes = dump.split('\n\n').map((file) => file.split('\n').sort().join(' '));
    return [...describe(root, '.', new Map()), ...attributes.sort()];
  }
}

function passOf(isLast: boolean): Pass {
  return { operationId: 'op1', name: 'db', isLast };
}

/** `names` has the first name of each inode. Paths are byte strings. */
function describe(root: string, name: string, names: Map<bigint, string>): string[] {
  const path = Buffer.from(join(root, name), 'latin1');
  const status = lstatSync(path, { bigint: true });
  const { mode, uid, gid, mtimeNs, rdev, ino } = status;
  if (!names.has(ino)) names.set(ino, name);
  const facts = [name, mode.toString(8), uid, gid, mtimeNs, rdev, names.get(ino)];
  if (status.isFile()) facts.push(sha256Hex(readFileSync(path)));
  if (status.isSymbolicLink()) facts.push(readlinkSync(path, 'latin1'));
  const entries = status.isDirectory() ? readdirSync(path, 'latin1').sort() : [];
  return [facts.join(' '), ...entries.flatMap((entry) => describe(root, join(name, entry), names))];
}

export async function withCopyBench(test: (bench: CopyBench) => Promise<void>): Promise<void> {
  const bench = new CopyBench(await mkdtemp(join(tmpdir(), 'shoal-copy-')));
  try {
    await Promise.all([mkdir(bench.from), mkdir(bench.to)]);
    await test(bench);
  } finally {
    await rm(bench.root, { recursive: true, force: true });
  }
}
