/** `swarm unlock-key` and `swarm unlock`: the key that a locked manager needs after a restart. */

import { decodeLoosely } from '#lib/text/text-file';
import { unlockKeyIn } from '#model/cluster/unlock-key';
import type { SwarmJson } from '#services/shared/api-types/cluster';
import type { InfoJson } from '#services/shared/api-types/node';
import type { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { isTyped, readSecret } from '../terminal/ask.ts';

/** All that `swarm unlock-key` prints takes less than a hundredth of this. */
const inputBytesMax = 64 * 1024;

async function unlockKey(context: Context): Promise<string> {
  const { UnlockKey } = await context.client().get<{ UnlockKey: string }>('/swarm/unlockkey');
  if (UnlockKey === '') throw new Error('no unlock key is set');
  return UnlockKey;
}

export async function printUnlockHelp(context: Context): Promise<void> {
  const key = await unlockKey(context);
  context.print(
    'A manager that restarts stays locked until you run "shoal swarm unlock" on it\n' +
      `and enter this key:\n\n    ${key}\n\n` +
      'Keep a copy outside the swarm. Only an unlocked manager can print the key, so\n' +
      'without your copy the swarm stays locked if all managers restart.\n',
  );
}

async function showKey(context: Context, flags: { rotate?: boolean; quiet?: boolean }) {
  const client = context.client();
  if (flags.rotate === true) {
    const { Version, Spec } = await client.get<SwarmJson>('/swarm');
    if (Spec.EncryptionConfig?.AutoLockManagers !== true) {
      throw new Error('cannot rotate because autolock is not turned on');
    }
    const query = { version: String(Version.Index), rotateManagerUnlockKey: 'true' };
    await client.post('/swarm/update', { query, body: Spec });
    if (flags.quiet !== true) context.print('Successfully rotated manager unlock key.\n\n');
  }
  if (flags.quiet === true) context.print(`${await unlockKey(context)}\n`);
  else await printUnlockHelp(context);
}

/** Returns at the end of the key's line, because the writer may keep the pipe open. */
async function pipedKey(context: Context): Promise<string> {
  let bytes = Buffer.alloc(0);
  let text = '';
  for await (const chunk of context.input()) {
    bytes = Buffer.concat([bytes, Buffer.from(chunk)]);
    text = decodeLoosely(bytes);
    if (/SWMKEY-\S*\s/.test(text) || bytes.length > inputBytesMax) break;
  }
  return unlockKeyIn(text) ?? text.trim().split(/\s/)[0] ?? '';
}

async function unlock(context: Context): Promise<void> {
  const client = context.client();
  const { Swarm } = await client.get<InfoJson>('/info');
  if (Swarm.LocalNodeState === 'inactive') throw new Error('This node is not part of a swarm');
  if (Swarm.LocalNodeState !== 'locked') throw new Error('swarm is not locked');
  const UnlockKey = isTyped(context)
    ? await readSecret(context, 'Enter unlock key: ')
    : await pipedKey(context);
  await client.post('/swarm/unlock', { body: { UnlockKey } });
}

export function addUnlockCommands(swarm: ShoalCommand, context: Context): void {
  swarm
    .command('unlock-key')
    .description('Show or replace the key that unlocks managers')
    .option('--rotate', 'Replace the key with a new one')
    .option('-q, --quiet', 'Print only the key')
    .examples('shoal swarm unlock-key --rotate')
    .action((flags: { rotate?: boolean; quiet?: boolean }) => showKey(context, flags));
  swarm
    .command('unlock')
    .description('Unlock this manager with the key from STDIN')
    .examples('shoal swarm unlock', 'shoal swarm unlock < key.txt')
    .action(() => unlock(context));
}
