/** Lets the relative paths of a project travel with its deployment, if the stack asks for that. */

import { ShoalError } from '#lib/errors';
import { sha256Hex } from '#lib/sha256';
import { visible } from '#lib/text/visible';
import { packArchive } from '#proto/model/files/archive';
import { releaseOf } from '#proto/model/levels/table';
import type { NodeVolumeJson } from '#services/api-types/node';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { type Api, hasStatus } from '#services/client/api';
import type { Loaded, Project } from '#services/compose/load';
import { bindMountsOf } from '#services/compose/specs/bind-mounts';
import type { DeployContext } from '../context.ts';
import type { Finding } from '../plan/types.ts';
import { type Copy, inspectCopies, inspectPath, listVolumes } from './inspect.ts';
import { archiveKeysOf, carriedVolumesOf, remembersCarrying, volumeEntriesOf } from './labels.ts';
import { layOut } from './layout.ts';
import { isVolumeKey, pathText } from './names.ts';
import { pathFindings, pathLines } from './report.ts';
import { rewrite, volumeName } from './rewrite.ts';
import type { Layout, ProjectFiles } from './types.ts';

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
  readonly copies: readonly Copy[];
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

/** Viewers see the label, so it is too short to confirm a guess of a password among the files. */
const fingerprintChars = 4;

/** By key, for the volumes that a user has filled. A checkout that lacks such a path has not edited it. */
function fingerprintsOf(
  { paths, unfit }: Layout,
  files: ProjectFiles,
  formerPrint: (key: string) => string | undefined,
): Map<string, string> {
  const all = new Map<string, string>();
  for (const key of new Set(paths.map(({ home }) => home.key))) {
    const own = paths.filter(({ source, home }) => home.key === key && unfit.has(source));
    const prints = own.flatMap(({ source }) => files.fingerprint(source) ?? []).join();
    const print = prints ? sha256Hex(prints).slice(0, fingerprintChars) : formerPrint(key);
    if (print !== undefined) all.set(key, print);
  }
  return all;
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
  if (!isOn || mounts.length === 0)
    return { isOn, project, findings: [], unwritten: [], copies: [] };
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
  const formerPrint = (key: string): string | undefined =>
    running.flatMap(volumeEntriesOf).find(({ volume }) => volume === nameOf(key))?.fingerprint;
  const fingerprints = fingerprintsOf(layout, files, formerPrint);
  const editedKeys = [...fingerprints]
    .filter(([key, print]) => print !== (formerPrint(key) ?? print))
    .map(([key]) => key);
  const outcome = {
    directory,
    project,
    layout,
    archives,
    archiveKeys,
    editedKeys,
    copies,
    volumeName: nameOf,
  };
  const findings = pathFindings(outcome);
  if (!findings.some(({ Refuses }) => Refuses)) {
    for (const line of pathLines(outcome)) context.print(`${visible(line)}\n`);
  }
  // A volume that is not listed may still have data, because a node's report can be cut off.
  const unwritten = former.filter((name) => {
    const own = copies.filter((copy) => copy.name === name);
    return own.length > 0 && own.every(({ state }) => state?.Written === false);
  });
  const rewritten = rewrite(stack, project, layout, archives, fingerprints);
  return { isOn, project: rewritten, findings, unwritten, copies, volumes };
}
