/** Reads the passphrase of a backup of the cluster from a file, the environment or a prompt. */

import { readFile } from 'node:fs/promises';
import { decodeLoosely } from '#lib/text/text-file';
import { warningText } from '#lib/text/warning';
import type { Context } from '../context.ts';
import { firstLineOf, isTyped, readSecret, readSecretBytes } from '../terminal/ask.ts';

export interface PassphraseFlags {
  readonly passphraseFile?: string;
}

export const passphraseVariable = 'SHOAL_PASSPHRASE';
const prompt = 'Passphrase of the backup: ';

/** At a terminal it must be typed twice, because a typing error would make the backup useless. */
async function askNew(context: Context): Promise<string> {
  const typed = await readSecret(context, prompt);
  if (typed === '') throw new Error('the passphrase is empty: nothing was written');
  if (!isTyped(context) || (await readSecret(context, 'The same again: ')) === typed) return typed;
  throw new Error('the two passphrases differ: nothing was written');
}

function emptyFile(file: string): Error {
  return new Error(`the first line of ${file} is empty: write the passphrase there`);
}

async function readNew(context: Context, file: string): Promise<string> {
  const bytes = await readFile(file);
  if (firstLineOf(bytes) === '') throw emptyFile(file);
  if (decodeLoosely(bytes).trimEnd().includes('\n')) {
    context.note(warningText(`only the first line of ${file} is the passphrase.`));
  }
  return firstLineOf(bytes);
}

/** Warns if the passphrase is not what it looks like. A refusal would stop scheduled backups. */
export async function newPassphrase(
  context: Context,
  { passphraseFile }: PassphraseFlags,
): Promise<string> {
  const passphrase =
    passphraseFile === undefined
      ? context.variable(passphraseVariable) || (await askNew(context))
      : await readNew(context, passphraseFile);
  if (passphrase.includes('\uFFFD') || passphrase.includes('\0')) {
    context.note(
      warningText(
        'the passphrase is not UTF-8 text, so you cannot type it, and it may be weak. ' +
          'Save it as UTF-8 and make a new backup. Keep the old file for the earlier ones.',
      ),
    );
  } else if (passphrase !== passphrase.trim()) {
    context.note(
      warningText('the passphrase begins or ends with spaces. A restore needs them, too.'),
    );
  }
  return passphrase;
}

/**
 * Returns each passphrase that a backup may have got from the same input, the likeliest first. The
 * prompt drops the spaces around a passphrase, while a file and the variable keep them.
 */
export async function passphraseSpellings(
  context: Context,
  { passphraseFile }: PassphraseFlags,
): Promise<string[]> {
  if (passphraseFile !== undefined) {
    const spellings = spellingsIn(await readFile(passphraseFile)).filter(Boolean);
    if (spellings.length === 0) throw emptyFile(passphraseFile);
    return spellings;
  }
  const given = context.variable(passphraseVariable);
  if (given) return [...new Set([given, given.trim()])];
  return spellingsIn(await readSecretBytes(context, prompt));
}

function spellingsIn(bytes: Buffer): string[] {
  const line = firstLineOf(bytes);
  // Version 0.1.0 took each file for UTF-8, and so did the prompt up to version 0.5.0.
  const [ofOlderFile = ''] = bytes.toString().split(/\r?\n/, 1);
  const [ofOlderPrompt = ''] = ofOlderFile.split('\r', 1);
  return [...new Set([line, line.trim(), ofOlderFile, ofOlderPrompt.trim()])];
}
