/** Checks the imports of each file against `layers.ts`, and against the rules for single modules. */
import { posix } from 'node:path';
import { areaOf, mayImport } from './layers.ts';
import { type Finding, isTestSupport, type Source } from './source.ts';

interface Import {
  readonly line: number;
  /** As written: `./x.ts`, `#lib/clock`, `node:fs`, `pino`. */
  readonly target: string;
  /** Whether it imports only types, and so loads no code. */
  readonly isType: boolean;
}

const importPattern =
  /(?:^|\s)(?:import|export)\s[^'"]*?from\s*['"]([^'"]+)['"]|(?:^|\s)import\s*['"]([^'"]+)['"]|import\(\s*['"]([^'"]+)['"]/g;

export function importsOf(source: Source): Import[] {
  const text = source.lines.join('\n');
  return [...text.matchAll(importPattern)].map((match) => ({
    line: text.slice(0, match.index).split('\n').length,
    target: match[1] ?? match[2] ?? match[3] ?? '',
    isType: /^\s*(import|export) type /.test(match[0]),
  }));
}

/** The repository path that an import leads to; undefined for packages and node. */
function resolve(source: Source, target: string): string | undefined {
  if (target.startsWith('#')) return `${target.slice(1)}.ts`;
  if (target.startsWith('.')) return posix.join(posix.dirname(source.path), target);
  return undefined;
}

/** The files of the repository that a source imports. */
export function importedPaths(source: Source): string[] {
  return importsOf(source).flatMap(({ target }) => resolve(source, target) ?? []);
}

/** What other modules may import of the raft and the store; their insides they may not. */
const faces: Readonly<Record<string, RegExp>> = {
  'manager/state/raft': /^manager\/state\/raft\/types\.ts$/,
  'manager/state/store': /^manager\/state\/store\/(types|store)\.ts$/,
};

/** These open the machine or probe it. All other code outside the machine uses `Runtime`. */
const containerdUsers = /^(machine|services\/daemon$|services\/cli\/doctor)/;

function isPrivate(path: string, area: string): boolean {
  if (/^machine\/(containerd|containerd-client|pipes)\//.test(path))
    return !containerdUsers.test(area);
  if (area === 'manager' || area.startsWith('services')) return false;
  const face = faces[areaOf(path)];
  return face !== undefined && !face.test(path);
}

/** The command line reaches the bundle of a takeover only through this file. */
const takeoverLoader = 'services/cli/commands/takeover/load.ts';

const raftCore = 'manager/state/raft/consensus/';
/** Assertions, the type of random numbers, and the codec of its messages. */
const raftCoreImports = /^(lib\/assert|lib\/random|proto\/gen\/raft)\.[jt]s$/;

function checkOne(source: Source, { line, target }: Import): Finding | undefined {
  const finding = (message: string): Finding => ({ path: source.path, line, message });
  const path = resolve(source, target);
  const area = areaOf(source.path);
  if (path === undefined) {
    const kind = target.startsWith('node:') ? 'node' : 'npm';
    const core = source.path.startsWith(raftCore);
    if (!core && mayImport(area, kind)) return undefined;
    return source.isTest ? undefined : finding(`${area} may not import ${target}`);
  }
  if (!source.isTest && isTestSupport(path)) {
    return finding(`${path} is test support, which is not part of the build`);
  }
  const other = areaOf(path);
  if (source.path.startsWith(raftCore) && !source.isTest) {
    const inside = path.startsWith(raftCore) || raftCoreImports.test(path);
    return inside ? undefined : finding(`the raft core may not import ${target}`);
  }
  if (other === area) return undefined;
  if (target.startsWith('.') && other.split('/')[0] !== area.split('/')[0]) {
    return finding(`leaving ${area} starts with #, not ${target}`);
  }
  if (source.isTest) return undefined;
  if (source.path === takeoverLoader && target === '#services/takeover/main') return undefined;
  if (area === 'services/cli' && target === '#services/takeover/flags') return undefined;
  if (!mayImport(area, other)) {
    return finding(`${area} may not import ${other}`);
  }
  if (isPrivate(path, area)) return finding(`${path} is private to ${other}`);
  return undefined;
}

/** The API's types come from the server's code, so one import of a value would bundle the server. */
function checkTypesOnly({ path, lines, isTest }: Source): Finding[] {
  if (areaOf(path) !== 'services/shared/api-types' || isTest) return [];
  const line = lines.findIndex((text) => /^(import|export) (?!type |interface )/.test(text)) + 1;
  return line === 0 ? [] : [{ path, line, message: 'services/shared/api-types has only types' }];
}

/** A client starts the user's programs. The two files of the machine need an IPC channel. */
const startsProcesses: readonly string[] = [
  'lib/process/start.ts',
  'services/cli/',
  'services/shared/client/',
  'services/workflows/stack-files/decrypt.ts',
  'machine/runtime/file-program.ts',
  'machine/network/resolver/process/successor.ts',
];

function checkChildProcesses(source: Source): Finding[] {
  const { path, isTest } = source;
  if (isTest || startsProcesses.some((prefix) => path.startsWith(prefix))) return [];
  return importsOf(source)
    .filter(({ target, isType }) => !isType && /^(node:)?child_process$/.test(target))
    .map(({ line }) => ({ path, line, message: 'start programs with lib/process' }));
}

export function checkImports(source: Source): Finding[] {
  const findings = importsOf(source).flatMap((entry) => checkOne(source, entry) ?? []);
  return [...findings, ...checkTypesOnly(source), ...checkChildProcesses(source)];
}

/** The code that is given its disk and its programs, so that it can run on simulated ones. */
const injected = /^(agent|services\/daemon\/node|services\/workflows\/deploy)\//;
const hostModule = /^node:(fs|child_process)(\/|$)/;

/** Finds imports by which that code loads `node:fs` or `node:child_process`. */
export function checkHostAccess(sources: readonly Source[]): Finding[] {
  const byPath = new Map(sources.map((source) => [source.path, source]));
  const chains = new Map<string, readonly string[] | undefined>();
  /** Returns the files by which an import leads to a host module, and that module. */
  const chainOf = (from: Source, { target, isType }: Import): readonly string[] | undefined => {
    if (isType) return undefined;
    if (hostModule.test(target)) return [target];
    const next = byPath.get(resolve(from, target) ?? '');
    // An injected file gets a finding of its own.
    if (next === undefined || injected.test(next.path)) return undefined;
    if (!chains.has(next.path)) {
      // This ends a cycle.
      chains.set(next.path, undefined);
      const rest = importsOf(next)
        .map((entry) => chainOf(next, entry))
        .find((chain) => chain !== undefined);
      chains.set(next.path, rest && [next.path, ...rest]);
    }
    return chains.get(next.path);
  };
  return sources
    .filter(({ path, isTest }) => injected.test(path) && !isTest)
    .flatMap((source) =>
      importsOf(source).flatMap((entry) => {
        const chain = chainOf(source, entry);
        if (chain === undefined) return [];
        const message = `loads ${chain.join(' → ')}: use the Disk or the Machine in deps`;
        return [{ path: source.path, line: entry.line, message }];
      }),
    );
}
