/**
 * Compiles a script with the code that its earlier runs have compiled. V8 compiles a function at its
 * first call, so each of the first runs adds the functions that it has used.
 */
import { type BigIntStats, statSync } from 'node:fs';
import { join } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { type CacheFile, cacheName, readCode, writeCode } from './cache-file.ts';

export interface Source {
  readonly path: string;
  /** Tells the scripts of one file apart. */
  readonly part: string;
  readonly text: string;
  /** Changes with the file. */
  readonly stamp: string;
}

export interface ScriptOptions {
  /** The start of the cache file's name, in small letters. */
  readonly name: string;
  readonly source: Source;
  /** Without it, nothing is cached. */
  readonly folder: string | undefined;
  /** The flags of this Node.js process. */
  readonly flags: readonly string[];
  /** After this many runs the cache stays as it is. */
  readonly roundsMax: number;
}

export interface CachedScript {
  readonly script: Script;
  /** Adds the functions that have run until now to the cache. Undefined if it is complete. */
  readonly save: (() => void) | undefined;
}

export function stampOf({ ino, size, mtimeNs, ctimeNs }: BigIntStats): string {
  return `${ino} ${size} ${mtimeNs} ${ctimeNs}`;
}

function fileOf({ name, source, folder, flags }: ScriptOptions): CacheFile | undefined {
  const uid = process.geteuid?.();
  if (folder === undefined || uid === undefined) return undefined;
  const variant = JSON.stringify([source.path, source.part, process.execPath, flags]);
  try {
    // Unlike the path, this link leads to the running Node.js even after an upgrade of it.
    const running = statSync('/proc/self/exe', { bigint: true, throwIfNoEntry: false });
    const node = stampOf(running ?? statSync(process.execPath, { bigint: true }));
    const origin = `${variant} ${process.version} ${node} ${source.stamp} ${crc32(source.text)}`;
    return { path: join(folder, cacheName(name, variant)), origin, uid };
  } catch {
    return undefined;
  }
}

/** Keeps the larger code, because a process that runs beside this one may have used more. */
function saver(script: Script, file: CacheFile, rounds: number, isRejected: boolean): () => void {
  return () =>
    void writeCode(file, () => {
      const own = script.createCachedData();
      const other = isRejected ? undefined : readCode(file);
      const data = other !== undefined && other.data.length > own.length ? other.data : own;
      return { data, rounds: Math.max(rounds + 1, other?.rounds ?? 0) };
    });
}

export function compileScript(options: ScriptOptions): CachedScript {
  const { text, path } = options.source;
  const file = fileOf(options);
  const code = file === undefined ? undefined : readCode(file);
  const cached = code === undefined ? {} : { cachedData: code.data };
  const script = new Script(text, { filename: path, ...cached });
  const isRejected = script.cachedDataRejected === true;
  const rounds = code === undefined || isRejected ? 0 : code.rounds;
  if (file === undefined || rounds >= options.roundsMax) return { script, save: undefined };
  return { script, save: saver(script, file, rounds, isRejected) };
}
