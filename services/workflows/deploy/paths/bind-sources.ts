/** Finds the sources of bind mounts that nodes lack, before a task is rejected there. */
import { messageOf } from '#lib/errors';
import { containerFilesAdvice, isContainerFilesPath } from '#model/volumes/engine-paths';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { NodeMountsJson } from '#services/shared/api-types/node';
import type { MountJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, unlessDenied } from '#services/shared/client/api';
import { errorAt } from '#services/shared/compose/document/node';
import type { Loaded } from '#services/shared/compose/load';
import { isBindVolume } from '#services/shared/compose/model/objects';
import { type BindMount, bindMountsOf } from '#services/shared/compose/specs/bind-mounts';
import { fullName } from '#services/shared/compose/specs/scope';
import { accepts } from '#services/shared/service-spec/placement';
import { replicasOf } from '../plan/mounts.ts';
import { type Finding, named } from '../plan/types.ts';
import { absentIn, inspectMounts } from './inspect.ts';
import { pathText } from './names.ts';

export interface SourcesInput {
  readonly stack: string;
  readonly loaded: Loaded;
  readonly running: readonly ServiceSpecJson[];
  readonly wanted: readonly ServiceSpecJson[];
  /** Whether the stack carries its paths. It is then refused if a new mount can work nowhere. */
  readonly carries: boolean;
}

export interface BindSources {
  readonly findings: readonly Finding[];
  /** The sources that no node has, which therefore hold no data. */
  readonly absent: readonly string[];
}

/** The answers of the nodes, with the nodes themselves. */
export type Answers = readonly (NodeMountsJson & { readonly node: NodeJson })[];

/** Empty unless the mount needs a path that the node does not create. */
function sourceOf({ Type, Source = '', BindOptions, VolumeOptions }: MountJson): string {
  const { Name: driver, Options: driver_opts } = VolumeOptions?.DriverConfig ?? {};
  if (isBindVolume({ driver, driver_opts })) return driver_opts?.device ?? '';
  return Type === 'bind' && BindOptions?.CreateMountpoint !== true ? Source : '';
}

/** Leaves out templates, which differ from task to task. */
function sourcesOf(spec: ServiceSpecJson | undefined): string[] {
  return (spec?.TaskTemplate.ContainerSpec.Mounts ?? [])
    .map(sourceOf)
    .filter((source) => source.startsWith('/') && !source.includes('{{'));
}

interface Lack {
  readonly mount: BindMount;
  readonly nodes: readonly NodeJson[];
  readonly isEverywhere: boolean;
  readonly isNew: boolean;
}

/** A running service that has found its source on some node is not questioned again. */
function lackOf(input: SourcesInput, answers: Answers, mount: BindMount): Lack[] {
  const name = fullName(input.stack, 'services', mount.service);
  const spec = named(input.wanted, name);
  const source = mount.device?.path ?? mount.source;
  if (!spec || replicasOf(spec) === 0 || !sourcesOf(spec).includes(source)) return [];
  const eligible = answers.map(({ node }) => node).filter((node) => accepts(node, spec));
  const nodes = [...new Set(eligible)].filter((node) =>
    answers.some((one) => one.node === node && one.MissingSources.includes(source)),
  );
  const isEverywhere = eligible.every((node) => nodes.includes(node));
  const isNew = !sourcesOf(named(input.running, name)).includes(source);
  return nodes.length > 0 && (isNew || isEverywhere) ? [{ mount, nodes, isEverywhere, isNew }] : [];
}

const namesMax = 5;

function nodesText(lacks: readonly Lack[]): string {
  const names = lacks.flatMap(({ nodes }) => nodes.map(({ Description }) => Description.Hostname));
  const all = [...new Set(names)].sort();
  const more = all.length > namesMax ? ` and ${all.length - namesMax} more` : '';
  return `${all.slice(0, namesMax).join(', ')}${more}`;
}

function remedyFor(source: string): string {
  if (isContainerFilesPath(source)) return `Remove the mount. ${containerFilesAdvice}`;
  return (
    'Put it on those nodes, or exclude them in deploy.placement.constraints. For a new ' +
    'folder, use a relative path with --carry-paths, or bind: {create_host_path: true}'
  );
}

function findingOf({ loaded, carries }: SourcesInput, lacks: readonly Lack[]): Finding[] {
  return lacks.slice(0, 1).map(({ mount: { source, isRelative, node } }) => {
    const offersSwitch = isRelative && !carries;
    const directory = loaded.document.source.resolvePath('.');
    const Name = offersSwitch ? `${pathText(directory, source)} (${source})` : source;
    const Remedy = offersSwitch
      ? 'Add --carry-paths, which sends such files to the nodes and makes volumes of such folders'
      : remedyFor(source);
    const isHopeless = lacks.some(({ isEverywhere, isNew }) => isEverywhere && isNew);
    return {
      Kind: 'source-missing',
      Harm: 'none',
      Name: source,
      Text: messageOf(errorAt(node, `mounts ${Name}, which is missing on ${nodesText(lacks)}`)),
      Remedy,
      ...(carries && isHopeless && { Refuses: true }),
    };
  });
}

/** Pure. */
export function missingSources(input: SourcesInput, answers: Answers): Finding[] {
  const lacks = bindMountsOf(input.loaded).flatMap((mount) => lackOf(input, answers, mount));
  const bySource = Map.groupBy(lacks, ({ mount }) => mount.source);
  return [...bySource.values()].flatMap((all) => findingOf(input, all));
}

export async function inspectSources(client: Api, input: SourcesInput): Promise<BindSources> {
  const sources = [...new Set([...input.wanted, ...input.running].flatMap(sourcesOf))];
  if (sources.length === 0) return { findings: [], absent: [] };
  const nodes = (await unlessDenied(client.get<NodeJson[]>('/nodes'))) ?? [];
  const ids = nodes.map(({ ID }) => ID);
  const answers = (await inspectMounts(client, ids, 'BindSources', sources)).flatMap((answer) =>
    nodes.filter(({ ID }) => ID === answer.NodeID).map((node) => ({ ...answer, node })),
  );
  return { findings: missingSources(input, answers), absent: absentIn(answers, ids, sources) };
}
