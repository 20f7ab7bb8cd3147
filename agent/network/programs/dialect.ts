/**
 * How `ip` and `nft` take many batches one after the other. After each batch comes a line that they
 * do not know. Their error about it marks the end of the answer. Pure.
 */
import type { CommandResult } from '../command-shell.ts';

export interface Dialect {
  /** Programs with the same key are interchangeable. */
  readonly key: string;
  /** Starts the program in a shell. */
  readonly command: string;
  /** The file that names the program's namespace; undefined for the node's own. */
  readonly namespace: string | undefined;
  readonly kind: 'ip' | 'nft';
}

const namespaceDirectory = '/run/netns';
const missingDevice = /No such device|Device not found|Cannot find device/;
const safeWord = /^[\w./=-]+$/;

/** Undefined if the program has to be run for this call alone. */
export function dialectOf(program: string, args: readonly string[]): Dialect | undefined {
  const text = [program, ...args].join(' ');
  if (!args.every((word) => safeWord.test(word))) return undefined;
  const ip = /^ip (?:-6 )?(?:-netns (\S+) )?-force -batch -$/.exec(text);
  if (ip !== null) {
    const namespace = ip[1] === undefined ? undefined : `${namespaceDirectory}/${ip[1]}`;
    return { key: text, command: text, namespace, kind: 'ip' };
  }
  const nft = /^nsenter --net=(\S+) nft -f -$/.exec(text);
  if (nft === null) return undefined;
  // It would write its history to the home directory.
  const command = `HOME=/dev/null nsenter --net=${nft[1]} nft -i`;
  return { key: text, command, namespace: nft[1], kind: 'nft' };
}

/** The lines for one batch. `mark` is a word that occurs nowhere else. */
export function requestText({ kind }: Dialect, input: string, mark: string): string {
  if (input === '') return `${mark}\n`;
  const lines = input.endsWith('\n') ? input : `${input}\n`;
  // For `nft`, a line is a transaction.
  return kind === 'ip'
    ? `${lines}${mark}\n`
    : `${lines.trimEnd().replaceAll('\n', ';')}\n${mark}\n`;
}

/**
 * The result once `answer` is complete, as if the program had run for this batch alone. `linesBefore`
 * is the number of lines that the program had read before.
 */
export function resultOf(
  { kind }: Dialect,
  answer: string,
  mark: string,
  linesBefore: number,
): CommandResult | undefined {
  const end = kind === 'ip' ? ipEnd(mark) : nftEnd(mark);
  const match = end.exec(answer);
  if (match === null) return undefined;
  const errors = answer.slice(0, match.index);
  if (kind === 'nft') return { code: /\bError: /.test(errors) ? 1 : 0, stdout: '', stderr: errors };
  const stderr = errors.replaceAll(
    /^Command failed -:(\d+)$/gm,
    (_, line: string) => `Command failed -:${Number(line) - linesBefore}`,
  );
  return { code: /^Command failed /m.test(errors) ? 1 : 0, stdout: '', stderr };
}

/**
 * The failed lines of a batch, if a new `ip` may succeed with them. A kept one remembers the index
 * of every link in its namespace, and does not notice when another program creates a link again.
 * Other lines become empty, so that errors keep their line numbers.
 */
export function linesToRepeat(input: string, { stderr }: CommandResult): string | undefined {
  const errors = [...stderr.matchAll(/^(.*)\nCommand failed -:(\d+)$/gm)];
  const lines = input.split('\n');
  // Repeating the deletion of a missing link could delete one that a later line has added.
  const isDeletion = (number: number): boolean => /^link delete /.test(lines[number - 1] ?? '');
  const failed = errors.filter(([, reason = '', number]) => {
    return !(missingDevice.test(reason) && isDeletion(Number(number)));
  });
  if (!failed.some(([, reason = '']) => missingDevice.test(reason))) return undefined;
  const numbers = new Set(failed.map(([, , number]) => Number(number)));
  return lines.map((line, index) => (numbers.has(index + 1) ? line : '')).join('\n');
}

function ipEnd(mark: string): RegExp {
  return new RegExp(`^Object "${mark}" is unknown.*\\nCommand failed -:\\d+\\n$`, 'm');
}

function nftEnd(mark: string): RegExp {
  return new RegExp(`^Error: syntax error.*\\n${mark}\\n *\\^+\\n$`, 'm');
}
