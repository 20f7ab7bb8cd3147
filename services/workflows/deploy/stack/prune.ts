/** `stack deploy --prune`: removes objects of the stack that the files no longer contain. */

import { messageOf } from '#lib/errors';
import { carriedPathLabel } from '#model/files/carried';
import { hasVariables } from '#model/secrets/decrypted';
import { settings } from '#model/settings/table';
import type { DataJson, ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { path } from '#services/shared/client/api';
import type { StackSpecs } from '#services/shared/compose/specs/stack-specs';
import type { DeployContext } from '../context.ts';
import { dataReferences, routeSecretNames } from '../service/references.ts';
import { writeOnce } from '../wait/elections.ts';
import { announce } from './announce.ts';
import { attempt } from './attempt.ts';
import { inRemovalOrder, type StackObject, type StackObjects } from './objects.ts';

/**
 * Replaced versions of secrets and configs, and secrets with decrypted variables, are left to the
 * managers, who keep them for rollbacks.
 * An external object that a service uses is in the files, although it may have the stack's label.
 */
export function leftoversOf(
  found: StackObjects,
  specs: StackSpecs,
  keptSecrets: readonly string[] = [],
): StackObject[] {
  const isCurrent = ({ Spec }: DataJson): boolean =>
    Spec.Labels?.[settings.versionOf.name] === undefined;
  // A carried path that has shrunk needs its further pieces for a rollback.
  const paths = new Set(specs.secrets.flatMap(({ Labels }) => Labels?.[carriedPathLabel] ?? []));
  const secrets = found.secrets
    .filter((one) => isCurrent(one) && !keptSecrets.includes(one.Spec.Name))
    .filter(({ Spec }) => !hasVariables(Spec.Labels))
    .filter(({ Spec }) => !paths.has(Spec.Labels?.[carriedPathLabel] ?? ''));
  const configs = found.configs.filter(isCurrent);
  const used = new Set(specs.services.flatMap(objectsUsedBy));
  return inRemovalOrder({ ...found, secrets, configs }).filter(
    ({ kind, name }) =>
      !used.has(`${kind} ${name}`) && !specs[`${kind}s`].some(({ Name }) => Name === name),
  );
}

/** Each as `KIND NAME`. */
export function objectsUsedBy(spec: ServiceSpecJson): string[] {
  return [
    ...(spec.TaskTemplate.Networks ?? []).map(({ Target }) => `network ${Target}`),
    ...dataReferences(spec).map(({ kind, name }) => `${kind} ${name}`),
    ...secretsOfRoutes(spec),
  ];
}

/** Each as `secret NAME`. */
function secretsOfRoutes(spec: ServiceSpecJson): string[] {
  return routeSecretNames(spec).map((name) => `secret ${name}`);
}

async function remove(context: DeployContext, target: string): Promise<void> {
  const client = context.client();
  await writeOnce<unknown>(
    () => client.delete(target),
    async () => ((await client.find(target)) === undefined ? 'removed' : undefined),
  );
}

export async function pruneServices(
  context: DeployContext,
  all: readonly StackObject[],
): Promise<void> {
  for (const { id, name } of all.filter(({ kind }) => kind === 'service')) {
    announce(context, { Action: 'remove', Kind: 'service', Name: name });
    await attempt(`remove service ${name}`, () => remove(context, path`/services/${id}`));
  }
}

/** Returns the ids of the networks, secrets and configs that services use, and `secretsOfRoutes`. */
function idsUsedBy(services: readonly ServiceJson[]): ReadonlySet<string> {
  return new Set(
    services.flatMap(({ Spec }) => [
      ...dataReferences(Spec).map(({ id }) => id),
      ...secretsOfRoutes(Spec),
      ...(Spec.TaskTemplate.Networks ?? []).map(({ Target }) => Target),
    ]),
  );
}

/**
 * Runs after the services were updated, because they may have used the objects until then. Those in
 * `kept` stay: an update that still runs may fail and be rolled back to them.
 */
async function pruneOthers(
  context: DeployContext,
  all: readonly StackObject[],
  kept: ReadonlySet<string>,
): Promise<void> {
  for (const { kind, id, name } of all.filter((item) => item.kind !== 'service')) {
    if (kept.has(id) || kept.has(`${kind} ${name}`)) {
      context.note(`${kind} ${name} stays until the next deployment, for a rollback\n`);
      continue;
    }
    announce(context, { Action: 'remove', Kind: kind, Name: name });
    try {
      await remove(context, path`/${`${kind}s`}/${id}`);
    } catch (error) {
      context.note(`${kind} ${name} stays: ${messageOf(error)}. Deploy again to remove it.\n`);
    }
  }
}

export interface Pruning {
  /** The services of the stack before the deployment. */
  readonly before: readonly ServiceJson[];
  readonly leftovers: readonly StackObject[];
}

/** Removes the leftovers other than services. With `mayReturn`, removed services keep theirs. */
export async function pruneObjects(
  context: DeployContext,
  { before, leftovers }: Pruning,
  { prune, detach, dryRun }: Partial<Record<'prune' | 'detach' | 'dryRun', boolean>>,
  mayReturn: boolean,
): Promise<void> {
  const users = before.filter(({ ID }) =>
    leftovers.some(({ id }) => id === ID) ? mayReturn : detach,
  );
  if (prune === true) await pruneOthers(context, leftovers, idsUsedBy(users));
  else if (dryRun === true && leftovers.length > 0) {
    const names = leftovers.map(({ kind, name }) => `${kind} ${name}`).join(', ');
    context.note(`No longer in the files, and removed with --prune: ${names}\n`);
  }
}
