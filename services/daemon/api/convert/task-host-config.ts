/** The fields in the `HostConfig` of a task's container that only the task's spec has. */
import type { ContainerRequest } from '#machine/runtime/types';
import type { ContainerSpec } from '#proto/gen/swarm';
import type { JsonObject } from './run/inspect-config.ts';
import { mount } from './spec/mount.ts';

/** Converts `address name…`, as in a hosts file, to one `name:address` for each name. */
function extraHostsOf(line: string): string[] {
  const [address, ...names] = line.trim().split(/\s+/);
  return names.map((name) => `${name}:${address}`);
}

export function taskHostConfigJson(
  { dnsConfig, hosts, init, mounts }: ContainerSpec,
  request: Pick<ContainerRequest, 'mounts'>,
): JsonObject {
  const volumes = new Map(request.mounts.map(({ target, volume }) => [target, volume]));
  // The name of a volume may be a template, which the node has expanded.
  const named = mounts.map((each) => ({
    ...each,
    source: each.source && (volumes.get(each.target) ?? each.source),
  }));
  return {
    Dns: dnsConfig?.nameservers ?? [],
    DnsSearch: dnsConfig?.search ?? [],
    DnsOptions: dnsConfig?.options ?? [],
    ExtraHosts: hosts.length === 0 ? null : hosts.flatMap(extraHostsOf),
    // Absent unless the service sets it.
    Init: init?.value,
    ...(named.length === 0 ? {} : { Mounts: named.map((each) => mount.encode(each)) }),
  };
}
