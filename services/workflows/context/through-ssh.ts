/**
 * Runs `shoal` on another machine through the user's ssh client, and installs it there first if
 * asked. One connection does everything, so that ssh asks for a password at most once.
 */

import { createReadStream } from 'node:fs';
import { access } from 'node:fs/promises';
import { type Script, sh } from '#lib/process/script';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { Api } from '#services/shared/client/api';
import type { UserContext } from './context.ts';

export interface SshFlags {
  readonly package?: string;
  readonly sshOption: readonly string[];
}

export interface RemoteCommand {
  /** Shell variables of one line each. They may be secret. */
  readonly values: Readonly<Record<string, string>>;
  /** Shell commands without single quotes. `$sudo` makes a program run as root. */
  readonly line: Script;
}

/**
 * The values come on standard input, a line each, and the package after them: other users of that
 * machine could read arguments. No single quotes, because the script is one quoted word for
 * whatever shell the user has there.
 */
function scriptOf({ values, line }: RemoteCommand): string {
  const reads = [...Object.keys(values), 'kind'].map((name) => `read -r ${name}`);
  return sh`set -euf
PATH=$PATH:/usr/local/bin:/usr/sbin:/sbin
${reads.join('; ')}
sudo=
[ "$(id -u)" = 0 ] || sudo="sudo -n"
folder=$(mktemp -d)
trap "rm -rf $folder" EXIT
cat >"$folder/shoal.$kind"
${line}
`;
}

/**
 * A new machine may have no package lists, and automatic upgrades may hold dpkg's lock. If the update
 * fails, the machine may still have all dependencies. Some providers turn recommended packages off.
 */
const setUp = sh`case $kind in
  deb) $sudo apt-get update </dev/null || true
    $sudo env DEBIAN_FRONTEND=noninteractive apt-get install --yes --install-recommends \\
      -o DPkg::Lock::Timeout=300 "$folder/shoal.deb" </dev/null ;;
  tgz) $sudo npm install --global "$folder/shoal.tgz" </dev/null; $sudo shoal-setup </dev/null ;;
esac
command -v shoal >/dev/null || {
  echo "Shoal is not installed there: add --package FILE" >&2
  exit 1
}
if [ -d /run/systemd/system ]; then
  $sudo systemctl enable --now shoald.socket shoald-docker.socket shoald.service
fi`;

/** Returns `deb` or `tgz`, or nothing without a package. Throws if the file cannot be used. */
export async function packageKind(path: string | undefined): Promise<string> {
  if (path === undefined) return '';
  const [, kind] = /\.(deb|tgz)$/.exec(path) ?? [];
  if (kind === undefined) throw new Error(`${path} is neither a .deb nor a .tgz package`);
  await access(path);
  return kind;
}

async function* inputOf(lines: readonly string[], path: string | undefined) {
  yield Buffer.from(`${lines.join('\n')}\n`);
  if (path !== undefined) yield* createReadStream(path) as AsyncIterable<Uint8Array>;
}

/** Returns the exit code. The command finds the package in `$folder/shoal.$kind`. */
export async function runScript(
  context: Pick<UserContext, 'runWith'>,
  target: string,
  command: RemoteCommand,
  flags: SshFlags,
  onOutput?: (text: string) => void,
): Promise<number> {
  const lines = [...Object.values(command.values), await packageKind(flags.package)];
  const options = flags.sshOption.flatMap((option) => ['-o', option]);
  const args = [...options, '--', target, sh`sh -c '${scriptOf(command)}'`];
  return context.runWith('ssh', args, inputOf(lines, flags.package), onOutput);
}

/** Returns whether the command has succeeded. Without `onOutput`, it prints to the user's terminal. */
export async function runThroughSsh(
  context: Pick<UserContext, 'runWith'>,
  target: string,
  { values, line }: RemoteCommand,
  flags: SshFlags,
  onOutput?: (text: string) => void,
): Promise<boolean> {
  const command = { values, line: sh`${setUp}\n${line}` };
  return (await runScript(context, target, command, flags, onOutput)) === 0;
}

/** The addresses of the managers that a machine can join, with spaces between them. */
export async function readManagers(client: Api): Promise<string> {
  const nodes = await client.get<readonly NodeJson[]>('/nodes');
  const managers = nodes.flatMap(({ ManagerStatus }) => ManagerStatus ?? []);
  return managers
    .filter(({ Reachability }) => Reachability === 'reachable')
    .map(({ Addr }) => Addr)
    .join(' ');
}
