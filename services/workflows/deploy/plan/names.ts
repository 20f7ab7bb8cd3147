/**
 * Finds the names that begin to lead into the wrong stack. The resolver gives each task the services of
 * its own stack first, so a clash needs a client that dials a name which its stack lacks. Pure.
 */
import { must } from '#lib/assert';
import { shortListMax } from '#model/base/limits';
import { containerNameLabel, linksLabel } from '#model/network/compose-names';
import { dependenciesIn } from '#model/service/depends-on';
import type { DataSpecJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { nodeNetworks } from '#services/shared/compose/specs/references';
import type { StackSpecs } from '#services/shared/compose/specs/stack-specs';
import { fileDialsLabel, stackLabel } from '#services/shared/service-spec/stack-labels';
import { archiveKeysOf } from '../paths/labels.ts';
import { isJob } from '../wait/convergence.ts';
import { type Dialled, dialledNames } from './dialled-names.ts';
import {
  carriedTextsOf,
  configNamesOf,
  placeText,
  type SettingText,
  textsOf,
} from './settings-texts.ts';
import { type Comparison, type Finding, named, type Observed, type StackFiles } from './types.ts';

interface Dial extends Dialled {
  readonly setting: SettingText;
}

interface Member {
  readonly spec: ServiceSpecJson;
  /** Empty for a service without a stack. */
  readonly stack: string;
  /** By network. */
  readonly names: ReadonlyMap<string, readonly string[]>;
  readonly dials: readonly Dial[];
}

/** The services that have each name, on any network. */
type Owners = ReadonlyMap<string, readonly Member[]>;

interface Clash {
  readonly client: Member;
  readonly dial: Dial;
  readonly owners: readonly Member[];
}

/** By the name of each network that has DNS. Stored specs name their networks by id. */
export function aliasesOf(
  { TaskTemplate }: ServiceSpecJson,
  networkNames: ReadonlyMap<string, string>,
): Map<string, readonly string[]> {
  const entries = (TaskTemplate.Networks ?? []).map(
    ({ Target, Aliases }) => [networkNames.get(Target) ?? Target, Aliases ?? []] as const,
  );
  return new Map(entries.filter(([network]) => !nodeNetworks.includes(network)));
}

function isOnSharedNetwork(stack: string, spec: ServiceSpecJson): boolean {
  return [...aliasesOf(spec, new Map()).keys()].some((network) => !network.startsWith(`${stack}_`));
}

/** Whether the service is on a network of others, or may dial those that are on its own. */
export function mayClash(stack: string, spec: ServiceSpecJson): boolean {
  return (
    isOnSharedNetwork(stack, spec) ||
    configNamesOf(spec).length + archiveKeysOf(spec).length > 0 ||
    textsOf(spec, []).some((setting) => dialledNames(setting).length > 0)
  );
}

function dialsIn(settings: readonly SettingText[]): Dial[] {
  return settings.flatMap((setting) => dialledNames(setting).map((one) => ({ ...one, setting })));
}

/** The carried files of a running service cannot be read, so a label has what they dial. */
function storedDialsOf(spec: ServiceSpecJson | undefined): Dial[] {
  const setting = { kind: 'file', field: '', text: '' } as const;
  const names = spec?.Labels?.[fileDialsLabel]?.split(',') ?? [];
  return names.map((name) => ({ name, offset: 0, setting }));
}

function memberOf(
  spec: ServiceSpecJson,
  networkNames: ReadonlyMap<string, string>,
  configs: readonly DataSpecJson[],
  carried: readonly SettingText[] = [],
): Member {
  const { Labels = {}, TaskTemplate } = spec;
  const everywhere = [spec.Name, TaskTemplate.ContainerSpec?.Hostname, Labels[containerNameLabel]];
  const names = [...aliasesOf(spec, networkNames)].map(([network, aliases]): [string, string[]] => [
    network,
    [...everywhere, ...aliases].flatMap((name) => name?.toLowerCase() ?? []),
  ]);
  const links = Labels[linksLabel]?.toLowerCase().split(',') ?? [];
  const hosts = TaskTemplate.ContainerSpec?.Hosts ?? [];
  const settled = new Set([
    ...links.map((link) => link.split('=')[0]),
    ...hosts.flatMap((entry) => entry.toLowerCase().split(/\s+/)),
  ]);
  const dials = [
    ...dialsIn([...textsOf(spec, configs), ...carried]),
    ...storedDialsOf(spec),
  ].filter(({ name }) => !settled.has(name));
  return { spec, stack: Labels[stackLabel] ?? '', names: new Map(names), dials };
}

function ownersIn(members: readonly Member[]): Owners {
  const owners = new Map<string, Member[]>();
  for (const member of members) {
    for (const name of new Set([...member.names.values()].flat()))
      owners.getOrInsertComputed(name, () => []).push(member);
  }
  return owners;
}

/** A label is for a proxy, which reads those of all stacks and belongs to none of them. */
function isForProxy({ setting }: Dial): boolean {
  return setting.kind === 'label';
}

function keyIn({ spec, stack }: Member): string {
  return spec.Name.slice(stack.length + 1);
}

/**
 * Whether the client means a service of its own stack: that has or had the name, or the other stack is
 * a copy in which the same client gets its own. Otherwise it uses a shared service on purpose.
 */
function meansOwn({ client, dial, owners }: Clash, all: readonly Member[], ever: Owners): boolean {
  if (client.stack === '' || isForProxy(dial)) return false;
  if (owners.some(({ spec }) => spec.Name.toLowerCase() === dial.name)) return false;
  const isTwin = (other: Member): boolean =>
    other.stack === owners[0]?.stack &&
    keyIn(other) === keyIn(client) &&
    other.dials.some(({ name }) => name === dial.name);
  return (
    (ever.get(dial.name) ?? []).some(({ stack }) => stack === client.stack) || all.some(isTwin)
  );
}

/** The services that the client gets for the name, unless they are of its own stack. */
function foreignOwners(client: Member, dial: Dial, byName: Owners): Member[] {
  const reached = (byName.get(dial.name) ?? []).filter((owner) =>
    [...client.names.keys()].some((network) => owner.names.get(network)?.includes(dial.name)),
  );
  const isOwn = (owner: Member): boolean =>
    owner === client || (client.stack !== '' && owner.stack === client.stack);
  return !isForProxy(dial) && reached.some(isOwn) ? [] : reached;
}

/** The clashes in which the stack takes part, by client and name. */
function clashesOf(
  own: readonly Member[],
  foreign: readonly Member[],
  ever: Owners,
): Map<string, Clash> {
  const all = [...own, ...foreign];
  const byName = ownersIn(all);
  const clashes = new Map<string, Clash>();
  for (const client of all) {
    for (const dial of client.dials) {
      const key = `${isForProxy(dial) ? '' : client.spec.Name} ${dial.name}`;
      const owners = clashes.has(key) ? [] : foreignOwners(client, dial, byName);
      if (owners.length === 0 || ![client, ...owners].some((one) => own.includes(one))) continue;
      const clash = { client, dial, owners };
      const isAmbiguous = new Set(owners.map(({ stack }) => stack)).size > 1;
      if (isAmbiguous || meansOwn(clash, all, ever)) clashes.set(key, clash);
    }
  }
  return clashes;
}

function findingOf({ files }: Comparison, { client, dial, owners }: Clash): Finding {
  const { name, setting, offset } = dial;
  const place = placeText(files, client.spec, setting, offset);
  const verb = isForProxy(dial) ? 'has a proxy dial' : 'dials';
  const names = owners.map(({ spec }) => spec.Name).sort();
  const networks = [...client.names.keys()]
    .filter((network) => owners.some((one) => one.stack !== client.stack && one.names.has(network)))
    .join(', ');
  const start = `${place} ${verb} "${name}", which on network ${networks} leads to`;
  const isAmbiguous = new Set(owners.map(({ stack }) => stack)).size > 1;
  const meant = owners.find(({ stack }) => stack === client.stack)?.spec.Name ?? names[0];
  return {
    Kind: 'name-clash',
    Harm: 'data',
    Name: client.spec.Name,
    Text: isAmbiguous
      ? `${start} several stacks: ${names.join(', ')}`
      : `${start} ${names.join(', ')} instead of a service of stack ${client.stack}`,
    Remedy: isAmbiguous
      ? `Write the full name there, such as ${meant}, or take the other services off that network. If the program accepts no underscore, give that service an alias that no other has`
      : `Give service ${client.spec.Name} a network with its own "${name}", or write ${meant} if you mean that`,
  };
}

/** Only the deployment that causes a clash names it, so a strict one can be repeated. */
export function nameClashes(now: Comparison): Finding[] {
  if (now.shared === undefined) return [];
  const { networkNames, configs: stored } = now.shared;
  const written = now.files?.configs ?? [];
  const foreign = now.foreign.map((spec) => memberOf(spec, networkNames, stored));
  // A config that the user may not read counts as unchanged.
  const before = now.before.map((spec) => {
    // So do the files of a job, which gets no label.
    const hasFiles = isJob({ Spec: spec }) && archiveKeysOf(spec).length > 0;
    const carried = hasFiles ? carriedTextsOf(now.files, spec) : [];
    return memberOf(spec, networkNames, [...written, ...stored], carried);
  });
  const after = now.after.map((spec) =>
    memberOf(spec, networkNames, [...stored, ...written], carriedTextsOf(now.files, spec)),
  );
  const ever = ownersIn([...before, ...after, ...foreign]);
  const known = clashesOf(before, foreign, ever);
  return [...clashesOf(after, foreign, ever)]
    .filter(([key]) => !known.has(key))
    .map(([, clash]) => findingOf(now, clash));
}

/**
 * Notes the names of other stacks that the carried files of each service dial, for later plans. Other
 * words stay out of the label, because viewers see it. A job gets none: each update runs it again.
 */
export function withFileDials(
  specs: readonly ServiceSpecJson[],
  { running, foreign, shared }: Observed,
  files: StackFiles,
): readonly ServiceSpecJson[] {
  if (files.carried === undefined) return specs;
  const networkNames = shared?.networkNames ?? new Map();
  const owners = ownersIn(shared ? foreign.map((spec) => memberOf(spec, networkNames, [])) : []);
  const before = running.map(({ Spec }) => Spec);
  return specs.map((spec) => {
    const known = storedDialsOf(named(before, spec.Name)).map(({ name }) => name);
    if (isJob({ Spec: spec }) || owners.size + known.length === 0) return spec;
    const client = memberOf(spec, networkNames, []);
    // Another user may see fewer services, so a name stays as long as a file has it.
    const names = dialsIn(carriedTextsOf(files, spec))
      .filter((dial) => known.includes(dial.name) || foreignOwners(client, dial, owners).length > 0)
      .map(({ name }) => name);
    const value = [...new Set(names)].sort().slice(0, shortListMax).join(',');
    return value === '' ? spec : { ...spec, Labels: { ...spec.Labels, [fileDialsLabel]: value } };
  });
}

/**
 * Puts a service on a shared network after the new services that it dials: until they exist, their names
 * may lead into another stack. Each service stays after those that it depends on, also in a cycle.
 */
export function dialledFirst(
  { services, configs }: Pick<StackSpecs, 'services' | 'configs'>,
  existing: readonly string[],
): readonly ServiceSpecJson[] {
  if (services.every(({ Name }) => existing.includes(Name))) return services;
  const members = services.map((spec) => memberOf(spec, new Map(), configs));
  const added = ownersIn(members.filter(({ spec }) => !existing.includes(spec.Name)));
  const needsOf = ({ spec, stack, dials }: Member): readonly Member[] => {
    const awaited = dependenciesIn(spec.Labels).map(({ service }) => service.toLowerCase());
    const exposed = isOnSharedNetwork(stack, spec) ? dials.filter((dial) => !isForProxy(dial)) : [];
    return [
      ...members.filter((other) => awaited.includes(other.spec.Name.toLowerCase())),
      ...exposed.flatMap(({ name }) => added.get(name) ?? []),
    ].filter((other) => other.spec !== spec);
  };
  const left = new Map(members.map((member) => [member, needsOf(member)]));
  return members.map(() => {
    const waiting = [...left];
    const free = waiting.find(([, needs]) => !needs.some((other) => left.has(other)));
    const [next] = must(free ?? waiting[0], 'each round takes one service');
    left.delete(next);
    return next.spec;
  });
}
