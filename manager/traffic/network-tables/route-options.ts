/** The options of a service's routes, as the gateway table has them. */
import type { ReadTx } from '#manager/state/store/types';
import { isFallback } from '#model/edge/fallback';
import { guardedKey, isGuarded, optionsOf } from '#model/edge/options';
import { passwordDigest, passwordSalt } from '#model/edge/password-digest';
import { usersIn, usersKeyOf } from '#model/edge/users';
import type { RouteOptions } from '#proto/gen/shoal';
import type { Service, Task } from '#proto/gen/swarm';

export function tableOptionsOf(view: ReadTx, { id, spec }: Service): RouteOptions | undefined {
  const { options, usersSecret } = optionsOf(spec) ?? {};
  if (options === undefined || usersSecret === undefined) return options;
  const [users, key] = [usersIn(view, usersSecret), usersKeyOf(view)];
  if (typeof users === 'string' || key === '') return { ...options, isClosed: true };
  const salt = passwordSalt(key, id);
  return {
    ...options,
    users: users.map(({ name, password }) => ({
      name,
      digest: passwordDigest(name, password, salt),
    })),
  };
}

export function tablePortsOf(
  { routePorts }: Task,
  service: Service | undefined,
): Task['routePorts'] {
  const { options, usersSecret } = optionsOf(service?.spec) ?? {};
  if (usersSecret === undefined && !isGuarded(options)) return routePorts;
  return Object.fromEntries(
    Object.entries(routePorts).map(([key, port]) => [
      isFallback({ host: key }) ? key : guardedKey(key),
      port,
    ]),
  );
}
