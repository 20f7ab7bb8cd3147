/** What Node.js cannot do with files itself, through programs that follow no links. */
import { spawn } from 'node:child_process';
import type { FileHandle } from 'node:fs/promises';
import { ShoalError } from '#lib/errors';

export type NodeType = 'fifo' | 'character-device' | 'block-device';

const letters: Readonly<Record<NodeType, string>> = {
  fifo: 'p',
  'character-device': 'c',
  'block-device': 'b',
};

/**
 * Runs a program in an open directory. xargs(1) gives it the arguments, because those of Node.js are
 * always valid UTF-8. Errors: internal.
 */
function runIn(directory: FileHandle, program: string, args: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn('env', ['LC_ALL=C', 'xargs', '--null', program], {
      cwd: `/proc/${process.pid}/fd/${directory.fd}`,
      stdio: ['pipe', 'ignore', 'pipe'],
    });
    let output = '';
    child.stderr.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
    child.stdin.on('error', () => undefined);
    child.stdin.end(Buffer.from(args.map((arg) => `${arg}\0`).join(''), 'latin1'));
    const fail = (reason: string, cause?: Error): void =>
      reject(new ShoalError('internal', reason, { cause }));
    child.on('error', (cause) => fail(`${program} cannot be run`, cause));
    child.on('close', (code) => {
      if (code === 0) resolve();
      else fail(output.split('\n')[0] || `${program} failed`);
    });
  });
}

/** `numbers` are major and minor of a device. */
export function makeNode(
  directory: FileHandle,
  name: string,
  type: NodeType,
  numbers: readonly number[],
  mode: number,
): Promise<void> {
  const device = type === 'fifo' ? [] : numbers.map(String);
  const args = ['-m', mode.toString(8), '--', name, letters[type], ...device];
  return runIn(directory, 'mknod', args);
}

/** Removes a directory with its content, but not what is in a volume below it. */
export function removeDirectory(directory: FileHandle, name: string): Promise<void> {
  return runIn(directory, 'rm', ['-r', '--one-file-system', '--', name]);
}
