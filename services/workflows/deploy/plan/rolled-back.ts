/** Finds what a rollback has taken away, and a deployment would bring back. */
import { isGitActor } from '#model/events/actor';
import type { RevisionJson } from '#services/shared/api-types/history';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, path } from '#services/shared/client/api';
import { serviceChanges } from '#services/shared/service-spec/changes';
import { buildsOf, type Past, type PastService } from '../history/past.ts';
import { type Finding, named } from './types.ts';

export function digestOf(image = ''): string | undefined {
  return image.split('@')[1];
}

/** The rollback that has undone this revision, perhaps together with later ones. */
export function rollbackOf(
  all: readonly RevisionJson[],
  revision: RevisionJson,
): RevisionJson | undefined {
  return all
    .slice(all.indexOf(revision) + 1)
    .find(
      ({ Cause, Restored = Infinity }, distance) =>
        Cause.endsWith('rollback') && (distance === 0 || Restored < revision.Revision),
    );
}

/** A service that was pruned and has returned has several histories. */
function revisionsOf(past: Past, name: string): RevisionJson[] {
  return [...past.removed, ...past.services]
    .filter((history) => history.name === name)
    .flatMap((history) => history.revisions);
}

/**
 * The last revision with this image under any tag, or with another build of the same sources, if a
 * rollback or an abort has undone it.
 */
export function rejectionOf(
  past: Past,
  { Name, TaskTemplate }: ServiceSpecJson,
): RevisionJson | undefined {
  const { Image: image } = TaskTemplate.ContainerSpec;
  // Without a digest, the name may mean another image by now.
  if (digestOf(image) === undefined) return undefined;
  const builds = buildsOf(past);
  const sources = builds.filter(([, built]) => built === digestOf(image)).map(([source]) => source);
  const isSame = ({ Image }: RevisionJson): boolean =>
    digestOf(Image) === digestOf(image) ||
    builds.some(([source, built]) => built === digestOf(Image) && sources.includes(source));
  const revisions = revisionsOf(past, Name);
  const last = revisions.findLast(isSame);
  return last && rollbackOf(revisions, last) && last;
}

/** After a failed deployment nothing is questioned: the fault may have been outside the service. */
export function isUnwanted(past: Past, name: string, revision: RevisionJson): boolean {
  const record = past.records?.find((one) => one.Number === revision.Deployment?.Number);
  const rollback = rollbackOf(revisionsOf(past, name), revision);
  return rollback !== undefined && record?.State !== 'failed' && !isGitActor(rollback.Actor ?? '');
}

/** The revision with just this spec, if a user's rollback has undone it since the last deployment. */
async function returningRevision(
  client: Api,
  past: Past,
  { name, service, revisions }: PastService,
  spec: ServiceSpecJson,
): Promise<RevisionJson | undefined> {
  const differs = (other: ServiceSpecJson): boolean =>
    serviceChanges(other, spec).some(
      ({ Field }) => Field !== 'Replicas' && Field !== 'ForceUpdate',
    );
  const last = revisions.findLast(({ Cause, Deployment }) => Cause === 'rollback' || Deployment);
  if (last?.Cause !== 'rollback' || !differs(service.Spec)) return undefined;
  for (const revision of revisions.filter((one) => isUnwanted(past, name, one)).reverse()) {
    const { Spec } = await client.get<{ Spec?: ServiceSpecJson }>(
      path`/shoal/v1/services/${service.ID}/history/${String(revision.Revision)}`,
    );
    if (Spec !== undefined && !differs(Spec)) return revision;
  }
  return undefined;
}

function findingOf(
  Name: string,
  what: string,
  { Revision }: RevisionJson,
  Remedy: string,
): Finding {
  const Text = `service ${Name} gets the ${what} of revision ${Revision}, which was rolled back`;
  return { Kind: 'repair-undone', Harm: 'value', Name, Detail: String(Revision), Text, Remedy };
}

/** A rollback of the whole stack would have ended this push. */
function laterRollbacks({ unnumbered }: Past, { name, revisions }: PastService): Finding[] {
  const push = unnumbered.find(({ State, Actor }) => State === 'running' && isGitActor(Actor));
  return revisions
    .filter(
      ({ Cause, CreatedAt = '' }) =>
        Cause === 'rollback' && Date.parse(CreatedAt) > Date.parse(push?.CreatedAt ?? ''),
    )
    .map(({ Revision, Actor }) => ({
      Kind: 'repair-undone',
      Harm: 'value',
      Name: name,
      Detail: String(Revision),
      Text: `${Actor} has rolled service ${name} back since this commit was pushed`,
      Remedy: 'Push a correction',
    }));
}

/**
 * `sent` are the specs as the daemon gets them. A person who deploys the same settings again means
 * them, but a push may be about any other file.
 */
export async function undoneRollbacks(
  client: Api,
  past: Past,
  sent: readonly ServiceSpecJson[],
  isPush: boolean,
): Promise<Finding[]> {
  const revert = 'Undo that change with "git revert", or correct it';
  const findings: Finding[] = [];
  for (const history of past.services) {
    const { name, revisions } = history;
    const spec = named(sent, name);
    if (spec === undefined) continue;
    const rejected = rejectionOf(past, spec);
    if (rejected !== undefined && isUnwanted(past, name, rejected)) {
      const keep = `Deploy a corrected image, or keep "image: ${revisions.at(-1)?.Image}"`;
      findings.push(findingOf(name, 'image', rejected, isPush ? revert : keep));
    } else if (isPush) {
      const same = await returningRevision(client, past, history, spec);
      if (same === undefined) findings.push(...laterRollbacks(past, history));
      else findings.push(findingOf(name, 'settings and files', same, revert));
    }
  }
  return findings;
}
