/** What users and commands cannot do during a takeover, or without one. */
import { refusal } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { isTakingOver, takeoverOf } from '#model/takeover/records';
import type { Annotations, Service, Takeover, TakeoverPart } from '#proto/gen/swarm';

export interface Named {
  readonly id: string;
  readonly spec?: { readonly annotations: Annotations | undefined } | undefined;
}

export function nameOf({ id, spec }: Named): string {
  return spec?.annotations?.name || id;
}

/** Number of services that an error message lists. */
const servicesNamedMax = 10;

export function namesOf(services: readonly Service[]): string {
  const names = services.map(nameOf).sort().slice(0, servicesNamedMax).join(', ');
  return services.length > servicesNamedMax ? `${names}, …` : names;
}

const moveFirst = 'move its group to Shoal first ("shoal takeover status" lists the groups)';

export function refuseInDocker(
  service: Service | undefined,
  action: 'change' | 'remove' | 'use',
): void {
  if (service?.runsInDocker !== true) return;
  throw refusal(
    `service ${nameOf(service)} still runs in Docker: ${action} it there, or ${moveFirst}`,
  );
}

/** `users` are the services that refer to an object which a user wants to remove. */
export function refuseUsedInDocker(kind: string, object: Named, users: readonly Service[]): void {
  const user = users.find(({ runsInDocker }) => runsInDocker);
  if (user === undefined) return;
  throw refusal(
    `${kind} ${nameOf(object)} is in use by service ${nameOf(user)}, which still runs in Docker: ` +
      `remove the ${kind} there, or ${moveFirst}`,
  );
}

/** Docker must be able to take its nodes and services back, and it knows only the present root. */
export function refuseRootRotation(view: ReadTx): void {
  if (!isTakingOver(view)) return;
  throw refusal(
    'the root certificate cannot be rotated while Docker shares it: ' +
      'run "shoal takeover finish" first',
  );
}

export function requireTakeover(view: ReadTx): Takeover {
  const takeover = takeoverOf(view);
  if (takeover !== undefined) return takeover;
  throw refusal('this swarm is not taking over a Docker Swarm: run "shoal takeover start" first');
}

/** Throws unless Docker can still run services. */
export function requireMoving(view: ReadTx): void {
  const { phase } = requireTakeover(view);
  if (phase === 'finished') throw refusal('the takeover has finished: Docker is no longer used');
  if (phase === 'moving') return;
  throw refusal('the takeover is being finished: run "shoal takeover finish" again');
}

export function requireSameSwarm(view: ReadTx, { clusterId }: TakeoverPart): void {
  if (view.cluster.get(clusterId) !== undefined) return;
  throw refusal(
    `Docker's swarm ${clusterId} is not the one that Shoal takes over: ` +
      'check --docker-host and --docker-root',
  );
}
