/** Looks for the external objects of a stack before anything is changed. */
import type { DataJson } from '#services/shared/api-types/cluster';
import type { Api } from '#services/shared/client/api';
import { nodeNetworks } from '#services/shared/compose/specs/references';
import type { StackSpecs } from '#services/shared/compose/specs/stack-specs';
import type { ReferenceKind } from '#services/shared/parse/reference';
import type { DeployContext } from '../context.ts';
import { dataReferences } from '../service/references.ts';
import { findNetworks } from './networks.ts';
import type { Refuse } from './refusals.ts';

/** An operator of some stacks does not see the other objects. */
const orShare = ', or ask an admin to share it with you';

/** Returns an error for each secret or config that services use and the files do not define. */
async function missingData(
  client: Api,
  refuse: Refuse,
  kind: ReferenceKind,
  { services, secrets, configs }: StackSpecs,
): Promise<Error[]> {
  const own = new Set((kind === 'secret' ? secrets : configs).map(({ Name }) => Name));
  const used = services.flatMap(dataReferences).filter((reference) => reference.kind === kind);
  const names = [...new Set(used.map(({ name }) => name))].filter((name) => !own.has(name));
  if (names.length === 0) return [];
  const stored = await client.listBriefly<DataJson>(`/${kind}s`, []);
  const known = new Set(stored.map(({ Spec }) => Spec.Name));
  const missing = names.filter((name) => !known.has(name));
  return missing.map((name) => {
    const advice = `create it with "shoal ${kind} create ${name} FILE"${orShare}`;
    const reason = `${kind} not found: ${name} is declared as external: ${advice}`;
    return refuse({ kind, spec: { Name: name } }, reason);
  });
}

/** Throws all that is missing at once. */
export async function requireExternals(
  context: DeployContext,
  refuse: Refuse,
  specs: StackSpecs,
): Promise<void> {
  const networks = await findNetworks(context);
  const isMissing = (name: string): boolean => !nodeNetworks.includes(name) && !networks.has(name);
  const missing = specs.externalNetworks.filter(isMissing).map((name) => {
    const advice = `Create it with "shoal network create ${name}"${orShare}`;
    const reason = `network "${name}" is declared as external, but could not be found. ${advice}`;
    return refuse({ kind: 'network', spec: { Name: name } }, reason);
  });
  const client = context.client();
  missing.push(...(await missingData(client, refuse, 'secret', specs)));
  missing.push(...(await missingData(client, refuse, 'config', specs)));
  if (missing.length > 0) throw new AggregateError(missing, 'external objects are missing');
}
