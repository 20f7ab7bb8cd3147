/** Reads a service: long and short forms lead to the same value. */

import { parseDuration } from '#lib/text/duration';
import { portsMax } from '#proto/model/limits';
import { splitCommand } from '../../parse/command-line.ts';
import { addressOf } from '../../parse/port.ts';
import { parseBytes, parseCpus } from '../../parse/units.ts';
import { errorAt, hostPath, isList, isMap } from '../document/node.ts';
import {
  count,
  flag,
  integer,
  list,
  oneOf,
  pairs,
  parsed,
  type Reader,
  type Shape,
  shape,
  table,
  text,
  textOrTexts,
  texts,
} from '../document/readers.ts';
import { build } from './build.ts';
import { dependsOn } from './depends-on.ts';
import { readDeploy } from './deploy.ts';
import { environment, environmentFiles } from './environment.ts';
import { hostAccessKeys } from './host-access.ts';
import { type Port, portAddress, shortPorts, shortVolume, type Volume } from './short-forms.ts';

const duration = parsed(parseDuration);
export const bytes = parsed(parseBytes);

const command: Reader<string[]> = (node) =>
  typeof node.value === 'string' ? parsed(splitCommand)(node) : texts(node);

const healthTest: Reader<string[]> = (node) =>
  typeof node.value === 'string' ? ['CMD-SHELL', node.value] : texts(node);

const longPort = shape(
  {
    target: count,
    published: count,
    protocol: oneOf('tcp', 'udp', 'sctp'),
    mode: oneOf('ingress', 'host'),
    host_ip: parsed((address) => addressOf(address, address)),
  },
  { ignored: ['name', 'app_protocol'] },
);

const ports: Reader<Port[]> = (node) => {
  const all = list((item): Port[] => {
    if (!isMap(item.value)) return shortPorts(item);
    const { host_ip, ...port } = longPort(item);
    if (port.target === undefined) throw errorAt(item, 'has no target');
    const address = portAddress(host_ip);
    return [address === undefined ? port : { ...port, host_ip: address }];
  })(node).flat();
  if (all.length <= portsMax) return all;
  throw errorAt(node, `has ${all.length} ports, a service may have ${portsMax}`);
};

const longVolume: Reader<Volume> = shape({
  type: oneOf('volume', 'bind', 'tmpfs', 'cluster', 'image', 'npipe'),
  source: text,
  target: text,
  read_only: flag,
  consistency: text,
  bind: shape(
    { propagation: text, create_host_path: flag, recursive: text },
    { ignored: ['selinux'] },
  ),
  volume: shape({ nocopy: flag, subpath: text }, { ignored: ['labels'] }),
  tmpfs: shape({ size: bytes, mode: integer }),
  image: shape({ subpath: text }),
});

const volume: Reader<Volume> = (node) => {
  const read = isMap(node.value) ? longVolume(node) : shortVolume(node);
  if (read.target === undefined) throw errorAt(node, 'has no target');
  if (read.type !== 'bind') return read;
  if (read.source === undefined) throw errorAt(node, 'has no source');
  return { ...read, source: hostPath(node, read.source) };
};

const longReference = shape({ source: text, target: text, uid: text, gid: text, mode: integer });

const reference: Reader<Shape<{ source: Reader<string> }> & ReturnType<typeof longReference>> = (
  node,
) => {
  if (!isMap(node.value)) return { source: text(node) };
  const long = longReference(node);
  if (long.source === undefined) throw errorAt(node, 'has no source');
  return long;
};

const attachment = shape(
  { aliases: texts, driver_opts: table(text) },
  {
    ignored: [
      'ipv4_address',
      'ipv6_address',
      'link_local_ips',
      'mac_address',
      'priority',
      'gw_priority',
      'interface_name',
    ],
  },
);

const networks: Reader<Record<string, ReturnType<typeof attachment>>> = (node) =>
  isList(node.value)
    ? Object.fromEntries(texts(node).map((name) => [name, {}]))
    : table(attachment)(node);

const limits = shape({ soft: integer, hard: integer });

const ulimit: Reader<{ soft: number; hard: number }> = (node) => {
  if (!isMap(node.value)) {
    const value = integer(node);
    return { soft: value, hard: value };
  }
  const { soft, hard } = limits(node);
  if (soft === undefined || hard === undefined) throw errorAt(node, 'needs soft and hard');
  return { soft, hard };
};

/** Returns `NAME:ADDRESS` or `NAME=ADDRESS` as the API's `ADDRESS NAME`. */
const hosts: Reader<string[]> = (node) => {
  const entry = (name: string, address: string): string =>
    `${address.replace(/^\[(.*)\]$/, '$1')} ${name}`;
  if (!isList(node.value)) {
    const byName = Object.entries(table(textOrTexts)(node)).sort(([a], [b]) => (a < b ? -1 : 1));
    return byName.flatMap(([name, addresses]) => addresses.map((ip) => entry(name, ip)));
  }
  return node.value.flatMap((item) => {
    const given = text(item);
    const at = given.search(/[:=]/);
    if (at > 0) return entry(given.slice(0, at), given.slice(at + 1));
    // Published stack files have other lists here by mistake, and `docker` deploys them.
    item.source.warnings.add(`${item.path} is ignored: it is not NAME:ADDRESS, but "${given}"`);
    return [];
  });
};

const useDeploy = 'use deploy.resources';

export const readService = shape(
  {
    image: text,
    build,
    command,
    entrypoint: command,
    environment,
    env_file: environmentFiles,
    labels: pairs(''),
    hostname: text,
    user: text,
    working_dir: text,
    group_add: texts,
    tty: flag,
    stdin_open: flag,
    read_only: flag,
    init: flag,
    stop_signal: text,
    stop_grace_period: duration,
    oom_score_adj: integer,
    cap_add: texts,
    cap_drop: texts,
    sysctls: pairs(''),
    ulimits: table(ulimit),
    dns: textOrTexts,
    dns_search: textOrTexts,
    dns_opt: textOrTexts,
    extra_hosts: hosts,
    logging: shape({ driver: text, options: table(text) }),
    healthcheck: shape({
      test: healthTest,
      interval: duration,
      timeout: duration,
      start_period: duration,
      start_interval: duration,
      retries: count,
      disable: flag,
    }),
    networks,
    ports,
    volumes: list(volume),
    secrets: list(reference),
    configs: list(reference),
    restart: text,
    deploy: readDeploy,
    depends_on: dependsOn,
    profiles: texts,
    scale: count,
    cpus: parsed(parseCpus),
    mem_limit: bytes,
    mem_reservation: bytes,
    pids_limit: integer,
    ...hostAccessKeys,
  },
  {
    ignored: [
      ...['annotations', 'attach', 'cgroup_parent', 'container_name'],
      ...['develop', 'domainname', 'expose', 'external_links'],
      ...['isolation', 'links', 'mac_address', 'network_mode', 'platform'],
      ...['pull_policy', 'security_opt', 'tmpfs', 'userns_mode'],
    ],
    refused: {
      blkio_config: 'remove it',
      cpu_count: useDeploy,
      cpu_percent: useDeploy,
      cpu_period: useDeploy,
      cpu_quota: useDeploy,
      cpu_rt_period: useDeploy,
      cpu_rt_runtime: useDeploy,
      cpu_shares: useDeploy,
      cpuset: useDeploy,
      credential_spec: 'it is for Windows',
      device_cgroup_rules: 'remove it',
      label_file: 'write the labels into this file',
      memswap_limit: useDeploy,
      mem_swappiness: 'remove it',
      models: 'run the model as a service',
      oom_kill_disable: 'remove it',
      post_start: 'run it in the entrypoint',
      pre_stop: 'run it in the entrypoint',
      provider: 'only containers can be services',
      runtime: 'remove it',
      storage_opt: 'remove it',
      use_api_socket: 'mount /var/run/docker.sock',
      volume_driver: 'name the driver under the top-level key volumes',
      volumes_from: 'name the volumes in each service',
    },
  },
);

export type Service = ReturnType<typeof readService>;
