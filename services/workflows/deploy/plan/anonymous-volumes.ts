/** Finds the files in anonymous volumes that a change would discard, and stores the consent to that. */
import { Limiter } from '#lib/limiter';
import { settings } from '#model/settings/table';
import { discardedKeptDays } from '#model/volumes/anonymous';
import { normalPath } from '#model/volumes/normal-path';
import type { AnonymousVolumesJson } from '#services/shared/api-types/node';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, unlessRefused } from '#services/shared/client/api';
import { isSameService } from '#services/shared/service-spec/compare';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import { isJob } from '../wait/convergence.ts';
import { writeOnce } from '../wait/elections.ts';
import { replicasOf } from './mounts.ts';
import type { Finding, ServiceChange } from './types.ts';
import { uncheckedFindings } from './unchecked-volumes.ts';

const route = '/shoal/v1/anonymous-volumes';
const checksMax = 8;

type Discard = AnonymousVolumesJson['Discards'][number];

/** What to add to the stack file or to the command. */
function keepingLine(spec: ServiceSpecJson, path: string, flag: string): string {
  const stack = spec.Labels?.[stackLabel];
  const service = stack ? spec.Name.replace(`${stack}_`, '') : spec.Name || 'app';
  const name = `${service}-${
    path
      .split('/')
      .at(-1)
      ?.replace(/[^\w.-]/g, '') || 'data'
  }`;
  // Replicas on one node would share a volume, which no database survives.
  const slot = (replicasOf(spec) ?? 1) > 1 ? '-{{.Task.Slot}}' : '';
  if (!stack) return `${flag} type=volume,source=${name}${slot},target=${path}`;
  const entry = slot ? `${name}: { name: '${stack}_${name}${slot}' }` : `${name}:`;
  return `"- ${name}:${path}" to the volumes of ${service}, and "${entry}" to those of the file`;
}

function cacheLine(path: string): string {
  return `For a cache, add the service label ${settings.volumesShared.name}=${path}`;
}

function copyText({ Copy, Hostname }: Discard, count: number): string {
  if (Copy === '') return `Node ${Hostname} runs no shoald, and cannot set them aside`;
  const which = count > 1 ? '"shoal volume ls" shows the copies, and ' : '';
  return (
    `The present files are set aside for ${discardedKeptDays} days: ${which}` +
    `"shoal volume backup --node ${Hostname} -o old.tar ${Copy}" saves them for "shoal volume restore"`
  );
}

function discardFinding(
  { after }: ServiceChange,
  Name: string,
  discards: readonly [Discard, ...Discard[]],
  { Tasks }: AnonymousVolumesJson,
): Finding {
  const first = discards.find(({ Written }) => Written) ?? discards[0];
  const { Path, Hostname, Written } = first;
  const files = Written
    ? `has written files to the anonymous volume at ${Path}`
    : `may have files in the anonymous volume at ${Path}, which node ${Hostname} cannot tell now`;
  const mounts = after?.TaskTemplate.ContainerSpec.Mounts ?? [];
  const isMounted = mounts.some(({ Source, Target }) => Source && normalPath(Target) === Path);
  const fate = after
    ? `new tasks start without them${isMounted ? ', also with the new mount' : ''}`
    : 'they go with it';
  const keep =
    after && !isMounted
      ? `To keep such files from now on, add ${keepingLine(after, Path, '--mount-add')}. `
      : '';
  return {
    // The consent to a removal is not stored.
    Kind: after ? 'files-discarded' : 'files-removed',
    Harm: Written ? 'data' : 'unknown',
    Name,
    Detail: Path,
    Text: `service ${Name} ${files}: ${fate}`,
    Remedy: `${keep}${copyText(first, discards.length)}`,
    Tasks,
  };
}

function imageFindings(
  { before }: ServiceChange,
  after: ServiceSpecJson,
  found: AnonymousVolumesJson,
): Finding[] {
  const { Name } = after;
  const service = Name ? `service ${Name}` : 'the service';
  const bypassed = found.Bypasses.map(
    ({ Path, Data, Target }): Finding => ({
      ...{ Kind: 'volume-bypassed', Harm: 'data', Name, Detail: Path },
      Text: `${service} mounts ${Data} at ${Target}, but its image declares VOLUME ${Path}: the files there go to an anonymous volume, and each update starts without them`,
      Remedy: `Mount it at ${Path} instead. ${cacheLine(Path)}`,
    }),
  );
  const unchecked = found.Unchecked.map(
    (target): Finding => ({
      ...{ Kind: 'volume-bypassed', Harm: 'unknown', Name, Detail: target },
      Text: `the image of ${service} cannot be read, so it may declare a VOLUME that bypasses the mount at ${target}`,
      Remedy: 'Try again when its registry answers, or pull the image on this manager',
    }),
  );
  const advice = found.NewPaths.map(
    (path): Finding => ({
      ...{ Kind: 'volume-anonymous', Harm: 'none', Name, Detail: path },
      Text: `${service} has an anonymous volume at ${path}, so a replica starts without the files that it has written there after an update, or on another node`,
      Remedy: `To keep them, add ${keepingLine(after, path, before ? '--mount-add' : '--mount')}`,
    }),
  );
  return [...bypassed, ...unchecked, ...advice];
}

/** Undefined if the daemon is Docker's, or it or a proxy refuses. */
function check(client: Api, change: ServiceChange): Promise<AnonymousVolumesJson | undefined> {
  const { before, after: body, headers = {} } = change;
  const query = { service: before?.ID, remove: body === undefined };
  const post = () => client.post<AnonymousVolumesJson>(`${route}/check`, { query, body, headers });
  return unlessRefused(writeOnce(post), 400, 403, 404, 501);
}

/** Changes with the same key get the same answer. Undefined if the change cannot have a finding. */
function keyOf({ before, after, headers }: ServiceChange): string | undefined {
  if (after === undefined) return before?.ID;
  if (isJob({ Spec: after })) return undefined;
  const labels = [settings.volumesShared, settings.volumesDisposable].map(
    ({ name }) => after.Labels?.[name],
  );
  const { Image, Mounts, Labels } = after.TaskTemplate.ContainerSpec;
  if (before === undefined) return JSON.stringify([Image, Mounts, Labels, labels, headers]);
  // Any change resumes a paused update.
  const isSettled = !before.UpdateStatus?.State?.endsWith('paused');
  const keepsTasks = isSameService({ ...before.Spec, Labels: {} }, { ...after, Labels: {} });
  return isSettled && keepsTasks ? undefined : before.ID;
}

function findingsOf(change: ServiceChange, found: AnonymousVolumesJson): Finding[] {
  const { before, after } = change;
  const byPath = [...Map.groupBy(found.Discards, ({ Path }) => Path).values()];
  return [
    ...byPath.flatMap(([first, ...others]) =>
      first && before ? discardFinding(change, before.Spec.Name, [first, ...others], found) : [],
    ),
    ...(after ? imageFindings(change, after, found) : []),
  ];
}

export async function anonymousVolumes(
  client: Api,
  changes: readonly ServiceChange[],
): Promise<Finding[]> {
  const turns = new Limiter(checksMax);
  const answers = new Map<string, ReturnType<typeof check>>();
  const all = changes.map(async (change) => {
    const key = keyOf(change);
    if (key === undefined) return [];
    const answer = answers.get(key) ?? turns.run(() => check(client, change));
    answers.set(key, answer);
    const found = await answer;
    return found ? findingsOf(change, found) : turns.run(() => uncheckedFindings(client, change));
  });
  return (await Promise.all(all)).flat();
}

/** Call once the changes to which the user has agreed are made. Later updates then do not ask. */
export async function storeConsent(client: Api, findings: readonly Finding[]): Promise<void> {
  const agreed = findings.filter(({ Kind, Harm }) => Kind === 'files-discarded' && Harm !== 'none');
  for (const [service, ofService] of Map.groupBy(agreed, ({ Name }) => Name)) {
    const body = { Paths: ofService.map(({ Detail }) => Detail), Tasks: ofService[0]?.Tasks };
    // If a proxy does not pass this on, the next change asks again.
    await unlessRefused(
      writeOnce(() => client.post(`${route}/accept`, { query: { service }, body })),
      404,
      501,
    );
  }
}
