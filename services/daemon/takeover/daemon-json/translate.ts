/** Decides which options of a Docker Engine Shoal takes over, and explains the others. Pure. */

import { definedFields, type Fields } from '#lib/objects';
import type { Harm } from '#model/base/finding';
import type { LeftOption } from '#services/daemon/api/backend';
import { adopt, type OwnOptions } from '#services/daemon/options/adoption';
import { configOf, withOptions } from '#services/daemon/options/daemon-json';
import type { OptionName, Values } from '#services/daemon/options/options';
import type { Finding } from '../finding.ts';
import { differs } from '../findings.ts';
import { isSnap } from '../retire/stop-engine.ts';

/** The part of `GET /info` that shows options. */
export interface OptionsInfo {
  readonly Name: string;
  readonly DockerRootDir: string;
  readonly ServerVersion?: string;
  readonly Labels?: readonly string[] | null;
  readonly LoggingDriver?: string;
  readonly SecurityOptions?: readonly string[] | null;
  readonly RegistryConfig?: {
    readonly Mirrors?: readonly string[] | null;
    readonly InsecureRegistryCIDRs?: readonly string[] | null;
    readonly IndexConfigs?: Readonly<Record<string, { readonly Secure: boolean }>> | null;
  } | null;
}

export interface EngineOptions {
  readonly info: OptionsInfo;
  /** Its config file and its flags, as the content of one daemon.json. */
  readonly settings: Fields;
  /** The proxies in its environment. */
  readonly proxies: Values;
  /** Why the file or the flags are unknown; empty if both were read. */
  readonly problem: string;
}

export interface Translation {
  /** As the content of a daemon.json. */
  readonly settings: Fields;
  readonly findings: readonly Finding[];
}

/** Both daemons trust these without an option. */
const loopbackBlocks: readonly string[] = ['127.0.0.0/8', '::1/128'];
const usualHost = /^(fd:\/\/.*|unix:\/\/((\/var)?\/run\/docker\.sock)?)$/;
const usualDataRoot = '/var/lib/docker';
const ownFile = 'the config file of shoald';
const afterFinish = `Set it in ${ownFile} after "shoal takeover finish".`;
const otherSubnet = [
  'Docker still has this subnet, so the network "bridge" of Shoal gets another one',
  afterFinish,
] as const;

/** Options that stay with Docker and that an operator would miss: why, and what to do. */
const dockerOnly: Readonly<Partial<Record<OptionName, readonly [string, string]>>> = {
  bip: otherSubnet,
  'fixed-cidr': otherSubnet,
  'metrics-addr': ['Docker listens on this address', afterFinish],
  'cgroup-parent': ['each daemon has cgroups of its own', `Set it in ${ownFile} if it has limits.`],
  group: ['it gives access to the socket of Shoal', `Set it in ${ownFile} to allow that.`],
};

/** Docker reloads these without a restart, so its file may say something else by now. */
function liveValuesOf({ Labels, RegistryConfig: registries }: OptionsInfo): Values {
  const indexes = Object.entries(registries?.IndexConfigs ?? {});
  return {
    label: Labels ?? [],
    'registry-mirror': registries?.Mirrors ?? [],
    'insecure-registry': [
      ...indexes.flatMap(([name, { Secure }]) => (Secure ? [] : name)),
      ...(registries?.InsecureRegistryCIDRs ?? []).filter((b) => !loopbackBlocks.includes(b)),
    ].sort(),
  };
}

/** These confine containers, or limit who reaches them or the daemon. */
const protections: readonly string[] = [
  'apparmor-profile',
  'authorization-plugins',
  'icc',
  'ip',
  'no-new-privileges',
  'seccomp-profile',
  'selinux-enabled',
];

function harmOfLeaving(key: string): Harm {
  return protections.includes(key) ? 'access' : 'none';
}

function leftOut(node: string, key: string, reason: string, remedy: string): Finding {
  const problem = `Docker's setting "${key}" is not taken over: ${reason}`;
  return differs({ kind: 'node', name: node }, problem, remedy, harmOfLeaving(key));
}

export function leftFinding(node: string, { key, reason }: LeftOption): Finding {
  return leftOut(node, key, reason, `If containers need it, change ${ownFile} and restart shoald.`);
}

function dockerOnlyFindings({ Name, DockerRootDir }: OptionsInfo, values: Values): Finding[] {
  const findings = Object.entries(dockerOnly).flatMap(([key, [reason, remedy]]) =>
    key in values ? leftOut(Name, key, reason, remedy) : [],
  );
  const hosts = [values.host ?? []].flat().filter((host) => !usualHost.test(String(host)));
  if (hosts.length > 0) {
    const tls = hosts.some((host) => String(host).startsWith('tcp:')) ? ' TCP needs TLS.' : '';
    findings.push(
      leftOut(Name, 'hosts', `Docker listens on ${hosts.join(', ')}`, afterFinish + tls),
    );
  }
  if (DockerRootDir !== usualDataRoot) {
    const reason = `Shoal keeps images and new volumes in its own directory, not in ${DockerRootDir}`;
    const remedy =
      "Make sure on every node that Shoal's directory has room. If not, enlarge that disk, " +
      `or set "data-root" in ${ownFile} if the node has not joined Shoal yet.`;
    findings.push(leftOut(Name, 'data-root', reason, remedy));
  }
  if (isSnap(DockerRootDir)) {
    const problem = `Docker is a snap, and Shoal will use the volumes in ${DockerRootDir}`;
    const remedy = 'Do not remove the snap, even after the takeover: that deletes the volumes.';
    findings.push(differs({ kind: 'node', name: Name }, problem, remedy));
  }
  return findings;
}

/** The files in volumes belong to shifted user ids, and root in a container would be the node's. */
function userNamespaceFindings({ Name, SecurityOptions }: OptionsInfo): Finding[] {
  if (!SecurityOptions?.includes('name=userns')) return [];
  const reason = "its files have shifted owners, whereas Shoal's user namespaces change no owner";
  const remedy = 'Run this Engine without "userns-remap" first, and adjust the owners of its data.';
  return [{ ...leftOut(Name, 'userns-remap', reason, remedy), Refuses: true }];
}

/** Before Docker 29, containers inherited a high limit of open files from the Engine. */
function openFilesFindings({ Name, ServerVersion = '' }: OptionsInfo, values: Values): Finding[] {
  const inherits = Number.parseInt(ServerVersion, 10) < 29;
  const ulimits = [values['default-ulimit'] ?? []].flat();
  if (!inherits || ulimits.some((each) => String(each).startsWith('nofile='))) return [];
  const problem =
    'containers get a soft limit of 1,024 open files, as in Docker 29; ' +
    'this Engine passes on its own limit, which is usually higher';
  const remedy = `If a program needs more, give it the ulimit "nofile", or set "default-ulimits" in ${ownFile}.`;
  return [differs({ kind: 'node', name: Name }, problem, remedy)];
}

function otherKeyFindings(node: string, settings: Fields): Finding[] {
  const { 'userns-remap': _reportedFromInfo, ...others } = settings;
  return Object.entries(others).flatMap(([key, value]) =>
    configOf({ [key]: value }, '').problems.map((problem) =>
      differs(
        { kind: 'node', name: node },
        `a setting of Docker is not taken over, because shoald would refuse it: ${problem}`,
        "Make sure that the node can do without it. Docker's file needs no change.",
        harmOfLeaving(key),
      ),
    ),
  );
}

export function translateOptions(
  { info, settings, proxies, problem }: EngineOptions,
  problemsOf: OwnOptions['problemsOf'],
): Translation {
  const { Name: name, LoggingDriver: driver } = info;
  const { values } = configOf(settings, '');
  // Options in a file that was edited since Docker's start may be those of another driver.
  const { 'log-opt': logOptions, ...others } = values;
  const isSameDriver = (values['log-driver'] ?? 'json-file') === driver;
  const log = { 'log-driver': driver, 'log-opt': isSameDriver ? logOptions : undefined };
  const wanted = { ...proxies, ...others, ...liveValuesOf(info), ...definedFields(log) };
  const { changes, left } = adopt(wanted, { file: {}, fixed: {}, problemsOf });
  const unread = differs(
    { kind: 'node', name },
    `only Docker's labels, registries and log driver are taken over: ${problem}`,
    `Correct that, or put Docker's other settings into ${ownFile}.`,
  );
  return {
    settings: withOptions({}, changes),
    findings: [
      ...userNamespaceFindings(info),
      ...(problem === '' ? [] : [unread]),
      ...left.map((each) => leftFinding(name, each)),
      ...dockerOnlyFindings(info, values),
      ...openFilesFindings(info, values),
      ...otherKeyFindings(name, settings),
    ],
  };
}
