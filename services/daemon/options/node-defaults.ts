/** Reads the options that set the defaults of this node's containers. Pure. */

import { isIP } from 'node:net';
import { isSystemError } from '#lib/disk/problem';
import { explain } from '#lib/errors';
import { parseBytes, parseInteger, parsePairs } from '#lib/text/units';
import {
  builtInDefaults,
  type LogConfig,
  type NodeDefaults,
  type SeccompDefault,
} from '#machine/containers/defaults';
import { parseProfile } from '#machine/oci/seccomp';
import type { Ulimit } from '#machine/runtime/types';
import { ulimitNames } from '#model/kernel/names';
import { logSettingsOf, requireLogDriver } from '#model/logging/log-driver';
import { GenericResource } from '#proto/gen/swarm';
import { parseUlimit } from '#services/shared/parse/ulimit';
import { readNetworkDefaults } from './network-defaults.ts';
import { type OptionReader, unusable, withCode } from './option-reader.ts';
import { readRuntimes } from './runtimes.ts';

/** Returns the text of a file that an option names. */
export type ReadFile = (path: string) => string;

const domainPattern = /^(?=.{1,254}$)(\.|[\w-]+(\.[\w-]+)*\.?)$/;

export function readNodeDefaults(read: OptionReader, readFile: ReadFile): NodeDefaults {
  const ipc = read.parse('default-ipc-mode', oneOf('private', 'shareable'));
  const cgroup = read.parse('default-cgroupns-mode', oneOf('private', 'host'));
  // Of two limits with one name, the later one counts.
  const ulimits = new Map(read.each('default-ulimit', ulimitOf).map((each) => [each.name, each]));
  return {
    log: logOf(read),
    dns: {
      nameservers: read.each('dns', addressOf),
      search: read.each('dns-search', domainOf),
      options: read.each('dns-opt', dnsOptionOf),
    },
    hostGatewayIps: read.each('host-gateway-ip', addressOf),
    ulimits: [...ulimits.values()],
    shmBytes: read.parse('default-shm-size', (text) => withCode(() => parseBytes(text))) ?? 0,
    namespaces: { ...(ipc && { ipc }), ...(cgroup && { cgroup }) },
    init: read.flag('init') === true,
    noNewPrivileges: read.flag('no-new-privileges') === true,
    seccomp:
      read.parse('seccomp-profile', (name) => seccompOf(name, readFile)) ?? builtInDefaults.seccomp,
    stopTimeoutSeconds: read.parse('default-stop-timeout', (text) =>
      withCode(() => parseInteger(text, 'number of seconds')),
    ),
    genericResources: genericResourcesOf(read),
    runtimes: readRuntimes(read),
    ...readNetworkDefaults(read),
  };
}

function oneOf<const T extends string>(...choices: readonly T[]): (text: string) => T {
  return (text) => {
    const choice = choices.find((each) => each === text);
    if (choice !== undefined) return choice;
    throw unusable(`${text} must be ${choices.join(' or ')}`);
  };
}

function logOf(read: OptionReader): LogConfig {
  const name = read.text('log-driver') || builtInDefaults.log.name;
  const options = parsePairs(read.list('log-opt'));
  read.check('log-driver', () => requireLogDriver(name));
  read.check('log-opt', () => logSettingsOf({ name, options }));
  return { name, options };
}

function addressOf(text: string): string {
  if (isIP(text) !== 0) return text;
  throw unusable(`${JSON.stringify(text)} is not an IP address`);
}

function domainOf(text: string): string {
  if (domainPattern.test(text.trim())) return text.trim();
  throw unusable(
    `${JSON.stringify(text)} is not a domain: give one in each entry, or "." for none`,
  );
}

function dnsOptionOf(text: string): string {
  if (/^[\w:. -]+$/.test(text)) return text;
  throw unusable(`${JSON.stringify(text)} is not an option of resolv.conf, such as ndots:2`);
}

function ulimitOf(text: string): Ulimit {
  const { Name: name, Soft: soft, Hard: hard } = withCode(() => parseUlimit(text));
  if (!ulimitNames.includes(name)) {
    throw unusable(`there is no limit ${name}: choose one of ${ulimitNames.join(', ')}`);
  }
  if (hard >= 0 && (soft < 0 || soft > hard)) {
    throw unusable(`the soft limit of ${name} must not be above its hard limit, ${hard}`);
  }
  return { name, soft, hard };
}

function seccompOf(name: string, readFile: ReadFile): SeccompDefault {
  if (name === builtInDefaults.seccomp.name) return builtInDefaults.seccomp;
  if (name === 'unconfined') return { name, profile: name };
  try {
    const profile = readFile(name);
    parseProfile(profile);
    return { name, profile };
  } catch (error) {
    if (!isSystemError(error)) throw error;
    throw unusable(`cannot read the profile: ${explain(error)}`);
  }
}

/** `kind=3` declares a number of equal resources, and `kind=name` one that tasks get by name. */
function genericResourcesOf(read: OptionReader): GenericResource[] {
  const seen = new Map<string, Set<string>>();
  const isCount = (value: string): boolean => /^\d{1,15}$/.test(value);
  return read.each('node-generic-resource', (text) => {
    const [, kind = '', value = ''] = /^([^=\s]+)=([^=\s-][^=\s]*)$/.exec(text) ?? [];
    if (kind === '') throw unusable(`${text} must be kind=count or kind=name`);
    const others = seen.get(kind) ?? new Set();
    if (others.has(value) || (others.size > 0 && [value, ...others].some(isCount))) {
      throw unusable(`${text}: give ${kind} one count, or different names`);
    }
    seen.set(kind, others.add(value));
    return GenericResource.create(
      isCount(value)
        ? { discreteResourceSpec: { kind, value: Number(value) } }
        : { namedResourceSpec: { kind, value } },
    );
  });
}
