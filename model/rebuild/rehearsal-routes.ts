/**
 * The requests that a node of a rehearsal answers. It refuses every route but GET and HEAD that is not
 * listed as inward, also one that is added later. `calls.ts` then judges what reaches the leader.
 */

/** Each of `rests` is a verb, or a verb and the rest of the pattern. */
function below(prefix: string, ...rests: readonly string[]): string[] {
  return rests.map((rest) => rest.replace(/^(\w+) ?/, `$1 ${prefix}`));
}

function posts(prefix: string, ...names: readonly string[]): string[] {
  return names.map((name) => `POST ${prefix}/${name}`);
}

function each(what: string, routes: readonly string[]): [string, string][] {
  return routes.map((route) => [route, what]);
}

const v1 = '/shoal/v1';
const objects = (prefix: string): string[] =>
  below(prefix, 'POST /create', 'POST /{id}/update', 'DELETE /{id}');

/** These change only the node or its swarm, although some read a registry or a target. */
export const inwardRoutes: ReadonlySet<string> = new Set([
  ...posts('/swarm', 'init', 'join', 'leave', 'update', 'unlock'),
  ...posts(`${v1}/cluster`, 'backup', 'restore', 'rebuild'),
  ...posts(`${v1}/users`, 'create', 'trust', 'rotate-ca', '{name}/update', '{name}/renew'),
  `DELETE ${v1}/users/{name}`,
  ...below('/nodes/{id}', 'POST /update', 'DELETE'),
  ...posts(`${v1}/nodes/{id}`, 'drain', 'drain/keep-volumes'),
  ...['/services', '/secrets', '/configs'].flatMap(objects),
  ...posts(`${v1}/services/{id}`, 'login', 'rebalance', 'promote', 'abort', 'rollback', 'plan'),
  ...posts(`${v1}/services/{id}`, 'exec', 'run', 'debug', 'connect', 'switchover'),
  ...below(
    `${v1}/services/{id}`,
    'DELETE /rebalance',
    'DELETE /run',
    'DELETE /logs',
    'PUT /archive',
  ),
  ...posts(`${v1}/stacks/{name}`, 'deployments', 'deployments/{number}', 'cancel'),
  ...posts(`${v1}/stacks/{name}`, 'records', 'records/{record}', 'records/{record}/log'),
  ...below(`${v1}/stacks/{name}`, 'POST /rollback', 'POST /rollback/plan', 'DELETE /follow'),
  `DELETE ${v1}/stacks/{name}/copy`,
  ...below(`${v1}/dry-runs`, 'POST', 'DELETE /{run}', `POST /{run}${v1}/services/{id}/rollback`),
  ...['services', 'secrets', 'configs'].flatMap((kind) => objects(`${v1}/dry-runs/{run}/${kind}`)),
  ...below(`${v1}/dry-runs/{run}/networks`, 'POST /create', 'DELETE /{id}'),
  ...posts(v1, 'routes/move', 'routes/ca/renew', 'alerts/mute', 'alerts/unmute'),
  ...posts(v1, 'signatures/check', 'mounts/inspect', 'volume-operations/{id}/cancel'),
  ...posts(v1, 'anonymous-volumes/check', 'anonymous-volumes/accept', 'volume-prune', 'registry'),
  ...posts(`${v1}/volumes/{name}`, 'use', 'abandon', 'restore', 'recover', 'move'),
  ...below(`${v1}/volumes/{name}`, 'DELETE', 'PUT /archive'),
  ...below(`${v1}/backup-targets/{name}`, 'POST /update', 'DELETE'),
  ...below('/volumes', 'POST /prune', 'DELETE /{name}'),
  ...below('/networks', 'POST /create', 'POST /prune', 'POST /{id}/disconnect', 'DELETE /{id}'),
  ...posts('/images', 'create', 'load', 'prune', '{name*}/tag'),
  ...['DELETE /images/{name*}', 'POST /auth', 'POST /commit', 'POST /build/prune'],
  ...posts('/containers/{id}', 'wait', 'kill', 'stop', 'exec', 'attach', 'resize'),
  ...posts('/containers/{id}', 'pause', 'unpause', 'rename', 'update'),
  ...below('/containers', 'POST /prune', 'PUT /{id}/archive', 'DELETE /{id*}'),
  ...posts('/exec/{id}', 'start', 'resize'),
  ...below('/plugins/{name*}', 'POST /disable', 'DELETE'),
]);

/** Each text completes "cannot". */
export const outwardRoutes: ReadonlyMap<string, string> = new Map([
  ...each('run a container outside a service', [
    ...posts('/containers', 'create', '{id}/start', '{id}/restart'),
    'POST /networks/{id}/connect',
  ]),
  // Its steps run with the node's network.
  ...each('build an image', [
    ...['POST /build', 'POST /grpc', 'POST /session'],
    ...posts(v1, 'build', 'build/contexts/{ticket}', 'build/agents/{ticket}'),
  ]),
  ...each('push to a registry', ['POST /images/{name*}/push', 'POST /plugins/{name*}/push']),
  ...each('set up a plugin', [
    ...posts('/plugins', 'pull', 'create', '{name*}/enable', '{name*}/upgrade', '{name*}/set'),
    `POST ${v1}/plugins/adopt`,
  ]),
  // Its options may name a share.
  ...each('create a volume outside a service', ['POST /volumes/create', 'PUT /volumes/{name}']),
  ...each('make a backup', posts(v1, 'backups/run')),
  ...each('create a backup target', posts(v1, 'backup-targets/create')),
  ...each(
    'check or repair a backup target',
    posts(`${v1}/backup-targets/{name}`, 'check', 'repair'),
  ),
  ...each('copy a stack', posts(`${v1}/stacks/{name}`, 'copy', 'copy/steps')),
  ...each('send an alert', posts(v1, 'alerts/test')),
  ...each('follow a repository', posts(`${v1}/stacks/{name}`, 'follow', 'sync')),
  ...each('take a Docker Swarm over', [
    ...posts(`${v1}/takeover`, 'start', 'join', 'port', 'sync', 'compare', 'steps/{step}'),
    ...posts(`${v1}/takeover`, 'settings', 'containers', 'networks'),
    ...below(`${v1}/takeover`, 'PUT', 'PUT /group', 'DELETE /group'),
  ]),
]);

/** What a rehearsal cannot do for this route; undefined if it serves the route. */
export function outwardActOf(verb: string, pattern: string): string | undefined {
  const route = `${verb} ${pattern}`;
  if (verb === 'GET' || verb === 'HEAD' || inwardRoutes.has(route)) return undefined;
  return outwardRoutes.get(route) ?? `answer ${route}`;
}
