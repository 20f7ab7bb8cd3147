/** `shoal login` and `logout`. The daemon checks a login, because the nodes will use it. */

import { buffer } from 'node:stream/consumers';
import type { Command } from 'commander';
import { dockerHub } from '#lib/credential-helper';
import { decodeText } from '#lib/text/text-file';
import { warningText } from '#lib/text/warning';
import { configFile } from '#services/shared/client/docker-config';
import { type Login, Logins, loginsVariable, serverOf } from '#services/shared/client/logins';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { isTyped, readAnswer, readSecret } from '../../terminal/ask.ts';

interface LoginFlags {
  readonly username?: string;
  readonly password?: string;
  readonly passwordStdin?: boolean;
}

/** An empty address is usually a variable that is not set, and must not mean Docker Hub. */
function chosenServer(address: string | undefined): string {
  const server = serverOf(address ?? dockerHub);
  if (/^\S+$/.test(server)) return server;
  throw new Error(`invalid server "${address}": want HOST[:PORT], or leave it out for Docker Hub`);
}

async function passwordOf(context: Context, flags: LoginFlags): Promise<string> {
  if (flags.passwordStdin === true) {
    return decodeText(await buffer(context.input()), 'the password').replace(/\r?\n$/, '');
  }
  if (flags.password === undefined) return readSecret(context, 'Password: ');
  context.note(warningText('other users of this machine can see --password: use --password-stdin'));
  return flags.password;
}

async function readLogin(context: Context, server: string, flags: LoginFlags): Promise<Login> {
  const isPiped = flags.passwordStdin === true;
  if (isPiped && flags.password !== undefined) {
    throw new Error('conflicting options: give either --password or --password-stdin, not both');
  }
  const isWhole = flags.username !== undefined && (isPiped || flags.password !== undefined);
  if (!isWhole && (isPiped || !isTyped(context))) {
    throw new Error('cannot ask for the login: give --username and --password-stdin');
  }
  const username = flags.username ?? (await readAnswer(context, 'Username: '));
  if (username === '') throw new Error('the user name is empty');
  const password = await passwordOf(context, flags);
  if (password === '') throw new Error('the password is empty');
  return { username, password, serveraddress: server };
}

function warnOfVariable(context: Context, logins: Logins, server: string): void {
  if (logins.inVariable(server) === undefined) return;
  context.note(warningText(`commands use the login in ${loginsVariable} until you unset it`));
}

async function login(context: Context, server: string, flags: LoginFlags): Promise<void> {
  const logins = await Logins.read(context);
  const body = await readLogin(context, server, flags);
  const answer = await context.client().post<{ IdentityToken?: string }>('/auth', { body });
  await logins.save(answer.IdentityToken ? { ...body, identitytoken: answer.IdentityToken } : body);
  if (logins.helperOf(server) === undefined) {
    const advice = '"credsStore" in that file can name a credential helper';
    context.note(`The login is stored unencrypted in ${configFile(logins.folder)}; ${advice}.\n`);
  }
  warnOfVariable(context, logins, server);
  context.print('Login Succeeded\n');
}

async function logout(context: Context, server: string): Promise<void> {
  const logins = await Logins.read(context);
  await logins.remove(server);
  warnOfVariable(context, logins, server);
  context.print(`Removed the login for ${server}\n`);
}

export function loginCommands(context: Context): Command[] {
  const entering = new ShoalCommand('login')
    .description('Log in to a registry, by default Docker Hub')
    .argument('[server]')
    .option('-p, --password <string>', 'Password or token')
    .option('--password-stdin', 'Read the password or token from STDIN')
    .option('-u, --username <string>', 'User name')
    .examples('shoal login -u ana --password-stdin registry.example.com < token.txt')
    .action((address: string | undefined, flags: LoginFlags) =>
      login(context, chosenServer(address), flags),
    );
  const leaving = new ShoalCommand('logout')
    .description('Remove the login for a registry from this machine')
    .argument('[server]')
    .examples('shoal logout registry.example.com')
    .action((address: string | undefined) => logout(context, chosenServer(address)));
  return [entering, leaving];
}
