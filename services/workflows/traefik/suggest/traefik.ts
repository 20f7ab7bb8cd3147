/** Finds Traefik among the services, and reads its entry points and which labels it obeys. */

import { readStored } from '#model/settings/read';
import { type Labels, settings } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { flagsOf, variablesOf } from '#services/workflows/deploy/routes/traefik-settings';
import { below, hasSection, isTrue, type Keys, keysOf, named } from './keys.ts';

export interface EntryPoint {
  readonly keys: Keys;
  /** 80 or 443 if all clients reach it there. */
  readonly publicPort: number | undefined;
  /** Whether a balancer tells it the addresses of clients. */
  readonly isBehindBalancer: boolean;
}

/** The labels of a service or of its containers, or a file. */
export interface Source {
  readonly service: string | undefined;
  readonly provider: string;
  readonly keys: Keys;
  /** Why Traefik does not obey it. */
  readonly ignored?: string | undefined;
}

export interface Traefik {
  readonly keys: Keys;
  readonly entryPoints: ReadonlyMap<string, EntryPoint>;
  readonly sources: readonly Source[];
}

const flag = '--traefik-config';
/** Where Traefik looks for the file that replaces all its arguments and variables. */
const filePlaces = /^\/(etc|etc\/traefik|root|root\/\.config)?\/?$|(^|\/)traefik\.(ya?ml|toml)$/;
const labelConstraint = /^Label\(\s*[`"]([^`"]+)[`"]\s*,\s*[`"]([^`"]*)[`"]\s*\)$/;

export function traefikKeys(labels: Labels = {}): Keys {
  return below(keysOf(Object.entries(labels)), 'traefik');
}

function isTraefik({ TaskTemplate }: ServiceSpecJson): boolean {
  const { Image = '', Command = [], Args = [], Env = [] } = TaskTemplate.ContainerSpec ?? {};
  const isOption = (word: string): boolean =>
    /^(--|traefik_)providers[._](docker|swarm)/i.test(word);
  return /(^|\/)traefik([:@][^/]*)?$/.test(Image) || [...Command, ...Args, ...Env].some(isOption);
}

/** Undefined if a file or a script may say something else. */
function ownKeys({ TaskTemplate: { ContainerSpec } }: ServiceSpecJson): Keys | undefined {
  const { Command = [], Args = [], Mounts = [], Configs = [], Secrets = [] } = ContainerSpec;
  const words = [...Command, ...Args];
  const flags = new Map<string, string>();
  for (const [key, value] of flagsOf(ContainerSpec)) {
    const before = key.endsWith('.middlewares') && flags.has(key) ? `${flags.get(key)},` : '';
    flags.set(key, before + value);
  }
  const paths = [...Configs, ...Secrets].map(({ File }) => File?.Name ?? '');
  const dynamic = flags.get('providers.file.filename');
  const hasFile = [...paths, ...Mounts.map(({ Target }) => Target)].some(
    (path) =>
      path !== '' && filePlaces.test(path) && (path !== dynamic || path.includes('/etc/traefik/')),
  );
  const isScript = words.some((word) => /\s--/.test(word));
  const hasHidden = flags.size === 0 && ContainerSpec.Labels?.[settings.secretEnv.name];
  if (hasFile || flags.has('configfile') || isScript || hasHidden) return undefined;
  // Traefik ignores variables beside arguments, but the user meant these protections.
  const meant = variablesOf(ContainerSpec).filter(
    ([key]) => flags.size === 0 || /\.(middlewares|options)$/.test(key),
  );
  return new Map([...meant, ...flags]);
}

function entryPointOf(keys: Keys, { Labels, EndpointSpec }: ServiceSpecJson): EntryPoint {
  const address = /^(?:0\.0\.0\.0|\[::\])?:(\d+)(?:\/tcp)?$/i.exec(keys.get('address') ?? '');
  const port = Number(address?.[1]);
  const fallback = readStored(Labels, settings.routeFallback);
  const published = (EndpointSpec?.Ports ?? [])
    .filter((one) => one.TargetPort === port && one.Protocol === 'tcp' && !one.HostIP)
    .map(({ PublishedPort }) => PublishedPort);
  if (fallback?.https === port) published.push(443);
  if (fallback?.http === port) published.push(80);
  const publicPort = [443, 80].find((one) => published.includes(one));
  return { keys, publicPort, isBehindBalancer: !fallback && hasSection(keys, 'proxyprotocol') };
}

/** Whether Traefik reads the labels of containers, also of those outside services. */
export function readsContainers(keys: Keys): boolean {
  return hasSection(keys, 'providers.docker') && !isTrue(keys.get('providers.docker.swarmmode'));
}

function sourcesOf(keys: Keys, { Name: service, Labels, TaskTemplate }: ServiceSpecJson): Source[] {
  const isSwarmMode = isTrue(keys.get('providers.docker.swarmmode'));
  const source = (labels: Labels | undefined, provider: string, isRead: boolean): Source => {
    const [own, options] = [traefikKeys(labels), below(keys, `providers.${provider}`)];
    const [, name, value] = labelConstraint.exec(options.get('constraints') ?? '') ?? [];
    const ignored = [
      !(isRead && hasSection(keys, `providers.${provider}`)) && 'it has no provider for them',
      !isTrue(own.get('enable') ?? options.get('exposedbydefault') ?? 'true') &&
        'traefik.enable is not true',
      name !== undefined && labels?.[name] !== value && 'they do not meet its constraint',
    ].find((reason) => reason !== false);
    return { service, provider, keys: own, ignored };
  };
  return [
    source(Labels, isSwarmMode ? 'docker' : 'swarm', true),
    source(TaskTemplate.ContainerSpec?.Labels, 'docker', readsContainers(keys)),
  ].filter((one) => one.keys.size > 0);
}

/** Returns a reason if a protection could be where the command cannot see it. */
export function readTraefik(
  specs: readonly ServiceSpecJson[],
  files: readonly Keys[],
): Traefik | string {
  const [spec, second] = specs.filter(isTraefik);
  if (spec === undefined) return 'no service runs Traefik, so its entry points are unknown';
  if (second)
    return `${spec.Name} and ${second.Name} both run Traefik, and either may serve a router`;
  if (/(^|\/)traefik:v?1\b/.test(spec.TaskTemplate.ContainerSpec.Image)) {
    return `${spec.Name} runs Traefik v1, and this command reads v2 and v3`;
  }
  const isStatic = (file: Keys): boolean => hasSection(file, 'entrypoints');
  const [given, twice] = files.filter(isStatic);
  if (twice) return `several files of ${flag} have entry points: give the one that Traefik reads`;
  const keys = given ?? ownKeys(spec) ?? new Map<string, string>();
  const points = [...named(keys, 'entrypoints')];
  if (points.length === 0) {
    return `the entry points of ${spec.Name} may be in a file or a script: give its static configuration with ${flag}`;
  }
  // A file that has both kinds of configuration can be Traefik's file provider, too.
  const dynamic = files.filter((file) => !isStatic(file) || hasSection(file, 'http'));
  for (const [name, options] of named(keys, 'providers')) {
    if (name === 'file' && dynamic.length === 0) {
      return `the files of ${spec.Name} may have routers and ask for client certificates: give each file of its file provider with ${flag}`;
    }
    if (!/^(docker|swarm|file|providersthrottleduration)$/.test(name)) {
      return `${spec.Name} has the provider ${name}, whose routers are unknown`;
    }
    if (options.get('constraints') && !labelConstraint.test(options.get('constraints') ?? '')) {
      return `${spec.Name} has constraints other than one Label(), so it may not serve every router`;
    }
  }
  const sources = [
    ...specs.flatMap((one) => sourcesOf(keys, one)),
    ...dynamic.map((file) => ({ service: undefined, provider: 'file', keys: file })),
  ];
  const entryPoints = new Map(points.map(([name, own]) => [name, entryPointOf(own, spec)]));
  return { keys, entryPoints, sources };
}

/** Splits a list of names, and adds the provider to those without one. */
export function qualified(list: string | undefined, provider: string): string[] {
  return entriesOf(list?.toLowerCase()).map((it) => (it.includes('@') ? it : `${it}@${provider}`));
}

/** By `NAME@PROVIDER`. Those that contradict each other are undefined. */
export type Definitions = ReadonlyMap<string, Keys | undefined>;

export function definitions({ sources }: Traefik, kind: string): Definitions {
  const all = new Map<string, Keys | undefined>();
  const textOf = (keys: Keys | undefined): string => JSON.stringify([...(keys ?? [])].sort());
  for (const { provider, keys, ignored } of sources) {
    for (const [name, own] of ignored === undefined ? named(keys, kind) : []) {
      const id = `${name}@${provider}`;
      all.set(id, all.has(id) && textOf(all.get(id)) !== textOf(own) ? undefined : own);
    }
  }
  return all;
}
