/**
 * Becomes main.js of each large program. It runs the chunks of program.js from the same folder with
 * cached code, because compiling them takes longer than all else in a start.
 */
import { basename, dirname, join } from 'node:path';
import { cacheFolder } from '../lib/code-cache/cache-file.ts';
import { compileScript, type Source } from '../lib/code-cache/cached-script.ts';
import { mainChunk, ProgramFile } from '../lib/code-cache/program-file.ts';

/** By then a daemon has joined its cluster and started its tasks. */
const daemonWarmMs = 20_000;
/** Saving blocks a daemon for a tenth of a second. Commands differ more from run to run. */
const rounds: Readonly<Record<string, number>> = { daemon: 3, 'git-deploy': 1 };
const commandRounds = 8;

type Body = (require: (name: string) => unknown, module: object, meta: ImportMeta) => void;

const programs = new Map<string, unknown>();
const savesAtExit: (() => void)[] = [];

function compile(program: string, source: Source): Record<string, Body> {
  const isDaemon = program === 'daemon';
  const { script, save } = compileScript({
    name: program.replace('-', ''),
    source,
    folder: cacheFolder(process.env, process.geteuid?.() ?? 0),
    flags: [...process.execArgv, process.env.NODE_OPTIONS ?? ''],
    roundsMax: rounds[program] ?? commandRounds,
  });
  if (save !== undefined && isDaemon) setTimeout(save, daemonWarmMs).unref();
  // This program gives up root once it has loaded, and can then no longer write the cache.
  else if (save !== undefined && program === 'git-deploy') queueMicrotask(save);
  else if (save !== undefined) savesAtExit.push(save);
  return script.runInThisContext();
}

/** Programs load only modules of Node.js, and one another. */
function requireOutside(name: string): unknown {
  if (!name.startsWith('../')) {
    const builtin = process.getBuiltinModule(name);
    // Some packages try optional modules, and catch this error.
    if (builtin === undefined) throw new Error(`the program has no module ${name}`);
    return builtin;
  }
  if (!programs.has(name)) programs.set(name, run(join(import.meta.dirname, name)));
  return programs.get(name);
}

function run(path: string): unknown {
  const file = new ProgramFile(path);
  const bodies: Record<string, Body> = {};
  const modules = new Map<string, { exports: unknown }>();
  function requireAny(name: string): unknown {
    if (!name.startsWith('./')) return requireOutside(name);
    const known = modules.get(name);
    if (known !== undefined) return known.exports;
    if (!(name in bodies)) Object.assign(bodies, compile(basename(dirname(path)), file.take(name)));
    const module = { exports: {} };
    modules.set(name, module);
    bodies[name]?.(requireAny, module, import.meta);
    return module.exports;
  }
  return requireAny(mainChunk);
}

process.once('exit', () => {
  for (const save of savesAtExit) save();
});
run(join(import.meta.dirname, 'program.js'));
