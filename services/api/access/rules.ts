/**
 * Who may use which route. A route without a rule is for admins, and fails the test of this table.
 * Which objects a viewer or operator reaches through a route is decided in `confine/`.
 */
import type { Role } from '#proto/model/access/roles';
import type { Route } from '../http/router.ts';
import { coveredRoutes, dryRunPath, dryRunsPath } from '../routes/dry-run/paths.ts';

export interface Rule {
  /** The least role. */
  readonly role: Role;
  /** Query parameters that only admins may set. */
  readonly adminParameters?: readonly string[];
  /** The route works inside the tasks of this service, this container, or this exec. */
  readonly enters?: 'service' | 'container' | 'exec';
  /** The request may take the caller's own access away, and still gets its answer. */
  readonly changesAccess?: true;
  /** Links on other sites may lead here. */
  readonly isPage?: true;
}

const each = (start: string, ends: string): string[] => ends.split(' ').map((end) => start + end);
const ofService = '/shoal/v1/services/{id}/';
const archive = (path: string): string[] =>
  ['HEAD', 'GET', 'PUT'].map((verb) => `${verb} ${path}archive`);

const groups: readonly (readonly [Rule, readonly string[]])[] = [
  [
    { role: 'viewer' },
    [
      ...each('GET /', '_ping info version swarm plugins plugins/{name*}/json'),
      ...each('GET /', 'nodes nodes/{id} networks networks/{id} volumes volumes/{name}'),
      ...each(
        'GET /',
        'services services/{id} services/{id}/logs tasks tasks/{id} tasks/{id}/logs',
      ),
      ...each('GET /', 'secrets secrets/{id} configs configs/{id} images/json images/{name*}/json'),
      ...each('GET /containers/', 'json {id}/json {id}/logs {id}/stats'),
      ...each('GET /shoal/v1/', 'whoami policy overview volumes networks/verify'),
      ...each(
        `GET ${ofService}`,
        'task stats stats/history history history/{revision} explain rebalance',
      ),
    ],
  ],
  [{ role: 'viewer', isPage: true }, each('GET /', 'dashboard dashboard/ dashboard/{file}')],
  [{ role: 'viewer', adminParameters: ['audit', 'nodes'] }, ['GET /events']],
  // The options go to ps(1) on the node.
  [
    { role: 'viewer', adminParameters: ['ps_args'] },
    ['GET /containers/{id}/top', `GET ${ofService}top`],
  ],
  [
    { role: 'operator' },
    [
      ...each('POST /', 'services/create networks/create secrets/create configs/create auth'),
      ...each('POST /', 'services/{id}/update secrets/{id}/update configs/{id}/update'),
      ...each('DELETE /', 'services/{id} networks/{id} secrets/{id} configs/{id}'),
      ...each(`POST ${ofService}`, 'rollback rebalance'),
      `DELETE ${ofService}rebalance`,
      'GET /distribution/{name*}/json',
      ...[`POST ${dryRunsPath}`, `DELETE ${dryRunPath}`],
      ...coveredRoutes.map(({ verb, pattern }) => `${verb} ${dryRunPath}${pattern}`),
    ],
  ],
  [{ role: 'operator', enters: 'service' }, [`POST ${ofService}exec`, ...archive(ofService)]],
  [
    { role: 'operator', enters: 'container' },
    [
      ...each('POST /containers/{id}/', 'exec attach resize wait kill stop'),
      ...each('GET /containers/{id}/', 'attach/ws changes export'),
      ...archive('/containers/{id}/'),
    ],
  ],
  [
    { role: 'operator', enters: 'exec' },
    [
      ...each('POST /exec/{id}/', 'start resize'),
      'GET /exec/{id}/json',
      'GET /shoal/v1/exec/{id}/ws',
    ],
  ],
  [
    { role: 'admin', changesAccess: true },
    [
      ...each('POST /shoal/v1/users/', '{name}/update {name}/renew rotate-ca'),
      ...['DELETE /shoal/v1/users/{name}', 'POST /swarm/leave', 'POST /swarm/init'],
    ],
  ],
  [
    { role: 'admin' },
    [
      ...each('GET /shoal/v1/', 'archive/events users users/{name} volumes/{name}/archive'),
      ...each('POST /shoal/v1/', 'users/create cluster/backup cluster/restore registry'),
      ...each('POST /', 'swarm/join swarm/update swarm/unlock nodes/{id}/update'),
      ...each('GET /', 'swarm/unlockkey system/df plugins/privileges'),
      ...each('GET /images/', 'search get {name*}/get {name*}/history'),
      ...each('POST /images/', 'prune load create {name*}/push {name*}/tag'),
      ...each('POST /', 'build build/prune session grpc commit volumes/create volumes/prune'),
      ...each('POST /shoal/v1/', 'build build/contexts/{ticket} build/agents/{ticket}'),
      ...each('POST /containers/', 'create prune'),
      ...each('POST /containers/{id}/', 'start restart pause unpause rename update'),
      ...each('POST /networks/', 'prune {id}/connect {id}/disconnect'),
      ...each('POST /plugins/', 'pull create'),
      ...each('POST /plugins/{name*}/', 'enable disable upgrade push set'),
      ...each('PUT /', 'volumes/{name} shoal/v1/volumes/{name}/archive'),
      ...each(
        'DELETE /',
        'nodes/{id} images/{name*} containers/{id*} volumes/{name} plugins/{name*}',
      ),
    ],
  ],
];

/** By the verb and the pattern of the route. */
export const rules: ReadonlyMap<string, Rule> = new Map(
  groups.flatMap(([rule, routes]) => routes.map((route) => [route, rule] as const)),
);

export function ruleOf({ verb, pattern }: Route): Rule {
  return rules.get(`${verb} ${pattern}`) ?? { role: 'admin' };
}
