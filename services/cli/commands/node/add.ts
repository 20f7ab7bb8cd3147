/**
 * `shoal node add`: installs shoald on another machine and joins it, through the user's ssh client.
 * One connection does everything, so that ssh asks for a password at most once.
 */

import { createReadStream } from 'node:fs';
import { access } from 'node:fs/promises';
import type { Command } from 'commander';
import type { NodeJson, SwarmJson } from '#services/api-types/cluster';
import type { Client } from '../../client.ts';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { Exit } from '../../exit.ts';
import { availabilityOption } from '../swarm.ts';

/**
 * Runs on the other machine. The values come on standard input, a line each, and the package after
 * them: other users of that machine could read arguments. No single quotes, because the script is
 * one quoted word for whatever shell the user has there.
 */
const script = `set -euf
PATH=$PATH:/usr/local/bin:/usr/sbin:/sbin
read -r token; read -r managers; read -r availability; read -r kind
sudo=
[ "$(id -u)" = 0 ] || sudo="sudo -n"
folder=$(mktemp -d)
trap "rm -rf $folder" EXIT
cat >"$folder/shoal.$kind"
case $kind in
  deb) $sudo env DEBIAN_FRONTEND=noninteractive apt-get install --yes "$folder/shoal.deb" </dev/null ;;
  tgz) $sudo npm install --global "$folder/shoal.tgz" </dev/null; $sudo shoal-setup </dev/null ;;
esac
command -v shoal >/dev/null || {
  echo "Shoal is not installed there: add --package FILE" >&2
  exit 1
}
if [ -d /run/systemd/system ]; then
  $sudo systemctl enable --now shoald.socket shoald-docker.socket shoald.service
fi
$sudo shoal swarm join --token "$token" --availability "$availability" $managers </dev/null
`;

interface AddFlags {
  readonly manager?: boolean;
  readonly availability: string;
  readonly package?: string;
  readonly sshOption: readonly string[];
}

async function readManagers(client: Client): Promise<string> {
  const nodes = await client.get<readonly NodeJson[]>('/nodes');
  const managers = nodes.flatMap(({ ManagerStatus }) => ManagerStatus ?? []);
  return managers
    .filter(({ Reachability }) => Reachability === 'reachable')
    .map(({ Addr }) => Addr)
    .join(' ');
}

async function kindOf(path: string | undefined): Promise<string> {
  if (path === undefined) return '';
  const [, kind] = /\.(deb|tgz)$/.exec(path) ?? [];
  if (kind === undefined) throw new Error(`${path} is neither a .deb nor a .tgz package`);
  // Fail before the connection is made.
  await access(path);
  return kind;
}

async function* inputOf(lines: readonly string[], path: string | undefined) {
  yield Buffer.from(`${lines.join('\n')}\n`);
  if (path !== undefined) yield* createReadStream(path) as AsyncIterable<Uint8Array>;
}

async function add(context: Context, target: string, flags: AddFlags): Promise<void> {
  const client = context.client();
  const kind = await kindOf(flags.package);
  const { JoinTokens } = await client.get<SwarmJson>('/swarm');
  const token = flags.manager === true ? JoinTokens.Manager : JoinTokens.Worker;
  const lines = [token, await readManagers(client), flags.availability, kind];
  const options = flags.sshOption.flatMap((option) => ['-o', option]);
  const args = [...options, '--', target, `sh -c '${script}'`];
  const code = await context.runWith('ssh', args, inputOf(lines, flags.package));
  if (code !== 0) throw new Exit(1, new Error(`${target} was not added: see above`));
}

export function addCommand(context: Context): Command {
  return new ShoalCommand('add')
    .description('Join another machine through ssh, and install Shoal there first if asked')
    .argument('<user@host>', 'Where to log in: root, or a user with sudo and no password for it')
    .option('--manager', 'Join it as a manager')
    .addOption(availabilityOption())
    .option('--package <file>', 'Package to install there: a .deb, or a .tgz of npm')
    .listOption('--ssh-option <list>', 'Option for ssh, as in its configuration file')
    .examples(
      'shoal node add root@192.168.1.12',
      'shoal node add --package shoal_0.3.0_amd64.deb admin@192.168.1.12',
    )
    .action((target: string, flags: AddFlags) => add(context, target, flags));
}
