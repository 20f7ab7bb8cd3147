/** `shoal build` and `shoal builder`. */
import { rm, writeFile } from 'node:fs/promises';
import type { Command } from 'commander';
import { humanSize } from '#lib/text/human';
import { parseBytes, parsePairs } from '#lib/text/units';
import { filtersParameter } from '#services/shared/client/api';
import { envEntry } from '#services/shared/parse/env-file';
import { sendBuild } from '#services/workflows/build/send';
import { readSecret } from '#services/workflows/build/sources';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { confirms } from '../../terminal/ask.ts';

interface BuildFlags {
  readonly tag: readonly string[];
  readonly buildArg: readonly string[];
  readonly label: readonly string[];
  readonly secret: readonly string[];
  readonly buildContext: readonly string[];
  readonly ssh: readonly string[];
  /** Of `--no-cache-filter`: commander drops the prefix. */
  readonly cacheFilter: readonly string[];
  readonly addHost: readonly string[];
  readonly file?: string;
  readonly target?: string;
  readonly platform?: string;
  readonly network?: string;
  readonly iidfile?: string;
  readonly memory?: string;
  readonly shmSize?: string;
  readonly cache: boolean;
  readonly pull?: boolean;
  readonly quiet?: boolean;
}

interface PruneFlags {
  readonly force?: boolean;
  readonly filter: readonly string[];
  readonly keepStorage?: string;
}

function bytesParameter(size: string | undefined): string {
  return size === undefined ? '' : String(parseBytes(size));
}

function namedContext(text: string): readonly [string, string] {
  const [, name, value] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
  if (name !== undefined && value !== undefined) return [name, value];
  const want = 'NAME=DIRECTORY, NAME=URL or NAME=docker-image://IMAGE';
  throw new Error(`invalid --build-context "${text}": want ${want}`);
}

async function build(context: Context, path: string, flags: BuildFlags): Promise<void> {
  // A script must not find the id of an earlier build after a failure.
  if (flags.iidfile !== undefined) await rm(flags.iidfile, { force: true });
  const secrets = await Promise.all(flags.secret.map((text) => readSecret(context, text)));
  const args = flags.buildArg.map((text) => envEntry(text, context.variable));
  const id = await sendBuild(context, {
    path,
    file: flags.file,
    instructions: undefined,
    tags: flags.tag,
    args: parsePairs(args.filter((text) => text.includes('='))),
    labels: parsePairs(flags.label),
    secrets: Object.fromEntries(secrets),
    contexts: Object.fromEntries(flags.buildContext.map(namedContext)),
    ssh: flags.ssh,
    uncachedStages: flags.cacheFilter.flatMap((names) => names.split(',')),
    target: flags.target,
    platform: flags.platform,
    network: flags.network,
    extraHosts: flags.addHost,
    memoryBytes: flags.memory === undefined ? undefined : parseBytes(flags.memory),
    shmBytes: flags.shmSize === undefined ? undefined : parseBytes(flags.shmSize),
    usesCache: flags.cache,
    pulls: flags.pull === true,
    isQuiet: flags.quiet === true,
  });
  if (flags.quiet === true) context.print(`${id}\n`);
  if (flags.iidfile !== undefined) await writeFile(flags.iidfile, id);
}

async function prune(context: Context, flags: PruneFlags): Promise<void> {
  const query = {
    filters: filtersParameter(flags.filter),
    'keep-storage': bytesParameter(flags.keepStorage),
  };
  if (!flags.force && !(await confirms(context, 'This will remove the build cache.'))) return;
  const pruned = await context.client().post<{ SpaceReclaimed: number }>('/build/prune', { query });
  context.print(`Total reclaimed space: ${humanSize(pruned.SpaceReclaimed)}\n`);
}

export function buildCommand(context: Context): Command {
  return new ShoalCommand('build')
    .description('Run the steps of a Dockerfile and keep the result as an image')
    .argument('<context>', 'A directory, a URL, or - for STDIN')
    .listOption('--add-host <host:ip>', 'Add a line to /etc/hosts of RUN steps')
    .listOption('--build-arg <name=value>', 'Set a build argument')
    .listOption(
      '--build-context <name=source>',
      'Add a directory, URL or docker-image://IMAGE for FROM and --from',
    )
    .option('-f, --file <path>', 'The Dockerfile, or - for STDIN (default: CONTEXT/Dockerfile)')
    .option('--iidfile <path>', 'File that receives the ID of the new image')
    .listOption('--label <key=value>', 'Set a label on the image')
    .option('-m, --memory <bytes>', 'Memory limit of RUN steps')
    .option('--network <network>', 'Network of RUN steps: a name, "host" or "none"')
    .option('--no-cache', 'Run every step again')
    .listOption('--no-cache-filter <stage>', 'Run the steps of this stage again')
    .option('--platform <os/arch>', 'Build for this platform')
    .option('--pull', 'Pull base images even if the node has them')
    .option('-q, --quiet', 'Print only the image ID')
    .listOption('--secret <secret>', 'Secret for RUN steps: id=NAME,src=FILE or ,env=VAR')
    .option('--shm-size <bytes>', 'Shared memory in /dev/shm for RUN steps')
    .listOption('--ssh <id[=socket]>', 'Give RUN steps an ssh agent, usually "default"')
    .listOption('-t, --tag <name[:tag]>', 'Name the image')
    .option('--target <stage>', 'Build this stage instead of the last one')
    .examples('shoal build -t app:1 .', 'shoal build --secret id=npmrc,src=.npmrc -t app:1 .')
    .action((path: string, flags: BuildFlags) => build(context, path, flags));
}

export function builderCommand(context: Context): Command {
  const builder = new ShoalCommand('builder').description('Manage the build cache of this node');
  builder
    .command('prune')
    .description('Free the disk space of cached build steps')
    .option('-a, --all', 'No effect: images do not depend on the cache')
    .listOption('--filter <filter>', 'Only remove older results (until=24h)')
    .option('-f, --force', 'Go ahead without asking')
    .option('--keep-storage <bytes>', 'Stop when the cache is this small')
    .examples('shoal builder prune --filter until=168h')
    .action((flags: PruneFlags) => prune(context, flags));
  return builder;
}
