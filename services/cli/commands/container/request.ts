/** Builds the API request of `shoal run` and `create` from the flags. Pure. */
import { parsePairs } from '#lib/text/units';
import type { MountJson } from '#services/shared/api-types/specs';
import { parseMount } from '#services/shared/parse/mount';
import { parsePublish } from '#services/shared/parse/port';
import type { ProcessFlags } from '../../environment.ts';
import type { TerminalSize } from '../../terminal/console.ts';
import { hostFieldsOf } from './host-flags.ts';

export interface ContainerFlags extends ProcessFlags {
  readonly addHost: readonly string[];
  readonly dns: readonly string[];
  readonly dnsOption: readonly string[];
  readonly dnsSearch: readonly string[];
  readonly entrypoint?: string;
  readonly hostname?: string;
  readonly init?: boolean;
  readonly interactive?: boolean;
  readonly ip?: string;
  readonly ip6?: string;
  readonly label: readonly string[];
  readonly link: readonly string[];
  readonly macAddress?: string;
  readonly mount: readonly string[];
  readonly name?: string;
  readonly network: readonly string[];
  readonly networkAlias: readonly string[];
  readonly publish: readonly string[];
  readonly publishAll?: boolean;
  readonly readOnly?: boolean;
  readonly restart: string;
  readonly rm?: boolean;
  readonly securityOpt?: readonly string[];
  readonly tmpfs: readonly string[];
  readonly volume: readonly string[];
}

export interface CreateBody {
  readonly Image: string;
  readonly HostConfig: Readonly<Record<string, unknown>>;
  readonly NetworkingConfig: { readonly EndpointsConfig: Readonly<Record<string, EndpointJson>> };
  readonly [field: string]: unknown;
}

interface EndpointJson {
  readonly Aliases: readonly string[];
  readonly IPAMConfig?: { readonly IPv4Address: string; readonly IPv6Address: string };
}

/** Parses a restart policy such as `on-failure:3`, with the maximum number of restarts. */
export function parseRestart(text: string) {
  const [Name = '', count, ...more] = text.split(':');
  const isCount = count === undefined || /^\d+$/.test(count);
  if (!isCount || more.length > 0) {
    throw new Error(
      `invalid --restart "${text}" (write no, always, unless-stopped, on-failure[:n])`,
    );
  }
  return { Name, MaximumRetryCount: Number(count ?? 0) };
}

function portsOf(publish: readonly string[]) {
  const bindings: Record<string, { HostIp: string; HostPort: string }[]> = {};
  for (const port of publish.flatMap(parsePublish)) {
    const key = `${port.TargetPort}/${port.Protocol}`;
    const HostPort = port.PublishedPort === 0 ? '' : String(port.PublishedPort);
    bindings[key] = [...(bindings[key] ?? []), { HostIp: port.HostIP ?? '', HostPort }];
  }
  return bindings;
}

/** Parses `PATH[:OPTIONS]`. */
function tmpfsOf(text: string): readonly [string, string] {
  const [target = '', ...options] = text.split(':');
  return [target, options.join(':')];
}

/** Aliases need a network: without one no other container can look them up. */
function endpointsOf({
  network,
  networkAlias,
  ip = '',
  ip6 = '',
}: ContainerFlags): Record<string, EndpointJson> {
  const [first, ...others] = network;
  const isFixed = ip !== '' || ip6 !== '';
  if (first === undefined) {
    if (isFixed) throw new Error('--ip and --ip6 need a --network');
    if (networkAlias.length === 0) return {};
    throw new Error('--network-alias needs a --network');
  }
  const addresses = isFixed ? { IPAMConfig: { IPv4Address: ip, IPv6Address: ip6 } } : {};
  return Object.fromEntries([
    [first, { Aliases: networkAlias, ...addresses }],
    ...others.map((name) => [name, { Aliases: [] }] as const),
  ]);
}

export interface CreateSettings {
  /** The variables of `--env-file` and `--env`. */
  readonly env: readonly string[];
  /** Whether a user is attached from the start. Then the input ends when that user leaves. */
  readonly isAttached: boolean;
  /** The size of the user's terminal. */
  readonly size: TerminalSize | undefined;
}

/** Throws for an invalid flag. */
export function createBody(
  image: string,
  command: readonly string[],
  flags: ContainerFlags,
  { env, isAttached, size }: CreateSettings,
): CreateBody {
  const Mounts: MountJson[] = flags.mount.map(parseMount);
  return {
    Image: image,
    ...(command.length === 0 ? {} : { Cmd: command }),
    ...(flags.entrypoint === undefined ? {} : { Entrypoint: [flags.entrypoint] }),
    Env: env,
    Hostname: flags.hostname ?? '',
    ...(flags.interactive === true
      ? { OpenStdin: true, AttachStdin: isAttached, StdinOnce: isAttached }
      : {}),
    ...(flags.tty === true ? { Tty: true } : {}),
    Labels: parsePairs(flags.label),
    ...(flags.macAddress === undefined ? {} : { MacAddress: flags.macAddress }),
    User: flags.user ?? '',
    WorkingDir: flags.workdir ?? '',
    HostConfig: {
      ...hostFieldsOf(flags),
      AutoRemove: flags.rm === true,
      Binds: flags.volume,
      ...(flags.tty === true && size !== undefined
        ? { ConsoleSize: [size.rows, size.columns] }
        : {}),
      ...(flags.dns.length === 0 ? {} : { Dns: flags.dns }),
      ...(flags.dnsOption.length === 0 ? {} : { DnsOptions: flags.dnsOption }),
      ...(flags.dnsSearch.length === 0 ? {} : { DnsSearch: flags.dnsSearch }),
      ...(flags.addHost.length === 0 ? {} : { ExtraHosts: flags.addHost }),
      ...(flags.init === undefined ? {} : { Init: flags.init }),
      ...(flags.link.length === 0 ? {} : { Links: flags.link }),
      Mounts,
      NetworkMode: flags.network[0] ?? 'default',
      PortBindings: portsOf(flags.publish),
      ...(flags.publishAll === true ? { PublishAllPorts: true } : {}),
      ReadonlyRootfs: flags.readOnly === true,
      RestartPolicy: parseRestart(flags.restart),
      ...(flags.tmpfs.length === 0 ? {} : { Tmpfs: Object.fromEntries(flags.tmpfs.map(tmpfsOf)) }),
    },
    NetworkingConfig: { EndpointsConfig: endpointsOf(flags) },
  };
}
