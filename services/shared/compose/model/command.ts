/**
 * Reads `command` and `entrypoint`. A text is split into words, and no shell runs it. Docker's two
 * readers split some texts differently, and each of them drops text that the other one keeps.
 */
import { splitCommand } from '../../parse/command-line.ts';
import { warnAt } from '../document/findings.ts';
import { errorAt, type Node } from '../document/node.ts';
import { type Reader, texts } from '../document/readers.ts';

/** An escaped character, a text in single quotes, or one in double quotes. */
const protectedPart = /\\[\s\S]|'[^']*'|"(?:[^"\\]|\\[\s\S])*"/g;

function warnAboutSplitting(node: Node, line: string): void {
  const bare = line.replace(protectedPart, '_');
  if (/[;&|<>`()]/.test(bare)) {
    warnAt(
      node,
      'has shell syntax outside quotes, but no shell runs it. Shoal and docker stack pass it on ' +
        'as arguments; Compose drops the rest at ; & | < or >. For a shell, write ' +
        '[sh, -c, "…"]; for arguments, write a list',
    );
  }
  if (/(?:^|\s)#/.test(bare)) {
    warnAt(
      node,
      'has a word that starts with #. Shoal and Compose pass it on; docker stack drops the rest ' +
        'of the line. Put the word in quotes, or remove the comment',
    );
  }
  const parts = (line.match(protectedPart) ?? []).filter((part) => !part.startsWith("'"));
  if (parts.some((part) => /\\[nt]/.test(part.replaceAll('\\\\', '')))) {
    warnAt(
      node,
      'has \\n or \\t outside single quotes. Shoal and docker stack pass on the letter alone; ' +
        'Compose makes a line break or a tab of it. Write the command as a list',
    );
  }
}

export const command: Reader<string[]> = (node) => {
  if (typeof node.value !== 'string') return texts(node);
  let words: string[];
  try {
    words = splitCommand(node.value);
  } catch {
    // The parser's own error quotes the command, which may contain a password.
    throw errorAt(node, 'has a quote that is not closed');
  }
  warnAboutSplitting(node, node.value);
  return words;
};

export const entrypoint: Reader<string[]> = (node) => {
  const words = command(node);
  if (words.length === 0) {
    warnAt(
      node,
      "is empty. Shoal and docker stack keep the image's entrypoint; Compose clears it. " +
        'Write [""] to clear it, or remove the key to keep it',
    );
  }
  return words;
};
