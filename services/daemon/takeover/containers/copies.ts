/** Finds the containers in Shoal that stand for containers of Docker. */
import { type ContainerSummary, composeLabels, isUp, nameOf } from './docker-json.ts';
import { type Api, listContainers } from './source.ts';

export interface Copy {
  readonly Id: string;
  readonly name: string;
  readonly isRunning: boolean;
  /** Docker's id. It is another one only if Compose has recreated the container in Shoal. */
  readonly originalId: string;
}

/** All containers of both daemons. */
export interface BothLists {
  readonly docker: readonly ContainerSummary[];
  readonly shoal: readonly ContainerSummary[];
}

export interface Daemons {
  readonly engine: Api;
  readonly shoal: Api;
}

function isSameService({ Labels: a }: ContainerSummary, { Labels: b }: ContainerSummary): boolean {
  const { project, service, oneOff } = composeLabels;
  const isSame = [project, service].every((key) => a?.[key] !== undefined && a[key] === b?.[key]);
  return isSame && a?.[oneOff] !== 'True' && b?.[oneOff] !== 'True';
}

/** A moved container keeps its id. One that Compose has made since has the labels of its service. */
function originalIdOf(copy: ContainerSummary, docker: BothLists['docker']): string {
  if (docker.some(({ Id }) => Id === copy.Id)) return copy.Id;
  const { number } = composeLabels;
  const replicas = docker.filter((each) => isSameService(each, copy));
  const same = replicas.find(({ Labels }) => Labels?.[number] === copy.Labels?.[number]);
  return (same ?? replicas.at(-1) ?? copy).Id;
}

/** Pure. */
export function copiesOf({ docker, shoal }: BothLists, ids: readonly string[]): Copy[] {
  return shoal.flatMap((each) => {
    const originalId = originalIdOf(each, docker);
    if (!ids.includes(originalId)) return [];
    return { Id: each.Id, name: nameOf(each), isRunning: isUp(each), originalId };
  });
}

export async function listBoth(daemons: Daemons): Promise<BothLists> {
  const [docker, shoal] = await Promise.all([
    listContainers(daemons.engine),
    listContainers(daemons.shoal),
  ]);
  return { docker, shoal };
}
