/** `service create`, `update`, `restart`, `scale`, `rollback` and `rm`. */

import type { Command } from 'commander';
import { Exit } from '#lib/process/exit';
import { parseInteger } from '#lib/text/units';
import { zeroTimeText } from '#model/base/time';
import { neededBy } from '#model/host-access/policy';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { retryingConflicts } from '#services/shared/client/conflicts';
import { registryHeaders } from '#services/shared/client/registry-auth';
import { isSameService } from '#services/shared/service-spec/compare';
import { routesText } from '#services/shared/service-spec/route-text';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import { noteAddresses } from '#services/workflows/deploy/routes/addresses';
import {
  awaitProtections,
  hasProtections,
  protectionsDiffer,
  requireEnforced,
} from '#services/workflows/deploy/routes/protections';
import { warnOfNewerData } from '#services/workflows/deploy/service/newer-data';
import { needsNoImageYet, pinImage } from '#services/workflows/deploy/service/pin-image';
import { requirePolicy } from '#services/workflows/deploy/service/policy';
import { withReferenceIds } from '#services/workflows/deploy/service/reference-ids';
import { renewLogin } from '#services/workflows/deploy/service/renew-login';
import {
  createService,
  forceRun,
  sendService,
  showWarnings,
} from '#services/workflows/deploy/service/send';
import { checkJob, isJob, rolloutOf } from '#services/workflows/deploy/wait/convergence';
import { targetOf } from '#services/workflows/deploy/wait/target';
import { type Target, type WaitFlags, waitFor } from '#services/workflows/deploy/wait/wait';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { readEnvironment } from '../../environment.ts';
import { changeEach, forEachName } from '../each.ts';
import { withNetworkIds } from '../network/service-networks.ts';
import { waitTimeoutOption } from '../wait-option.ts';
import { confirmReturn } from './confirm-return.ts';
import { agreeToChange } from './consent.ts';
import { checkEmptyProtections } from './empty-protections.ts';
import { readServiceFlags, type ServiceFlags } from './flags.ts';
import { missingRemovals } from './lists.ts';
import { withReplicas } from './mode.ts';
import { addServiceOptions } from './options.ts';
import { applyServiceFlags, emptyServiceSpec } from './spec.ts';

/** Fills in the values that `--env NAME` and `--env-file` take from the user's machine. */
async function withEnvironment(context: Context, flags: ServiceFlags): Promise<ServiceFlags> {
  const env = await readEnvironment(context, flags.envFile ?? [], flags.lists.env);
  return { ...flags, lists: { ...flags.lists, env } };
}

const skipFlag = '--no-resolve-image';

async function loginHeaders(
  context: Context,
  spec: ServiceSpecJson,
  flags: ServiceFlags,
): Promise<Record<string, string>> {
  if (flags.withRegistryAuth !== true) return {};
  return registryHeaders(context, spec.TaskTemplate.ContainerSpec.Image);
}

async function create(
  context: Context,
  image: string,
  args: readonly string[],
  flags: ServiceFlags,
): Promise<void> {
  const complete = await resolved(context, flags);
  const flagged = applyServiceFlags(emptyServiceSpec(image, args), complete);
  checkEmptyProtections(context, flags, flagged);
  const spec = await withReferenceIds(context.client(), flagged);
  await requirePolicy(context.client(), neededBy(spec.TaskTemplate.ContainerSpec.Labels));
  const headers = await loginHeaders(context, spec, flags);
  const pin = { headers, skipFlag, mayBeMissing: needsNoImageYet(spec, flags.detach) };
  const body = flags.resolveImage === false ? spec : await pinImage(context, spec, pin);
  await agreeToChange(context, flags, undefined, body, headers);
  const answer = await createService(context.client(), body, headers);
  showWarnings(context, answer);
  context.print(`${answer.ID}\n`);
  await waitFor(context, [{ id: answer.ID, name: body.Name || answer.ID }], flags);
  await noteAddresses(context, [{ id: answer.ID, spec: body }], flags);
}

/** Returns the flags with environment files read and network names replaced by ids. */
async function resolved(context: Context, flags: ServiceFlags): Promise<ServiceFlags> {
  const complete = await withEnvironment(context, flags);
  const networks = { added: complete.lists.network, removed: complete.removed.network };
  const { added, removed } = await withNetworkIds(context.client(), networks);
  return {
    ...complete,
    lists: { ...complete.lists, network: added },
    removed: { ...complete.removed, network: removed },
  };
}

export async function rollback(
  context: Context,
  name: string,
  flags: WaitFlags & ConsentFlags,
): Promise<void> {
  const client = context.client();
  const service = await client.get<ServiceJson>(path`/services/${name}`);
  const { PreviousSpec } = service;
  const remember = PreviousSpec && (await agreeToChange(context, flags, service, PreviousSpec));
  await sendService(context, service, service.Spec, { rollback: 'previous' });
  await remember?.();
  context.print(`${name}\n`);
  if (PreviousSpec) await warnOfNewerData(context, [PreviousSpec]);
  await waitFor(context, [{ id: service.ID, name, isRollback: true }], flags);
  await confirmReturn(context, service, PreviousSpec, flags);
}

/** Applies the flags to the service as it is now. `complete` are the `resolved` flags. */
async function sendUpdate(
  context: Context,
  name: string,
  flags: ServiceFlags,
  complete: ServiceFlags,
): Promise<{ readonly service: ServiceJson; readonly body: ServiceSpecJson }> {
  const client = context.client();
  const service = await client.get<ServiceJson>(path`/services/${name}`);
  for (const removal of missingRemovals(service.Spec, complete, flags)) {
    context.note(`${removal}: the service has no such entry, nothing was removed\n`);
  }
  const spec = await withReferenceIds(client, applyServiceFlags(service.Spec, complete));
  checkEmptyProtections(context, flags, spec, service.Spec);
  await requirePolicy(client, neededBy(spec.TaskTemplate.ContainerSpec.Labels));
  const mayPin = flags.image !== undefined && flags.resolveImage !== false;
  const headers = await loginHeaders(context, spec, flags);
  const pin = { headers, skipFlag, serviceId: service.ID };
  const body = mayPin ? await pinImage(context, spec, pin) : spec;
  const remember = await agreeToChange(context, flags, service, body, headers);
  const query = { registryAuthFrom: 'spec' };
  await sendService(context, service, body, query, headers);
  await remember();
  return { service, body };
}

async function update(context: Context, name: string, flags: ServiceFlags): Promise<void> {
  const complete = await resolved(context, flags);
  const { service, body } = await retryingConflicts(() =>
    sendUpdate(context, name, flags, complete),
  );
  context.print(`${name}\n`);
  await waitFor(context, [{ ...targetOf(service, body), startsRun: flags.force === true }], flags);
  const routes =
    routesText(body) === routesText(service.Spec)
      ? await awaitProtections(context, hasProtections(body) ? [service.ID] : [], flags)
      : await noteAddresses(context, [{ id: service.ID, spec: body }], flags);
  if (protectionsDiffer(service.Spec, body)) requireEnforced(routes);
}

/** `update --with-registry-auth` without other changes. */
async function renew(context: Context, name: string, flags: ServiceFlags): Promise<void> {
  const client = context.client();
  const service = await client.get<ServiceJson>(path`/services/${name}`);
  const headers = await loginHeaders(context, service.Spec, flags);
  if (Object.keys(headers).length === 0) {
    const { Image } = service.Spec.TaskTemplate.ContainerSpec;
    throw new Error(`you have no login for ${Image} of service ${name}: log in to its registry`);
  }
  await renewLogin(context, service, headers);
  context.print(`${name}\n`);
  if (isJob(service)) return;
  const resume = async (): Promise<void> => {
    const paused = await client.get<ServiceJson>(path`/services/${service.ID}`);
    await sendService(context, paused, paused.Spec);
  };
  const target = { ...targetOf(service, service.Spec), isUnchanged: true };
  const isPaused = rolloutOf(service).kind === 'failed';
  await waitFor(context, [isPaused ? { ...target, resume } : target], flags);
}

/** Whether a run of the job has begun and not ended. */
async function isUnderWay(client: Client, service: ServiceJson): Promise<boolean> {
  const { LastExecution = zeroTimeText, Schedule } = service.JobStatus ?? {};
  if (LastExecution === zeroTimeText) return false;
  if (Schedule !== undefined) return Schedule.FinishedAt === undefined;
  const filters = [`service=${service.ID}`, '_up-to-date=true'];
  return !checkJob(service, await client.list<TaskJson>('/tasks', filters)).isOver;
}

async function runNow(context: Context, name: string, flags: WaitFlags): Promise<void> {
  const client = context.client();
  const service = await client.get<ServiceJson>(path`/services/${name}`);
  if (!isJob(service)) {
    throw new Error(`${name} is not a job: "shoal service restart" replaces its tasks`);
  }
  if (await isUnderWay(client, service)) {
    const restart = `"shoal service update --force ${name}" stops it and starts again`;
    throw new Error(`${name} is still running: wait until it has ended, or ${restart}`);
  }
  await forceRun(context, service);
  context.print(`${name}\n`);
  await waitFor(context, [{ id: service.ID, name, startsRun: true }], flags);
}

/** Flags that do not change the service. */
const waitFlags = new Set(['detach', 'quiet', 'waitTimeout', 'yes']);

async function updateOrRollback(context: Context, command: Command, name: string): Promise<void> {
  const flags = readServiceFlags(command, true);
  const changes = Object.keys(command.opts()).filter(
    (flag) => !waitFlags.has(flag) && command.getOptionValueSource(flag) === 'cli',
  );
  if (flags.withRegistryAuth === true && changes.length === 1) return renew(context, name, flags);
  if (flags.rollback !== true) return update(context, name, flags);
  if (changes.length > 1) throw new Error('other flags may not be combined with --rollback');
  return rollback(context, name, flags);
}

/** Parses `web=10`. */
export function parseScale(text: string): { readonly name: string; readonly replicas: number } {
  const at = text.lastIndexOf('=');
  if (at < 1) throw new Error(`invalid scale specifier "${text}" (write SERVICE=REPLICAS)`);
  const replicas = parseInteger(text.slice(at + 1), 'number of replicas');
  return { name: text.slice(0, at), replicas };
}

async function sendScale(context: Context, name: string, replicas: number): Promise<Target> {
  const service = await context.client().get<ServiceJson>(path`/services/${name}`);
  const { Mode } = service.Spec;
  if (Mode?.Replicated === undefined && Mode?.ReplicatedJob === undefined) {
    throw new Error(`${name}: scale can only be used with replicated or replicated-job mode`);
  }
  const body = { ...service.Spec, Mode: withReplicas(Mode, replicas) };
  // The same spec again would resume a paused update.
  const isPaused = rolloutOf(service).kind === 'failed';
  if (!isPaused || !isSameService(service.Spec, body)) await sendService(context, service, body);
  return targetOf(service, body);
}

async function scale(context: Context, texts: readonly string[], flags: WaitFlags) {
  const targets: Target[] = [];
  const wanted = new Map(texts.map(parseScale).map(({ name, replicas }) => [name, replicas]));
  const scaling = forEachName([...wanted.keys()], async (name) => {
    const replicas = wanted.get(name) ?? 0;
    targets.push(await retryingConflicts(() => sendScale(context, name, replicas)));
    context.print(`${name} scaled to ${replicas}\n`);
  });
  const [scaled] = await Promise.allSettled([scaling]);
  const failures: unknown[] = scaled.status === 'rejected' ? scaled.reason.errors : [];
  try {
    await waitFor(context, targets, flags);
  } catch (error) {
    if (failures.length === 0) throw error;
    if (error instanceof AggregateError) failures.push(...error.errors);
    else if (!(error instanceof Exit)) failures.push(error);
  }
  if (failures.length > 0) throw new AggregateError(failures, 'not all could be done');
}

function createCommand(context: Context): Command {
  const command = new ShoalCommand('create')
    .description('Create a service and start its tasks')
    .argument('<image>')
    .argument('[arg...]')
    .examples(
      'shoal service create --name web --replicas 3 -p 8080:80 nginx',
      'shoal service create --name web --route shop.example.com:8080 app:1',
      'shoal service create --name api --replicas-max 10 --scale-cpu 70% api',
      'shoal service create --name exporter --mode global prom/node-exporter',
      'shoal service create --mode replicated-job --replicas 20 importer',
      'shoal service create --mode replicated-job --schedule "0 3 * * *" backup',
    )
    .passThroughOptions();
  addServiceOptions(command, false);
  command.addOption(waitTimeoutOption());
  command.action((image: string, args: string[]) =>
    create(context, image, args, readServiceFlags(command, false)),
  );
  return command;
}

function updateCommand(context: Context): Command {
  const command = new ShoalCommand('update')
    .description('Change a service, and replace its tasks if the change needs it')
    .argument('<service>')
    .examples(
      'shoal service update --image nginx:stable --update-parallelism 2 web',
      'shoal service update --env-add DEBUG=1 --publish-rm 8080:80 web',
      'shoal service update --image app:2 --release 10%:5m,50%:manual web',
      'shoal service update --force import',
    );
  addServiceOptions(command, true);
  command.addOption(waitTimeoutOption());
  command.action((name: string) => updateOrRollback(context, command, name));
  return command;
}

export function addChangeCommands(service: ShoalCommand, context: Context): void {
  service.addCommand(createCommand(context));
  service.addCommand(updateCommand(context));
  service
    .command('restart')
    .summary('Replace the tasks of a service with new ones')
    .description('Replace the tasks of a service with new ones, as "service update --force" does')
    .argument('<service>')
    .option('-d, --detach', 'Do not wait for the service to converge')
    .option('-q, --quiet', 'Do not show progress')
    .option('-y, --yes', 'Go on even if that risks data or opens access')
    .addOption(waitTimeoutOption())
    .examples('shoal service restart web')
    .action((name: string, _flags: unknown, self: Command) =>
      update(context, name, { ...readServiceFlags(self, true), force: true }),
    );
  service
    .command('scale')
    .description('Set how many replicas services have')
    .argument('<service=replicas...>')
    .option('-d, --detach', 'Do not wait for the services to converge')
    .addOption(waitTimeoutOption())
    .examples('shoal service scale web=10 worker=5')
    .action((texts: string[], flags: WaitFlags) => scale(context, texts, flags));
  service
    .command('run-now')
    .description('Run a job now, whatever its schedule')
    .argument('<service>')
    .option('-d, --detach', 'Do not wait for the job to complete')
    .option('-q, --quiet', 'Do not show progress')
    .addOption(waitTimeoutOption())
    .examples('shoal service run-now backup')
    .action((name: string, flags: WaitFlags) => runNow(context, name, flags));
  service
    .command('rm')
    .description('Remove services and stop their tasks')
    .argument('<service...>')
    .examples('shoal service rm web')
    .action((names: string[]) =>
      changeEach(context, names, (name) => context.client().delete(path`/services/${name}`)),
    );
}
