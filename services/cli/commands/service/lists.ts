/**
 * Applies the list flags of a service: an added entry replaces one with the same key, `-rm` removes
 * it.
 */

import { isDeepStrictEqual } from 'node:util';
import { parseInteger } from '#lib/text/units';
import { deviceKey } from '#model/kernel/devices';
import { parseLabels, plainLabels } from '#model/settings/spelling';
import { settings } from '#model/settings/table';
import { parseRoute, routeKey, routeSyntax } from '#model/settings/types/route';
import { entriesOf, plainList } from '#model/settings/values';
import type {
  MountJson,
  NetworkAttachmentJson,
  PortJson,
  ReferenceFileJson,
  ServiceSpecJson,
} from '#services/shared/api-types/specs';
import { parseMount } from '#services/shared/parse/mount';
import { parseNetwork } from '#services/shared/parse/network';
import { parsePublish } from '#services/shared/parse/port';
import { parseReferences } from '#services/shared/parse/reference';
import { parseUlimit } from '#services/shared/parse/ulimit';
import { changedLabels } from '../setting-flags.ts';
import type { ServiceFlags } from './flags.ts';
import type { ListName } from './options.ts';
import { applySecretEnv } from './secret-env.ts';

/** Returns `before` without removed and replaced entries, followed by the added ones. */
function merged<T>(
  before: readonly T[] | undefined | null,
  added: readonly T[],
  keyOf: (item: T) => string,
  removed: readonly string[] | ((item: T) => boolean),
): T[] {
  const isRemoved =
    typeof removed === 'function' ? removed : (item: T) => removed.includes(keyOf(item));
  // Among added entries with the same key the last one wins.
  const news = new Map(added.map((item) => [keyOf(item), item]));
  const kept = (before ?? []).filter((item) => !isRemoved(item) && !news.has(keyOf(item)));
  return [...kept, ...news.values()];
}

function keyOfPair(pair: string): string {
  const at = pair.indexOf('=');
  return at === -1 ? pair : pair.slice(0, at);
}

function mergedLabels(
  before: Record<string, string> | undefined | null,
  added: readonly string[],
  removed: readonly string[],
): Record<string, string> {
  const kept = Object.entries(before ?? {}).filter(([key]) => !removed.includes(key));
  return { ...Object.fromEntries(kept), ...plainLabels(parseLabels(added)) };
}

/** Converts NAME:IP or NAME=IP to the API's `IP NAME`. */
function parseHost(text: string): string {
  const at = text.search(/[:=]/);
  if (at < 1) throw new Error(`invalid host "${text}" (write NAME:IP)`);
  return `${text.slice(at + 1)} ${text.slice(0, at)}`;
}

function parsePreference(text: string): { Spread: { SpreadDescriptor: string } } {
  const match = /^spread=(.+)$/.exec(text);
  if (match?.[1] === undefined) {
    throw new Error(`invalid placement preference "${text}" (write spread=node.labels.zone)`);
  }
  return { Spread: { SpreadDescriptor: match[1] } };
}

/**
 * `80` and `80/udp` match a container port whatever its published port; `8080:80` matches one pair.
 * The long form must match in every field that it contains.
 */
function matchesPort(port: PortJson, text: string): boolean {
  const saysMode = text.includes('mode=');
  return parsePublish(text).some(
    (wanted) =>
      wanted.TargetPort === port.TargetPort &&
      wanted.Protocol === port.Protocol &&
      [0, port.PublishedPort].includes(wanted.PublishedPort) &&
      [undefined, port.HostIP].includes(wanted.HostIP) &&
      (!saysMode || wanted.PublishMode === port.PublishMode),
  );
}

/** NAME:IP matches one entry, NAME all entries of that name. */
function matchesHost(entry: string, text: string): boolean {
  return /[:=]/.test(text) ? entry === parseHost(text) : entry.split(/\s+/)[1] === text;
}

/** Ignores spaces around the operator. */
function sameConstraint(left: string, right: string): boolean {
  return left.replace(/\s/g, '') === right.replace(/\s/g, '');
}

/** An invalid route is its own key, so that it can be removed. The managers refuse a new one. */
function keyOfRoute(text: string): string {
  try {
    return routeKey(parseRoute(text));
  } catch {
    return text;
  }
}

type Apply = (spec: ServiceSpecJson, added: readonly string[], removed: readonly string[]) => void;

const container = (spec: ServiceSpecJson) => spec.TaskTemplate.ContainerSpec;
const same = (text: string): string => text;
const targetOfReference = ({ File }: { File?: ReferenceFileJson | null }): string =>
  File?.Name ?? '';

function dns(key: 'Nameservers' | 'Search' | 'Options'): Apply {
  return (spec, added, removed) => {
    const before = container(spec).DNSConfig;
    const list = merged(before?.[key], added, same, removed);
    container(spec).DNSConfig = { ...before, [key]: list };
  };
}

const appliers: Readonly<Record<ListName, Apply>> = {
  env: (spec, added, removed) => {
    container(spec).Env = merged(container(spec).Env, added, keyOfPair, removed);
  },
  label: (spec, added, removed) => {
    spec.Labels = mergedLabels(spec.Labels, added, removed);
  },
  'container-label': (spec, added, removed) => {
    container(spec).Labels = mergedLabels(container(spec).Labels, added, removed);
  },
  device: (spec, added, removed) => {
    const before = entriesOf(container(spec).Labels?.[settings.devices.name]);
    const gone = (item: string): boolean => removed.map(deviceKey).includes(deviceKey(item));
    const changes = { [settings.devices.name]: merged(before, added, deviceKey, gone).join(',') };
    container(spec).Labels = changedLabels(container(spec).Labels, changes);
  },
  route: (spec, added, removed) => {
    const { name } = settings.route;
    const news = added.flatMap((text) => entriesOf(plainList(text)));
    if (news.length < added.length) throw new Error(`a route is empty: write ${routeSyntax}`);
    const keys = removed.flatMap((text) => entriesOf(text)).map(keyOfRoute);
    const before = entriesOf(spec.Labels?.[name]);
    const routes = merged(before, news, keyOfRoute, keys);
    if (before.length + routes.length === 0) return;
    spec.Labels = changedLabels(spec.Labels, { [name]: routes.join(',') });
  },
  mount: (spec, added, removed) => {
    const before = container(spec).Mounts;
    const targetOf = (mount: MountJson): string => mount.Target;
    container(spec).Mounts = merged(before, added.map(parseMount), targetOf, removed);
  },
  // The references get their ids afterwards: see reference-ids.ts.
  secret: (spec, added, removed) => {
    container(spec).Secrets = merged(
      container(spec).Secrets,
      parseReferences('secret', added).map(({ source, file }) => ({
        File: file,
        SecretID: '',
        SecretName: source,
      })),
      targetOfReference,
      ({ SecretName }) => removed.includes(SecretName),
    );
  },
  'secret-env': (spec, added, removed) => applySecretEnv(container(spec), added, removed),
  config: (spec, added, removed) => {
    container(spec).Configs = merged(
      container(spec).Configs,
      parseReferences('config', added).map(({ source, file }) => ({
        File: file,
        ConfigID: '',
        ConfigName: source,
      })),
      targetOfReference,
      ({ ConfigName }) => removed.includes(ConfigName),
    );
  },
  publish: (spec, added, removed) => {
    const before = spec.EndpointSpec?.Ports;
    const keyOf = (port: PortJson): string => `${port.TargetPort}/${port.Protocol}`;
    const gone = (port: PortJson): boolean => removed.some((text) => matchesPort(port, text));
    const keyAll = (port: PortJson): string =>
      `${port.HostIP ?? ''}:${port.PublishedPort}:${keyOf(port)}:${port.PublishMode}`;
    const Ports = merged(before, added.flatMap(parsePublish), keyAll, gone);
    spec.EndpointSpec = { ...spec.EndpointSpec, Ports };
  },
  constraint: (spec, added, removed) => {
    const before = spec.TaskTemplate.Placement;
    const Constraints = merged(before?.Constraints, added, same, (constraint) =>
      removed.some((text) => sameConstraint(constraint, text)),
    );
    spec.TaskTemplate.Placement = { ...before, Constraints };
  },
  'placement-pref': (spec, added, removed) => {
    const before = spec.TaskTemplate.Placement;
    const textOf = (p: { Spread: { SpreadDescriptor: string } }): string =>
      `spread=${p.Spread.SpreadDescriptor}`;
    const Preferences = merged(before?.Preferences, added.map(parsePreference), textOf, removed);
    spec.TaskTemplate.Placement = { ...before, Preferences };
  },
  host: (spec, added, removed) => {
    const gone = (entry: string): boolean => removed.some((text) => matchesHost(entry, text));
    container(spec).Hosts = merged(container(spec).Hosts, added.map(parseHost), same, gone);
  },
  dns: dns('Nameservers'),
  'dns-search': dns('Search'),
  'dns-option': dns('Options'),
  group: (spec, added, removed) => {
    container(spec).Groups = merged(container(spec).Groups, added, same, removed);
  },
  sysctl: (spec, added, removed) => {
    container(spec).Sysctls = mergedLabels(container(spec).Sysctls, added, removed);
  },
  ulimit: (spec, added, removed) => {
    const before = container(spec).Ulimits;
    container(spec).Ulimits = merged(before, added.map(parseUlimit), ({ Name }) => Name, removed);
  },
  network: (spec, added, removed) => {
    const targetOf = (network: NetworkAttachmentJson): string => network.Target;
    const before = spec.TaskTemplate.Networks;
    spec.TaskTemplate.Networks = merged(before, added.map(parseNetwork), targetOf, removed);
  },
  'generic-resource': (spec, added, removed) => {
    const resources = spec.TaskTemplate.Resources;
    const parse = (text: string) => {
      const [Kind = '', count = ''] = text.split('=', 2);
      return { DiscreteResourceSpec: { Kind, Value: parseInteger(count, 'generic resource') } };
    };
    const GenericResources = merged(
      resources?.Reservations?.GenericResources,
      added.map(parse),
      ({ DiscreteResourceSpec }) => DiscreteResourceSpec?.Kind ?? '',
      removed,
    );
    const Reservations = { ...resources?.Reservations, GenericResources };
    spec.TaskTemplate.Resources = { ...resources, Reservations };
  },
};

/** Applies every list with entries to add or remove. */
export function applyLists(spec: ServiceSpecJson, { lists, removed }: ServiceFlags): void {
  for (const [name, apply] of Object.entries(appliers) as [ListName, Apply][]) {
    if (lists[name].length + removed[name].length > 0) apply(spec, lists[name], removed[name]);
  }
}

/**
 * The removals that match nothing in the spec, for a warning: as `typed`, because `removed`
 * contains ids of networks, and without values, which may be secret.
 */
export function missingRemovals(
  spec: ServiceSpecJson,
  { removed }: ServiceFlags,
  typed: ServiceFlags,
): string[] {
  const without = (apply: Apply, texts: readonly string[]): ServiceSpecJson => {
    const copy = structuredClone(spec);
    apply(copy, [], texts);
    return copy;
  };
  return (Object.entries(appliers) as [ListName, Apply][]).flatMap(([name, apply]) =>
    removed[name].flatMap((text, index) => {
      if (!isDeepStrictEqual(without(apply, []), without(apply, [text]))) return [];
      const shown = typed.removed[name][index] ?? text;
      return `--${name}-rm ${name === 'env' ? keyOfPair(shown) : shown}`;
    }),
  );
}
