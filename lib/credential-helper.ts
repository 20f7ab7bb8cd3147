/**
 * The protocol of Docker's credential helpers, the programs `docker-credential-NAME`. Their output
 * may contain a password, so no error repeats it.
 */
import { ShoalError } from './errors.ts';
import { isObject, tryParseJson } from './objects.ts';

/** Runs a program with `input`. It limits the time and the output, and rejects if it cannot run. */
export type RunHelper = (
  program: string,
  args: readonly string[],
  input: string,
) => Promise<{ code: number; stdout: string; stderr: string }>;

export interface HelperLogin {
  readonly username: string;
  readonly secret: string;
}

/** The name under which helpers know Docker Hub. */
export const dockerHub = 'https://index.docker.io/v1/';

/** With this user name, the secret is an identity token instead of a password. */
export const identityTokenUser = '<token>';

/** What a helper prints, with a failing exit code, if it has no login for the server. */
const notFoundText = 'credentials not found';

/** Returns the name of the program. Throws `invalid_argument` unless that is a plain file name. */
export function credentialHelperProgram(name: string): string {
  if (/^[A-Za-z0-9][\w.-]{0,99}$/.test(name)) return `docker-credential-${name}`;
  throw new ShoalError(
    'invalid_argument',
    `${JSON.stringify(name)} is not the name of a credential helper: ` +
      'give what follows "docker-credential-" in the name of the program, such as "ecr-login"',
  );
}

/** Returns the output, or undefined if the helper has no login for the server. */
async function call(
  run: RunHelper,
  name: string,
  action: 'get' | 'store' | 'erase',
  server: string,
  input: string,
): Promise<string | undefined> {
  const program = credentialHelperProgram(name);
  const { code, stdout, stderr } = await run(program, [action], input);
  if (code === 0) return stdout;
  if (action !== 'store' && `${stdout}${stderr}`.includes(notFoundText)) return undefined;
  throw new ShoalError(
    'unavailable',
    `${program} could not ${action} the login for ${server} (exit code ${code}): ` +
      `check it with "echo ${server} | ${program} get"`,
  );
}

/** Returns undefined if the helper has no login for the server. Errors: unavailable. */
export async function askCredentialHelper(
  run: RunHelper,
  name: string,
  server: string,
): Promise<HelperLogin | undefined> {
  const output = await call(run, name, 'get', server, server);
  if (output === undefined) return undefined;
  const answer = tryParseJson(output);
  const { Username: username, Secret: secret } = isObject(answer) ? answer : {};
  if (typeof username === 'string' && typeof secret === 'string') {
    // Some helpers answer with empty fields instead of failing.
    return secret === '' ? undefined : { username, secret };
  }
  throw new ShoalError(
    'unavailable',
    `the answer of ${credentialHelperProgram(name)} for ${server} is not a login: ` +
      'it must be JSON with "Username" and "Secret"',
  );
}

export async function storeInCredentialHelper(
  run: RunHelper,
  name: string,
  server: string,
  { username, secret }: HelperLogin,
): Promise<void> {
  const input = JSON.stringify({ ServerURL: server, Username: username, Secret: secret });
  await call(run, name, 'store', server, input);
}

/** Succeeds also if the helper has no login for the server. */
export async function eraseFromCredentialHelper(
  run: RunHelper,
  name: string,
  server: string,
): Promise<void> {
  await call(run, name, 'erase', server, server);
}
