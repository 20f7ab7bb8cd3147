/** Lets the relative paths of a project travel with its deployment, if the stack asks for that. */

import { ShoalError } from '#lib/errors';
import { visible } from '#lib/text/visible';
import { ownerIn } from '#model/files/owner';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, hasStatus } from '#services/shared/client/api';
import type { Loaded, Project } from '#services/shared/compose/load';
import { type BindMount, bindMountsOf } from '#services/shared/compose/specs/bind-mounts';
import type { DeployContext } from '../context.ts';
import { readForeign } from '../plan/observe.ts';
import type { Finding, StackFiles } from '../plan/types.ts';
import { carriersOf, filesOf } from './carriers.ts';
import {
  awaitReports,
  type Copy,
  inspectPath,
  listVolumes,
  type Survey,
  surveyVolumes,
  type VolumePlace,
} from './inspect.ts';
import { carriedVolumesOf, rememberedChoice } from './labels.ts';
import { isVolumeKey, keyOf, upwardsFrom } from './names.ts';
import { newPaths, splitPaths } from './other-stacks.ts';
import { ownersOf } from './owners.ts';
import { fittingOutcome } from './pack.ts';
import { changingVolumes, pathFindings, pathLines } from './report.ts';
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
  /** Undefined if the stack has made no choice. */
  readonly isOn: boolean | undefined;
  /** Only its volumes show that the stack carries its paths. */
  readonly isInferred?: boolean;
  /** The volumes that will take an edit. */
  readonly changing?: readonly string[];
  readonly project: Project;
  readonly findings: readonly Finding[];
  /** The running services' carried volumes that have only what the project has given them. */
  readonly unwritten: readonly string[];
  readonly copies: readonly Copy[];
  /** Those of all nodes. Undefined if no path is carried. */
  readonly volumes?: readonly VolumePlace[];
  readonly filesOf?: StackFiles['carried'];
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

/** Looks for each volume in which a path may lie. `former` are those of the running services. */
async function surveyPaths(
  client: Api,
  input: CarryInput,
  mounts: readonly BindMount[],
  former: readonly string[],
): Promise<Survey> {
  const { stack, loaded } = input;
  const directory = loaded.document.source.resolvePath('.');
  const listed = await listVolumes(client);
  const keys = mounts.flatMap(({ source }) => [
    keyOf('file', directory, source),
    ...upwardsFrom(source).map((folder) => keyOf('path', directory, folder)),
  ]);
  const known = keysOf(
    input,
    listed.map(({ Name }) => Name),
  );
  const names = [...keys, ...known].map((key) => volumeName(stack, loaded.project, key));
  return surveyVolumes(client, listed, [...names, ...former]);
}

/** A Docker Engine would accept the labels, and start the tasks without their files. */
async function requireSupport(client: Api): Promise<void> {
  try {
    await client.post(inspectPath, { body: {} });
  } catch (error) {
    // A viewer may see the plan.
    if (hasStatus(error, 403)) return;
    if (!hasStatus(error, 404, 501)) throw error;
    const message = 'only managers that run Shoal can carry paths';
    throw new ShoalError('failed_precondition', message, { cause: error });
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
  const choice = input.choice ?? rememberedChoice(running);
  const untouched = { isOn: choice, project, findings: [], unwritten: [], copies: [] };
  if (choice === false || mounts.length === 0) return untouched;
  const former = running.flatMap(carriedVolumesOf);
  const survey = await surveyPaths(client, input, mounts, former);
  const { volumes, copies } = survey;
  const volumeKeys = keysOf(input, [...volumes.map(({ Name }) => Name), ...former]);
  // After `stack rm`, or a deployment by a client that drops the label, the volumes show the choice.
  const isInferred = choice === undefined;
  if (isInferred && volumeKeys.length === 0) return untouched;
  await requireSupport(client);
  await awaitReports(context, survey);
  const outcome = fittingOutcome({ ...input, mounts, running, volumeKeys, copies });
  const foreign = newPaths(outcome).length > 0 ? await readForeign(client, stack) : [];
  const split = splitPaths(outcome, foreign, volumes);
  // Such a path is missing because another stack fills it.
  const isExplained = ({ Name, Refuses }: Finding): boolean =>
    !Refuses && split.some((one) => one.Name === Name);
  const findings = [...pathFindings(outcome).filter((one) => !isExplained(one)), ...split];
  if (!findings.some(({ Refuses }) => Refuses)) {
    for (const line of pathLines(outcome)) context.print(`${visible(line)}\n`);
  }
  // A volume that is not listed may still have data, because a node's report can be cut off.
  const unwritten = former.filter((name) => {
    const own = copies.filter((copy) => copy.name === name);
    return own.length > 0 && own.every(({ state }) => state?.Written === false);
  });
  const carriers = carriersOf(stack, outcome);
  const named = ownerIn(loaded.options.paths_owner ?? '');
  const rewritten = rewrite(
    stack,
    outcome,
    ownersOf({ carriers, named, ofCheckout: files.owner() }),
  );
  const changing = changingVolumes(outcome);
  return {
    isOn: true,
    isInferred,
    changing,
    project: rewritten,
    findings,
    unwritten,
    copies,
    volumes,
    filesOf: (name) => filesOf(stack, outcome, name),
  };
}
