/** `shoal plugin install`, `upgrade`, `create` and `push`: the commands that move files. */
import { open } from 'node:fs/promises';
import { unlessMissing } from '#lib/errors';
import { imageReferenceText, parseImageReference } from '#model/base/image-reference';
import type { PluginJson, PrivilegeJson } from '#services/shared/api-types/plugins';
import { path } from '#services/shared/client/api';
import { optionalLogin } from '#services/shared/client/registry-auth';
import type { Context } from '../../context.ts';
import { confirms } from '../../terminal/ask.ts';
import { packLocal } from '../container/copy-local.ts';
import { showMessages } from '../image/messages.ts';

export interface UpgradeFlags {
  readonly grantAllPermissions?: boolean;
  readonly skipRemoteCheck?: boolean;
}

export interface InstallFlags extends Pick<UpgradeFlags, 'grantAllPermissions'> {
  readonly alias?: string;
  readonly disable?: boolean;
}

/** Asks for the privileges, and pulls with exactly those. Returns the name of the plugin. */
async function pullGranted(
  context: Context,
  { route, remote, alias }: { route: string; remote: string; alias?: string | undefined },
  flags: UpgradeFlags,
): Promise<string> {
  const client = context.client();
  const headers = await optionalLogin(context, remote);
  const body = await client.get<PrivilegeJson[] | null>('/plugins/privileges', { remote }, headers);
  const lines = (body ?? []).map(({ Name, Value }) => `\n - ${Name}: [${Value.join(' ')}]`);
  const question = `Plugin ${remote} asks for these privileges on this node:${lines.join('')}`;
  if (lines.length > 0 && !flags.grantAllPermissions && !(await confirms(context, question))) {
    const advice = 'answer "y", or add --grant-all-permissions';
    throw new Error(`the privileges of plugin ${remote} were not granted: ${advice}`);
  }
  const query = { remote, name: alias };
  const answer = await client.open('POST', route, { query, headers, body: body ?? [] });
  await showMessages(context, answer, false);
  return String(answer.headers['docker-plugin-name']);
}

export async function install(
  context: Context,
  remote: string,
  settings: readonly string[],
  flags: InstallFlags,
): Promise<void> {
  const client = context.client();
  const wanted = { route: '/plugins/pull', remote, alias: flags.alias };
  const name = await pullGranted(context, wanted, flags);
  try {
    if (settings.length > 0) await client.post(path`/plugins/${name}/set`, { body: settings });
    if (flags.disable !== true) {
      await client.post(path`/plugins/${name}/enable`, { query: { timeout: '0' } });
    }
  } catch (error) {
    const advice = 'go on with "shoal plugin set" and "shoal plugin enable"';
    context.note(`Plugin ${name} is installed but disabled: ${advice}\n`);
    throw error;
  }
  context.print(`Installed plugin ${name}\n`);
}

function repositoryOf(reference: string): string {
  const { domain, path: inside } = parseImageReference(reference);
  return `${domain}/${inside}`;
}

export async function upgrade(
  context: Context,
  name: string,
  wanted: string | undefined,
  flags: UpgradeFlags,
): Promise<void> {
  const plugin = await context.client().get<PluginJson>(path`/plugins/${name}/json`);
  const { Name, PluginReference: before } = plugin;
  if (plugin.Enabled)
    throw new Error(`plugin ${Name} is enabled: disable it before you upgrade it`);
  const remote = imageReferenceText(parseImageReference(wanted ?? before));
  const isOther = repositoryOf(remote) !== repositoryOf(before);
  const question = `Plugin ${Name} comes from ${before}, and ${remote} is another repository.`;
  if (isOther && !flags.skipRemoteCheck && !(await confirms(context, question))) {
    throw new Error(`plugin ${Name} was not upgraded: answer "y", or add --skip-remote-check`);
  }
  await pullGranted(context, { route: path`/plugins/${name}/upgrade`, remote }, flags);
  context.print(`Upgraded plugin ${Name} to ${remote}\n`);
}

export async function create(context: Context, name: string, folder: string): Promise<void> {
  const config = await unlessMissing(open(`${folder}/config.json`), 'ENOTDIR');
  if (config === undefined) {
    throw new Error(`${folder} has no config.json: give a directory with config.json and rootfs/`);
  }
  await config.close();
  const stream = packLocal(folder, '.', true, false);
  const headers = { 'content-type': 'application/x-tar' };
  await context.client().post('/plugins/create', { query: { name }, stream, headers });
  context.print(`${name}\n`);
}

export async function push(context: Context, name: string): Promise<void> {
  const client = context.client();
  const { Name } = await client.get<PluginJson>(path`/plugins/${name}/json`);
  const headers = await optionalLogin(context, Name);
  const answer = await client.open('POST', path`/plugins/${Name}/push`, { headers });
  await showMessages(context, answer, false);
}
