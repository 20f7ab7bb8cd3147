/** Puts a running proxy behind the edge, or leaves it as it was. */

import { messageOf } from '#lib/errors';
import { Exit, withInterrupt } from '#lib/process/exit';
import { visible } from '#lib/text/visible';
import type { Finding } from '#model/base/finding';
import { fallbackPorts } from '#model/settings/types/route-options';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { RevisionJson } from '#services/shared/api-types/history';
import type { ContainerSpecJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { path } from '#services/shared/client/api';
import { untilClear } from '#services/shared/client/wait';
import type { UserContext } from '#services/workflows/context/context';
import type { DeployContext } from '#services/workflows/deploy/context';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import { passGate } from '#services/workflows/deploy/gate';
import {
  fallbackLabel,
  isFallbackSpec,
  stackFileAdvice,
} from '#services/workflows/deploy/routes/fallback-file';
import { sendService } from '#services/workflows/deploy/service/send';
import { DryRunClient } from '#services/workflows/deploy/stack/dry-run';
import { targetOf } from '#services/workflows/deploy/wait/target';
import { waitFor } from '#services/workflows/deploy/wait/wait';
import * as checks from './checks.ts';
import {
  hasHostPorts,
  type Ports,
  portsBehind,
  type Step,
  stepsFor,
  trustingEdge,
  withShortStop,
} from './plan.ts';

/** A check has to pass for `holdMs` on end, and may fail during the first `limitMs`. */
type Patience = Readonly<Record<'holdMs' | 'limitMs', number>>;

/** Traefik reads the services every 15 s. */
const forProxy: Patience = { holdMs: 0, limitMs: 20_000 };
/** A node needs a moment to report that HAProxy has not started, and tries again after 3 s. */
const forEdge: Patience = { holdMs: 2_000, limitMs: 6_000 };

interface Job {
  readonly service: ServiceJson;
  readonly ports: Ports;
  readonly sites: readonly checks.Site[];
  readonly steps: readonly Step[];
}

function ownWorkText({ http, https }: Ports, addresses: readonly string[], file?: string): string {
  const again = 'Restart it, and run this command again';
  if (file === undefined) {
    return (
      `Make the proxy accept version 2 of the PROXY protocol on ports ${http} and ${https}, only ` +
      `from ${addresses.join(' and ')}, and keep serving clients without it. ${again}`
    );
  }
  const list = JSON.stringify(addresses);
  const lines = file.endsWith('.toml')
    ? `    [entryPoints.NAME.proxyProtocol]\n      trustedIPs = ${list}`
    : `    proxyProtocol:\n      trustedIPs: ${list}`;
  return `In ${file}, add to the entry points of ports ${http} and ${https}:\n${lines}\n${again}`;
}

/** The container that accepts the edge. Throws if only the user can make it so, and has not. */
async function acceptingContainer(
  context: UserContext,
  { service, ports, sites }: Omit<Job, 'steps'>,
  task: TaskJson,
): Promise<ContainerSpecJson> {
  const client = context.client();
  const container = service.Spec.TaskTemplate.ContainerSpec;
  const addresses = await checks.edgeAddresses(client);
  const file = await checks.settingsFileOf(client, task, container);
  const next = file === undefined ? trustingEdge(container, ports, addresses) : undefined;
  if (next !== undefined && next !== container) return next;
  // Traefik also accepts the header from addresses that it does not trust, and then ignores it.
  const lacking = file && addresses.find((address) => !file.archive.includes(address));
  const problem =
    (await checks.proxyProblem(client, service.ID, ports, sites)) ??
    (lacking && `its settings do not name ${lacking}`);
  if (problem === undefined) return container;
  throw new Error(`${problem}. ${ownWorkText(ports, addresses, file?.name)}`);
}

/** The daemon's warnings would repeat with each update, and concern none of these. */
async function send(
  context: DeployContext,
  id: string,
  spec: ServiceSpecJson,
): Promise<ServiceJson> {
  const service = await context.client().get<ServiceJson>(path`/services/${id}`);
  await sendService({ ...context, note: () => {} }, service, spec, { registryAuthFrom: 'spec' });
  return service;
}

/** Throws what the daemon would refuse. */
async function rehearse(context: UserContext, id: string, steps: readonly Step[]): Promise<void> {
  const client = await DryRunClient.start(context.client());
  if (client === undefined) throw new Error('only admins can do that');
  try {
    for (const { spec } of steps) await send({ ...context, client: () => client }, id, spec);
  } finally {
    await client.end();
  }
}

async function prepare(context: UserContext, service: ServiceJson): Promise<Job> {
  const client = context.client();
  const { ID, Spec, UpdateStatus } = service;
  const ports = portsBehind(Spec);
  if (['updating', 'rollback_started'].includes(UpdateStatus?.State ?? '')) {
    throw new Error('it is being updated. Try again when that has ended');
  }
  const tasks = await checks.runningTasks(client, ID);
  const edge = await checks.routesOf(client, ID);
  const isOutside = ({ NodeID }: TaskJson): boolean => edge.Nodes.every((it) => it.ID !== NodeID);
  if (hasHostPorts(Spec) && tasks.some(isOutside)) {
    throw new Error(
      'it has ports of a node that serves no routes, where nothing would answer any more. ' +
        'Include that node with "shoal swarm update --edge-constraint"',
    );
  }
  const problem = checks.edgeProblem(edge);
  if (problem !== undefined) throw new Error(problem);
  const found = { service, ports, sites: await checks.workingSites(client, tasks[0], ports) };
  const steps = stepsFor(Spec, await acceptingContainer(context, found, tasks[0]));
  await rehearse(context, ID, steps);
  return { ...found, steps };
}

/** Throws the problem that `look` keeps finding. */
function untilSound(
  context: UserContext,
  look: () => Promise<string | undefined>,
  patience: Patience,
): Promise<void> {
  return withInterrupt(context, (interrupted) =>
    untilClear(context, { ...patience, pace: 'quick', interrupted }, look),
  );
}

async function update(
  context: UserContext,
  id: string,
  { spec, replacesTasks }: Omit<Step, 'isSwitch'>,
): Promise<void> {
  const first = replacesTasks ? withShortStop(spec) : spec;
  const before = await send(context, id, first);
  if (!replacesTasks) return;
  const note = (text: string): void => {
    if (!text.includes('killed after its grace period')) context.note(text);
  };
  await waitFor({ ...context, note }, [targetOf(before, first)], { quiet: true });
  await send(context, id, spec);
}

async function carryOut(
  context: UserContext,
  { service, ports, sites, steps }: Job,
): Promise<void> {
  const client = context.client();
  const { ID, Spec } = service;
  for (const step of steps) {
    if (step.replacesTasks) context.note(`Restarting ${Spec.Name} with the PROXY protocol\n`);
    if (step.isSwitch) context.note('Giving ports 80 and 443 to the edge\n');
    await update(context, ID, step);
    await untilSound(context, () => checks.proxyProblem(client, ID, ports, sites), forProxy);
  }
  const look = async (): Promise<string | undefined> =>
    checks.edgeProblem(await checks.routesOf(client, ID));
  await untilSound(context, look, forEdge);
}

function reasonOf(error: unknown): string {
  return error instanceof AggregateError
    ? error.errors.map(messageOf).join('; ')
    : messageOf(error);
}

function bypassFindings({ Name, EndpointSpec }: ServiceSpecJson): Finding[] {
  if (!EndpointSpec?.Ports?.some((it) => it.Protocol === 'udp' && it.PublishedPort === 443))
    return [];
  const Text = `clients with HTTP/3 will reach ${Name} past the edge and its protections, also for hosts that have moved`;
  const Remedy = 'Turn HTTP/3 off, and remove UDP port 443';
  return [{ Kind: 'http3', Name, Text, Remedy, Harm: 'access' }];
}

async function putBehindEdge(context: UserContext, service: ServiceJson): Promise<void> {
  const client = context.client();
  const { ID, Spec } = service;
  const refusal = `${Spec.Name} cannot become the fallback`;
  const job = await prepare(context, service).catch((cause: unknown) => {
    context.note('Nothing was changed.\n');
    throw new Error(`${refusal}: ${messageOf(cause)}`, { cause });
  });
  const history = await client.get<RevisionJson[]>(path`/shoal/v1/services/${ID}/history`);
  const undo = `"shoal service rollback --to ${history.find((it) => it.Current)?.Revision} ${Spec.Name}"`;
  context.note(`To undo this while no service has a route, run ${undo}.\n`);
  try {
    await carryOut(context, job);
  } catch (cause) {
    const isInterrupt = cause instanceof Exit;
    context.note(`Restoring ${Spec.Name}${isInterrupt ? '' : `: ${visible(reasonOf(cause))}`}\n`);
    await update(context, ID, { spec: Spec, replacesTasks: true });
    throw isInterrupt ? cause : new Error(`${refusal}, and runs as before: ${reasonOf(cause)}`);
  }
}

export async function makeFallback(
  context: UserContext,
  name: string,
  flags: ConsentFlags,
): Promise<void> {
  const client = context.client();
  const read = (): Promise<ServiceJson> => client.get<ServiceJson>(path`/services/${name}`);
  const service = await read();
  const ports = isFallbackSpec(service.Spec)
    ? fallbackPorts.parse(service.Spec.Labels?.[fallbackLabel] ?? '')
    : undefined;
  if (ports === undefined) {
    await passGate(context, flags, bypassFindings(service.Spec));
    await putBehindEdge(context, service);
  } else {
    const problem =
      (await checks.proxyProblem(client, service.ID, ports, [])) ??
      checks.edgeProblem(await checks.routesOf(client, service.ID));
    if (problem !== undefined) throw new Error(`${name} is the fallback already, but ${problem}`);
  }
  const { Spec } = await read();
  context.print(`${Spec.Name} is behind the edge, and gets all hosts that have no route.\n`);
  context.print(`${stackFileAdvice(Spec).split('\n').map(visible).join('\n')}\n`);
}
