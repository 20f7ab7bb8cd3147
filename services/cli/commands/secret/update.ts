/**
 * `shoal secret update` and `shoal config update`: replace the data under a name, then update the
 * services that refer to this name and still have the old data.
 */

import { versionNumber } from '#proto/model/revision/data-version';
import { settings } from '#proto/model/settings/table';
import type { DataJson, ServiceJson } from '#services/api-types/cluster';
import type { ServiceSpecJson } from '#services/api-types/specs';
import type { ReferenceKind } from '../../../parse/reference.ts';
import { type Client, hasStatus, path } from '../../client.ts';
import type { Context } from '../../context.ts';
import { isJob } from '../../output/convergence.ts';
import { type WaitFlags, waitFor } from '../../wait/wait.ts';
import { sendService, targetOf } from '../service/change.ts';
import { readData } from './read-data.ts';
import { type DataReference, dataReferences, withDataIds } from './references.ts';

/**
 * Returns the spec under this name. If an update of large data was interrupted, only replaced
 * versions are left, and the newest one has the labels and the template driver.
 */
async function findSpec(
  client: Client,
  kind: ReferenceKind,
  name: string,
): Promise<DataJson['Spec']> {
  try {
    return (await client.get<DataJson>(path`/${`${kind}s`}/${name}`)).Spec;
  } catch (error) {
    if (!hasStatus(error, 404)) throw error;
    const filter = `label=${settings.versionOf.name}=${name}`;
    const versions = await client.list<DataJson>(`/${kind}s`, [filter]);
    const numberOf = ({ Spec }: DataJson): number => versionNumber(Spec.Name);
    const newest = versions.sort((a, b) => numberOf(a) - numberOf(b)).at(-1);
    if (newest === undefined) throw error;
    return { ...newest.Spec, Name: name };
  }
}

/** Returns the id of the object that has the data. Repeating this changes nothing. */
async function replace(
  client: Client,
  kind: ReferenceKind,
  { Name, Labels, Templating }: DataJson['Spec'],
  Data: string,
): Promise<string> {
  const { [settings.versionOf.name]: _, ...labels } = Labels ?? {};
  const body = { Name, Labels: labels, Templating, Data };
  const query = { replace: 'true' };
  return (await client.post<{ ID: string }>(`/${kind}s/create`, { query, body })).ID;
}

/** Whether an update starts the service again. A job with a schedule waits for its time. */
function runsOnUpdate(service: ServiceJson): boolean {
  return isJob(service) && service.Spec.Labels?.[settings.schedule.name] === undefined;
}

/** Prints the name of the object and of each service that was updated. */
export async function update(
  context: Context,
  kind: ReferenceKind,
  name: string,
  file: string,
  flags: WaitFlags,
): Promise<void> {
  const client = context.client();
  const data = (await readData(context, file)).toString('base64');
  const spec = await findSpec(client, kind, name);
  const newId = await replace(client, kind, spec, data);
  context.print(`${spec.Name}\n`);
  const follows = (reference: DataReference): boolean =>
    reference.kind === kind && reference.name === spec.Name && reference.id !== newId;
  const all = await client.get<ServiceJson[]>('/services');
  const users = all.filter(({ Spec }) => dataReferences(Spec).some(follows));
  for (const job of users.filter(runsOnUpdate)) {
    context.note(`${job.Spec.Name}: keeps the old version, because an update runs the job again\n`);
  }
  const change = (service: ServiceSpecJson): ServiceSpecJson =>
    withDataIds(service, (reference) => (follows(reference) ? newId : reference.id));
  const services = users.filter((service) => !runsOnUpdate(service));
  // An earlier attempt may have given services the new data, and broken them.
  const earlier = all
    .filter((service) => !isJob(service) && !users.includes(service))
    .filter(({ Spec }) => dataReferences(Spec).some(({ id }) => id === newId))
    .map((service) => ({ ...targetOf(service, service.Spec), isUnchanged: true }));
  await waitFor(context, earlier, flags);
  await updateServices(context, services, flags, change);
}

/** One after the other, so that bad data stops at the first service whose update fails. */
async function updateServices(
  context: Context,
  services: readonly ServiceJson[],
  flags: WaitFlags,
  change: (spec: ServiceSpecJson) => ServiceSpecJson,
): Promise<void> {
  const client = context.client();
  const waiting = services.map(({ Spec }) => Spec.Name);
  try {
    for (const { ID, Spec } of services) {
      // Its version may have changed while the services before it were updated.
      const service = await client.get<ServiceJson>(path`/services/${ID}`);
      const query = { registryAuthFrom: 'spec' };
      const body = change(service.Spec);
      await sendService(context, service, body, query);
      waiting.shift();
      context.print(`${Spec.Name}\n`);
      await waitFor(context, [targetOf(service, body)], flags);
    }
  } catch (error) {
    if (waiting.length > 0) context.note(`Not updated: ${waiting.join(', ')}\n`);
    throw error;
  }
}
