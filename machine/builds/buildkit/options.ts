/**
 * Reads the options that buildx sends for the Dockerfile frontend. Each one is obeyed, refused, or
 * ignored for a reason given here. An unknown one, which a newer client may send, gets a warning.
 */

import { ShoalError } from '#lib/errors';
import type { Ulimit } from '../../runtime/types.ts';
import { ownSyntax } from '../dockerfile/parse.ts';
import type { BuildRequest, StepLimits } from '../types.ts';
import { isTrue, type Options, type ValueReaders, withPrefix } from './option-values.ts';
import { needsBuildKit } from './refusal.ts';
import { type Sources, sourcesOf } from './sources.ts';

export type Settings = Omit<
  BuildRequest,
  'context' | 'dockerfile' | 'namedContexts' | 'client' | 'tags'
>;

export interface Wanted {
  readonly sources: Sources;
  readonly settings: Settings;
  readonly warnings: readonly string[];
}

const obeyed = [
  ...['filename', 'dockerfilekey', 'context', 'target', 'platform', 'no-cache'],
  ...['image-resolve-mode', 'force-network-mode', 'add-hosts', 'cgroup-parent', 'shm-size'],
  ...['ulimit', 'memory', 'memswap', 'cpushares', 'cpuperiod', 'cpuquota', 'cpusetcpus'],
  ...['cpusetmems', 'build-arg:', 'label:', 'context:', 'local-sessionid:', 'sharedkey:'],
];

const ignored = [
  // A cache from elsewhere only saves time. The node uses its own.
  ...['cache-from', 'cache-imports'],
  // The repository and commit, for attestations and the history of builds.
  'vcs:',
  // It announces features that other options then use.
  'frontend.caps',
  // The node knows the results of other targets itself.
  'input-metadata:',
  // `refuseUnsupported` lets only the values pass that ask for nothing.
  ...['multi-platform', 'attest:', 'hostname'],
];

function isListed(names: readonly string[], key: string): boolean {
  return names.some((name) => (name.endsWith(':') ? key.startsWith(name) : key === name));
}

function listOf(value: string | undefined): readonly string[] {
  return (value ?? '').split(',').filter(Boolean);
}

function refuseFrontend(frontend: string, { source = '' }: Options): void {
  if (frontend === 'dockerfile.v0') return;
  if (frontend !== 'gateway.v0') throw needsBuildKit(`the frontend ${frontend}`);
  if (!ownSyntax.test(source)) throw needsBuildKit(`the frontend ${source}`);
}

function refuseUnsupported(options: Options): void {
  const args = withPrefix(options, 'build-arg:');
  if (options.requestid !== undefined) {
    const call = options.requestid.replace('frontend.', '').replace('lint', 'check');
    throw needsBuildKit(`--call=${call}`);
  }
  if (listOf(options.platform).length > 1) {
    throw needsBuildKit(`several platforms in one build (${options.platform})`);
  }
  if (isTrue(options['multi-platform']) || isTrue(args.get('BUILDKIT_MULTI_PLATFORM'))) {
    throw needsBuildKit('a multi-platform result (BUILDKIT_MULTI_PLATFORM)');
  }
  for (const [type, value] of withPrefix(options, 'attest:')) {
    // buildx adds an inline provenance by itself, for the outputs that can have one.
    const isOptional = /\b(disabled|inline-only)=true\b/.test(value);
    if (!isOptional) throw needsBuildKit(`the attestation ${type}`);
  }
  if (options.hostname) throw needsBuildKit('a host name for the steps');
  for (const name of ['BUILDKIT_SANDBOX_HOSTNAME', 'BUILDKIT_CACHE_MOUNT_NS']) {
    if (args.get(name)) throw needsBuildKit(`the build argument ${name}`);
  }
  if (options.contextsubdir || options.contextkey) throw needsBuildKit('a part of the context');
}

function warningsOf(frontend: string, options: Options): readonly string[] {
  const known = [
    ...obeyed,
    ...ignored,
    ...(frontend === 'gateway.v0' ? ['source', 'cmdline'] : []),
  ];
  const warnings = Object.keys(options)
    .filter((key) => !isListed(known, key))
    .map((key) => `the node's builder does not know the option ${key}, and ignores it`);
  if (options['build-arg:BUILDKIT_DOCKERFILE_CHECK']?.includes('error=true')) {
    warnings.push("BUILDKIT_DOCKERFILE_CHECK has no effect: the node's builder runs no checks");
  }
  return warnings;
}

function ulimitOf(text: string): Ulimit {
  const [, name, soft, hard = soft] = /^([a-z]+)=(-1|\d+)(?::(-1|\d+))?$/.exec(text) ?? [];
  if (name !== undefined) return { name, soft: Number(soft), hard: Number(hard) };
  throw new ShoalError('invalid_argument', `invalid ulimit "${text}": want NAME=SOFT:HARD`);
}

function limitsOf(options: Options): StepLimits {
  const number = (name: string, lowest = 0): number => {
    const text = options[name] || '0';
    if (/^-?\d{1,15}$/.test(text) && Number(text) >= lowest) return Number(text);
    const message = `invalid ${name} "${text}": want a whole number of at least ${lowest}`;
    throw new ShoalError('invalid_argument', message);
  };
  return {
    memoryBytes: number('memory'),
    memorySwapBytes: number('memswap', -1),
    cpuShares: number('cpushares'),
    cpuPeriodUs: number('cpuperiod'),
    cpuQuotaUs: number('cpuquota', -1),
    cpusetCpus: options.cpusetcpus ?? '',
    cpusetMems: options.cpusetmems ?? '',
    shmBytes: number('shm-size'),
    ulimits: listOf(options.ulimit).map(ulimitOf),
  };
}

function networkModeOf({ 'force-network-mode': mode = '' }: Options): string {
  if (mode === '' || mode === 'sandbox') return '';
  if (mode === 'host' || mode === 'none') return mode;
  throw new ShoalError('invalid_argument', `invalid network "${mode}": want host or none`);
}

function namedValues(options: Options, prefix: string): ReadonlyMap<string, string> {
  const values = withPrefix(options, `${prefix}:`);
  if ([...values].some(([key, value]) => key === '' || `${key}${value}`.includes('\0'))) {
    const message = `invalid --${prefix}: empty names and zero bytes are not allowed`;
    throw new ShoalError('invalid_argument', message);
  }
  return values;
}

/** Errors: unimplemented, invalid_argument. */
export function readOptions(frontend: string, options: Options, readers: ValueReaders): Wanted {
  refuseFrontend(frontend, options);
  refuseUnsupported(options);
  const hosts = listOf(options['add-hosts']).map((entry) => entry.replace('=', ':'));
  const settings = {
    target: options.target ?? '',
    args: namedValues(options, 'build-arg'),
    labels: namedValues(options, 'label'),
    platform: readers.platformOf(options.platform ?? ''),
    pulls: options['image-resolve-mode'] === 'pull',
    usesCache: options['no-cache'] !== '',
    uncachedStages: listOf(options['no-cache']),
    cacheFrom: [],
    squashes: false,
    network: readers.networkOf(networkModeOf(options), hosts),
    limits: limitsOf(options),
    cgroupParent: options['cgroup-parent'] ?? '',
  };
  return { sources: sourcesOf(options), settings, warnings: warningsOf(frontend, options) };
}
