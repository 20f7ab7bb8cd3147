/** `shoal plugin`: manages the volume plugins of this node. */

import type { Command } from 'commander';
import { ellipsis } from '#lib/text/human';
import { warningText } from '#lib/text/warning';
import type { PluginJson } from '#services/shared/api-types/plugins';
import { linesOf, path } from '#services/shared/client/api';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, printList } from '../../output/list.ts';
import { changeEach } from '../each.ts';
import { addInspect } from '../inspect.ts';
import type { LogFlags } from '../logs.ts';
import { create, type InstallFlags, install, push, type UpgradeFlags, upgrade } from './install.ts';

/** As in Docker. */
const descriptionCharsMax = 45;
const grantHelp = 'Grant the privileges that the plugin asks for';

async function list(context: Context, flags: FilterFlags): Promise<void> {
  const plugins = await context.client().list<PluginJson>('/plugins', flags.filter);
  const idOf = ({ Id }: PluginJson): string => (flags.trunc ? Id.slice(0, 12) : Id);
  const describe = ({ Config }: PluginJson): string => {
    const line = Config.Description.replaceAll(/\s+/g, ' ');
    return flags.trunc ? ellipsis(line, descriptionCharsMax) : line;
  };
  const columns: Column<PluginJson>[] = [
    { name: 'ID', cell: idOf },
    { name: 'Name', cell: ({ Name }) => Name },
    { name: 'Description', cell: describe },
    { name: 'Enabled', cell: ({ Enabled }) => Enabled },
    { head: 'IMAGE', name: 'PluginReference', cell: (row) => row.PluginReference, hidden: true },
  ];
  printList(context, plugins, columns, idOf, flags);
  for (const { Name, Problem } of plugins) {
    if (Problem !== undefined) context.note(warningText(`plugin ${Name} is down: ${Problem}`));
  }
}

async function logs(context: Context, name: string, flags: LogFlags): Promise<void> {
  const query = { ...flags, stdout: true, stderr: true };
  const answer = await context
    .client()
    .open('GET', path`/shoal/v1/plugins/${name}/logs`, { query });
  for await (const line of linesOf(answer)) context.print(`${line}\n`);
}

function addTransfers(plugin: ShoalCommand, context: Context): void {
  plugin
    .command('install')
    .description('Install a plugin from a registry, and enable it')
    .argument('<plugin>')
    .argument('[key=value...]')
    .option('--alias <string>', 'Install it under this name')
    .option('--disable', 'Install it without enabling it')
    .option('--grant-all-permissions', grantHelp)
    .examples('shoal plugin install --alias rclone rclone/docker-volume-rclone:amd64 args=-v')
    .action((name: string, settings: string[], flags: InstallFlags) =>
      install(context, name, settings, flags),
    );
  plugin
    .command('upgrade')
    .description('Replace a disabled plugin with another version, and keep its settings')
    .argument('<plugin>')
    .argument('[remote]')
    .option('--grant-all-permissions', grantHelp)
    .option('--skip-remote-check', 'Do not ask if the version comes from another repository')
    .examples('shoal plugin upgrade rclone')
    .action((name: string, remote: string | undefined, flags: UpgradeFlags) =>
      upgrade(context, name, remote, flags),
    );
  plugin
    .command('create')
    .description('Create a plugin from a directory that holds config.json and rootfs/')
    .argument('<plugin>')
    .argument('<directory>')
    .examples('shoal plugin create registry.example.com/driver:1 ./plugin')
    .action((name: string, folder: string) => create(context, name, folder));
  plugin
    .command('push')
    .description('Copy a plugin from this node to its registry')
    .argument('<plugin>')
    .examples('shoal plugin push registry.example.com/driver:1')
    .action((name: string) => push(context, name));
}

function addChanges(plugin: ShoalCommand, context: Context): void {
  plugin
    .command('set')
    .description('Change the settings of a disabled plugin')
    .argument('<plugin>')
    .argument('<key=value...>')
    .examples('shoal plugin set rclone RCLONE_VERBOSE=2 config.source=/etc/rclone')
    .action((name: string, body: string[]) =>
      context.client().post<void>(path`/plugins/${name}/set`, { body }),
    );
  plugin
    .command('enable')
    .description('Start a plugin, now and at each boot')
    .argument('<plugin...>')
    .option('--timeout <int>', 'Seconds to wait for its socket', '30')
    .examples('shoal plugin enable rclone')
    .action((names: string[], { timeout }: { timeout: string }) =>
      changeEach(context, names, (name) =>
        context.client().post(path`/plugins/${name}/enable`, { query: { timeout } }),
      ),
    );
  plugin
    .command('disable')
    .description('Stop a plugin')
    .argument('<plugin...>')
    .option('-f, --force', 'Stop it even if containers use its volumes')
    .examples('shoal plugin disable rclone')
    .action((names: string[], { force }: { force?: boolean }) =>
      changeEach(context, names, (name) =>
        context.client().post(path`/plugins/${name}/disable`, { query: { force } }),
      ),
    );
  plugin
    .command('rm')
    .alias('remove')
    .description('Remove plugins from this node')
    .argument('<plugin...>')
    .option('-f, --force', 'Remove it even if it is enabled or has volumes')
    .examples('shoal plugin rm rclone')
    .action((names: string[], { force }: { force?: boolean }) =>
      changeEach(context, names, (name) =>
        context.client().delete(path`/plugins/${name}`, { force }),
      ),
    );
}

export function pluginCommand(context: Context): Command {
  const plugin = new ShoalCommand('plugin').description('Manage the volume plugins of this node');
  plugin
    .command('ls')
    .alias('list')
    .description('List plugins')
    .listOption('-f, --filter <filter>', 'Show only matches (capability, enabled)')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .option('--no-trunc', 'Show long values in full')
    .option('-q, --quiet', 'Print only IDs')
    .examples('shoal plugin ls --filter enabled=true')
    .action((flags: FilterFlags) => list(context, flags));
  addInspect(plugin, context, (name) => context.client().get(path`/plugins/${name}/json`))
    .description('Show the settings and state of plugins')
    .argument('<plugin...>')
    .examples("shoal plugin inspect --format '{{.Settings.Env}}' rclone");
  plugin
    .command('logs')
    .description('Show the output of a plugin')
    .argument('<plugin>')
    .option('-f, --follow', 'Keep printing new lines until the plugin exits')
    .option('-n, --tail <string>', 'Start with this many of the latest lines', 'all')
    .option('-t, --timestamps', 'Show timestamps')
    .examples('shoal plugin logs --tail 20 rclone')
    .action((name: string, flags: LogFlags) => logs(context, name, flags));
  addTransfers(plugin, context);
  addChanges(plugin, context);
  return plugin;
}
