/**
 * `shoal secret update` and `shoal config update`: replace the data under a name, then update the
 * services that refer to this name and still have the old data.
 */

import { unlessInvalid } from '#lib/errors';
import { warningText } from '#lib/text/warning';
import { pemText, readBundle } from '#lib/tls/bundle';
import { missingIssuerText } from '#model/edge/secret-certificate';
import { timesIn } from '#model/schedule/times';
import { versionNumber } from '#model/secrets/data-version';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { DataJson, ServiceJson } from '#services/shared/api-types/cluster';
import type { StatusJson } from '#services/shared/api-types/status';
import { hasStatus, path, unlessDenied } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { retryingConflicts } from '#services/shared/client/conflicts';
import type { ReferenceKind } from '#services/shared/parse/reference';
import { editedLabel, stackLabel } from '#services/shared/service-spec/stack-labels';
import { awaitProtections, requireEnforced } from '#services/workflows/deploy/routes/protections';
import { dependenciesFirst } from '#services/workflows/deploy/service/order';
import {
  type DataReference,
  dataReferences,
  withDataIds,
} from '#services/workflows/deploy/service/references';
import { sendService, showWarnings, type Warnings } from '#services/workflows/deploy/service/send';
import { isJob } from '#services/workflows/deploy/wait/convergence';
import { repeatable } from '#services/workflows/deploy/wait/lost-daemon';
import { targetOf } from '#services/workflows/deploy/wait/target';
import { type WaitFlags, waitFor } from '#services/workflows/deploy/wait/wait';
import type { Context } from '../../context.ts';
import { readData } from './read-data.ts';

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
  context: Context,
  kind: ReferenceKind,
  { Name, Labels, Templating }: DataJson['Spec'],
  Data: string,
): Promise<string> {
  const { [settings.versionOf.name]: _, ...labels } = Labels ?? {};
  const edited = labels[stackLabel] === undefined ? {} : { [editedLabel]: 'true' };
  const body = { Name, Labels: { ...labels, ...edited }, Templating, Data };
  const query = { replace: 'true' };
  const answer = await context
    .client()
    .post<{ ID: string } & Warnings>(`/${kind}s/create`, { query, body });
  showWarnings(context, answer);
  return answer.ID;
}

/** What an operator creates by hand also has the label of a stack, so there may be no file. */
function warnOfStack({ note }: Context, kind: ReferenceKind, spec: DataJson['Spec']): void {
  const stack = spec.Labels?.[stackLabel];
  if (!stack) return;
  note(
    warningText(
      `${kind} ${spec.Name} belongs to stack ${stack}. If the stack takes it from a file ` +
        'or a variable, change that too, or the next deployment brings the old data back.',
    ),
  );
}

/** Whether an update starts the service again. A job with a schedule waits for its time. */
function runsOnUpdate(service: ServiceJson): boolean {
  return isJob(service) && timesIn(service.Spec.Labels) === undefined;
}

/** The job that moves the floating address is not among them: its next run needs the new token. */
async function jobsToSkip(client: Client, users: readonly ServiceJson[]): Promise<ServiceJson[]> {
  const jobs = users.filter(runsOnUpdate);
  if (jobs.length === 0) return [];
  const status = await unlessDenied(client.get<StatusJson>('/shoal/v1/status'));
  return jobs.filter(({ Spec }) => Spec.Name !== status?.EdgeAddress?.Job);
}

/** Warns if a release holds whose stable tasks have other data under this name. */
function warnOfStable(
  context: Context,
  { Spec, PreviousSpec, ReleaseStatus }: ServiceJson,
  follows: (reference: DataReference) => boolean,
): void {
  if (ReleaseStatus?.State !== 'holding' || !PreviousSpec) return;
  if (!dataReferences(PreviousSpec).some(follows)) return;
  context.note(
    warningText(
      `the stable tasks of ${Spec.Name} keep the old data until its release is promoted. ` +
        `If the old data no longer works, run "shoal service update --release none ${Spec.Name}".`,
    ),
  );
}

function warnOfChain(
  { note }: Context,
  services: readonly ServiceJson[],
  name: string,
  data: Buffer,
): void {
  if (!services.some(({ Spec }) => Spec.Labels?.[settings.routeCertificate.name] === name)) return;
  const bundle = unlessInvalid(() => readBundle(pemText(data)));
  if (bundle?.missingIssuer !== undefined) note(warningText(missingIssuerText(name)));
}

/** The ids of the services whose routes take their users from the secret. */
function idsGuardedBy(services: readonly ServiceJson[], name: string): string[] {
  return services
    .filter(({ Spec }) => readStored(Spec.Labels, settings.routeUsers) === name)
    .map(({ ID }) => ID);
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
  const data = await readData(context, file);
  const spec = await findSpec(client, kind, name);
  const newId = await replace(context, kind, spec, data.toString('base64'));
  context.print(`${spec.Name}\n`);
  warnOfStack(context, kind, spec);
  const follows = (reference: DataReference): boolean =>
    reference.kind === kind && reference.name === spec.Name && reference.id !== newId;
  const all = await client.get<ServiceJson[]>('/services');
  if (kind === 'secret') warnOfChain(context, all, spec.Name, data);
  const guarded = kind === 'secret' ? idsGuardedBy(all, spec.Name) : [];
  const routes = await awaitProtections(context, guarded, flags);
  const users = all.filter(({ Spec }) => dataReferences(Spec).some(follows));
  const skipped = await jobsToSkip(client, users);
  for (const job of skipped) {
    context.note(`${job.Spec.Name}: keeps the old version, because an update runs the job again\n`);
  }
  const specs = users.filter((service) => !skipped.includes(service)).map(({ Spec }) => Spec);
  const services = dependenciesFirst(specs).flatMap((spec) =>
    users.filter(({ Spec }) => Spec === spec),
  );
  // An earlier attempt may have given services the new data, and broken them.
  const earlier = all
    .filter((service) => !isJob(service) && !users.includes(service))
    .filter(({ Spec }) => dataReferences(Spec).some(({ id }) => id === newId));
  for (const service of earlier) warnOfStable(context, service, follows);
  const targets = earlier.map((one) => ({ ...targetOf(one, one.Spec), isUnchanged: true }));
  await repeatable(context, async () => {
    await waitFor(context, targets, flags);
    await updateServices(context, services, flags, follows, newId);
  });
  requireEnforced(routes);
}

/** One after the other, so that bad data stops at the first service whose update fails. */
async function updateServices(
  context: Context,
  services: readonly ServiceJson[],
  flags: WaitFlags,
  follows: (reference: DataReference) => boolean,
  newId: string,
): Promise<void> {
  const client = context.client();
  const waiting = services.map(({ Spec }) => Spec.Name);
  try {
    for (const { ID, Spec } of services) {
      const target = await retryingConflicts(async () => {
        // Its version may have changed while the services before it were updated.
        const service = await client.get<ServiceJson>(path`/services/${ID}`);
        const body = withDataIds(service.Spec, (one) => (follows(one) ? newId : one.id));
        await sendService(context, service, body, { registryAuthFrom: 'spec' });
        return targetOf(service, body);
      });
      waiting.shift();
      context.print(`${Spec.Name}\n`);
      warnOfStable(context, await client.get<ServiceJson>(path`/services/${ID}`), follows);
      await waitFor(context, [target], flags);
    }
  } catch (error) {
    const changed = services
      .slice(0, services.length - waiting.length)
      .map(({ Spec }) => Spec.Name);
    // The error is about the last one, and a rollback of only that would leave the others behind.
    if (changed.length > 1) context.note(`Updated before: ${changed.slice(0, -1).join(', ')}\n`);
    if (waiting.length > 0) context.note(`Not updated: ${waiting.join(', ')}\n`);
    throw error;
  }
}
