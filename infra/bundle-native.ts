/**
 * Provides koffi's prebuilt binaries, which the daemon loads for its system calls. npm installs
 * only the binary of this machine, so a package for other machines fetches the rest.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The supported values of `process.arch`. */
export const architectures: readonly string[] = ['x64', 'arm64'];

interface Locked {
  readonly version: string;
  readonly integrity: string;
}

/** Fetches a package with npm, checks it against the lock file, and returns one of its files. */
function fetchFile(root: string, name: string, file: string): Buffer {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const { version, integrity }: Locked = packages[`node_modules/${name}`];
  const directory = mkdtempSync(join(tmpdir(), 'shoal-native-'));
  try {
    // An npm that runs this script passes its own settings on, such as --dry-run and --json.
    const flags = ['--prefer-offline', '--loglevel=error', '--no-dry-run', '--no-json'];
    const args = ['pack', ...flags, '--pack-destination', directory, `${name}@${version}`];
    const archive = join(directory, execFileSync('npm', args, { encoding: 'utf8' }).trim());
    const hash = createHash('sha512').update(readFileSync(archive)).digest('base64');
    if (`sha512-${hash}` !== integrity) throw new Error(`${name} differs from package-lock.json`);
    const extract = ['--extract', '--gzip', '--to-stdout', '--file', archive, `package/${file}`];
    return execFileSync('tar', extract, { maxBuffer: Number.POSITIVE_INFINITY });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

export function nativeBinary(root: string, architecture: string): Buffer {
  const name = `@koromix/koffi-linux-${architecture}`;
  const file = `linux_${architecture}/koffi.node`;
  const installed = join(root, 'node_modules', name, file);
  return existsSync(installed) ? readFileSync(installed) : fetchFile(root, name, file);
}
