/** Runs `shoal node upgrade` and `reboot` in a lab, with the stand-ins for ssh, apt and systemd. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CommandResult, mustRun, run } from '../../support/command.ts';
import type { Lab } from '../../support/lab.ts';

export const root = join(import.meta.dirname, '..', '..', '..', '..');
export const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  version: string;
};
const timeoutMs = 30 * 60_000;

/** Runs `shoal node LINE` against m1. The redirection `2>&1` keeps the order of all its output. */
export function throughStandIns(
  lab: Lab,
  line: string,
  redirection: '' | '2>&1' = '',
): Promise<CommandResult> {
  return shoalWithSsh(lab, 'm1', `node ${line}`, redirection);
}

/** Runs `shoal LINE` against a host. Its ssh reaches the hosts that `recordPackage` has prepared. */
export function shoalWithSsh(
  lab: Lab,
  host: string,
  line: string,
  redirection: '' | '2>&1' = '2>&1',
): Promise<CommandResult> {
  const main = join(root, 'dist', 'services', 'cli', 'main.js');
  const words = `-H unix://${lab.socket(host)} ${line}`.split(' ');
  const PATH = `${join(import.meta.dirname, 'client')}:${process.env.PATH}`;
  const shell = ['-c', `exec node "$0" "$@" ${redirection}`];
  return run('sh', [...shell, main, ...words], { env: { ...lab.environment, PATH }, timeoutMs });
}

/** Tells the stand-ins which build and version a host has. */
export function recordPackage(lab: Lab, host: string, build: string, installed: string): void {
  writeFileSync(lab.path(host, 'build'), build);
  writeFileSync(lab.path(host, 'version'), installed);
}

/** Makes a package without files, for the stand-in for apt-get. */
export async function packageOf(lab: Lab, name: string, build: string): Promise<string> {
  const folder = join(lab.directory, name);
  mkdirSync(join(folder, 'DEBIAN'), { recursive: true, mode: 0o755 });
  const fields = `Package: shoal\nVersion: ${version}~${name}\nArchitecture: all\nBuild: ${build}\n`;
  writeFileSync(join(folder, 'DEBIAN', 'control'), fields);
  await mustRun('dpkg-deb', ['--build', folder]);
  return `${folder}.deb`;
}
