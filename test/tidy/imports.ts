/**
 * Checks which areas may import which. An area is a top-level folder or, in most of those, a
 * sub-folder. In the groups of `manager/`, each folder is an area.
 */
import { posix } from 'node:path';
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

/** What a file belongs to: `lib`, `model`, `manager/state/store`, `manager` for manager/x.ts … */
export function areaOf(path: string): string {
  const parts = path.split('/');
  const [room = '', sub = ''] = parts;
  if (room === 'manager' && sub !== 'control' && parts.length > 3) {
    return parts.slice(0, 3).join('/');
  }
  const divided = ['manager', 'machine', 'agent', 'services', 'proto'].includes(room);
  return divided && parts.length > 2 ? `${room}/${sub}` : room;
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

const shared = ['lib', 'proto/gen', 'model'];

/** Which areas an area may import, besides itself. `node` and `npm` stand for those outside. */
const allowed: Readonly<Record<string, readonly string[]>> = {
  lib: ['node', 'npm'],
  'proto/codec': ['lib', 'node', 'npm'],
  'proto/gen': ['lib', 'proto/codec'],
  model: ['lib', 'proto/gen'],
  'manager/state/loop': ['lib', 'manager/state/store'],
  'manager/state/raft': ['lib', 'proto/gen', 'proto/codec', 'node'],
  'manager/state/store': ['lib', 'proto/gen', 'proto/codec', 'model'],
  manager: ['lib', 'proto/gen', 'model', 'manager/*', 'node'],
  machine: [...shared, 'machine/*', 'node', 'npm'],
  agent: [...shared, 'machine', 'machine/*', 'agent', 'agent/*', 'node'],
  services: ['*'],
  'services/daemon': ['*'],
  'services/daemon/helpers': [
    'lib',
    'machine/containers',
    'machine/logs',
    'machine/network',
    'node',
  ],
  'services/shared/client': ['lib', 'model', 'services/shared/parse', 'node'],
  'services/workflows/deploy': [
    'lib',
    'model',
    'services/shared/api-types',
    'services/shared/client',
    'services/shared/compose',
    'services/shared/parse',
    'services/shared/service-spec',
    'node',
  ],
  'services/workflows': [
    'lib',
    'model',
    'services/shared/api-types',
    'services/shared/client',
    'services/shared/compose',
    'services/workflows/deploy',
    'services/shared/parse',
    'services/shared/service-spec',
    'node',
    'npm',
  ],
  'services/cli/terminal': [
    'lib',
    'model',
    'services/shared/client',
    'services/workflows/deploy',
    'services/workflows',
    'node',
    'npm',
  ],
  'services/daemon/options': [
    ...shared,
    'machine/*',
    'services/daemon/api',
    'services/daemon/metrics',
    'services/daemon/nats',
    'services/daemon/node',
    'services/shared/parse',
    'node',
  ],
  'services/daemon/api': [
    ...shared,
    'machine',
    'machine/*',
    'manager/state/events',
    'manager/state/store',
    'services/shared/api-types',
    'services/shared/client',
    'services/dashboard',
    'services/workflows/deploy',
    'services/shared/parse',
    'services/shared/service-spec',
    'node',
    'npm',
  ],
  'services/shared/api-types': ['services/daemon/api'],
  'services/daemon/node': [
    ...shared,
    'machine',
    'machine/*',
    'agent',
    'agent/*',
    'manager',
    'manager/*',
    'services/daemon/api',
    'node',
  ],
  'services/cli': [
    'lib',
    'model',
    'services/shared/api-types',
    'services/shared/client',
    'services/shared/compose',
    'services/dashboard',
    'services/workflows/deploy',
    'services/cli/doctor',
    'services/shared/parse',
    'services/shared/service-spec',
    'services/cli/terminal',
    'services/workflows',
    'node',
    'npm',
  ],
  'services/shared/compose': [
    'lib',
    'model',
    'services/shared/api-types',
    'services/shared/parse',
    'services/shared/service-spec',
    'node',
    'npm',
  ],
  'services/dashboard': [
    'lib',
    'model',
    'services/shared/api-types',
    'services/shared/client',
    'services/workflows/deploy',
    'services/shared/parse',
    'services/shared/service-spec',
    'node',
    'npm',
  ],
  'services/cli/doctor': [
    'lib',
    'model',
    'machine/*',
    'services/shared/api-types',
    'services/daemon/node',
    'node',
  ],
  'services/daemon/metrics': [
    ...shared,
    'machine/*',
    'agent/*',
    'manager/*',
    'services/shared/compose',
    'services/daemon/node',
    'node',
    'npm',
  ],
  'services/daemon/usage-history': [
    ...shared,
    'machine/*',
    'agent/worker',
    'services/daemon/metrics',
    'node',
  ],
  'services/daemon/nats': [
    ...shared,
    'machine/*',
    'agent/logs',
    'agent/worker',
    'manager/state/events',
    'services/daemon/api',
    'services/shared/parse',
    'node',
    'npm',
  ],
  'services/takeover': [
    ...shared,
    'proto/codec',
    'machine',
    'machine/*',
    'agent/description',
    // It checks Docker's objects with the rules that the managers will apply to them.
    'manager/control',
    'manager/sources/takeover',
    'manager/state/places',
    'manager/state/store',
    'manager/tasks/allocator',
    'manager/tasks/orchestrator',
    'manager/tasks/scheduler',
    'services/daemon/api',
    'services/shared/api-types',
    'services/shared/client',
    'services/workflows/deploy',
    'services/daemon/node',
    'services/shared/service-spec',
    'services/daemon/options',
    'services/workflows',
    'node',
    'npm',
  ],
  'services/shared/parse': ['lib', 'model', 'services/shared/api-types', 'node'],
  'services/shared/service-spec': ['lib', 'model', 'services/shared/api-types', 'node'],
  test: ['*'],
};

/** Folders, lowest first. Each may import only those of earlier rows. */
type Layers = readonly (readonly string[])[];

/** The groups of `manager/`, lowest first, each with the layers of its own folders. */
const managerGroups: Readonly<Record<string, Layers>> = {
  state: [['raft', 'store'], ['loop'], ['history', 'places'], ['events']],
  nodes: [['ca', 'dispatcher', 'membership', 'relay']],
  tasks: [
    ['allocator', 'attachments', 'cron', 'one-off', 'orchestrator', 'scheduler'],
    ['autoscale'],
    ['images', 'releases'],
  ],
  traffic: [['certificates', 'edge', 'network-tables'], ['fitness']],
  data: [['volumes'], ['backups'], ['rebuild']],
  sources: [['git', 'image-tags', 'takeover']],
  health: [['alerts', 'explain', 'forecast', 'roles'], ['problems']],
};

const managerLayers: Layers = [
  ...Object.entries(managerGroups).flatMap(([group, layers]) =>
    layers.map((row) => row.map((folder) => `manager/${group}/${folder}`)),
  ),
  ['manager/control'],
];

const machineLayers: Layers = [
  ['machine/conditions', 'machine/containerd-client'],
  ['machine/images'],
  ['machine/runtime'],
  ['machine/network', 'machine/oci', 'machine/pipes'],
  ['machine/edge', 'machine/floating', 'machine/logs', 'machine/volumes'],
  ['machine/containerd'],
  ['machine/containers', 'machine/plugins'],
  ['machine/builds'],
];

/** The folders of the rows before that of `area`; none if it has no row. */
function layersBelow(layers: Layers, area: string): readonly string[] {
  const row = layers.findIndex((layer) => layer.includes(area));
  return layers.slice(0, Math.max(0, row)).flat();
}

/** The folders of `services/`, lowest first. `api-types` has no code, and derives from `api`. */
const serviceLayers: Layers = [
  ['parse', 'service-spec'],
  ['client', 'compose'],
  ['deploy'],
  ['workflows'],
  ['dashboard', 'terminal'],
  ['api'],
  ['nats', 'node'],
  ['doctor', 'metrics'],
  ['settings', 'usage'],
  ['takeover'],
  ['cli', 'daemon', 'helpers'],
];

function leadsUp(area: string, other: string): boolean {
  const rowOf = (folder: string): number =>
    serviceLayers.findIndex((row) => row.some((name) => `services/${name}` === folder));
  return rowOf(area) >= 0 && rowOf(other) >= rowOf(area);
}

function allowedFor(area: string): readonly string[] {
  if (allowed[area] !== undefined) return allowed[area];
  if (area.startsWith('machine/')) {
    return [...shared, ...layersBelow(machineLayers, area), 'node', 'npm'];
  }
  if (area.startsWith('manager/')) return [...shared, ...layersBelow(managerLayers, area), 'node'];
  return area.startsWith('agent/') ? (allowed.agent ?? []) : [];
}

function permits(rule: string, target: string): boolean {
  if (rule === '*' || rule === target) return true;
  return rule.endsWith('/*') && target.startsWith(rule.slice(0, -1));
}

/** What other modules may import of the raft and the store; their insides they may not. */
const faces: Readonly<Record<string, RegExp>> = {
  'manager/state/raft': /^manager\/state\/raft\/types\.ts$/,
  'manager/state/store': /^manager\/state\/store\/(types|store)\.ts$/,
};

/** These open the machine or probe it. All other code outside the machine uses `Runtime`. */
const containerdUsers = /^(machine|services\/daemon|services\/doctor)/;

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
    if (!core && allowedFor(area).some((rule) => permits(rule, kind))) return undefined;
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
  if (!allowedFor(area).some((rule) => permits(rule, other)) || leadsUp(area, other)) {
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
  'services/cli/terminal/',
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
const injected = /^(agent|services\/node|services\/deploy)\//;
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
