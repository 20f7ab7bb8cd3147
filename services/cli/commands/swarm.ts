/** `shoal swarm`: creates, joins, updates and leaves a swarm, and manages its join tokens. */

import { type Command, Option } from 'commander';
import { parseInteger } from '#lib/text/units';
import { warningText } from '#lib/text/warning';
import { allowedBy } from '#model/host-access/policy';
import { clashKind } from '#model/network/clashes';
import { defaultGatewayRange } from '#model/network/gateway-range';
import { settings } from '#model/settings/table';
import { dashboardAddress, originOf } from '#model/settings/types/dashboard-address';
import { readRules } from '#model/settings/types/signatures';
import { pagePath } from '#services/dashboard/protocol';
import type { NodeJson, SwarmJson } from '#services/shared/api-types/cluster';
import type { InfoJson } from '#services/shared/api-types/node';
import type { StatusJson } from '#services/shared/api-types/status';
import { path } from '#services/shared/client/api';
import { noteWithdrawn, requirePolicy } from '#services/workflows/deploy/service/policy';
import { collect } from '../collect.ts';
import { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { requireConsent } from '../terminal/consent.ts';
import { caCommand } from './ca.ts';
import {
  addClusterFlags,
  applyClusterFlags,
  type ClusterFlags,
  findingsOf,
  retentionFindings,
  withAuthorityRoots,
} from './cluster-flags.ts';
import { joinWithWarnings } from './doctor.ts';
import {
  changedRules,
  checkNodes,
  noteRefusedServices,
  type SignatureFlags,
} from './signatures.ts';
import { addUnlockCommands, printUnlockHelp } from './unlock.ts';
import { isPrivateIn, printKeptServices, privateByDefaultText } from './userns.ts';

const listenDefault = '0.0.0.0:2377';
const advertiseText = 'Where other nodes reach this one (IP or interface, optional :PORT)';
const listenText = 'Where a manager accepts other nodes (IP or interface, optional :PORT)';
const dataPathText = 'IP or interface that carries the traffic of overlay networks';

export function availabilityOption(): Option {
  return new Option(
    '--availability <string>',
    'Whether the node takes new tasks, only keeps its tasks, or gives them up',
  ).choices(['active', 'pause', 'drain']);
}

/** Prints the command with which another machine joins. Scripts find it by the first words. */
async function printJoinCommand(context: Context, role: 'worker' | 'manager'): Promise<void> {
  const client = context.client();
  const swarm = await client.get<SwarmJson>('/swarm');
  const info = await client.get<InfoJson>('/info');
  const node = await client.get<NodeJson>(path`/nodes/${info.Swarm.NodeID}`);
  const token = role === 'worker' ? swarm.JoinTokens.Worker : swarm.JoinTokens.Manager;
  context.print(`To add a ${role} to this swarm, enter this on its machine:\n\n`);
  context.print(`    shoal swarm join --token ${token} ${node.ManagerStatus?.Addr ?? ''}\n\n`);
}

interface NodeFlags {
  readonly advertiseAddr?: string;
  readonly listenAddr: string;
  readonly dataPathAddr?: string;
  readonly availability: string;
}

type JoinFlags = NodeFlags & { readonly token?: string };

interface InitFlags extends NodeFlags, ClusterFlags {
  readonly forceNewCluster?: boolean;
  readonly dataPathPort: string;
  readonly defaultAddrPool: readonly string[];
  readonly defaultAddrPoolMaskLength: string;
  readonly gatewayRange?: string;
}

/** Says what the daemon has made of the addresses that the user has named. */
async function noteAddresses(context: Context, { gatewayRange }: InitFlags): Promise<void> {
  const client = context.client();
  const { GatewayRange = defaultGatewayRange } = await client.get<SwarmJson>('/swarm');
  if (gatewayRange !== undefined && gatewayRange !== GatewayRange) {
    throw new Error(
      `the swarm runs, but has the gateway range ${GatewayRange}: a swarm keeps its range`,
    );
  }
  // The swarm exists, whether or not its daemon can give advice.
  const status = await client.get<StatusJson>('/shoal/v1/status').catch(() => undefined);
  for (const { Kind, Cause } of status?.Advice ?? []) {
    if (Kind === clashKind) context.note(warningText(`this machine ${Cause}`));
  }
}

async function init(context: Context, flags: InitFlags): Promise<void> {
  const client = context.client();
  const Spec = applyClusterFlags({}, await withAuthorityRoots(flags));
  await requireConsent(context, flags, findingsOf({}, Spec));
  const nodeId = await client.post<string>('/swarm/init', {
    body: {
      ListenAddr: flags.listenAddr,
      AdvertiseAddr: flags.advertiseAddr ?? '',
      DataPathAddr: flags.dataPathAddr ?? '',
      DefaultAddrPool: flags.defaultAddrPool,
      SubnetSize: parseInteger(flags.defaultAddrPoolMaskLength, 'mask length', 1),
      GatewayRange: flags.gatewayRange,
      Availability: flags.availability,
      DataPathPort: parseInteger(flags.dataPathPort, 'data path port'),
      ForceNewCluster: flags.forceNewCluster === true,
      AutoLockManagers: flags.autolock === true,
      Spec,
    },
  });
  context.print(`Swarm initialized: current node (${nodeId}) is now a manager.\n\n`);
  await printJoinCommand(context, 'worker');
  context.print('"shoal swarm join-token manager" prints the command for a manager.\n\n');
  if (flags.autolock === true) await printUnlockHelp(context);
  const namesAddresses = flags.gatewayRange !== undefined || flags.defaultAddrPool.length > 0;
  if (namesAddresses) await noteAddresses(context, flags);
}

async function join(context: Context, addresses: readonly string[], flags: JoinFlags) {
  const client = context.client();
  const body = {
    ListenAddr: flags.listenAddr,
    AdvertiseAddr: flags.advertiseAddr ?? '',
    DataPathAddr: flags.dataPathAddr ?? '',
    RemoteAddrs: addresses,
    JoinToken: flags.token ?? '',
    Availability: flags.availability,
  };
  await joinWithWarnings(context, addresses, async () => {
    const answer = await client.post<{ Warnings?: string[] } | undefined>('/swarm/join', { body });
    for (const warning of answer?.Warnings ?? []) context.note(warningText(warning));
  });
  const info = await client.get<InfoJson>('/info');
  const role = info.Swarm.ControlAvailable ? 'manager' : 'worker';
  context.print(`This node joined a swarm as a ${role}.\n`);
}

async function joinToken(
  context: Context,
  role: string,
  flags: { readonly rotate?: boolean; readonly quiet?: boolean },
): Promise<void> {
  if (role !== 'worker' && role !== 'manager') {
    throw new Error('unknown role: want worker or manager');
  }
  const client = context.client();
  if (flags.rotate === true) {
    const { Version, Spec } = await client.get<SwarmJson>('/swarm');
    const query = {
      version: String(Version.Index),
      rotateWorkerToken: String(role === 'worker'),
      rotateManagerToken: String(role === 'manager'),
    };
    await client.post('/swarm/update', { query, body: Spec });
    if (flags.quiet !== true) context.print(`Successfully rotated ${role} join token.\n\n`);
  }
  if (flags.quiet === true) {
    const { JoinTokens } = await client.get<SwarmJson>('/swarm');
    context.print(`${role === 'worker' ? JoinTokens.Worker : JoinTokens.Manager}\n`);
    return;
  }
  await printJoinCommand(context, role);
}

function printDashboardLink(context: Context, address: string): void {
  const link = originOf(dashboardAddress.parse(address)) + pagePath;
  context.print(
    `The dashboard is at ${link}\n` +
      'Point that name to the managers, and register the link as a redirect URI at your provider.\n',
  );
}

async function update(context: Context, flags: ClusterFlags & SignatureFlags): Promise<void> {
  const client = context.client();
  const { Version, Spec } = await client.get<SwarmJson>('/swarm');
  const query = { version: String(Version.Index) };
  const body = applyClusterFlags(Spec, await withAuthorityRoots(flags));
  const [before, after] = [allowedBy(Spec.Labels), allowedBy(body.Labels)];
  if (flags.allow !== undefined) await requirePolicy(client, after);
  const label = settings.requireSignature.name;
  const isSigning = (flags.requireSignature ?? flags.requireSignatureRm) !== undefined;
  const rules = isSigning ? await changedRules(Spec.Labels?.[label] ?? '', flags) : undefined;
  const warnings = rules ? await checkNodes(context) : [];
  const labels = rules === undefined ? {} : { Labels: { ...body.Labels, [label]: rules } };
  await requireConsent(context, flags, [
    ...findingsOf(Spec, body),
    ...retentionFindings(Spec, body),
  ]);
  const asksForPrivate = flags.defaultUserns !== undefined && isPrivateIn(body);
  if (asksForPrivate) await printKeptServices(context, Spec);
  await client.post('/swarm/update', { query, body: { ...body, ...labels } });
  context.print('Swarm updated.\n');
  if (asksForPrivate) context.print(privateByDefaultText);
  if (flags.dashboardHost) printDashboardLink(context, flags.dashboardHost);
  const wasLocked = Spec.EncryptionConfig?.AutoLockManagers === true;
  if (flags.autolock === true && !wasLocked) await printUnlockHelp(context);
  const withdrawn = before.filter((permission) => !after.includes(permission));
  await noteWithdrawn(context, withdrawn);
  if (rules)
    context.print(`Signatures are required below: ${[...readRules(rules).keys()].join(', ')}\n`);
  for (const warning of warnings) context.note(`${warning}\n`);
  if (rules) await noteRefusedServices(context);
}

function updateCommand(context: Context): Command {
  const command = new ShoalCommand('update').description('Change the settings of the swarm');
  addClusterFlags(command);
  command
    .option(
      '--require-signature <prefix=keyfile>',
      'Run images with this prefix only if this public key has signed them; repeat for more keys',
      collect,
    )
    .option('--require-signature-rm <prefix>', 'Stop requiring signatures for a prefix', collect);
  command.examples(
    'shoal swarm update --autolock',
    'shoal swarm update --cert-expiry 720h',
    'shoal swarm update --allow devices,host-namespaces',
    'shoal swarm update --require-signature registry.example.com/shop=cosign.pub',
    'shoal swarm update --public-traffic encrypted',
    'shoal swarm update --acme-email admin@example.com',
  );
  return command.action(async (flags: ClusterFlags) => {
    if (Object.keys(flags).length > 0) return update(context, flags);
    command.outputHelp();
  });
}

export function initCommand(context: Context): Command {
  const command = new ShoalCommand('init')
    .description('Initialize a swarm with this node as its first manager')
    .addOption(availabilityOption().default('active'))
    .option(
      '--force-new-cluster',
      "Make this manager the only one and keep the swarm's state, as after a lost quorum",
    )
    .optionsGroup('Network options:')
    .option('--advertise-addr <string>', advertiseText)
    .option('--listen-addr <node-addr>', listenText, listenDefault)
    .option('--data-path-addr <string>', dataPathText)
    .addOption(
      new Option('--data-path-port <uint32>', 'UDP port for container traffic').default(
        '0',
        '4789',
      ),
    )
    .listOption(
      '--default-addr-pool <list>',
      'Range that overlay networks take their subnets from (10.20.0.0/16)',
    )
    .option('--default-addr-pool-mask-length <uint32>', 'Prefix length of each subnet', '24')
    .option(
      '--gateway-range <subnet>',
      'Range from which each node gets a /23 for its containers; by default, one that this machine does not use',
    )
    .optionsGroup('Swarm settings:')
    .examples('shoal swarm init', 'shoal swarm init --advertise-addr eth1 --autolock')
    .action((flags: InitFlags) => init(context, flags));
  addClusterFlags(command);
  return command;
}

export function joinCommandOf(context: Context): Command {
  return new ShoalCommand('join')
    .description('Join a swarm as a worker or a manager, depending on the token')
    .argument('<host:port...>', 'Address of a manager')
    .requiredOption(
      '--token <string>',
      'Secret that admits this node; "swarm join-token" prints it',
    )
    .addOption(availabilityOption().default('active'))
    .option('--advertise-addr <string>', advertiseText)
    .option('--listen-addr <node-addr>', listenText, listenDefault)
    .option('--data-path-addr <string>', dataPathText)
    .examples('shoal swarm join --token TOKEN 192.168.1.10:2377')
    .action((addresses: string[], flags: JoinFlags) => join(context, addresses, flags));
}

export function swarmCommand(context: Context): Command {
  const swarm = new ShoalCommand('swarm').description('Manage the swarm');
  swarm.addCommand(initCommand(context));
  swarm.addCommand(joinCommandOf(context));
  swarm.addCommand(updateCommand(context));
  addUnlockCommands(swarm, context);
  swarm.addCommand(caCommand(context));
  swarm
    .command('join-token')
    .description('Show the command that joins a node, or replace its token')
    .argument('<role>', '"worker" or "manager"')
    .option('--rotate', 'Replace the token; the old one stops working')
    .option('-q, --quiet', 'Print only the token')
    .examples('shoal swarm join-token worker', 'shoal swarm join-token --rotate manager')
    .action((role: string, flags) => joinToken(context, role, flags));
  swarm
    .command('leave')
    .description('Leave the swarm and remove its containers from this node')
    .option('-f, --force', 'Leave even if this node is a manager')
    .examples('shoal swarm leave')
    .action(async ({ force }: { force?: boolean }) => {
      await context.client().post('/swarm/leave', { query: { force } });
      context.print('Node left the swarm.\n');
    });
  return swarm;
}
