/** The headers that send the user's registry logins to the daemon. */
import { dockerHub } from '#lib/credential-helper';
import { explain, messageOf } from '#lib/errors';
import { Logins, type LoginsContext, serverOf } from './logins.ts';

/** A command reads the logins once, however many images it has. */
const read = new WeakMap<LoginsContext, Promise<Logins>>();

function loginsOf(context: LoginsContext): Promise<Logins> {
  const logins = read.get(context) ?? Logins.read(context);
  read.set(context, logins);
  return logins;
}

function registryOf(image: string): string {
  const [first = '', ...rest] = image.split('/');
  return rest.length > 0 && /[.:]|^localhost$/.test(first) ? serverOf(first) : dockerHub;
}

function encode(value: object): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}

/** Returns no headers if there was no login at the registry. Throws if it cannot be read. */
export async function registryHeaders(
  context: LoginsContext,
  image: string,
): Promise<Record<string, string>> {
  const login = await (await loginsOf(context)).find(registryOf(image));
  return login === undefined ? {} : { 'X-Registry-Auth': encode(login) };
}

/** For a build, which may pull from any registry. It may not need a helper that fails. */
export async function allRegistryHeaders(context: LoginsContext): Promise<Record<string, string>> {
  const logins = await loginsOf(context);
  const problems = new Set<string>();
  const found = (await logins.servers()).map(async (server) => {
    const login = await logins.find(server).catch((error) => void problems.add(messageOf(error)));
    return [server, login] as const;
  });
  const all = Object.fromEntries(await Promise.all(found));
  for (const problem of problems) context.note(`Continuing without a login: ${problem}\n`);
  return { 'X-Registry-Config': encode(all) };
}

/** A login that cannot be read is only a warning, because many registries need none. */
export async function optionalLogin(
  context: LoginsContext,
  name: string,
): Promise<Record<string, string>> {
  try {
    return await registryHeaders(context, name);
  } catch (error) {
    context.note(`Continuing without a login: ${explain(error)}\n`);
    return {};
  }
}
