/**
 * Provides koffi's prebuilt binaries, which the daemon loads for its system calls. npm installs
 * only the binary of this machine, so a package for other machines fetches the rest.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The supported values of `process.arch`. */
export const architectures: readonly string[] = ['x64', 'arm64'];

interface Locked {
  readonly version: string;
  readonly integrity: string;
}

/** Fetches a package with npm, checks it against the lock file, and unpacks it to `target`. */
function fetchPackage(name: string, { version, integrity }: Locked, target: string): void {
  mkdirSync(dirname(target), { recursive: true });
  const directory = mkdtempSync(`${target}-`);
  try {
    // An npm that runs this script passes its own settings on, such as --dry-run and --json.
    const flags = ['--prefer-offline', '--loglevel=error', '--no-dry-run', '--no-json'];
    const args = ['pack', ...flags, '--pack-destination', directory, `${name}@${version}`];
    const archive = join(directory, execFileSync('npm', args, { encoding: 'utf8' }).trim());
    const hash = createHash('sha512').update(readFileSync(archive)).digest('base64');
    if (`sha512-${hash}` !== integrity) throw new Error(`${name} differs from package-lock.json`);
    execFileSync('tar', ['--extract', '--gzip', '--file', archive, '--directory', directory]);
    renameSync(join(directory, 'package'), target);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns the path of the binary. It fetches the binary of another architecture once. */
export function nativeBinary(root: string, architecture: string): string {
  const name = `@koromix/koffi-linux-${architecture}`;
  const file = `linux_${architecture}/koffi.node`;
  const installed = join(root, 'node_modules', name, file);
  if (existsSync(installed)) return installed;
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const locked: Locked = packages[`node_modules/${name}`];
  const fetched = join(root, 'node_modules/.cache', `${name}-${locked.version}`);
  if (!existsSync(fetched)) fetchPackage(name, locked, fetched);
  return join(fetched, file);
}
