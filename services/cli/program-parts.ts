/** The commands of `shoal`: docker's verbs, and `init` and `join` as shortcuts. */
import type { Command } from 'commander';
import { nodeCommand } from './commands/node/node.ts';
import { serviceCommand } from './commands/service/service.ts';
import { stackCommand } from './commands/stack/stack.ts';
import type { Context } from './context.ts';
import { type Part, part } from './parts.ts';

function swarmParts(context: Context): Part[] {
  return [
    part(['init', 'join', 'swarm'], async () => {
      const { initCommand, joinCommandOf, swarmCommand } = await import('./commands/swarm.ts');
      return [
        initCommand(context).summary('Short for "swarm init"'),
        joinCommandOf(context).summary('Short for "swarm join"'),
        swarmCommand(context),
      ];
    }),
    part(['status'], async () =>
      (await import('./commands/status/status.ts')).statusCommand(context),
    ),
    part(['alert'], async () => (await import('./commands/alert.ts')).alertCommand(context)),
    part(['node'], (rest) => nodeCommand(context, rest)),
    part(['service'], (rest) => serviceCommand(context, rest)),
    part(['stack'], (rest) => stackCommand(context, rest)),
    part(['route'], async () => (await import('./commands/route/route.ts')).routeCommand(context)),
    part(['network'], async () =>
      (await import('./commands/network/network.ts')).networkCommand(context),
    ),
    part(['volume'], async () =>
      (await import('./commands/volume/volume.ts')).volumeCommand(context),
    ),
    part(['secret'], async () =>
      (await import('./commands/secret/secret.ts')).dataCommand(context, 'secret'),
    ),
    part(['config'], async () =>
      (await import('./commands/secret/secret.ts')).dataCommand(context, 'config'),
    ),
    part(['user'], async () => (await import('./commands/user/user.ts')).userCommand(context)),
    part(['backup'], async () =>
      (await import('./commands/backup/backup.ts')).backupCommand(context),
    ),
    part(['cluster'], async () => (await import('./commands/cluster.ts')).clusterCommand(context)),
    part(['takeover'], async () =>
      (await import('./commands/takeover/takeover.ts')).takeoverCommand(context),
    ),
    part(['dashboard'], async () =>
      (await import('./commands/dashboard/dashboard.ts')).dashboardCommand(context),
    ),
  ];
}

function containerParts(context: Context): Part[] {
  return [
    part(['run', 'create'], async () =>
      (await import('./commands/container/run.ts')).runCommands(context),
    ),
    part(['exec', 'top'], async () =>
      (await import('./commands/container/exec.ts')).execCommands(context),
    ),
    part(['cp'], async () => (await import('./commands/container/copy.ts')).copyCommands(context)),
    part(['attach'], async () =>
      (await import('./commands/container/attach.ts')).attachCommands(context),
    ),
    part(
      ['start', 'stop', 'restart', 'kill', 'wait', 'rm', 'pause', 'unpause', 'rename'],
      async () => (await import('./commands/container/life.ts')).lifeCommands(context),
    ),
    part(['stats', 'update'], async () =>
      (await import('./commands/container/resources.ts')).resourceCommands(context),
    ),
    part(['ps', 'logs', 'port'], async () =>
      (await import('./commands/container/lists.ts')).containerCommands(context),
    ),
  ];
}

function machineParts(context: Context, version: string): Part[] {
  return [
    part(['container'], async () =>
      (await import('./commands/container/group.ts')).containerCommand(
        context,
        containerParts(context),
      ),
    ),
    part(['inspect'], async () =>
      (await import('./commands/inspect-any.ts')).inspectCommand(context),
    ),
    part(['images', 'pull', 'push', 'save', 'load', 'tag', 'rmi'], async () =>
      (await import('./commands/image/image.ts')).shortImageCommands(context),
    ),
    part(['image'], async () => {
      const { imageCommand } = await import('./commands/image/image.ts');
      const { buildCommand } = await import('./commands/build/build.ts');
      return imageCommand(context).addCommand(buildCommand(context));
    }),
    part(['build', 'builder'], async () => {
      const { buildCommand, builderCommand } = await import('./commands/build/build.ts');
      return [buildCommand(context), builderCommand(context)];
    }),
    part(['plugin'], async () =>
      (await import('./commands/plugin/plugin.ts')).pluginCommand(context),
    ),
    part(['system'], async () => {
      const { diskCommand } = await import('./commands/image/disk.ts');
      const { dialStdioCommand } = await import('./commands/dial-stdio.ts');
      return diskCommand(context).addCommand(dialStdioCommand(context));
    }),
    part(['info', 'version', 'events', 'registry'], async () =>
      (await import('./commands/system.ts')).systemCommands(context, version),
    ),
    part(['doctor'], async () =>
      (await import('./commands/doctor.ts')).doctorCommand(context, version),
    ),
  ];
}

function clientParts(context: Context): Part[] {
  return [
    part(['context'], async () =>
      (await import('./commands/context/context.ts')).contextCommand(context),
    ),
    part(['login', 'logout'], async () =>
      (await import('./commands/login/login.ts')).loginCommands(context),
    ),
  ];
}

/** Starts a group in the help. */
function heading(text: string): Part {
  return { names: [], add: async (parent) => void parent.commandsGroup(text) };
}

export function programParts(context: Context, program: Command, version: string): Part[] {
  return [
    heading('Swarm commands:'),
    ...swarmParts(context),
    heading('Commands for this node:'),
    ...containerParts(context),
    ...machineParts(context, version),
    heading('Commands for this client:'),
    ...clientParts(context),
    // It describes all other commands, so its name must load them too.
    part([], async () =>
      (await import('./reference/completion.ts')).completionCommand(context, program),
    ),
  ];
}
