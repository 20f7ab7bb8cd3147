/** `shoal inspect`: an object of any kind, by its name or id. */
import { type Command, Option } from 'commander';
import { hasStatus, type Json, path } from '#services/shared/client/api';
import { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { imagePath } from './image/names.ts';
import { type InspectFlags, inspectNames } from './inspect.ts';
import { inspectVolume } from './volume/find.ts';

/** In the order in which they are tried. */
const routes: Readonly<Record<string, (name: string) => string>> = {
  container: (name) => path`/containers/${name}/json`,
  image: (name) => `${imagePath(name)}/json`,
  network: (name) => path`/networks/${name}`,
  volume: (name) => path`/volumes/${name}`,
  service: (name) => path`/services/${name}`,
  task: (name) => path`/tasks/${name}`,
  node: (name) => path`/nodes/${name}`,
  secret: (name) => path`/secrets/${name}`,
  config: (name) => path`/configs/${name}`,
  plugin: (name) => path`/plugins/${name}/json`,
};

async function find(context: Context, name: string, type: string | undefined): Promise<Json> {
  if (type === 'volume') return inspectVolume(context, name);
  const attempts = Object.entries(routes)
    .filter(([kind]) => (type ?? kind) === kind)
    .map(([kind, routeOf]) => ({ kind, read: () => context.client().get<Json>(routeOf(name)) }));
  // A volume of another node comes last, so that it hides no service of its name.
  attempts.push({ kind: 'volume', read: () => inspectVolume(context, name) });
  let doubt = '';
  for (const { kind, read } of attempts) {
    try {
      return await read();
    } catch (error) {
      // The name may be invalid for this kind, or the user or node may not see this kind.
      if (type !== undefined || !hasStatus(error, 400, 403, 404, 503)) throw error;
      if (error.status !== 404) doubt ||= ` (as ${kind}: ${error.message})`;
    }
  }
  throw new Error(`no such object: ${name}${doubt}`);
}

/** With `type`, the command knows only that kind. */
export function inspectCommand(context: Context, type?: 'container'): Command {
  const command = new ShoalCommand('inspect')
    .description(`Show all details of ${type === undefined ? 'objects of any kind' : 'containers'}`)
    .argument(`<${type ?? 'name'}...>`)
    .option('-f, --format <string>', 'Print as "json" or through a template')
    .examples("shoal inspect --format '{{.State.Status}}' web")
    .action((names: string[], flags: InspectFlags & { readonly type?: string }) =>
      inspectNames(context, names, flags, (name) => find(context, name, type ?? flags.type)),
    );
  const kinds = new Option('--type <string>', 'Look only at this kind').choices(
    Object.keys(routes),
  );
  return type === undefined ? command.addOption(kinds) : command;
}
