/** Finds the current Docker clients that `infra/clients.sh` has installed. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

const directory = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'shoal/clients');

/** The `skip` option of a test that needs the clients. */
export const skipWithoutClients: string | false =
  !existsSync(join(directory, 'complete')) &&
  'the current Docker clients are missing: run "infra/clients.sh true", which needs micromamba';

export function clientPath(name: 'docker' | 'docker-compose' | 'traefik' | 'oauth2-proxy'): string {
  return join(directory, 'bin', name);
}

/**
 * Writes a client configuration that has both plugins and no builder or login, as after an
 * installation. Returns the environment in which `docker` uses it.
 */
export function freshClientConfig(configDirectory: string): NodeJS.ProcessEnv {
  mkdirSync(configDirectory, { recursive: true });
  const config = { cliPluginsExtraDirs: [join(directory, 'config/cli-plugins')] };
  writeFileSync(join(configDirectory, 'config.json'), JSON.stringify(config));
  return {
    DOCKER_CONFIG: configDirectory,
    PATH: `${join(directory, 'bin')}:${process.env.PATH}`,
  };
}
