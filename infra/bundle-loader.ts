/**
 * Becomes main.js of each large program. It runs program.js from the same folder with cached code,
 * because compiling that file takes longer than all else in a start.
 */
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { cacheFolder } from '../lib/code-cache/cache-file.ts';
import { compileScript } from '../lib/code-cache/cached-script.ts';

/** By then a daemon has joined its cluster and started its tasks. */
const daemonWarmMs = 20_000;
/** Saving blocks a daemon for a tenth of a second. Commands differ more from run to run. */
const daemonRounds = 3;
const commandRounds = 8;

const requireModule = createRequire(import.meta.url);
const loaded = new Map<string, unknown>();

/** Programs load only modules of Node.js, and one another. */
function requireAny(name: string): unknown {
  if (!name.startsWith('../')) return requireModule(name);
  if (!loaded.has(name)) loaded.set(name, load(join(import.meta.dirname, name)));
  return loaded.get(name);
}

function load(path: string): unknown {
  const name = basename(dirname(path));
  const isDaemon = name === 'daemon';
  const { script, save } = compileScript({
    name,
    path,
    folder: cacheFolder(process.env, process.geteuid?.() ?? 0),
    flags: [...process.execArgv, process.env.NODE_OPTIONS ?? ''],
    roundsMax: isDaemon ? daemonRounds : commandRounds,
  });
  if (save !== undefined && isDaemon) setTimeout(save, daemonWarmMs).unref();
  else if (save !== undefined) process.once('exit', save);
  const module = { exports: {} };
  script.runInThisContext()(requireAny, module, import.meta);
  return module.exports;
}

load(join(import.meta.dirname, 'program.js'));
