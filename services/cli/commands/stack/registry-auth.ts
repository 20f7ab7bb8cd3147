/** `--with-registry-auth`: sends the credentials that `docker login` stored for an image's registry. */

import { join } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { readTextFile } from '#lib/files/read-text';
import { own } from '#lib/objects';
import { jsonProblem } from '#lib/text/json-problem';
import { configFolder } from '../../connection/contexts.ts';
import type { Context } from '../../context.ts';

interface DockerConfig {
  readonly auths?: Readonly<Record<string, { auth?: string; identitytoken?: string }>>;
  readonly credsStore?: string;
  readonly credHelpers?: Readonly<Record<string, string>>;
}

const dockerHub = 'https://index.docker.io/v1/';

function registryOf(image: string): string {
  const [first = '', ...rest] = image.split('/');
  if (/^(?:index\.)?docker\.io$/.test(first)) return dockerHub;
  return rest.length > 0 && /[.:]|^localhost$/.test(first) ? first : dockerHub;
}

async function readConfig(context: Context): Promise<DockerConfig> {
  const file = join(configFolder(context.variable), 'config.json');
  const text = await unlessMissing(readTextFile(file));
  if (text === undefined) return {};
  try {
    return JSON.parse(text) as DockerConfig;
  } catch (error) {
    throw new Error(`${file} is not valid JSON: ${jsonProblem(error as SyntaxError)}`);
  }
}

/** Returns no headers if there was no login at the registry. */
export async function registryHeaders(
  context: Context,
  image: string,
): Promise<Record<string, string>> {
  const registry = registryOf(image);
  const { auths = {}, credsStore, credHelpers = {} } = await readConfig(context);
  const store = Object.hasOwn(credHelpers, registry) ? credHelpers[registry] : credsStore;
  if (store) {
    throw new Error(
      `the login at ${registry} is in the credential store "${store}", which shoal does not read: ` +
        'use the docker command',
    );
  }
  const login = own(auths, registry);
  if (login?.auth === undefined) return {};
  const pair = Buffer.from(login.auth, 'base64').toString();
  const at = pair.indexOf(':');
  const credentials = {
    username: pair.slice(0, at),
    password: pair.slice(at + 1),
    serveraddress: registry,
    ...(login.identitytoken === undefined ? {} : { identitytoken: login.identitytoken }),
  };
  return { 'X-Registry-Auth': Buffer.from(JSON.stringify(credentials)).toString('base64url') };
}

/** For a build, which may pull from any registry. Leaves out logins in a credential store. */
export async function allRegistryHeaders(context: Context): Promise<Record<string, string>> {
  const { auths = {} } = await readConfig(context);
  return { 'X-Registry-Config': Buffer.from(JSON.stringify(auths)).toString('base64url') };
}
