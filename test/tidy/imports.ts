/**
 * Who may import whom. A room is a top-level folder; in manager/ and agent/ each sub-folder is one,
 * too. Parts of the manager meet in the store and do not import one another.
 */
import { posix } from 'node:path';
import { type Finding, isTestSupport, type Source } from './source.ts';

interface Import {
  readonly line: number;
  /** As written: `./x.ts`, `#lib/clock`, `node:fs`, `pino`. */
  readonly target: string;
}

const importPattern =
  /(?:^|\s)(?:import|export)\s[^'"]*?from\s*['"]([^'"]+)['"]|import\s*['"]([^'"]+)['"]|import\(\s*['"]([^'"]+)['"]/g;

export function importsOf(source: Source): Import[] {
  const text = source.lines.join('\n');
  return [...text.matchAll(importPattern)].map((match) => ({
    line: text.slice(0, match.index).split('\n').length,
    target: match[1] ?? match[2] ?? match[3] ?? '',
  }));
}

/** What a file belongs to: `lib`, `proto/model`, `manager/store`, `manager` for manager/x.ts … */
export function areaOf(path: string): string {
  const parts = path.split('/');
  const [room = '', sub = ''] = parts;
  const divided = room === 'manager' || room === 'agent' || room === 'services' || room === 'proto';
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

/** Which areas an area may import, besides itself. `node` and `npm` stand for those outside. */
const allowed: Readonly<Record<string, readonly string[]>> = {
  lib: ['node', 'npm'],
  'proto/codec': ['lib', 'node', 'npm'],
  'proto/gen': ['lib', 'proto/codec'],
  'proto/model': ['lib', 'proto/gen'],
  'manager/loop': ['lib', 'manager/store'],
  'manager/raft': ['lib', 'proto/gen', 'proto/codec', 'node'],
  'manager/store': ['lib', 'proto/gen', 'proto/codec', 'proto/model'],
  manager: ['lib', 'proto/gen', 'proto/model', 'manager/*', 'node'],
  'agent/containerd': ['lib', 'proto/gen', 'proto/model', 'node', 'npm'],
  'agent/container': ['lib', 'proto/gen', 'proto/model', 'agent/*', 'node', 'npm'],
  'agent/network': ['lib', 'proto/gen', 'proto/model', 'agent/*', 'node', 'npm'],
  agent: ['lib', 'proto/gen', 'proto/model', 'agent/*', 'node'],
  services: ['*'],
  'services/daemon': ['*'],
  'services/resolver': ['lib', 'agent/network', 'services/node'],
  'services/api': [
    'lib',
    'proto/gen',
    'proto/model',
    'agent/bridge',
    'agent/conditions',
    'agent/container',
    'agent/containerd',
    'agent/local',
    'agent/standalone',
    'agent/volumes',
    'manager/events',
    'manager/store',
    'services/build',
    'services/dashboard',
    'services/parse',
    'services/registry',
    'node',
    'npm',
  ],
  'services/node': [
    'lib',
    'proto/gen',
    'proto/model',
    'agent',
    'agent/*',
    'manager',
    'manager/*',
    'services/api',
    'node',
  ],
  'services/cli': [
    'lib',
    'proto/model',
    'services/compose',
    'services/dashboard',
    'services/doctor',
    'services/parse',
    'node',
    'npm',
  ],
  'services/build': [
    'lib',
    'proto/gen',
    'proto/model',
    'agent/container',
    'agent/containerd',
    'agent/standalone',
    'agent/volumes',
    'proto/codec',
    'proto/gen',
    'proto/model',
    'services/parse',
    'services/registry',
    'node',
    'npm',
  ],
  'services/compose': ['lib', 'proto/model', 'services/parse', 'node', 'npm'],
  'services/dashboard': ['lib', 'services/parse', 'node', 'npm'],
  'services/doctor': [
    'lib',
    'agent/containerd',
    'agent/network',
    'services/build',
    'services/node',
    'node',
  ],
  'services/metrics': [
    'lib',
    'proto/gen',
    'proto/model',
    'agent/*',
    'manager/*',
    'services/compose',
    'services/node',
    'node',
    'npm',
  ],
  'services/events': [
    'lib',
    'proto/gen',
    'proto/model',
    'agent/container',
    'agent/containerd',
    'agent/logs',
    'agent/worker',
    'manager/events',
    'services/api',
    'services/parse',
    'node',
    'npm',
  ],
  'services/parse': ['lib', 'proto/model', 'node'],
  'services/registry': ['lib', 'agent/containerd', 'node'],
  test: ['*'],
};

/** For the parts of the manager and the agent that have no line of their own. */
const managerPart = [
  'lib',
  'proto/gen',
  'proto/model',
  'manager/loop',
  'manager/store',
  'manager/raft',
  'node',
];
const agentPart = ['lib', 'proto/gen', 'proto/model', 'agent/containerd', 'agent/*', 'node'];

/** Functions over a view of the store that a part of the manager borrows from other parts. */
const borrowed: Readonly<Record<string, readonly string[]>> = {
  'manager/control': ['manager/explain', 'manager/history'],
  'manager/explain': ['manager/history', 'manager/orchestrator', 'manager/scheduler'],
  'manager/orchestrator': ['manager/history'],
};

function allowedFor(area: string): readonly string[] {
  if (allowed[area] !== undefined) return allowed[area];
  if (area.startsWith('manager/')) return [...managerPart, ...(borrowed[area] ?? [])];
  if (area.startsWith('agent/')) return agentPart;
  return [];
}

function permits(rule: string, target: string): boolean {
  if (rule === '*' || rule === target) return true;
  return rule.endsWith('/*') && target.startsWith(rule.slice(0, -1));
}

/** What other modules may import of the raft and the store; their insides they may not. */
const faces: Readonly<Record<string, RegExp>> = {
  'manager/raft': /^manager\/raft\/types\.ts$/,
  'manager/store': /^manager\/store\/(types|store)\.ts$/,
};

/**
 * A module of the agent offers the files directly in its directory to the others, and these. Only
 * the code that puts a node together may import the rest of its sub-directories.
 */
const publicFiles = new Set([
  'agent/container/archive/file-errors.ts',
  'agent/container/archive/node-files.ts',
  'agent/container/archive/unpack.ts',
  'agent/container/health/health.ts',
  'agent/container/health/prober.ts',
  'agent/container/mounts/etc-files.ts',
  'agent/container/mounts/mounts.ts',
  'agent/container/stats/read-usage.ts',
  'agent/container/stats/usage-rate.ts',
  'agent/container/stats/watch-usage.ts',
  'agent/containerd/content/documents.ts',
  'agent/containerd/content/types.ts',
  'agent/containerd/images/layers.ts',
  'agent/containerd/images/match.ts',
  'agent/containerd/images/transfer/transfers.ts',
  'agent/containerd/log-drivers/pace.ts',
  'agent/containerd/registry/auth/authorization.ts',
  'agent/containerd/node/probe.ts',
  'agent/containerd/registry/auth/credentials.ts',
  'agent/containerd/registry/manifest.ts',
  'agent/containerd/registry/platform.ts',
  'agent/containerd/registry/reference.ts',
  'agent/containerd/registry/registry.ts',
  'agent/containerd/registry/settings.ts',
  'agent/containerd/registry/transport/proxy.ts',
  'agent/containerd/spec/limits.ts',
  'agent/containerd/spec/spec.ts',
  'agent/containerd/spec/user.ts',
  'agent/network/addresses/local-block.ts',
  'agent/network/attachment/container-networking.ts',
  'agent/network/attachment/task-attachment.ts',
  'agent/network/resolver/resolv-conf.ts',
  'agent/network/resolver/types.ts',
  'agent/standalone/networks/on-bridges.ts',
]);
/** These put a node together from the parts of the agent, or use its probes. */
const wiring = [
  'agent',
  'agent/local',
  'services/daemon',
  'services/doctor',
  'services/node',
  'services/resolver',
];

function isPrivate(path: string, area: string): boolean {
  if (path.startsWith('agent/')) {
    const isDeep = path.split('/').length > 3;
    return isDeep && !publicFiles.has(path) && !wiring.includes(area);
  }
  if (area === 'manager' || area.startsWith('services')) return false;
  const face = faces[areaOf(path)];
  return face !== undefined && !face.test(path);
}

function checkOne(source: Source, { line, target }: Import): Finding | undefined {
  const finding = (message: string): Finding => ({ path: source.path, line, message });
  const path = resolve(source, target);
  const area = areaOf(source.path);
  if (path === undefined) {
    const kind = target.startsWith('node:') ? 'node' : 'npm';
    const core = source.path.startsWith('manager/raft/core/');
    if (!core && allowedFor(area).some((rule) => permits(rule, kind))) return undefined;
    return source.isTest ? undefined : finding(`${area} may not import ${target}`);
  }
  if (!source.isTest && isTestSupport(path)) {
    return finding(`${path} is test support, which is not part of the build`);
  }
  const other = areaOf(path);
  if (source.path.startsWith('manager/raft/core/') && !source.isTest) {
    const inside = path.startsWith('manager/raft/core/') || path === 'lib/assert.ts';
    return inside ? undefined : finding('the raft core imports assertions and its own files only');
  }
  if (other === area) return undefined;
  if (target.startsWith('.') && other.split('/')[0] !== area.split('/')[0]) {
    return finding(`leaving ${area} starts with #, not ${target}`);
  }
  if (source.isTest) return undefined;
  if (!allowedFor(area).some((rule) => permits(rule, other))) {
    return finding(`${area} may not import ${other}`);
  }
  if (isPrivate(path, area)) return finding(`${path} is private to ${other}`);
  return undefined;
}

export function checkImports(source: Source): Finding[] {
  return importsOf(source)
    .map((entry) => checkOne(source, entry))
    .filter((finding) => finding !== undefined);
}
