/** Lets the relative paths of a project travel with its deployment, if the stack asks for that. */
import { ShoalError } from '#lib/errors';
import { visible } from '#lib/text/visible';
import { packArchive } from '#proto/model/files/archive';
import { releaseOf } from '#proto/model/levels/table';
import type { NodeVolumeJson } from '#services/api-types/node';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { type Api, hasStatus, unlessRefused } from '#services/client/api';
import type { Loaded, Project } from '#services/compose/load';
import { bindMountsOf } from '#services/compose/specs/bind-mounts';
import type { DeployContext } from '../context.ts';
import type { Finding } from '../plan/types.ts';
import { inspectCopies, inspectPath, listVolumes } from './inspect.ts';
import { archiveKeysOf, carriedVolumesOf, remembersCarrying } from './labels.ts';
import { layOut } from './layout.ts';
import { isVolumeKey, pathText } from './names.ts';
import { keptEditAdvice, pathFindings, pathLines } from './report.ts';
import { rewrite, volumeName } from './rewrite.ts';
import type { ProjectFiles } from './types.ts';

export interface CarryInput {
  readonly stack: string;
  readonly loaded: Loaded;
  readonly files: ProjectFiles;
  /** What the command or the file says. Otherwise the stack keeps its earlier choice. */
  readonly choice: boolean | undefined;
}

export interface Carrying {
  readonly isOn: boolean;
  readonly project: Project;
  readonly findings: readonly Finding[];
  /** The running services' carried volumes that have only what the project has given them. */
  readonly unwritten: readonly string[];
  /** Those of all nodes. Undefined if no path is carried. */
  readonly volumes?: readonly NodeVolumeJson[];
}

/** The keys of those volumes that stand for paths. The files may give such a key another name. */
function keysOf({ stack, loaded: { project } }: CarryInput, names: readonly string[]): string[] {
  const mounted = Object.values(project.services)
    .flatMap(({ volumes = [] }) => volumes)
    .map(({ source }) => source);
  const candidates = [
    ...Object.keys(project.volumes),
    ...names.map((n) => n.slice(stack.length + 1)),
  ];
  return [...new Set(candidates)].filter(
    (key) =>
      isVolumeKey(key) && !mounted.includes(key) && names.includes(volumeName(stack, project, key)),
  );
}

/** After `stack rm`, only the volumes show the choice. */
function hasCarried(
  input: CarryInput,
  running: readonly ServiceSpecJson[],
  volumes: readonly NodeVolumeJson[],
): boolean {
  if (running.length > 0) return running.some(remembersCarrying);
  const names = volumes.map(({ Name }) => Name);
  return keysOf(input, names).length > 0;
}

/** A Docker Engine would accept the labels, and start the tasks without their files. */
async function requireSupport(client: Api): Promise<void> {
  try {
    await client.post(inspectPath, { body: {} });
  } catch (error) {
    // A viewer may see the plan.
    if (hasStatus(error, 403)) return;
    if (!hasStatus(error, 404, 501)) throw error;
    const message = `only managers with Shoal ${releaseOf('carriedFiles')} or newer can carry paths`;
    throw new ShoalError('failed_precondition', `${message}: upgrade them`, { cause: error });
  }
}

/** Prints what becomes of each path. `running` are the services of the stack. */
export async function carryPaths(
  context: DeployContext,
  input: CarryInput,
  running: readonly ServiceSpecJson[],
): Promise<Carrying> {
  const { stack, loaded, files } = input;
  const { project } = loaded;
  const client = context.client();
  const mounts = bindMountsOf(loaded).filter(({ isRelative }) => isRelative);
  const volumes = mounts.length === 0 || input.choice === false ? [] : await listVolumes(client);
  const isOn = input.choice ?? hasCarried(input, running, volumes);
  if (!isOn || mounts.length === 0) return { isOn, project, findings: [], unwritten: [] };
  await requireSupport(client);
  const directory = loaded.document.source.resolvePath('.');
  const nameOf = (key: string): string => volumeName(stack, project, key);
  const former = running.flatMap(carriedVolumesOf);
  const archiveKeys = running.flatMap(archiveKeysOf);
  const layout = layOut({
    ...{ directory, mounts, files },
    volumeKeys: keysOf(input, [...volumes.map(({ Name }) => Name), ...former]),
    archiveKeys,
  });
  const archives = new Map(
    [...layout.archives].map(([key, { source, entries }]) => [
      key,
      { path: pathText(directory, source), bytes: packArchive(entries) },
    ]),
  );
  const names = layout.paths.flatMap(({ home }) =>
    home.kind === 'volume' ? nameOf(home.key) : [],
  );
  const copies = await inspectCopies(client, volumes, [...names, ...former]);
  const outcome = { directory, project, layout, archives, archiveKeys, copies, volumeName: nameOf };
  const findings = pathFindings(outcome);
  if (!findings.some(({ Refuses }) => Refuses)) {
    for (const line of pathLines(outcome)) context.print(`${visible(line)}\n`);
  }
  // A volume that is not listed may still have data, because a node's report can be cut off.
  const unwritten = former.filter((name) => {
    const own = copies.filter((copy) => copy.name === name);
    return own.length > 0 && own.every(({ state }) => state?.Written === false);
  });
  return { isOn, project: rewrite(stack, project, layout, archives), findings, unwritten, volumes };
}

/**
 * Warns of the volumes that have declined the files of these updated services. A program may have
 * written its first data after the plan was made, for example while it stopped.
 */
export async function warnOfKeptEdits(
  context: DeployContext,
  updated: readonly ServiceSpecJson[],
  questioned: readonly Finding[] = [],
): Promise<void> {
  const names = updated
    .flatMap(carriedVolumesOf)
    .filter((name) => !questioned.some(({ Name }) => Name === name));
  if (names.length === 0) return;
  const client = context.client();
  // The services run, so an error here must not fail the deployment.
  const asking = listVolumes(client).then((volumes) => inspectCopies(client, volumes, names));
  const copies = await unlessRefused(asking);
  if (copies === undefined) {
    const list = [...new Set(names)].join(', ');
    context.note(`warning: could not check whether these volumes have your files: ${list}.\n`);
  }
  for (const { name, hostname, state } of copies ?? []) {
    if (!state?.Declined) continue;
    const text = `volume ${name} has data of its own on ${hostname}, and has not taken the project's files`;
    context.note(`warning: ${text}.\n  ${keptEditAdvice}.\n`);
  }
}
