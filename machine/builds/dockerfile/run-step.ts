/** Turns a RUN step into lines for buildah and a process for the runtime. */
import { isUtf8 } from 'node:buffer';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { printable } from '#lib/text/printable';
import { type ConfineDeps, confinedId, confineMount } from '../mounts/confine.ts';
import type { Mount } from '../mounts/options.ts';
import type { BuildClient } from '../types.ts';
import type { StepDeps, Tools } from './chain.ts';
import { type Command, scriptDirectory } from './command.ts';
import { wholePiece } from './copy/pieces.ts';
import type { Variables } from './expand.ts';
import { copyText, hashOf, mountText, userText } from './literal.ts';
import { standInTarget } from './runtime.ts';
import { shelfName } from './shelf.ts';

export interface ClientInput {
  readonly args: Variables;
  readonly client: Pick<BuildClient, 'secret'>;
}

/** Every step gets these arguments without an ARG, and the cache ignores them. */
export const proxyArgument = /^(http|https|ftp|no|all)_proxy$/i;

function proxiesOf(args: Variables): Map<string, string> {
  const given = [...args].filter(([name, value]) => proxyArgument.test(name) && value !== '');
  return new Map(
    given.sort().flatMap(([name, value]): [string, string][] => [
      [name.toUpperCase(), value],
      [name.toLowerCase(), value],
    ]),
  );
}

/** Fetches a secret, and adds it to `env` if the mount says so. Returns why the step cannot run. */
async function provideSecret(
  { id, target, env: name, isRequired }: Mount,
  env: Map<string, string>,
  { client }: ClientInput,
  { host, secrets }: Tools,
): Promise<string | undefined> {
  const data = await client.secret(id, host.signal);
  if (data === undefined && isRequired) {
    return `secret ${printable(id)} not found: give it with --secret id=${printable(id)},src=FILE`;
  }
  if (data !== undefined && target !== '' && !secrets.has(confinedId(id))) {
    const path = join(host.scratch.memory, `secret-${secrets.size}`);
    await writeFile(path, data, { mode: 0o600 });
    secrets.set(confinedId(id), path);
  }
  if (name === '') return undefined;
  if (data !== undefined && (data.includes(0) || !isUtf8(data))) {
    return `secret ${printable(id)} is not text, so it cannot be a variable: mount it as a file`;
  }
  env.set(name, Buffer.from(data ?? []).toString());
  return undefined;
}

/** Returns why the step cannot run. */
async function provideAgent(mount: Mount, { host, agents }: Tools): Promise<string | undefined> {
  const socket = await host.agent(mount.id);
  if (socket !== undefined) agents.set(confinedId(mount.id), socket);
  if (socket !== undefined || !mount.isRequired) return undefined;
  return `no ssh agent ${printable(mount.id)} is forwarded: give it with --ssh ${printable(mount.id)}`;
}

async function flagsOf({ mounts, script }: Command, deps: StepDeps): Promise<[string[], string[]]> {
  const { step, chain, shelf, rootOf, host } = deps;
  const addCopy: ConfineDeps['addCopy'] = async (mount, destination) => {
    const { from, path } = await wholePiece(mount, deps);
    const text = copyText({ from, paths: [path], destination, owner: '', mode: undefined });
    return chain.addHelper({ text, step, purpose: `cannot mount ${mount.source}` });
  };
  const flags: string[] = [];
  const contentKeys: string[] = [];
  for (const [index, mount] of mounts.filter(({ target }) => target !== '').entries()) {
    const moved = { ...mount, target: standInTarget(mount.target, index) };
    const confined = await confineMount(moved, { rootOf, addCopy, signal: host.signal });
    flags.push(confined.flag);
    contentKeys.push(confined.contentKey);
  }
  if (script !== undefined) {
    // The name of the directory is a hash of the script.
    const { prefix } = await shelf.addFile(script.name, script.text, 0o755);
    const source = [`from=${shelfName}`, `source=${prefix}`, 'ro'];
    flags.push(mountText(['type=bind', `target=${scriptDirectory}`, ...source]));
  }
  return [flags, contentKeys];
}

/** Errors: invalid_argument. */
export async function addCommand(
  command: Command,
  input: ClientInput,
  deps: StepDeps,
): Promise<void> {
  const { args, directory, user, network, mounts } = command;
  const { step, chain, runtime } = deps;
  await chain.settleCopies();
  await chain.require({ network });
  const [flags, contentKeys] = await flagsOf(command, deps);
  const key = await chain.commandKey(
    hashOf(args, [...command.env], directory, network, mounts, flags, contentKeys),
  );
  const env = new Map([...command.env, ...proxiesOf(input.args)]);
  let problem: string | undefined;
  for (const mount of mounts) {
    if (mount.type === 'secret') problem ??= await provideSecret(mount, env, input, deps);
    if (mount.type !== 'ssh') continue;
    problem ??= await provideAgent(mount, deps);
    if (!env.has('SSH_AUTH_SOCK')) env.set('SSH_AUTH_SOCK', mount.target);
  }
  // As in BuildKit, a step that is in the cache needs no secret.
  if (problem === undefined) {
    const process = { args, env: [...env].map((pair) => pair.join('=')), cwd: directory };
    await runtime.define(
      key,
      process,
      mounts.flatMap(({ target }) => target || []),
    );
  }
  if (user !== chain.user) chain.add({ text: userText(user), step, isHidden: true });
  chain.user = user;
  const text = ['RUN', ...flags, `["/${key}"]`].join(' ');
  chain.add({ text, step, args, ...(problem === undefined ? {} : { problem }) });
}
