/**
 * `shoal run` and `create`: containers on this node. In the foreground, `run` prints the
 * container's output and exits with its exit code.
 */

import type { Command } from 'commander';
import { readTextFile } from '#lib/files/read-text';
import { Exit } from '#lib/process/exit';
import { isRefusedAs } from '#model/reasons/refusals';
import { hasStatus, path } from '#services/shared/client/api';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { readEnvironment } from '../../environment.ts';
import { pull } from '../image/registry.ts';
import { attachUser } from './attach.ts';
import { accessFlags, addHostFlags, limitFlags } from './host-flags.ts';
import { type ContainerFlags, type CreateBody, createBody } from './request.ts';
import { requireKeyboard } from './session.ts';

/** Docker's exit code for a failure of the daemon, not of the container. */
const daemonFailed = 125;

interface RunFlags extends ContainerFlags {
  readonly detach?: boolean;
  readonly detachKeys?: string;
}

/** The daemon takes the content of a seccomp profile, because the file is on the user's machine. */
async function withProfiles(flags: ContainerFlags): Promise<ContainerFlags> {
  if (flags.securityOpt === undefined) return flags;
  const options = flags.securityOpt.map(async (option) => {
    const file = /^seccomp[=:](?!unconfined$|builtin$)(.+)/.exec(option)?.[1];
    return file === undefined ? option : `seccomp=${await readTextFile(file)}`;
  });
  return { ...flags, securityOpt: await Promise.all(options) };
}

async function create(context: Context, body: CreateBody, name?: string): Promise<string> {
  const options = { query: { name }, body };
  const ask = async (): Promise<string> => {
    const { Id, Warnings } = await context
      .client()
      .post<{ Id: string; Warnings?: string[] | null }>('/containers/create', options);
    for (const warning of Warnings ?? []) context.note(`${warning}\n`);
    return Id;
  };
  try {
    return await ask();
  } catch (error) {
    if (!hasStatus(error, 404) || !isRefusedAs(error, 'no-image')) throw error;
    context.note(`image ${body.Image} is not on this node: pulling it\n`);
    await pull(context, body.Image, { quiet: true });
    return ask();
  }
}

async function run(
  context: Context,
  image: string,
  command: readonly string[],
  flags: RunFlags,
): Promise<void> {
  const console = context.console();
  const isDetached = flags.detach === true;
  const hasTerminal = flags.tty === true;
  const hasInput = flags.interactive === true;
  if (!isDetached) requireKeyboard(console, hasInput, hasTerminal);
  const env = await readEnvironment(context, flags.envFile, flags.env);
  const settings = { env, isAttached: !isDetached, size: console.size() };
  const body = createBody(image, command, await withProfiles(flags), settings);
  let code = 0;
  try {
    const client = context.client();
    const id = await create(context, body, flags.name);
    const start = (): Promise<void> => client.post(path`/containers/${id}/start`);
    if (isDetached) {
      await start();
      context.print(`${id}\n`);
    } else {
      const { detachKeys } = flags;
      const isRemoved = flags.rm === true;
      const how = { hasTerminal, hasInput, detachKeys, passesSignals: true, isRemoved };
      code = await attachUser(context, id, how, start);
    }
  } catch (error) {
    throw new Exit(daemonFailed, error);
  }
  if (code !== 0) throw new Exit(code);
}

async function createOnly(
  context: Context,
  image: string,
  command: readonly string[],
  flags: ContainerFlags,
): Promise<void> {
  const env = await readEnvironment(context, flags.envFile, flags.env);
  const settings = { env, isAttached: true, size: undefined };
  const body = createBody(image, command, await withProfiles(flags), settings);
  context.print(`${await create(context, body, flags.name)}\n`);
}

function addFlags(command: ShoalCommand): ShoalCommand {
  command
    .argument('<image>')
    .argument('[command...]')
    .passThroughOptions()
    .helpOption('--help', 'Show this help')
    .option('--name <string>', 'Name of the container')
    .option(
      '--restart <string>',
      'Restart policy: no, always, unless-stopped, on-failure[:n]',
      'no',
    )
    .option('--rm', 'Remove the container once it has ended')
    .option('-i, --interactive', 'Let the command read from STDIN')
    .option('-t, --tty', 'Give the command a terminal')
    .optionsGroup('Container options:')
    .option('--entrypoint <string>', "Program to run in place of the image's ENTRYPOINT")
    .listOption('-e, --env <list>', 'Set a variable in the environment (NAME=VALUE)')
    .listOption('--env-file <list>', 'Read variables from a file of this machine')
    .option('-h, --hostname <string>', 'Hostname that the container sees')
    .option('--init', 'Start the command under an init that reaps processes')
    .listOption('-l, --label <list>', 'Set a label on the container (KEY=VALUE)')
    .option('-u, --user <string>', 'Run as this user (USER[:GROUP], names or numbers)')
    .option('-w, --workdir <string>', 'Directory in which the command starts')
    .optionsGroup('Storage options:')
    .listOption(
      '--mount <mount>',
      'Mount a volume, a path of the node or a tmpfs (type=volume,src=data,dst=/data)',
    )
    .listOption('-v, --volume <list>', 'Mount a volume or a path of the node (SOURCE:TARGET[:ro])')
    .listOption('--tmpfs <list>', 'Mount a file system in memory (TARGET[:OPTIONS])')
    .option('--read-only', "Forbid writes to the container's own files; mounts are not affected")
    .optionsGroup('Network options:')
    .listOption('--network <network>', 'Put the container on this network')
    .listOption('--network-alias <list>', "Another name for the container in the network's DNS")
    .option('--ip <string>', 'IPv4 address on the first network')
    .option('--ip6 <string>', 'IPv6 address on the first network')
    .option('--mac-address <string>', 'MAC address on the first network')
    .listOption('--link <list>', 'Add a name for another container (name:alias)')
    .listOption('--add-host <list>', 'Add a line to /etc/hosts (NAME:IP)')
    .listOption('--dns <list>', 'Ask this DNS server for outside names')
    .listOption('--dns-option <list>', 'Add an option to /etc/resolv.conf')
    .listOption('--dns-search <list>', 'Search this domain for short names')
    .option('-P, --publish-all', 'Give each port that the image exposes a free port of the node')
    .listOption('-p, --publish <list>', 'Publish a port on this node (8080:80)');
  addHostFlags(command.optionsGroup('Limits:'), limitFlags);
  addHostFlags(command.optionsGroup('Access to the node and to other containers:'), accessFlags);
  return command;
}

export function runCommands(context: Context): Command[] {
  const running = new ShoalCommand('run')
    .description('Start an image as a standalone container on this node')
    .option('-d, --detach', "Print the container's ID and do not wait for it")
    .option('--detach-keys <string>', 'Keys that detach the terminal, in place of ctrl-p,ctrl-q')
    .examples(
      'shoal run -it --rm --network backend alpine sh',
      'shoal run -d -p 8080:80 -v site:/usr/share/nginx/html nginx',
    );
  addFlags(running).action((image: string, command: string[], flags: RunFlags) =>
    run(context, image, command, flags),
  );
  const creating = new ShoalCommand('create')
    .description('Prepare a standalone container without starting it')
    .examples('shoal create --name web -p 8080:80 nginx');
  addFlags(creating).action((image: string, command: string[], flags: ContainerFlags) =>
    createOnly(context, image, command, flags),
  );
  return [running, creating];
}
