/** The Debian packages that the tests install: that of this checkout, and an earlier release. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { mustRun } from '../e2e/support/command.ts';
import { buildMs, root } from './lab.ts';

export const release = { version: '0.7.0', commit: '54d9e17a' } as const;

const cache = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'shoal', 'vm');

async function buildPackage(checkout: string, output: string): Promise<string> {
  const script = join(checkout, 'infra', 'package.sh');
  return (await mustRun(script, ['--output', output], { timeoutMs: buildMs })).trim();
}

let current: Promise<string> | undefined;

export function currentPackage(): Promise<string> {
  current ??= buildPackage(root, join(root, 'dist'));
  return current;
}

/** Builds the release with the script of its own commit, once. Needs the history of the clone. */
export async function releasedPackage(): Promise<string> {
  const folder = join(cache, `release-${release.commit}`);
  if (!existsSync(folder)) {
    mkdirSync(cache, { recursive: true });
    const work = mkdtempSync(`${folder}-`);
    try {
      const checkout = join(work, 'checkout');
      await mustRun('git', ['clone', '--quiet', '--shared', '--no-checkout', root, checkout]);
      await mustRun('git', ['-C', checkout, 'checkout', '--quiet', release.commit]);
      await buildPackage(checkout, join(work, 'output'));
      renameSync(join(work, 'output'), folder);
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  }
  const [name] = readdirSync(folder);
  if (name === undefined) throw new Error(`${folder} has no package: remove that directory`);
  return join(folder, name);
}

/** The package of this checkout under a higher version. */
export async function nextPackage(directory: string): Promise<string> {
  const script = `dpkg-deb --raw-extract "$1" "$0"
    sed -i '/^Version:/s/$/+next/' "$0/DEBIAN/control"
    dpkg-deb -Zzstd -z1 --build "$0"`;
  const folder = join(directory, 'next');
  await mustRun('sh', ['-ec', script, folder, await currentPackage()], { timeoutMs: buildMs });
  return `${folder}.deb`;
}
