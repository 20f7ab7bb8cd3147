/**
 * The user's registry logins, which are in `DOCKER_AUTH_CONFIG`, in Docker's credential helpers or in
 * its `config.json`. The first of these that has a server's login counts.
 */

import {
  askCredentialHelper,
  credentialHelperProgram,
  dockerHub,
  eraseFromCredentialHelper,
  identityTokenUser,
  type RunHelper,
  storeInCredentialHelper,
} from '#lib/credential-helper';
import { messageOf } from '#lib/errors';
import { type Fields, isObject } from '#lib/objects';
import { warningText } from '#lib/text/warning';
import { configFolder } from './contexts.ts';
import {
  changeDockerConfig,
  configFile,
  type DockerConfig,
  parseDockerConfig,
  readDockerConfig,
} from './docker-config.ts';
import { helperRunner } from './run-helper.ts';

export const loginsVariable = 'DOCKER_AUTH_CONFIG';

type Auths = DockerConfig['auths'];
export interface LoginsContext {
  variable(name: string): string | undefined;
  note(text: string): void;
  /** Replaces `DOCKER_AUTH_CONFIG`. */
  readonly dockerConfig?: string;
}

/** A login as the API takes it. */
export interface Login {
  readonly username: string;
  readonly password: string;
  readonly serveraddress: string;
  readonly identitytoken?: string;
}

/** The name under which Docker's client stores the login for a host or URL. */
export function serverOf(address: string): string {
  const [host = ''] = address.replace(/^https?:\/\//, '').split('/');
  return /^(index\.|registry-1\.)?docker\.io$/.test(host) ? dockerHub : host;
}

/** Docker Desktop keeps tokens for other purposes below the address of Docker Hub. */
function isLoginKey(key: string): boolean {
  return !/\/(access|refresh)-token$/.test(key);
}

/** The keys of a table that mean the server, the usual spelling first. */
function keysFor(table: object | null | undefined, server: string): string[] {
  const keys = Object.keys(table ?? {}).filter(
    (key) => isLoginKey(key) && serverOf(key) === server,
  );
  return keys.sort((a, b) => Number(b === server) - Number(a === server));
}

function loginIn(entry: Fields, serveraddress: string, onBadAuth: () => void): Login | undefined {
  const text = (key: string): string => (typeof entry[key] === 'string' ? entry[key] : '');
  const pair = Buffer.from(text('auth'), 'base64').toString();
  // Node.js skips the characters that are not base64.
  const isPair = /^[\w+/=\s-]*$/.test(text('auth')) && pair.includes(':');
  if (!isPair && text('auth') !== '') onBadAuth();
  const [user, ...rest] = isPair ? pair.split(':') : [];
  const username = user || text('username');
  const password = rest.join(':') || text('password');
  const identitytoken = text('identitytoken');
  if (identitytoken !== '') return { username, password, serveraddress, identitytoken };
  return username === '' ? undefined : { username, password, serveraddress };
}

/** Like Docker's client, it only warns of an invalid value. */
function authsOfVariable(context: LoginsContext): Auths {
  try {
    const text = context.dockerConfig ?? context.variable(loginsVariable) ?? '';
    return parseDockerConfig(text, loginsVariable).auths;
  } catch (error) {
    context.note(warningText(`${messageOf(error)}; its logins are ignored`));
    return undefined;
  }
}

export class Logins {
  readonly folder: string;
  readonly #config: DockerConfig;
  readonly #ofVariable: Auths;
  readonly #context: LoginsContext;
  readonly #run: RunHelper;
  /** A helper may ask the user each time, so it is asked once for each server. */
  readonly #found = new Map<string, Promise<Login | undefined>>();

  private constructor(folder: string, config: DockerConfig, context: LoginsContext) {
    this.folder = folder;
    this.#config = config;
    this.#ofVariable = authsOfVariable(context);
    this.#context = context;
    this.#run = helperRunner(context.variable);
  }

  static async read(context: LoginsContext): Promise<Logins> {
    const folder = configFolder(context.variable);
    return new Logins(folder, await readDockerConfig(folder), context);
  }

  /** Undefined if the file itself holds the server's login. */
  helperOf(server: string): string | undefined {
    const { credHelpers, credsStore } = this.#config;
    const [key] = keysFor(credHelpers, server);
    return (key === undefined ? credsStore : credHelpers?.[key]) || undefined;
  }

  /** The servers that may have a login. */
  async servers(): Promise<string[]> {
    const { auths, credHelpers } = this.#config;
    const stored = await this.#listStore();
    const keys = Object.keys({ ...this.#ofVariable, ...auths, ...credHelpers, ...stored });
    return [...new Set(keys.filter(isLoginKey).map(serverOf))];
  }

  /** The login of `DOCKER_AUTH_CONFIG`, which `save` and `remove` do not change. */
  inVariable(server: string): Login | undefined {
    return this.#findIn(this.#ofVariable, loginsVariable, server);
  }

  /** Throws if the helper fails. */
  find(server: string): Promise<Login | undefined> {
    const login = this.#found.get(server) ?? this.#ask(server);
    this.#found.set(server, login);
    return login;
  }

  async save({ username, password, serveraddress: server, identitytoken }: Login): Promise<void> {
    const helper = this.helperOf(server);
    let entry: Fields = {};
    if (helper !== undefined) {
      const login = identitytoken
        ? { username: identityTokenUser, secret: identitytoken }
        : { username, secret: password };
      await storeInCredentialHelper(this.#run, helper, server, login);
    } else {
      // The token replaces the password.
      const auth = Buffer.from(`${username}:${identitytoken ? '' : password}`).toString('base64');
      entry = identitytoken ? { auth, identitytoken } : { auth };
    }
    await changeDockerConfig(this.folder, (config) => ({
      auths: { ...authsWithout(config, server), [server]: entry },
    }));
  }

  async remove(server: string): Promise<void> {
    if (keysFor(this.#config.auths, server).length > 0) {
      await changeDockerConfig(this.folder, (config) => ({ auths: authsWithout(config, server) }));
    }
    const helper = this.helperOf(server);
    if (helper !== undefined) await eraseFromCredentialHelper(this.#run, helper, server);
  }

  #findIn(auths: Auths, source: string, server: string): Login | undefined {
    const warn = (): void =>
      this.#context.note(
        warningText(
          `"auth" for ${server} in ${source} is ignored: it must be USER:PASSWORD in base64`,
        ),
      );
    const logins = keysFor(auths, server).map((key) => loginIn(auths?.[key] ?? {}, server, warn));
    return logins.find((login) => login !== undefined);
  }

  async #ask(server: string): Promise<Login | undefined> {
    const given = this.inVariable(server);
    if (given !== undefined) return given;
    const helper = this.helperOf(server);
    const held = helper && (await askCredentialHelper(this.#run, helper, server));
    if (!held) return this.#findIn(this.#config.auths, configFile(this.folder), server);
    return held.username === identityTokenUser
      ? { username: '', password: '', serveraddress: server, identitytoken: held.secret }
      : { username: held.username, password: held.secret, serveraddress: server };
  }

  /** The user names by server. Not every helper can list them, and `find` reports a broken one. */
  async #listStore(): Promise<Fields> {
    const { credsStore } = this.#config;
    if (!credsStore) return {};
    try {
      const { stdout } = await this.#run(credentialHelperProgram(credsStore), ['list'], '');
      const listed: unknown = JSON.parse(stdout);
      return isObject(listed) ? listed : {};
    } catch {
      return {};
    }
  }
}

function authsWithout({ auths }: DockerConfig, server: string): Record<string, Fields> {
  const keys = keysFor(auths, server);
  return Object.fromEntries(Object.entries(auths ?? {}).filter(([key]) => !keys.includes(key)));
}
