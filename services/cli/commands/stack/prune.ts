/** `stack deploy --prune`: removes objects of the stack that the files no longer contain. */

import { settings } from '#proto/model/settings/table';
import type { DataJson, ServiceJson } from '#services/api-types/cluster';
import type { StackSpecs } from '#services/compose/specs/stack-specs';
import { path } from '../../client.ts';
import type { Context } from '../../context.ts';
import { compareNatural } from '../../output/natural.ts';
import { dataReferences } from '../secret/references.ts';
import { attempt } from './attempt.ts';
import type { StackObjects } from './objects.ts';

export interface Leftover {
  readonly kind: 'service' | 'network' | 'secret' | 'config';
  readonly id: string;
  readonly name: string;
}

/** Replaced versions of secrets and configs are left to the managers, who keep them for rollbacks. */
export function leftoversOf(found: StackObjects, specs: StackSpecs): Leftover[] {
  const without = (list: readonly Leftover[], own: readonly { readonly Name: string }[]) =>
    list
      .filter(({ name }) => !own.some(({ Name }) => Name === name))
      .sort((a, b) => compareNatural(a.name, b.name));
  const data = (kind: 'secret' | 'config', list: readonly DataJson[]): Leftover[] =>
    list
      .filter(({ Spec }) => Spec.Labels?.[settings.versionOf.name] === undefined)
      .map(({ ID, Spec }) => ({ kind, id: ID, name: Spec.Name }));
  const services = found.services.map(({ ID, Spec }) => ({ id: ID, name: Spec.Name }));
  const networks = found.networks.map(({ Id, Name }) => ({ id: Id, name: Name }));
  return [
    ...without(
      services.map((item) => ({ kind: 'service', ...item })),
      specs.services,
    ),
    ...without(data('secret', found.secrets), specs.secrets),
    ...without(data('config', found.configs), specs.configs),
    ...without(
      networks.map((item) => ({ kind: 'network', ...item })),
      specs.networks,
    ),
  ];
}

export async function pruneServices(context: Context, all: readonly Leftover[]): Promise<void> {
  for (const { id, name } of all.filter(({ kind }) => kind === 'service')) {
    context.print(`Removing service ${name}\n`);
    await attempt(`remove service ${name}`, () => context.client().delete(path`/services/${id}`));
  }
}

/** Returns the ids of the networks, secrets and configs that services use. */
export function idsUsedBy(services: readonly ServiceJson[]): ReadonlySet<string> {
  return new Set(
    services.flatMap(({ Spec }) => [
      ...dataReferences(Spec).map(({ id }) => id),
      ...(Spec.TaskTemplate.Networks ?? []).map(({ Target }) => Target),
    ]),
  );
}

/**
 * Runs after the services were updated, because they may have used the objects until then. Those in
 * `kept` stay: an update that still runs may fail and be rolled back to them.
 */
export async function pruneOthers(
  context: Context,
  all: readonly Leftover[],
  kept: ReadonlySet<string>,
): Promise<void> {
  for (const { kind, id, name } of all.filter((item) => item.kind !== 'service')) {
    if (kept.has(id)) {
      context.note(`${kind} ${name} stays until the next deployment, for a rollback\n`);
      continue;
    }
    context.print(`Removing ${kind} ${name}\n`);
    try {
      await context.client().delete(path`/${`${kind}s`}/${id}`);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      context.note(`${kind} ${name} stays: ${reason}. Deploy again to remove it.\n`);
    }
  }
}
