/** Does all the work of a move that is possible while the group still runs in Docker. */

import { isDeepStrictEqual } from 'node:util';
import { Limiter } from '#lib/limiter';
import type { UnsharedVolume } from '#services/daemon/takeover/steps';
import type { Group } from '../plan/types.ts';
import type { GroupRecord } from '../record.ts';
import { Calm } from './calm.ts';
import { compareSpecs, ofGroup, problemsIn } from './compare.ts';
import { moveHarms } from './move-harms.ts';
import { nodesOf, obstacleFindings, obstacleText, workInProgress } from './obstacles.ts';
import { brokenServices, recordOf } from './record-of.ts';
import type { Survey, Systems } from './systems.ts';
import { isCompleted, isFinished } from './tasks.ts';
import { hostnameIn, readMembers, readView, type View } from './view.ts';
import { forEach, Halt, refusal, retried } from './waiting.ts';

/** An older survey is repeated, because it may lack a container or a volume. */
const surveyAgeMaxMs = 10_000;
const roundsMax = 5;
/** Each node copies images on its own disk, but all report to this command. */
const nodesAtOnceMax = 16;

export interface Prepared {
  readonly record: GroupRecord;
  readonly survey: Survey;
}

export async function surveyNow(systems: Systems): Promise<Survey> {
  const { groups } = await retried(systems, () => systems.records.read());
  return systems.survey(groups.map(({ value }) => value.group));
}

/** Images go to every node that answers, because a job or a replica may run there later. */
async function prepareNodes(
  systems: Systems,
  group: Group,
  survey: Survey,
  docker: View,
): Promise<void> {
  const needed = nodesOf(group, survey, docker);
  const limiter = new Limiter(nodesAtOnceMax);
  const nodeIds = group.services.length === 0 ? needed : [...survey.inventories.keys()];
  const found = await forEach(nodeIds, async (nodeId) => {
    const node = hostnameIn(docker.nodes, nodeId);
    const progress = (text: string): void => systems.say(`${group.name}: ${node}: ${text}`);
    const running = (survey.inventories.get(nodeId)?.tasks ?? [])
      .filter(({ service }) => group.services.some(({ name }) => name === service))
      .map(({ imageId }) => imageId);
    const images = [...new Set([...group.images, ...running])];
    const prepare = (): Promise<readonly UnsharedVolume[]> =>
      systems.node(nodeId).prepare({ images }, progress);
    const unshared = await limiter.run(() => retried(systems, prepare));
    return unshared
      .filter(({ name }) => group.volumes.some((one) => one.name === name && one.nodeId === nodeId))
      .map(({ problem }) => `node ${node}: ${problem}`);
  });
  const problems = found.flat();
  if (problems.length > 0) throw refusal(`group ${group.name} cannot move`, problems);
}

/** Whether the survey shows the services as they are now, with all work that they have done. */
function isCurrent(survey: Survey, group: Group, { members }: View): boolean {
  const isSame = members.every(({ id, service }) => {
    return service.ID === id && survey.versions.get(id) === service.Version.Index;
  });
  const done = members.filter(isFinished).flatMap(({ tasks }) => tasks.filter(isCompleted));
  return (
    isSame &&
    members.length === group.services.length &&
    workInProgress(members) === undefined &&
    done.every(({ ID }) => survey.completedTaskIds.has(ID))
  );
}

/** Throws unless Shoal has the group's services, secrets, configs and networks as Docker has them. */
async function synchronize(systems: Systems, { record, survey }: Prepared): Promise<void> {
  const { group } = record;
  const refused = await retried(systems, () => survey.sync(record.homes));
  const [objects, services] = await retried(systems, () =>
    Promise.all([survey.compare(), readMembers(systems.shoal, group.services)]),
  );
  const own = refused.filter(({ subject }) =>
    group.services.some(({ name }) => subject === `service ${name}`),
  );
  const others = [...ofGroup(objects, record), ...compareSpecs(record, services)];
  const problems = problemsIn(own.length > 0 ? own : others);
  if (problems.length > 0) throw refusal(`group ${group.name} cannot move`, problems);
}

function groupIn(survey: Survey, name: string): Group {
  const group = survey.groups.find((one) => one.name === name);
  if (group !== undefined) return group;
  throw new Halt('failed', `Docker no longer has a group ${name}: see "shoal takeover plan"`);
}

/** `first` must have been read just now. Throws if the group cannot move; nothing has stopped then. */
export async function prepareMove(
  systems: Systems,
  name: string,
  first: Survey,
  timeoutMs: number,
): Promise<Prepared> {
  let prepared: unknown;
  const calm = new Calm(systems, timeoutMs);
  for (let round = 1; round <= roundsMax; round++) {
    const survey = round === 1 ? first : await surveyNow(systems);
    const surveyedMs = systems.monotonicMs();
    const group = groupIn(survey, name);
    const look = async (): Promise<View> => {
      const [docker, shoalNodes] = await retried(systems, () =>
        Promise.all([readView(systems.docker, group), systems.shoal.nodes()]),
      );
      const obstacles = obstacleFindings(group, survey, docker, shoalNodes).map(obstacleText);
      if (obstacles.length > 0) throw refusal(`group ${name} cannot move`, obstacles);
      return docker;
    };
    const before = await look();
    await systems.consent(moveHarms([group], survey));
    const needs = [group.images, group.volumes, [...survey.inventories.keys()]];
    if (!isDeepStrictEqual(needs, prepared)) await prepareNodes(systems, group, survey, before);
    prepared = needs;
    await calm.wait(group);
    const docker = await look();
    await calm.confirm(group, docker.members);
    if (round < roundsMax && systems.monotonicMs() - surveyedMs > surveyAgeMaxMs) continue;
    if (!isCurrent(survey, group, docker)) continue;
    const record = await retried(systems, () => recordOf(systems, group, survey, docker));
    await synchronize(systems, { record, survey });
    for (const note of brokenServices(record, docker.members)) systems.say(`${name}: ${note}`);
    return { record, survey };
  }
  const what = `group ${name} keeps changing in Docker`;
  throw new Halt('failed', `${what}: pause its deployments, and try again`);
}
