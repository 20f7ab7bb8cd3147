/** Lists the fields in which two service specs differ, for `service history` and dry runs. */

import { isDeepStrictEqual } from 'node:util';
import { type Fields, isObject, own } from '#lib/objects';
import { humanMemory } from '#lib/text/memory';
import { printable } from '#lib/text/printable';
import { durationText } from '#lib/text/units';
import { builtLabel } from '#model/images/built';
import { isMasked, withMaskedOptions, withoutPasswords } from '#model/volumes/passwords';
import type {
  MountJson,
  ReferenceFileJson,
  ServiceSpecJson,
} from '#services/shared/api-types/specs';
import { choosesPause, essential, modeOf, statedOrders, withNormalLists } from './compare.ts';
import { imageLabel, stackLabel } from './stack-labels.ts';

/** One field in which two specs differ. */
export interface FieldChangeJson {
  /** A path such as `Image`, `Env.DEBUG` or `Resources.Limits.MemoryBytes`. */
  readonly Field: string;
  readonly Kind: 'added' | 'removed' | 'changed';
  /** Both values are absent for environment variables. The data of a secret or config has its short id. */
  readonly Old?: string;
  readonly New?: string;
}

const shownCharsMax = 200;
const shortIdLength = 12;
const durations = new Set([
  ...['Delay', 'Monitor', 'Window', 'Interval', 'Timeout', 'StartPeriod', 'StartInterval'],
  'StopGracePeriod',
]);

/** Lists whose items keep their identity when other fields of them change. */
const itemKeys: Readonly<Record<string, (item: Fields) => unknown>> = {
  Mounts: ({ Target }) => Target,
  Networks: ({ Target }) => Target,
  Ulimits: ({ Name }) => Name,
  Secrets: ({ Target }) => Target,
  Configs: ({ Target }) => Target,
  Ports: ({ PublishedPort = 0, TargetPort, Protocol = 'tcp' }) =>
    `${PublishedPort}:${TargetPort}/${Protocol}`,
};

function valueText(key: string, value: unknown): string {
  if (typeof value === 'number') {
    if (durations.has(key)) return durationText(value);
    if (key === 'MemoryBytes' || key === 'SizeBytes') return humanMemory(value);
    if (key === 'NanoCPUs') return String(value / 1e9);
  }
  if (isObject(value)) {
    const fields = Object.entries(value).filter(([name]) => name !== 'Version');
    const texts = fields.map(([name, item]) => {
      return `${name}=${isObject(item) ? `{${valueText(name, item)}}` : valueText(name, item)}`;
    });
    return texts.join(' ');
  }
  return printable(typeof value === 'string' ? value : JSON.stringify(value), shownCharsMax);
}

/** Turns a list with a key for its items into a mapping. */
function unfolded(key: string, value: unknown): unknown {
  const keyOf = own(itemKeys, key);
  if (keyOf === undefined || !Array.isArray(value)) return value;
  return Object.fromEntries(value.map((item: Fields) => [String(keyOf(item)), item]));
}

/** Whether the field says which data a secret or config has. */
export function isDataVersion(field: string): boolean {
  return /^(Secrets|Configs)\..*\.Version$/s.test(field);
}

function differences(
  path: string,
  key: string,
  before: unknown,
  after: unknown,
  isItem = false,
): FieldChangeJson[] {
  // A group of fields that comes or goes is listed field by field, an item of a list as a whole.
  const absent = !isItem && isObject(unfolded(key, before ?? after)) ? {} : undefined;
  const [old = absent, young = absent] = [unfolded(key, before), unfolded(key, after)];
  if (isDeepStrictEqual(old, young)) return [];
  if (isObject(old) && isObject(young)) {
    const keys = new Set([...Object.keys(old), ...Object.keys(young)]);
    return [...keys].flatMap((name) =>
      differences(
        path === '' ? name : `${path}.${name}`,
        name,
        own(old, name),
        own(young, name),
        Object.hasOwn(itemKeys, key),
      ),
    );
  }
  if (key === 'Version' && isDataVersion(path)) {
    const short = (id: unknown): string => String(id).slice(0, shortIdLength);
    return [{ Field: path, Kind: 'changed', Old: short(old), New: short(young) }];
  }
  if (young === undefined) return [{ Field: path, Kind: 'removed', Old: valueText(key, old) }];
  if (old === undefined) return [{ Field: path, Kind: 'added', New: valueText(key, young) }];
  return [{ Field: path, Kind: 'changed', Old: valueText(key, old), New: valueText(key, young) }];
}

/** One line, such as `Replicas: 2 → 3`. */
export function changeText({ Field, Kind, Old, New }: FieldChangeJson): string {
  switch (Kind) {
    case 'added':
      return `${Field}: ${New === undefined ? 'new' : `${New} (new)`}`;
    case 'removed':
      return `${Field}: removed${Old === undefined ? '' : ` (was ${Old})`}`;
    case 'changed':
      if (Old === undefined)
        return `${Field}: ${Field.startsWith('Env.') ? 'another value' : 'other data'}`;
      return `${Field}: ${isDataVersion(Field) ? 'id ' : ''}${Old} → ${New}`;
  }
}

/** Lists the fields in which two JSON values differ. */
export function valueChanges(before: Fields, after: Fields): FieldChangeJson[] {
  return differences('', '', before, after);
}

/** Values may be passwords, and plans are often kept in logs, so only names are shown. */
function environmentChanges(
  before: readonly string[],
  after: readonly string[],
): FieldChangeJson[] {
  const byName = (list: readonly string[]): Map<string, string> =>
    new Map(list.map((entry) => [entry.split('=', 1)[0] ?? '', entry]));
  const [old, young] = [byName(before), byName(after)];
  return [...new Set([...old.keys(), ...young.keys()])].flatMap((name): FieldChangeJson[] => {
    if (old.get(name) === young.get(name)) return [];
    if (!young.has(name)) return [{ Field: `Env.${name}`, Kind: 'removed' }];
    return [{ Field: `Env.${name}`, Kind: old.has(name) ? 'changed' : 'added' }];
  });
}

/** Masks hide that the password of a share differs. A spec that has a mask itself cannot tell. */
function passwordChanges(before: ServiceSpecJson, after: ServiceSpecJson): FieldChangeJson[] {
  const optionsAt = ({ TaskTemplate }: ServiceSpecJson, target: string) =>
    TaskTemplate.ContainerSpec.Mounts?.find(({ Target }) => Target === target)?.VolumeOptions
      ?.DriverConfig?.Options ?? {};
  return (after.TaskTemplate.ContainerSpec.Mounts ?? []).flatMap(({ Target }) => {
    const [old, young] = [optionsAt(before, Target), optionsAt(after, Target)];
    if (isDeepStrictEqual(old, young) || isMasked(old) || isMasked(young)) return [];
    const isHidden = isDeepStrictEqual(withoutPasswords(old), withoutPasswords(young));
    return isHidden ? { Field: `Mounts.${Target}.Password`, Kind: 'changed' } : [];
  });
}

/** Shows the name of a secret or config in place of its id, which says nothing to people. */
function dataReference(
  file: ReferenceFileJson | null | undefined,
  name: string,
  id: string,
): Fields {
  const { Name: target, UID, GID, Mode = 0 } = file ?? {};
  return { Target: target, Name: name, UID, GID, Mode: Mode.toString(8), Version: id };
}

/** The command line sets these labels itself. */
function withoutStackLabels(labels: Fields = {}): Fields {
  const { [stackLabel]: _stack, [imageLabel]: _image, [builtLabel]: _built, ...own } = labels;
  return own;
}

function shownMount(mount: MountJson): Fields {
  const { VolumeOptions } = mount;
  const DriverConfig = withMaskedOptions(VolumeOptions?.DriverConfig);
  const Labels = withoutStackLabels(VolumeOptions?.Labels);
  return VolumeOptions === undefined
    ? { ...mount }
    : { ...mount, VolumeOptions: { ...VolumeOptions, Labels, DriverConfig } };
}

function shown(spec: ServiceSpecJson, networkNames: ReadonlyMap<string, string>): Fields {
  const { TaskTemplate, Mode: _mode, ...service } = withNormalLists(spec);
  const { ContainerSpec, Networks = [], ...task } = TaskTemplate;
  const { Env: _env, Labels, Mounts, Secrets, Configs, ...container } = ContainerSpec;
  const fields = {
    ...container,
    ContainerLabels: withoutStackLabels(Labels),
    Mounts: Mounts?.map(shownMount),
    Secrets: Secrets?.map((one) => dataReference(one.File, one.SecretName, one.SecretID)),
    Configs: Configs?.map((one) => dataReference(one.File, one.ConfigName, one.ConfigID)),
    ...task,
    Networks: Networks.map((network) => ({
      ...network,
      Target: networkNames.get(network.Target) ?? network.Target,
    })),
    ...service,
    Labels: withoutStackLabels(service.Labels),
    Stack: service.Labels?.[stackLabel],
  };
  const mode = modeOf(spec);
  const named = typeof mode === 'number' ? { Replicas: mode } : { Mode: mode };
  return { ...withStatedOrders(essential(fields) as Fields, spec), ...named };
}

function withStatedOrders(fields: Fields, spec: ServiceSpecJson): Fields {
  const stated = statedOrders(spec).map(([key, Order]) => {
    const others = own(fields, key);
    return [key, { ...(isObject(others) ? others : {}), Order }];
  });
  return { ...fields, ...Object.fromEntries(stated) };
}

/** `networkNames` has the names of networks by id. */
export function serviceChanges(
  before: ServiceSpecJson,
  after: ServiceSpecJson,
  networkNames: ReadonlyMap<string, string> = new Map(),
): FieldChangeJson[] {
  const envOf = ({ TaskTemplate }: ServiceSpecJson) => TaskTemplate.ContainerSpec.Env ?? [];
  return [
    ...differences('', '', shown(before, networkNames), shown(after, networkNames)),
    ...environmentChanges(envOf(before), envOf(after)),
    ...passwordChanges(before, after),
    ...(choosesPause(before, after)
      ? differences('', '', {}, { UpdateConfig: { FailureAction: 'pause' } })
      : []),
  ];
}
