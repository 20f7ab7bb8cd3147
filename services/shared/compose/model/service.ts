/** Reads a service: long and short forms lead to the same value. */

import { httpCheck, runtimeName } from '#model/settings/types/container';
import { ignore } from '../document/findings.ts';
import { errorAt, isList, isMap } from '../document/node.ts';
import {
  count,
  flag,
  integer,
  pairs,
  parsed,
  type Reader,
  shape,
  table,
  text,
  textOrTexts,
  texts,
} from '../document/readers.ts';
import { build } from './build.ts';
import { command, entrypoint } from './command.ts';
import { dependsOn } from './depends-on.ts';
import { readDeploy } from './deploy.ts';
import { envFiles, labelFiles } from './env-files.ts';
import { environment } from './environment.ts';
import { hostAccessKeys } from './host-access.ts';
import { hosts } from './hosts.ts';
import { labels } from './labels.ts';
import { containerName, links } from './names.ts';
import { ports } from './ports.ts';
import { bytes, cpus, duration, memoryLimit, pidsLimit } from './quantities.ts';
import { references } from './references.ts';
import { securityOptions } from './security-options.ts';
import { tmpfs } from './tmpfs.ts';
import { volumes } from './volumes.ts';

const healthTest: Reader<string[]> = (node) =>
  typeof node.value === 'string' ? ['CMD-SHELL', node.value] : texts(node);

const healthHttp: Reader<string> = parsed((given) => {
  const { host = '', port, path } = httpCheck.parse(given);
  return `${host}:${port}${path}`;
});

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

export const ulimit: Reader<{ soft: number; hard: number }> = (node) => {
  if (!isMap(node.value)) {
    const value = integer(node);
    return { soft: value, hard: value };
  }
  const { soft, hard } = limits(node);
  if (soft === undefined || hard === undefined) throw errorAt(node, 'needs soft and hard');
  return { soft, hard };
};

const networkMode: Reader<'host' | 'none' | undefined> = (node) => {
  const mode = text(node);
  if (mode === 'host' || mode === 'none') return mode;
  if (mode === '') return undefined;
  const reason = /^(?:service|container):/.test(mode)
    ? "a task cannot share another container's network"
    : 'only host and none take effect';
  return ignore(node, `${reason}, so the service is on the networks of the stack`);
};

const usernsMode: Reader<'private' | 'host' | undefined> = (node) => {
  const mode = text(node);
  if (mode === 'private' || mode === 'host') return mode;
  if (mode === '') return undefined;
  // These are Podman's. Any other word may be a mistyped `private`.
  const isKnown = /^(auto|keep-id|nomap|ns|container)(:|$)/.test(mode);
  if (isKnown) return ignore(node, 'only private and host take effect');
  throw errorAt(node, 'must be private or host');
};

/** Memory and swap together; -1 means any amount of swap. */
const memswapLimit: Reader<number> = (node) => (text(node) === '-1' ? -1 : bytes(node));

const useDeploy = 'use deploy.resources';

export const readService = shape(
  {
    image: text,
    build,
    platform: text,
    pull_policy: text,
    runtime: parsed(runtimeName.parse),
    userns_mode: usernsMode,
    command,
    entrypoint,
    environment,
    env_file: envFiles,
    labels,
    label_file: labelFiles,
    hostname: text,
    container_name: containerName,
    links,
    external_links: links,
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
    security_opt: securityOptions,
    sysctls: pairs(''),
    ulimits: table(ulimit),
    dns: textOrTexts,
    dns_search: textOrTexts,
    dns_opt: textOrTexts,
    extra_hosts: hosts,
    logging: shape({ driver: text, options: table(text) }),
    healthcheck: shape({
      test: healthTest,
      http: healthHttp,
      interval: duration,
      timeout: duration,
      start_period: duration,
      start_interval: duration,
      retries: count,
      disable: flag,
    }),
    networks,
    network_mode: networkMode,
    ports,
    volumes,
    tmpfs,
    secrets: references('secrets'),
    configs: references('configs'),
    restart: text,
    deploy: readDeploy,
    depends_on: dependsOn,
    profiles: texts,
    scale: count,
    cpus,
    mem_limit: memoryLimit,
    memswap_limit: memswapLimit,
    mem_swappiness: integer,
    mem_reservation: bytes,
    pids_limit: pidsLimit,
    ...hostAccessKeys,
  },
  {
    ignored: [
      ...['annotations', 'attach', 'cgroup_parent', 'develop', 'domainname', 'expose'],
      ...['isolation', 'mac_address', 'pull_refresh_after'],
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
      models: 'run the model as a service',
      oom_kill_disable: 'remove it',
      post_start: 'run it in the entrypoint',
      pre_start: 'make it a job, and name that in depends_on',
      pre_stop: 'run it in the entrypoint',
      provider: 'only containers can be services',
      storage_opt: 'remove it',
      use_api_socket: 'mount /var/run/docker.sock',
      volume_driver: 'name the driver under the top-level key volumes',
      volumes_from: 'name the volumes in each service',
    },
  },
);

export type Service = ReturnType<typeof readService>;
