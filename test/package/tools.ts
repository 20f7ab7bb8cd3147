/** What the tests of releases share: signing keys, small packages, and apt with a state of its own. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const root = join(import.meta.dirname, '..', '..');
export const passphrase = 'open sesame';
/** A whole release takes minutes, and much longer on a busy machine. */
const deadlineMs = 3_600_000;

/** Returns the standard output. The message of a failure has the standard error. */
export async function run(
  [command = '', ...args]: readonly string[],
  variables: NodeJS.ProcessEnv = {},
  cwd = root,
): Promise<string> {
  const options = { cwd, env: { ...process.env, ...variables }, timeout: deadlineMs };
  return (await promisify(execFile)(command, args, options)).stdout;
}

/** Returns the file of a new secret key, which has the passphrase if it is locked. */
export async function makeKey(folder: string, isLocked: boolean): Promise<string> {
  const home = mkdtempSync(join(folder, 'gpg-'));
  // The default number of rounds makes each use of a locked key take a second.
  writeFileSync(join(home, 'gpg-agent.conf'), 's2k-count 65536\n');
  const gpg = ['gpg', '--homedir', home, '--batch', '--pinentry-mode', 'loopback', '--passphrase'];
  gpg.push(isLocked ? passphrase : '');
  // An old key is also valid for a machine whose clock is behind.
  gpg.push('--faked-system-time', '20200101T000000');
  const file = join(home, 'secret.asc');
  try {
    await run([...gpg, '--quick-generate-key', 'test@example.com', 'ed25519', 'sign', 'never']);
    await run([...gpg, '--armor', '--output', file, '--export-secret-keys']);
  } finally {
    await run(['gpgconf', '--homedir', home, '--kill', 'all']);
  }
  return file;
}

/** A package without files. Each call gives other bytes. */
export async function makePackage(folder: string, version: string, arch: string): Promise<string> {
  const tree = mkdtempSync(join(folder, 'deb-'));
  mkdirSync(join(tree, 'DEBIAN'));
  const fields = [`Version: ${version}`, `Architecture: ${arch}`, `Description: ${tree}`];
  const control = ['Package: shoal', 'Maintainer: Test <test@example.com>', ...fields, ''];
  writeFileSync(join(tree, 'DEBIAN', 'control'), control.join('\n'));
  await run(['dpkg-deb', '--nocheck', '-Znone', '--build', tree, `${tree}.deb`]);
  return `${tree}.deb`;
}

/** Changes a byte in the middle of the file, and keeps its size. */
export function damage(file: string): void {
  const bytes = readFileSync(file);
  const middle = bytes.length >> 1;
  bytes.writeUInt8(bytes.readUInt8(middle) ^ 1, middle);
  writeFileSync(file, bytes);
}

/** The real apt, which uses neither the settings nor the state of this machine. */
export class Apt {
  readonly #home: string;

  /** Uses shoal.sources and shoal.gpg of the repository, as the install guide does. */
  constructor(folder: string, repository: string, arch: string) {
    const home = mkdtempSync(join(folder, 'apt-'));
    this.#home = home;
    const etc = ['sources.list.d', 'apt.conf.d', 'preferences.d'].map((name) => `etc/apt/${name}`);
    for (const name of [...etc, 'var/lib/apt/lists/partial', 'var/cache/apt/archives/partial']) {
      mkdirSync(join(home, name), { recursive: true });
    }
    writeFileSync(join(home, 'status'), '');
    writeFileSync(join(home, 'shoal.gpg'), readFileSync(join(repository, 'shoal.gpg')));
    const sources = readFileSync(join(repository, 'shoal.sources'), 'utf8');
    writeFileSync(
      join(home, 'etc/apt/sources.list.d/shoal.sources'),
      sources.replace('/etc/apt/keyrings', home),
    );
    const settings = {
      Dir: home,
      'Dir::State::status': join(home, 'status'),
      'APT::Architecture': arch,
      'APT::Architectures': arch,
      'APT::Sandbox::User': 'root',
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} "${value}";\n`);
    writeFileSync(join(home, 'apt.conf'), lines.join(''));
  }

  #run(command: readonly string[], cwd = this.#home): Promise<string> {
    return run(command, { APT_CONFIG: join(this.#home, 'apt.conf'), LC_ALL: 'C' }, cwd);
  }

  /** Reads the index, and returns the versions that it offers, the preferred one first. */
  async update(): Promise<string[]> {
    await this.#run(['apt-get', 'update', '--error-on=any']);
    const table = await this.#run(['apt-cache', 'madison', 'shoal']);
    return [...table.matchAll(/^ *shoal \| +(\S+)/gm)].map(([, version = '']) => version);
  }

  async download(version: string): Promise<Buffer> {
    const target = mkdtempSync(join(this.#home, 'download-'));
    await this.#run(['apt-get', 'download', `shoal=${version}`], target);
    return readFileSync(join(target, readdirSync(target)[0] ?? ''));
  }
}
