/** Tells which containers of a group may still run on this node, in Docker and in Shoal. Pure. */
import { ShoalError } from '#lib/errors';
import { type BothLists, copiesOf } from './containers/copies.ts';
import { type ContainerSummary, isTask, nameOf } from './containers/docker-json.ts';
import type { Members, Running } from './steps.ts';

export const serviceIdLabel = 'com.docker.swarm.service.id';
/**
 * An agent starts a task's container right after its creation. It also keeps, for ever, those of
 * tasks that failed to start or were stopped before.
 */
export const startMsMax = 10_000;

/** Whether the container has a process, or may get one by itself. An unknown state counts. */
export function mayRun(container: ContainerSummary, nowMs: number): boolean {
  const { State, Created = Number.POSITIVE_INFINITY } = container;
  if (State === 'created') return isTask(container) && nowMs - Created * 1_000 < startMsMax;
  return State !== 'exited' && State !== 'dead';
}

export function runningOf(members: Members, lists: BothLists, nowMs: number): Running {
  const services = new Set(members.serviceIds);
  const namesOf = (all: readonly ContainerSummary[], ids: readonly string[]): string[] =>
    all
      .filter((each) => mayRun(each, nowMs))
      .filter(
        (each) =>
          ids.includes(each.Id) ||
          (isTask(each) && services.has(each.Labels?.[serviceIdLabel] ?? '')),
      )
      .map(nameOf);
  const copies = copiesOf(lists, members.containerIds).map(({ Id }) => Id);
  return {
    docker: namesOf(lists.docker, members.containerIds),
    shoal: namesOf(lists.shoal, copies),
  };
}

/** An error names this many containers. */
const containersNamedMax = 10;

/**
 * Throws if stopping the Engine would stop a container. All had moved when `finish` began, but a
 * repeated command may come much later.
 */
export function requireIdleEngine(docker: readonly ContainerSummary[], nowMs: number): void {
  const names = docker.filter((each) => mayRun(each, nowMs)).map(nameOf);
  if (names.length === 0) return;
  const more = names.length > containersNamedMax ? ', …' : '';
  throw new ShoalError(
    'failed_precondition',
    `Docker has started containers since the takeover began to finish (${names.slice(0, containersNamedMax).join(', ')}${more}): ` +
      'stop them or remove their services in Docker, and create them in Shoal',
  );
}
