/** Writes merged Compose files as one, for `stack config`. Reading it again gives the same stack. */
import { stringify } from 'yaml';
import { durationText } from '#lib/text/units';
import { isList, isMap, type Node } from './document/node.ts';
import { type Loaded, optionsKey, type Project } from './load.ts';

const durations = new Set([
  ...['interval', 'timeout', 'start_period', 'start_interval', 'stop_grace_period'],
  ...['delay', 'monitor', 'window'],
]);

/** Below these keys, names are free: a label may be called `delay`. */
const freeNames = new Set(['labels', 'environment', 'driver_opts', 'options', 'sysctls']);
const named = new Set(['services', 'networks', 'volumes', 'secrets', 'configs', 'ulimits']);

function rendered(key: string, value: unknown): unknown {
  if (typeof value === 'string') return value.replaceAll('$', '$$$$');
  if (typeof value === 'number' && durations.has(key)) return durationText(value);
  if (typeof value === 'number' && key === 'cpus') return String(value / 1e9);
  if (Array.isArray(value)) return value.map((item) => rendered('', item));
  if (typeof value !== 'object' || value === null) return value;
  const isFree = freeNames.has(key) || named.has(key);
  const entries = Object.entries(value).filter(
    ([name, item]) =>
      item !== undefined &&
      typeof item !== 'function' &&
      (name !== 'environment' || isFree || Object.keys(item).length > 0),
  );
  return Object.fromEntries(
    entries.map(([name, item]) => [name, rendered(isFree ? '' : name, item)]),
  );
}

function plainOf({ value }: Node): unknown {
  if (isList(value)) return value.map(plainOf);
  if (!isMap(value)) return value;
  return Object.fromEntries([...value].map(([key, node]) => [key, plainOf(node)]));
}

/** Writes `build` as plain data, and the API's `ADDRESS NAME` as `NAME=ADDRESS`. */
function inFileForms(project: Project): object {
  const services = Object.entries(project.services).map(([name, service]) => {
    const build = service.build && plainOf(service.build);
    const extra_hosts = service.extra_hosts?.map((host) => {
      const at = host.indexOf(' ');
      return `${host.slice(at + 1)}=${host.slice(0, at)}`;
    });
    return [name, { ...service, build, extra_hosts }];
  });
  return { ...project, services: Object.fromEntries(services) };
}

export function renderProject(project: Project, options: Loaded['options'] = {}): string {
  const filled = Object.entries({ [optionsKey]: options, ...inFileForms(project) }).filter(
    ([, section]) => Object.keys(section).length > 0,
  );
  const data = Object.fromEntries(filled.map(([key, section]) => [key, rendered(key, section)]));
  // The older version quotes texts such as "yes", which other programs take for true.
  return stringify(data, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false });
}
