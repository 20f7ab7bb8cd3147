/** The options of shoald, with dockerd's names for those of the same meaning. */
import { parseArgs } from 'node:util';
import { explain, ShoalError } from '#lib/errors';
import { natsOptions } from '#services/daemon/nats/options';

export const options = {
  'data-root': { type: 'string' },
  group: { type: 'string', short: 'G' },
  'restart-timeout': { type: 'string' },
  'shutdown-timeout': { type: 'string' },
  'prune-threshold': { type: 'string' },
  'exec-root': { type: 'string' },
  pidfile: { type: 'string', short: 'p' },
  host: { type: 'string', short: 'H', multiple: true },
  'tls-san': { type: 'string', multiple: true },
  tls: { type: 'boolean' },
  tlsverify: { type: 'boolean' },
  tlscacert: { type: 'string' },
  tlscert: { type: 'string' },
  tlskey: { type: 'string' },
  containerd: { type: 'string' },
  'config-file': { type: 'string' },
  debug: { type: 'boolean', short: 'D' },
  'log-level': { type: 'string', short: 'l' },
  label: { type: 'string', multiple: true },
  'swarm-default-advertise-addr': { type: 'string' },
  'metrics-addr': { type: 'string' },
  'cgroup-parent': { type: 'string' },
  'insecure-registry': { type: 'string', multiple: true },
  'registry-mirror': { type: 'string', multiple: true },
  'registry-credential-helper': { type: 'string', multiple: true },
  'http-proxy': { type: 'string' },
  'https-proxy': { type: 'string' },
  'no-proxy': { type: 'string' },
  'node-generic-resource': { type: 'string', multiple: true },
  'add-runtime': { type: 'string', multiple: true },
  'default-runtime': { type: 'string' },
  'log-driver': { type: 'string' },
  'log-opt': { type: 'string', multiple: true },
  'default-ulimit': { type: 'string', multiple: true },
  'default-shm-size': { type: 'string' },
  'default-ipc-mode': { type: 'string' },
  'default-cgroupns-mode': { type: 'string' },
  'default-stop-timeout': { type: 'string' },
  init: { type: 'boolean' },
  'no-new-privileges': { type: 'boolean' },
  'seccomp-profile': { type: 'string' },
  dns: { type: 'string', multiple: true },
  'dns-search': { type: 'string', multiple: true },
  'dns-opt': { type: 'string', multiple: true },
  'host-gateway-ip': { type: 'string', multiple: true },
  'default-address-pool': { type: 'string', multiple: true },
  'default-network-opt': { type: 'string', multiple: true },
  bip: { type: 'string' },
  'fixed-cidr': { type: 'string' },
  mtu: { type: 'string' },
  ip: { type: 'string' },
  icc: { type: 'boolean' },
  'ip-forward-no-drop': { type: 'boolean' },
  ...natsOptions,
  validate: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean', short: 'v' },
} as const;

export type OptionName = keyof typeof options;
export type Values = Partial<Record<OptionName, string | boolean | readonly string[]>>;

export function isOptionName(name: string): name is OptionName {
  return Object.hasOwn(options, name);
}

/** Parses the command line. Throws `invalid_argument` for an unknown option. */
export function parseCommandLine(args: readonly string[]): Values {
  // dockerd takes `--icc=false`, which `parseArgs` does not.
  const switches: Values = {};
  const others = args.filter((arg) => {
    const [, name = '', value] = /^--([\w-]+)=(true|false)$/.exec(arg) ?? [];
    if (!isOptionName(name) || options[name].type !== 'boolean') return true;
    switches[name] = value === 'true';
    return false;
  });
  try {
    const { values, positionals } = parseArgs({ args: others, options, allowPositionals: true });
    if (positionals.length > 0) throw new Error(`unexpected argument: ${positionals[0]}`);
    return { ...values, ...switches };
  } catch (error) {
    // The rest of the message of `parseArgs` is about positional arguments, which shoald has none of.
    const [reason] = explain(error).split('. To specify');
    throw new ShoalError('invalid_argument', `${reason}\nSee 'shoald --help'.`);
  }
}
