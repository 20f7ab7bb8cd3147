/** Finds why a route answers 503 whatever its own tasks do. Pure. */
import type { ReadTx } from '#manager/state/store/types';
import { isFallback } from '#model/edge/fallback';
import { loginRouteOf } from '#model/edge/login-route';
import { optionsOf } from '#model/edge/options';
import { portFor, type ServiceRoute } from '#model/edge/routes';
import { usersIn } from '#model/edge/users';
import { secretNamed } from '#model/secrets/named';
import type { Service } from '#proto/gen/swarm';
import { isReady } from './readiness.ts';

export interface Closure {
  readonly cause: string;
  /** What to do, and the words of a command. */
  readonly help: readonly [string, ...string[]];
  /** Set if the cause is that this service has no ready task. */
  readonly login?: Service;
}

function ofUsers(view: ReadTx, name: string): Closure | undefined {
  const users = usersIn(view, name);
  if (typeof users !== 'string') return undefined;
  const verb = secretNamed(view, name) === undefined ? 'create' : 'update';
  return { cause: `closed: ${users}`, help: ['Store the users', 'secret', verb, name, 'FILE'] };
}

/** The login service may be of a stack that the user must not see, so it stays unnamed. */
function ofLogin(view: ReadTx, { spec }: Service): Closure | undefined {
  const { address, route, obstacle } = loginRouteOf(view, spec) ?? {};
  if (address === undefined) return undefined;
  const start = `closed: its login service ${address}`;
  if (route === undefined || obstacle !== '') {
    const help = ['Give the login service a route of its own, without users or auth'] as const;
    return { cause: `${start} ${obstacle}`, help };
  }
  const isUp = view.task
    .where('service', route.service.id)
    .some((task) => isReady(view, task) && portFor(task, route.key) !== undefined);
  const help = ['See all routes', 'route', 'ls'] as const;
  return isUp ? undefined : { cause: `${start} has no ready task`, help, login: route.service };
}

export function closureOf(
  view: ReadTx,
  service: Service,
  route: ServiceRoute,
): Closure | undefined {
  if (isFallback(route)) return undefined;
  const found = optionsOf(service.spec);
  if (found === undefined) return undefined;
  const { usersSecret, problem } = found;
  if (problem !== undefined) {
    const name = service.spec?.annotations?.name ?? '';
    const help = ['Correct or remove the label', 'service', 'inspect', '--pretty', name] as const;
    return { cause: `closed: ${problem}`, help };
  }
  const ofSecret = usersSecret === undefined ? undefined : ofUsers(view, usersSecret);
  return ofSecret ?? ofLogin(view, service);
}
