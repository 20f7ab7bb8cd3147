/** `shoal context`: named daemons, in the files of Docker's client. */

import { createReadStream, existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Command } from 'commander';
import { messageOf, unlessMissing } from '#lib/errors';
import { warningText } from '#lib/text/warning';
import {
  type ContextMeta,
  configFolder,
  contextPaths,
  missingContext,
  readContextMeta,
  readJson,
} from '#services/shared/client/contexts';
import { dialerOf } from '#services/shared/client/dial';
import { changeDockerConfig, readDockerConfig } from '#services/shared/client/docker-config';
import { contextNameOf, defaultHost, hostOf } from '#services/shared/client/endpoint';
import {
  isContextName,
  removeContext,
  type StoredContext,
  writeContext,
} from '#services/shared/client/save-context';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type ListOptions, printList } from '../../output/list.ts';
import { changeEach } from '../each.ts';
import { type InspectFlags, inspectNames } from '../inspect.ts';
import { contextOfArchive, contextOfFlag } from './sources.ts';

function currentName(context: Context, command: Command): string {
  return contextNameOf(command.optsWithGlobals(), context.variable) ?? 'default';
}

function metaOf(context: Context, name: string): ContextMeta {
  if (name === 'default') {
    const Host = hostOf({}, context.variable) ?? defaultHost;
    const Description = 'The default socket, or $SHOAL_HOST or $DOCKER_HOST';
    return { Name: name, Metadata: { Description }, Endpoints: { docker: { Host } } };
  }
  const folder = configFolder(context.variable);
  const meta = readContextMeta(folder, name);
  if (meta === undefined) throw missingContext(folder, name);
  return meta;
}

function markedAsOwn(meta: ContextMeta): ContextMeta {
  return { ...meta, Metadata: { ...meta.Metadata, Shoal: true } };
}

async function add(context: Context, name: string, { meta, pems }: StoredContext): Promise<void> {
  if (!isContextName(name)) {
    const rule = 'use two or more letters, digits and _.+-, but not "default"';
    throw new Error(`"${name}" cannot be the name of a context: ${rule}`);
  }
  const paths = contextPaths(configFolder(context.variable), name);
  if (existsSync(paths.metaFile)) {
    const advice = `choose another name, or first run "shoal context rm --force ${name}"`;
    throw new Error(`context "${name}" already exists: ${advice}`);
  }
  const { ca, cert, key } = pems;
  if ((cert === undefined) !== (key === undefined)) {
    throw new Error(`context "${name}" needs both a certificate and its key, or neither`);
  }
  // It checks the address, and that the key fits.
  dialerOf({
    host: meta.Endpoints?.docker?.Host ?? '',
    tls: { ca, cert, key, verifiesDaemon: true },
  });
  // An interrupted command may have left certificates.
  await removeContext(paths);
  await writeContext(paths, { meta: markedAsOwn({ ...meta, Name: name }), pems });
  context.print(`${name}\n`);
}

async function use(context: Context, name: string): Promise<void> {
  const folder = configFolder(context.variable);
  const meta = markedAsOwn(metaOf(context, name));
  const currentContext = name === 'default' ? undefined : name;
  if (currentContext) await writeContext(contextPaths(folder, name), { meta, pems: {} });
  await changeDockerConfig(folder, () => ({ currentContext }));
  context.print(`${name}\n`);
  const variable = ['SHOAL_HOST', 'DOCKER_HOST', 'DOCKER_CONTEXT'].find(context.variable);
  if (currentContext && variable) {
    context.note(warningText(`${variable} overrides the current context: unset it`));
  }
}

async function remove(context: Context, name: string, isForced: boolean): Promise<void> {
  const folder = configFolder(context.variable);
  const paths = contextPaths(folder, name);
  if (name === 'default') throw new Error('the context "default" cannot be removed');
  if (!isForced && !existsSync(paths.metaFile)) throw missingContext(folder, name);
  if ((await readDockerConfig(folder)).currentContext === name) {
    if (!isForced) throw new Error(`context "${name}" is the current one: add --force`);
    await changeDockerConfig(folder, () => ({ currentContext: undefined }));
  }
  await removeContext(paths);
}

async function list(context: Context, flags: ListOptions, current: string): Promise<void> {
  const folder = join(configFolder(context.variable), 'contexts', 'meta');
  const stored = ((await unlessMissing(readdir(folder))) ?? []).flatMap((id) => {
    try {
      return readJson<ContextMeta>(join(folder, id, 'meta.json')) ?? [];
    } catch (error) {
      context.note(warningText(messageOf(error)));
      return [];
    }
  });
  const nameOf = ({ Name }: ContextMeta): string => String(Name);
  const shown = (meta: ContextMeta): string => `${meta.Name}${meta.Name === current ? ' *' : ''}`;
  const columns: Column<ContextMeta>[] = [
    { name: 'Name', cell: nameOf, shown },
    { name: 'Description', cell: (m) => m.Metadata?.Description ?? '' },
    { head: 'ENDPOINT', name: 'DockerEndpoint', cell: (m) => m.Endpoints?.docker?.Host ?? '' },
    { name: 'Current', cell: ({ Name }) => Name === current, hidden: true },
  ];
  stored.sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
  printList(context, [metaOf(context, 'default'), ...stored], columns, nameOf, flags);
}

function addChanges(group: ShoalCommand, context: Context): void {
  group
    .command('create')
    .description('Give a name to the address of a daemon')
    .argument('<name>')
    .option('--description <string>', 'A note for "context ls"')
    .requiredOption('--docker <settings>', 'host=ADDRESS, and for TLS ca=FILE,cert=FILE,key=FILE')
    .examples('shoal context create prod --docker host=ssh://ana@manager')
    .action((name: string, flags: { docker: string; description?: string }) =>
      add(context, name, contextOfFlag(flags.docker, flags.description)),
    );
  group
    .command('import')
    .description('Add the context in a file of "user add -o"')
    .argument('<name>')
    .argument('<file|->')
    .examples('shoal context import prod ana.tar')
    .action(async (name: string, file: string) => {
      const archive = file === '-' ? context.input() : createReadStream(file);
      await add(context, name, await contextOfArchive(archive, file === '-' ? 'the input' : file));
    });
  group
    .command('use')
    .description('Choose the context of later commands, also of docker')
    .argument('<context-name>')
    .examples('shoal context use prod', 'shoal context use default')
    .action((name: string) => use(context, name));
  group
    .command('rm')
    .description('Remove contexts with their private keys')
    .argument('<context-name...>')
    .option('-f, --force', 'Also remove the current context, and ignore missing ones')
    .examples('shoal context rm prod')
    .action((names: string[], { force }: { force?: boolean }) =>
      changeEach(context, names, (name) => remove(context, name, force === true)),
    );
}

export function contextCommand(context: Context): Command {
  const group = new ShoalCommand('context').description(
    'Manage the daemons that this client knows',
  );
  addChanges(group, context);
  group
    .command('ls')
    .description('List contexts')
    .option('-q, --quiet', 'Print only names')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal context ls')
    .action((flags: ListOptions) => list(context, flags, currentName(context, group)));
  group
    .command('show')
    .description('Print the name of the context in use')
    .examples('shoal context show')
    .action(() => context.print(`${currentName(context, group)}\n`));
  group
    .command('inspect')
    .description('Show the settings of contexts, by default of the one in use')
    .argument('[context-name...]')
    .option('-f, --format <string>', 'Print as "json" or through a template')
    .examples("shoal context inspect -f '{{.Endpoints.docker.Host}}' prod")
    .action((names: string[], flags: InspectFlags) => {
      const chosen = names.length > 0 ? names : [currentName(context, group)];
      return inspectNames(context, chosen, flags, async (name) => metaOf(context, name));
    });
  return group;
}
