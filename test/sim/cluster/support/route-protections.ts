/** The protections of routes: what users ask for, and what the proxies must have. */
import type { Random } from '#lib/random';
import type { EdgeRoute } from '#machine/edge/types';
import { passwordDigest, passwordSalt } from '#model/edge/password-digest';
import { Annotations, CreateSecretRequest, SecretSpec, type Service } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';

const secretName = 'site-users';
const user = 'ann';
const protections: Readonly<Record<string, string>> = {
  'shoal.route.allow': '192.0.2.0/24',
  'shoal.route.limit': '9/s',
  'shoal.route.users': secretName,
};

/** Most specs have each protection, so that some services always keep one. */
export function drawProtections(random: Random): Record<string, string> {
  return Object.fromEntries(Object.entries(protections).filter(() => random.integer(3) > 0));
}

/** Creates the secret, or replaces its password. */
export async function storeUsers(cluster: SimCluster, random: Random): Promise<void> {
  const annotations = Annotations.create({ name: secretName });
  const data = Buffer.from(`${user}:password-${random.integer(1_000)}`);
  const spec = SecretSpec.create({ annotations, data });
  await cluster.control(random, `store ${secretName}`, (control) =>
    control.createSecret(CreateSecretRequest.create({ spec, replace: true })),
  );
}

export function hasUsers(cluster: SimCluster): boolean {
  return cluster.view.secret.where('name', secretName).length > 0;
}

export async function removeUsers(cluster: SimCluster): Promise<void> {
  for (const { id: secretId, spec } of cluster.view.secret.all()) {
    if (!spec?.annotations?.name.startsWith(secretName)) continue;
    await cluster.control(cluster.world.random, `remove ${spec.annotations.name}`, (control) =>
      control.removeSecret({ secretId }),
    );
  }
}

function askedFor({ spec }: Service): string[] {
  return Object.keys(protections).filter((name) => spec?.annotations?.labels[name] !== undefined);
}

function appliedTo({ options }: EdgeRoute): string[] {
  const sizes = [options?.allow.length, options?.limit, options?.users.length];
  return Object.keys(protections).filter((_, at) => sizes[at]);
}

/** A node may lag behind, so only a protection that a service has always had is certain. */
export function watchProtections(cluster: SimCluster): void {
  const always = new Map<string, readonly string[]>();
  cluster.on('commit', ({ changes }) => {
    for (const { table, object } of changes) {
      if (table !== 'service') continue;
      const asked = askedFor(object);
      always.set(object.id, always.get(object.id)?.filter((one) => asked.includes(one)) ?? asked);
    }
  });
  cluster.on('proxy', (host, { routes }) => {
    for (const route of routes) {
      const certain = always.get(route.owner) ?? [];
      if (certain.length === 0 || route.backends.length === 0 || route.options?.isClosed) continue;
      cluster.count('protected routes with backends');
      const missing = certain.find((name) => !appliedTo(route).includes(name));
      if (missing === undefined) continue;
      const facts = `${host.name} serves ${route.host} without ${missing}`;
      cluster.fail('no proxy serves a route without its protections', facts);
    }
  });
}

/** Why the route does not have exactly the current protections and password; undefined if it does. */
export function staleProtections(
  cluster: SimCluster,
  route: EdgeRoute,
  usersKey: string,
): string | undefined {
  const service = cluster.view.service.get(route.owner);
  const [asked, applied] = [service ? askedFor(service) : [], appliedTo(route)];
  if (route.options?.isClosed) return `${route.host} is closed`;
  if (asked.join() !== applied.join()) return `${route.host} has [${applied}], not [${asked}]`;
  const [secret] = cluster.view.secret.where('name', secretName);
  const password = Buffer.from(secret?.spec?.data ?? [])
    .toString()
    .slice(user.length + 1);
  const digest = passwordDigest(user, password, passwordSalt(usersKey, route.owner));
  const isStale = route.options?.users.some((one) => one.digest !== digest);
  return isStale ? `${route.host} has a former password` : undefined;
}
