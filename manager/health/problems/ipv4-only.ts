/** Advises on published ports that refuse IPv6 clients, because the program listens only on IPv4. */
import { isIPv6 } from 'node:net';
import { hint, type Scope } from '#manager/health/explain/finding';
import { tunnelAddressOf } from '#model/network/public-traffic';
import type { CheckTaskPortsResponse } from '#proto/gen/shoal';
import { type PortConfig, type Problem, ProblemSeverity, type Task } from '#proto/gen/swarm';
import { ofService, problemOf } from './symptom.ts';

/** Undefined unless the task's node has an address at which IPv6 clients are likely. */
export function ipv4OnlyAdvice(
  { view, service }: Scope,
  task: Task,
  published: readonly PortConfig[],
  { ipv4OnlyPorts, hasPublicIpv6 }: CheckTaskPortsResponse,
): Problem | undefined {
  const node = view.node.get(task.nodeId);
  if (!hasPublicIpv6 && !(node && isIPv6(tunnelAddressOf(node)))) return undefined;
  const port = published.find(
    ({ targetPort, publishedPort, hostIp }) =>
      ipv4OnlyPorts.includes(targetPort) && publishedPort !== 0 && (!hostIp || isIPv6(hostIp)),
  );
  if (port === undefined) return undefined;
  const { publishedPort, targetPort } = port;
  return problemOf(`ipv4-only/${service.id}`, ofService(service), {
    kind: 'ipv4-only',
    severity: ProblemSeverity.ADVICE,
    cause: `refuses IPv6 clients on port ${publishedPort}, because its program listens only on IPv4`,
    hints: [hint(`If clients come by IPv6, make it listen on [::]:${targetPort}, or use a route`)],
  });
}
