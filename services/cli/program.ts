/** The tree of commands: docker's verbs, and `init` and `join` as shortcuts. */

import { type Command, Option } from 'commander';
import { ShoalCommand } from './command.ts';
import { backupCommand } from './commands/backup/backup.ts';
import { buildCommand, builderCommand } from './commands/build/build.ts';
import { clusterCommand } from './commands/cluster.ts';
import { attachCommands } from './commands/container/attach.ts';
import { copyCommands } from './commands/container/copy.ts';
import { execCommands } from './commands/container/exec.ts';
import { lifeCommands } from './commands/container/life.ts';
import { containerCommands } from './commands/container/lists.ts';
import { resourceCommands } from './commands/container/resources.ts';
import { runCommands } from './commands/container/run.ts';
import { dashboardCommand } from './commands/dashboard/dashboard.ts';
import { doctorCommand } from './commands/doctor.ts';
import { diskCommand } from './commands/image/disk.ts';
import { imageCommand } from './commands/image/image.ts';
import { networkCommand } from './commands/network/network.ts';
import { nodeCommand } from './commands/node/node.ts';
import { pluginCommand } from './commands/plugin/plugin.ts';
import { routeCommand } from './commands/route/route.ts';
import { dataCommand } from './commands/secret/secret.ts';
import { serviceCommand } from './commands/service/service.ts';
import { stackCommand } from './commands/stack/stack.ts';
import { initCommand, joinCommandOf, swarmCommand } from './commands/swarm.ts';
import { systemCommands } from './commands/system.ts';
import { takeoverCommand } from './commands/takeover/takeover.ts';
import { userCommand } from './commands/user/user.ts';
import { volumeCommand } from './commands/volume/volume.ts';
import type { Environment } from './connection/contexts.ts';
import { dialStdioCommand } from './connection/dial-stdio.ts';
import { defaultHost } from './connection/endpoint.ts';
import { type Context, makeContext } from './context.ts';
import { completionCommand } from './reference/completion.ts';

export interface Program {
  readonly command: Command;
  readonly context: Context;
}

function hintAtHelp(command: Command, path: string): void {
  command.showHelpAfterError(`See '${path} --help'.`);
  for (const child of command.commands) hintAtHelp(child, `${path} ${child.name()}`);
}

export function makeProgram(version: string, env: Environment, context?: Context): Program {
  const program = new ShoalCommand('shoal')
    .description('A drop-in replacement for Docker Swarm')
    .addOption(
      new Option(
        '-H, --host <string>',
        'Daemon: unix://, tcp:// or ssh:// ($SHOAL_HOST, $DOCKER_HOST)',
      ).default(undefined, defaultHost),
    )
    .option('-c, --context <string>', 'Docker context to connect with ($DOCKER_CONTEXT)')
    .option('--tlsverify', 'Use TLS and verify the daemon ($DOCKER_TLS_VERIFY)')
    .option('--tlscacert <file>', 'Trust only this authority ($DOCKER_CERT_PATH/ca.pem)')
    .option('--tlscert <file>', 'Client certificate ($DOCKER_CERT_PATH/cert.pem)')
    .option('--tlskey <file>', 'Key of the client certificate ($DOCKER_CERT_PATH/key.pem)')
    .option('--stale', "Without a leader, answer from this node's copy of the state")
    .version(`shoal version ${version}`, '-v, --version', 'Print version information and quit')
    .enablePositionalOptions()
    .examples('shoal init', 'shoal service create --name web --replicas 3 -p 8080:80 nginx');
  const shared = context ?? makeContext(program, env);
  program.commandsGroup('Swarm commands:');
  program.addCommand(initCommand(shared).summary('Short for "swarm init"'));
  program.addCommand(joinCommandOf(shared).summary('Short for "swarm join"'));
  program.addCommand(swarmCommand(shared));
  program.addCommand(nodeCommand(shared));
  program.addCommand(serviceCommand(shared));
  program.addCommand(stackCommand(shared));
  program.addCommand(routeCommand(shared));
  program.addCommand(networkCommand(shared));
  program.addCommand(dataCommand(shared, 'secret'));
  program.addCommand(dataCommand(shared, 'config'));
  program.addCommand(userCommand(shared));
  program.addCommand(backupCommand(shared));
  program.addCommand(clusterCommand(shared));
  program.addCommand(takeoverCommand(shared));
  program.addCommand(dashboardCommand(shared));
  program.commandsGroup('Commands for this node:');
  const ofContainers = [
    ...[runCommands, execCommands, copyCommands, attachCommands, lifeCommands],
    ...[resourceCommands, containerCommands],
  ];
  for (const command of ofContainers.flatMap((make) => make(shared))) program.addCommand(command);
  program.addCommand(imageCommand(shared).addCommand(buildCommand(shared)));
  program.addCommand(buildCommand(shared));
  program.addCommand(builderCommand(shared));
  program.addCommand(volumeCommand(shared));
  program.addCommand(pluginCommand(shared));
  program.addCommand(diskCommand(shared).addCommand(dialStdioCommand(shared)));
  for (const command of systemCommands(shared, version)) program.addCommand(command);
  program.addCommand(doctorCommand(shared));
  program.addCommand(completionCommand(shared, program));
  hintAtHelp(program, 'shoal');
  return { command: program, context: shared };
}
