/** Runs the current docker client, with its Compose and buildx plugins, against the small lab. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clientPath, freshClientConfig } from '../../support/current-clients.ts';
import { type CommandOptions, type CommandResult, mustRun, run } from '../support/command.ts';
import { lab } from '../support/small-lab.ts';

const config = mkdtempSync(join(tmpdir(), 'shoal-clients-'));
process.on('exit', () => rmSync(config, { recursive: true, force: true }));
const configured = freshClientConfig(config);

/** The environment in which the client talks to `host`. */
export function clientEnv(host: string): NodeJS.ProcessEnv {
  return { ...configured, DOCKER_HOST: `unix://${lab.socket(host)}` };
}

function optionsFor(host: string, options: CommandOptions): CommandOptions {
  return { ...options, env: { ...clientEnv(host), ...options.env } };
}

export function docker(
  host: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  return run(clientPath('docker'), args, optionsFor(host, options));
}

/** Like `docker`, but throws if the command fails. Returns its standard output. */
export function mustDocker(
  host: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<string> {
  return mustRun(clientPath('docker'), args, optionsFor(host, options));
}
