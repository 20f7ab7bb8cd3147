/** Helpers of the network tests: commands inside containers, continuous traffic, kernel state. */

import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServiceJson, VerifyJson } from '#services/shared/api-types/cluster';
import type { CommandResult } from '../support/command.ts';
import type { Lab } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';

const nameDeadlineMs = 60_000;

export interface Container {
  readonly host: string;
  /** PID of the container's first process in the PID namespace of the host. */
  readonly pid: number;
  readonly taskId: string;
  readonly slot: number;
  /** The container's address on the requested network, without prefix length. */
  readonly address: string;
}

/** The running containers of a service, with their addresses on `network`. */
export async function containersOf(
  lab: Lab,
  service: string,
  network: string,
): Promise<Container[]> {
  const nodes = await lab.nodes('m1');
  const hosts = new Map(nodes.map((node) => [node.ID, node.Description.Hostname]));
  const tasks = await lab.tasks('m1', service);
  return tasks
    .filter(({ Status, DesiredState }) => Status.State === 'running' && DesiredState === 'running')
    .map((task) => {
      const attachment = task.NetworksAttachments?.find(
        ({ Network }) => Network?.Spec.Name === network,
      );
      return {
        host: hosts.get(task.NodeID ?? '') ?? '',
        pid: task.Status.ContainerStatus?.PID ?? 0,
        taskId: task.ID,
        slot: task.Slot,
        address: attachment?.Addresses?.[0]?.split('/')[0] ?? '',
      };
    })
    .sort((a, b) => a.host.localeCompare(b.host) || a.slot - b.slot);
}

/** Runs a shell script inside a running container. */
export function inside(lab: Lab, container: Container, script: string): Promise<CommandResult> {
  const target = String(container.pid);
  const enter = ['nsenter', '-t', target, '-m', '-n', '-u', '--', '/bin/sh', '-c', script];
  return lab.exec(container.host, ...enter);
}

/** Like `inside`, but throws if the script fails. Returns its standard output. */
export async function mustInside(lab: Lab, container: Container, script: string): Promise<string> {
  const { code, stdout, stderr } = await inside(lab, container, script);
  if (code === 0) return stdout;
  throw new Error(
    `in ${container.taskId} on ${container.host}: ${script}: ${code}\n${stdout}${stderr}`,
  );
}

/**
 * Runs a shell script with the host's programs but with the container's network and DNS, because
 * the images have no reliable HTTP client.
 */
export async function inNetworkOf(
  lab: Lab,
  container: Container,
  script: string,
): Promise<CommandResult> {
  const file = join(lab.directory, 'resolv.conf');
  if (!existsSync(file)) writeFileSync(file, 'nameserver 127.0.0.11\noptions ndots:0\n');
  const enter = ['nsenter', '-t', String(container.pid), '-n', '--', 'unshare', '-m', 'sh', '-c'];
  return lab.exec(container.host, ...enter, `mount --bind ${file} /etc/resolv.conf && ${script}`);
}

/** Fetches a URL through the container's network; throws if that fails. */
export async function fetchFrom(lab: Lab, container: Container, url: string): Promise<string> {
  const { code, stdout, stderr } = await inNetworkOf(lab, container, `curl -sS -m 5 ${url}`);
  if (code === 0) return stdout;
  throw new Error(
    `${url} from ${container.taskId} on ${container.host}: ${code}\n${stdout}${stderr}`,
  );
}

/** Looks a name up with the container's own resolver. Returns the addresses, sorted. */
export async function lookUp(lab: Lab, container: Container, name: string): Promise<string[]> {
  const text = await mustInside(lab, container, `nslookup -type=a ${name}`);
  // The first paragraph names the server that was asked.
  const lines = text.split('\n');
  const answers = lines.slice(lines.indexOf('') + 1);
  const addresses = answers.flatMap((line) => /^Address(?: \d+)?: +(\S+)/.exec(line)?.[1] ?? []);
  return addresses.sort();
}

/**
 * Waits until the container resolves a new name, and returns its addresses. A command on one node may
 * return before the leader has told the other nodes.
 */
export function awaitName(lab: Lab, container: Container, name: string): Promise<string[]> {
  return waitFor(`the name ${name} on ${container.host}`, nameDeadlineMs, async () => {
    const addresses = await lookUp(lab, container, name);
    return addresses.length > 0 && addresses;
  });
}

/**
 * Waits until the container's resolver no longer knows the name. SERVFAIL counts too, because the
 * resolver forwards unknown names and the lab may have no upstream server.
 */
export async function awaitNoName(lab: Lab, container: Container, name: string): Promise<void> {
  await waitFor(`the end of the name ${name} on ${container.host}`, nameDeadlineMs, async () => {
    const { stdout, stderr } = await inside(lab, container, `nslookup -type=a ${name}`);
    assert.match(stdout + stderr, /server can't find \S+: (NXDOMAIN|SERVFAIL)/);
    return true;
  });
}

/**
 * A quoted URL with which curl sends `count` requests. Each has a connection of its own, because the
 * web server of the image closes them. Starting curl for each takes ten times the processor time.
 */
export function repeated(url: string, count: number): string {
  return `'${url}#[1-${count}]'`;
}

/** Parses the output of `uniq -c`. */
export function counts(text: string): Map<string, number> {
  const result = new Map<string, number>();
  for (const line of text.split('\n')) {
    const match = /^\s*(\d+) (.*)$/.exec(line);
    if (match !== null) result.set(match[2] ?? '', Number(match[1]));
  }
  return result;
}

let trafficNumber = 0;

export interface Traffic {
  /** Stops the requests. Resolves to the number of requests by HTTP status and curl exit code. */
  stop(): Promise<Map<string, number>>;
}

/** Enough to meet every moment of a change, and few enough to leave the processor to the cluster. */
const requestsPerSecond = 20;

/** Sends requests all the time until stopped. `from` is a container or a host. */
export function startTraffic(lab: Lab, from: string | Container, url: string): Traffic {
  const file = join(lab.directory, `stop-${++trafficNumber}`);
  const shown = `-o /dev/null -w '%{http_code} %{exitcode}\\n'`;
  const curl = `curl -s -m 10 --rate ${requestsPerSecond}/s ${shown} ${repeated(url, 10)}`;
  const loop = `until [ -e ${file} ]; do ${curl}; done | sort | uniq -c`;
  const enter = typeof from === 'string' ? [] : ['nsenter', '-t', String(from.pid), '-n', '--'];
  const host = typeof from === 'string' ? from : from.host;
  const running = lab.exec(host, ...enter, 'sh', '-c', loop);
  return {
    stop: async () => {
      if (!existsSync(file)) writeFileSync(file, '');
      const { code, stdout, stderr } = await running;
      if (code !== 0) throw new Error(`traffic from ${host}: ${code}\n${stdout}${stderr}`);
      return counts(stdout);
    },
  };
}

export async function virtualAddress(lab: Lab, service: string, network: string): Promise<string> {
  const { Id } = await lab.get<{ Id: string }>('m1', `/networks/${network}`);
  const { Endpoint } = await lab.get<ServiceJson>('m1', `/services/${service}`);
  const found = Endpoint.VirtualIPs?.find(({ NetworkID }) => NetworkID === Id);
  return found?.Addr?.split('/')[0] ?? '';
}

/** Requires that all requests succeeded, and that there were at least 20. */
export function assertNoFailure(outcomes: ReadonlyMap<string, number>): void {
  assert.deepEqual([...outcomes.keys()], ['200 0'], JSON.stringify([...outcomes]));
  assert.ok((outcomes.get('200 0') ?? 0) >= 20, `only ${outcomes.get('200 0')} requests`);
}

export async function awaitUpdated(lab: Lab, service: string, asked = 'm1'): Promise<void> {
  await waitFor(`${service} is updated`, 90_000, async () => {
    const { UpdateStatus } = await lab.get<ServiceJson>(asked, `/services/${service}`);
    if (UpdateStatus?.State === 'completed') return true;
    throw new Error(`${UpdateStatus?.State}: ${UpdateStatus?.Message}`);
  });
}

/**
 * Prints links, addresses, routes and rules of a host and all its namespaces, sorted so that the
 * order of creation does not matter. Leaves out rate limits of DNS queries, which expire on their
 * own.
 */
const kernelScript = `
show() {
  echo "== $1"
  $2 ip -o link show | sed 's/^[0-9]*: //; s/[@:].*//' | sort
  $2 ip -o -4 address show | sed 's/^[0-9]*: //; s/ *valid_lft.*//' | sort
  $2 ip -o -6 address show scope global | sed 's/^[0-9]*: //; s/ *valid_lft.*//' | sort
  $2 ip -4 route show | sort
  $2 ip -6 route show | grep -v ^fe80::/64 | sort
  $2 ip rule show | sed 's/^[0-9]*://' | sort
  $2 ip -6 rule show | sed 's/^[0-9]*://' | sort
  $2 nft list tables | sort | while read -r _ family name; do
    $2 nft -s list table "$family" "$name" </dev/null | grep -v 'elements = .* limit rate'
  done
}
show host ''
for name in $(ip netns list | cut -d' ' -f1 | sort); do show "$name" "ip netns exec $name"; done
`;

const flowsScript = `
conntrack -L 2>/dev/null
for name in $(ip netns list | cut -d' ' -f1); do ip netns exec "$name" conntrack -L 2>/dev/null; done
true
`;
/** Containers' addresses are from 10.0.0.0/8; 10.77 is the lab's own underlay. */
const containerAddress = /=10\.(?!77\.)/;
/** Nodes probe each other at this port. */
const probePort = 'dport=10054';

/** The conntrack entries of container connections on a host and in all its namespaces. */
export async function containerFlows(lab: Lab, host: string): Promise<readonly string[]> {
  const { code, stdout, stderr } = await lab.exec(host, 'sh', '-c', flowsScript);
  if (code !== 0) throw new Error(`connections of ${host}: ${code}\n${stderr}`);
  return stdout
    .split('\n')
    .filter((line) => containerAddress.test(line) && !line.includes(probePort));
}

/** The node's own block is routed from its first standalone container until its daemon restarts. */
const ownBlockLines = /^.*(172\.17\.0\.0\/16|::ac11:0\/112|172\.17\.0\.1\b).*\n/gm;

/** The network configuration in the kernel of a host, as text that tests can compare. */
export async function kernelState(lab: Lab, host: string): Promise<string> {
  const { code, stdout, stderr } = await lab.exec(host, 'sh', '-c', kernelScript);
  if (code !== 0) throw new Error(`kernel state of ${host}: ${code}\n${stderr}`);
  return stdout.replace(ownBlockLines, '');
}

/** A repair may take a full check of every node, which a busy machine delays. */
const verifyWaitMsMax = 90_000;

/** Lets every node compare its kernel with the network tables, and repair what differs. */
export function verifyNetworks(lab: Lab): Promise<VerifyJson> {
  return lab.get('m1', '/shoal/v1/networks/verify');
}

/** Waits until every node reports that its kernel matches the network tables. */
export async function awaitVerified(lab: Lab): Promise<void> {
  await waitFor('networks verified on all nodes', verifyWaitMsMax, async () => {
    const report = await verifyNetworks(lab);
    if (report.Healthy) return true;
    throw new Error(JSON.stringify(report.Networks));
  });
}
