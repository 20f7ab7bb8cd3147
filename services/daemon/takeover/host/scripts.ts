/** Searches a job of the host, and the scripts that it starts, for a prune of Docker. */
import { readFile, stat } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { isPruningTool, pruneCommandIn } from '../pruning.ts';

/** A larger file is a program or a log, not a script. */
export const scriptBytesMax = 256 * 1024;
/** A job, its script, and a script that this one starts. */
const depthMax = 2;
/** Where operators put the scripts that they start by name. */
const ownPrograms = ['/usr/local/sbin', '/usr/local/bin'];
const notAFile = ['ENOTDIR', 'ENAMETOOLONG', 'ELOOP'] as const;

/** The lines without comments, and with continued lines joined. */
function commandsOf(text: string): string[] {
  const lines = text.split('\n').map((line) => line.replace(/(^|\s)#.*/, ''));
  return lines.join('\n').replaceAll('\\\n', ' ').split('\n');
}

/** Without the targets of redirections, which may be on a share that hangs. */
function wordsOf(line: string): string[] {
  return line.replace(/>+\s*\S+/g, ' ').match(/[^\s;&|()`"'=<]+/g) ?? [];
}

/** The files that the words may name. Cron starts a job in its user's home. */
function pathsIn(words: readonly string[], home: string): string[] {
  let directory = home;
  return words.flatMap((word, at) => {
    const path = posix.resolve(directory, word.replace(/^(~|\$HOME|\$\{HOME\})(?=\/|$)/, home));
    if (words[at - 1] === 'cd') directory = path;
    if (word.includes('/')) return path;
    if (!/^\w[\w.-]*$/.test(word)) return [];
    const programs = ownPrograms.map((folder) => `${folder}/${word}`);
    return word.endsWith('.sh') ? [path, ...programs] : programs;
  });
}

export class ScriptSearch {
  readonly #root: string;
  /** By path; undefined for what is not a script. */
  readonly #scripts = new Map<string, string | undefined>();

  /** `root` is the directory that stands for `/`. */
  constructor(root: string) {
    this.#root = root;
  }

  /** Says how the job prunes, such as `runs "system prune"`. Rejects if a script cannot be read. */
  async pruneIn(text: string, home: string, depth = 0): Promise<string | undefined> {
    const lines = commandsOf(text);
    const words = lines.flatMap(wordsOf);
    if (words.some((word) => /docker/i.test(word))) {
      const [command] = lines.flatMap((line) => pruneCommandIn(line) ?? []);
      if (command !== undefined) return `runs "${command}"`;
      const images = words.includes('run') ? words.filter((word) => /^\w[\w.-]*\//.test(word)) : [];
      if (images.some(isPruningTool)) return 'runs a tool that prunes Docker';
    }
    if (depth === depthMax) return undefined;
    for (const path of new Set(pathsIn(words, home))) {
      const script = await this.#script(path);
      const found = script === undefined ? undefined : await this.pruneIn(script, home, depth + 1);
      if (found !== undefined) return `starts ${path}, which ${found}`;
    }
    return undefined;
  }

  async #script(path: string): Promise<string | undefined> {
    if (!this.#scripts.has(path)) this.#scripts.set(path, await this.#read(path));
    return this.#scripts.get(path);
  }

  /** Opens only regular files that can be scripts: a pipe or a file of the kernel could block. */
  async #read(path: string): Promise<string | undefined> {
    if (/^\/(proc|sys|dev)\/|\0/.test(path)) return undefined;
    const file = join(this.#root, path);
    const status = await unlessMissing(stat(file), ...notAFile);
    if (!status?.isFile() || status.size > scriptBytesMax) return undefined;
    const isScript = (status.mode & 0o111) !== 0 || /\.(sh|bash)$/.test(path);
    const text = isScript ? await readFile(file, 'utf8') : undefined;
    return text?.includes('\0') ? undefined : text;
  }
}
