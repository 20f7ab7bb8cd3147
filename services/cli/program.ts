/** The program `shoal`: its global options, and the commands that its arguments need. */

import { type Command, Option } from 'commander';
import type { Environment } from '#services/shared/client/contexts';
import { defaultHost } from '#services/shared/client/endpoint';
import { ShoalCommand } from './command.ts';
import { type Context, makeContext } from './context.ts';
import { Overview } from './overview.ts';
import { addParts, afterOptions } from './parts.ts';
import { programParts } from './program-parts.ts';

export interface ProgramOptions {
  readonly version: string;
  readonly env?: Environment;
  readonly context?: Context;
  /** The arguments that the program will run with. Without them, it gets all commands. */
  readonly args?: readonly string[];
}

export interface Program {
  readonly command: Command;
  readonly context: Context;
}

class RootCommand extends ShoalCommand {
  override createHelp(): Overview {
    return Object.assign(new Overview(this.exampleLines), this.configureHelp());
  }
}

function hintAtHelp(command: Command, path: string): void {
  command.showHelpAfterError(`See '${path} --help'.`);
  for (const child of command.commands) hintAtHelp(child, `${path} ${child.name()}`);
}

export async function makeProgram(options: ProgramOptions): Promise<Program> {
  const { version, env = {}, context, args = [] } = options;
  const program = new RootCommand('shoal')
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
    .version(`shoal version ${version}`, '-v, --version', 'Show the version')
    .enablePositionalOptions()
    .examples(
      'shoal init',
      'shoal stack deploy -c compose.yml shop',
      'shoal service create --name web --replicas 3 -p 8080:80 nginx',
    );
  const shared = context ?? (await makeContext(program, env));
  const isVersion = args[0] === '-v' || args[0] === '--version';
  if (!isVersion) await addParts(program, programParts(shared, program, version), args);
  hintAtHelp(program, 'shoal');
  if (afterOptions(program, args)[0] === 'compose') {
    program.showHelpAfterError("Run a Compose file with 'shoal stack deploy -c compose.yml NAME'.");
  }
  return { command: program, context: shared };
}
