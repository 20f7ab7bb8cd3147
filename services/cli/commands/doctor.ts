/** `shoal doctor`: checks this machine, its firewall and its place in the swarm. */

import type { Command } from 'commander';
import { isIpAddress } from '#lib/ip/ip-address';
import { Exit } from '#lib/process/exit';
import { warningText } from '#lib/text/warning';
import type { BackupStatusJson } from '#services/shared/api-types/backups';
import type { NodeJson, ServiceJson, SwarmJson } from '#services/shared/api-types/cluster';
import type { RoutesJson } from '#services/shared/api-types/edge';
import type { NetworkJson, NodeVolumeJson } from '#services/shared/api-types/node';
import type { StatusJson } from '#services/shared/api-types/status';
import { ApiError, unlessRefused } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { findingJson } from '../doctor/finding.ts';
import { reachPeers, reachRegistries } from '../doctor/read/reach.ts';
import { findingsAtEntrance, findingsOf, renderReport } from '../doctor/report.ts';
import type { DaemonInfo, Facts, Finding, SwarmSettings } from '../doctor/types.ts';
import { type FormatFlags, formatOption } from '../output/format-option.ts';
import { problemText } from './status/render.ts';

const defaultDataRoot = '/var/lib/shoal';
const nsPerDay = 86_400e9;

type Reader = Pick<Client, 'get'>;

/** Undefined if the daemon does not answer at all. */
async function readInfo(client: Reader): Promise<DaemonInfo | undefined> {
  try {
    return await client.get<DaemonInfo>('/info');
  } catch (error) {
    if (error instanceof ApiError) throw error;
    return undefined;
  }
}

/** Returns the node's address, or its advertised one if the status has no usable address. */
function addressOf({ Status, ManagerStatus }: NodeJson): string | undefined {
  const advertised = ManagerStatus?.Addr?.replace(/^\[|\]?:\d+$/g, '');
  return [Status.Addr ?? '', advertised ?? ''].find(
    (address) => isIpAddress(address) && !/^(0\.0\.0\.0|127\..*|::1?)$/.test(address),
  );
}

/** Undefined on workers, and while the swarm has no leader. */
async function readSettings(
  client: Reader,
  info: DaemonInfo | undefined,
): Promise<SwarmSettings | undefined> {
  if (info?.Swarm.ControlAvailable !== true) return undefined;
  const answers = await unlessRefused(
    Promise.all([
      client.get<SwarmJson>('/swarm'),
      client.get<readonly NetworkJson[]>('/networks'),
      client.get<readonly NodeJson[]>('/nodes'),
    ]),
  );
  if (answers === undefined) return undefined;
  const [{ Spec }, networks, nodes] = answers;
  const own = nodes.find(({ ID }) => ID === info.Swarm.NodeID);
  return {
    isLocked: Spec.EncryptionConfig?.AutoLockManagers === true,
    certificateDays: (Spec.CAConfig?.NodeCertExpiry ?? 0) / nsPerDay,
    dataPathAddress: own?.Description.DataPathAddr ?? '',
    plainOverlays: networks
      .filter(({ Driver, Ingress }) => Driver === 'overlay' && Ingress !== true)
      .filter(({ Options }) => Options?.encrypted === undefined)
      .map(({ Name }) => Name),
    otherNodes: nodes.filter((node) => node !== own).flatMap((node) => addressOf(node) ?? []),
    nodes: nodes.length,
    managers: nodes.filter(({ ManagerStatus }) => ManagerStatus !== undefined).length,
  };
}

/** Undefined without a daemon, and on a manager without a leader. */
async function readOverlays(
  client: Reader,
  info: DaemonInfo | undefined,
): Promise<Facts['overlays']> {
  if (info === undefined) return undefined;
  return (await unlessRefused(client.get<readonly NetworkJson[]>('/networks')))
    ?.filter(({ Driver, Ingress }) => Driver === 'overlay' && Ingress !== true)
    .map(({ Name, IPAM }) => ({
      name: Name,
      subnets: (IPAM.Config ?? []).map((one) => one.Subnet ?? ''),
    }));
}

/** Undefined on workers. */
async function readListed(client: Reader, info: DaemonInfo | undefined): Promise<Facts['listed']> {
  if (info?.Swarm.ControlAvailable !== true) return undefined;
  try {
    const { Problems, Advice } = await client.get<StatusJson>('/shoal/v1/status');
    return [...Problems, ...Advice].map((problem) => ({ ...problem, text: problemText(problem) }));
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return error.message;
  }
}

/** Undefined on workers, without a leader, and with an older one. */
async function askLeader<T>(
  client: Reader,
  info: DaemonInfo | undefined,
  path: string,
): Promise<T | undefined> {
  if (info?.Swarm.ControlAvailable !== true) return undefined;
  return unlessRefused(client.get<T>(path));
}

/** Undefined on workers, without a leader, and with an older one. */
async function readStorage(
  context: Context,
  client: Reader,
  info: DaemonInfo | undefined,
): Promise<Facts['storage']> {
  const status = await askLeader<BackupStatusJson>(client, info, '/shoal/v1/backups/status?all=1');
  if (status === undefined) return undefined;
  const found = await askLeader<{ Volumes: NodeVolumeJson[] }>(client, info, '/shoal/v1/volumes');
  return found && { ...status, copies: found.Volumes, nowMs: context.nowMs() };
}

/** Undefined on workers, and while the swarm has no leader. */
async function readEnvironments(
  client: Reader,
  info: DaemonInfo | undefined,
): Promise<Facts['environments']> {
  return (await askLeader<readonly ServiceJson[]>(client, info, '/services'))?.map(({ Spec }) => ({
    service: Spec.Name,
    env: Spec.TaskTemplate.ContainerSpec?.Env ?? [],
  }));
}

interface DoctorFlags extends FormatFlags {
  readonly json?: boolean;
  readonly peer: readonly string[];
  readonly report?: string;
  readonly log?: string;
}

async function readFacts(context: Context, client: Reader, flags: DoctorFlags): Promise<Facts> {
  const machine = await context.machine();
  if (!machine.isRoot()) {
    throw new Error('only root can test the kernel and read the firewall: use sudo');
  }
  const info = await readInfo(client);
  const managers = (info?.Swarm.RemoteManagers ?? [])
    .filter(({ NodeID }) => NodeID !== info?.Swarm.NodeID)
    .map(({ Addr }) => Addr);
  return {
    info,
    machine: await machine.readAll(info?.DockerRootDir ?? defaultDataRoot),
    settings: await readSettings(client, info),
    overlays: await readOverlays(client, info),
    listed: await readListed(client, info),
    routes: await askLeader<RoutesJson>(client, info, '/shoal/v1/routes'),
    followed: await askLeader(client, info, '/shoal/v1/followed-stacks?managers=1'),
    storage: await readStorage(context, client, info),
    environments: await readEnvironments(client, info),
    userns: await askLeader(client, info, '/shoal/v1/userns'),
    registries: info === undefined ? [] : await reachRegistries(info, machine.reach),
    peers: await reachPeers([...new Set([...managers, ...flags.peer])], machine.reach),
  };
}

async function examine(context: Context, flags: DoctorFlags): Promise<void> {
  const { client, print } = context;
  if (flags.log !== undefined) throw new Error('--log is only for a report: add --report FILE');
  const facts = await readFacts(context, client(), flags);
  const findings = findingsOf(facts);
  const isHealthy = findings.every(({ Kind }) => Kind !== 'problem');
  const isJson = flags.json === true || flags.format === 'json';
  if (isJson)
    print(`${JSON.stringify({ isHealthy, findings: findings.map(findingJson) }, null, 2)}\n`);
  else print(renderReport(findings, facts));
  if (!isHealthy) throw new Exit(1);
}

async function report(context: Context, flags: DoctorFlags, version: string): Promise<void> {
  const { report: file = '', log: logFile } = flags;
  if (file === '' || file === '-') throw new Error('--report needs the name of a new file');
  if (flags.json === true || flags.format === 'json') {
    throw new Error('a report is always YAML: leave out --json and --format');
  }
  const { writeReport } = await import('../bug-report/write.ts');
  await writeReport(context, {
    file,
    logFile,
    version,
    examine: async (client) => findingsOf(await readFacts(context, client, flags)).map(findingJson),
  });
}

export function doctorCommand(context: Context, version: string): Command {
  return new ShoalCommand('doctor')
    .description('Check whether this machine can work in a swarm, and show how to fix it')
    .addOption(formatOption('How to print the findings'))
    .option('--json', 'Short for --format json')
    .listOption('--peer <host:port>', 'Also connect to this manager, before joining')
    .option('--report <file>', 'Write what a bug report needs to a new file, without secrets')
    .option('--log <file>', "The daemon's log for the report, if it is not in the journal")
    .examples(
      'shoal doctor',
      'shoal doctor --peer 192.168.1.10',
      'shoal doctor --report report.txt',
    )
    .action((flags: DoctorFlags) =>
      flags.report === undefined ? examine(context, flags) : report(context, flags, version),
    );
}

function noteFindings({ note }: Context, findings: readonly Finding[]): void {
  for (const { Text, Remedy } of findings) note(warningText(Text, Remedy));
}

/** Never rejects: joining may succeed nevertheless, and else the daemon says what is wrong. */
async function findBeforeJoin(
  context: Context,
  addresses: readonly string[],
): Promise<readonly Finding[]> {
  const machine = await context.machine();
  if (!machine.isRoot()) return [];
  try {
    const info = await readInfo(context.client());
    // The socket may lead to another machine, or to a host of the lab.
    if (info?.Name !== machine.hostname()) return [];
    const [entrance, peers] = await Promise.all([
      machine.readEntrance(),
      reachPeers(addresses, machine.reach),
    ]);
    return findingsAtEntrance({ info, machine: entrance, peers });
  } catch {
    return [];
  }
}

/**
 * Joins a swarm through the managers at `addresses`. Warns before of what will not work, and after a
 * failure also of what only managers need, because a token does not tell the role.
 */
export async function joinWithWarnings(
  context: Context,
  addresses: readonly string[],
  join: () => Promise<unknown>,
): Promise<void> {
  const findings = await findBeforeJoin(context, addresses);
  noteFindings(
    context,
    findings.filter(({ Kind }) => Kind === 'problem'),
  );
  try {
    await join();
  } catch (error) {
    noteFindings(
      context,
      findings.filter(({ Name, Kind }) => Name === 'Firewall' && Kind === 'advice'),
    );
    throw error;
  }
}
