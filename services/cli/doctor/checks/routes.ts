/** Checks whether the node can serve routes. Pure. */
import { installCommandFor } from '#lib/process/packages';
import { noFilterWarning } from '#machine/edge/answer-filter';
import { adviceOn, problemIn } from '../finding.ts';
import { edgePorts } from '../ports.ts';
import type { Facts, Finding } from '../types.ts';
import { checkPorts } from './ports.ts';

const topic = 'Routes';

/** `unneeded` if the swarm has routes, and leaves them to other nodes. */
function dutyOf({ machine, info, routes }: Facts): 'serving' | 'unneeded' | 'possible' {
  if (machine.edge.isRunning) return 'serving';
  if (routes === undefined || routes.Routes.length === 0) return 'possible';
  return routes.Nodes.some(({ ID }) => ID === info?.Swarm.NodeID) ? 'serving' : 'unneeded';
}

export function checkRoutes(facts: Facts): Finding[] {
  const duty = dutyOf(facts);
  if (duty === 'unneeded') return [];
  const { hasHaproxy, lacksFilters, silentPids = [], takenPorts } = facts.machine.edge;
  const isRequired = duty === 'serving';
  const finding = isRequired ? problemIn : adviceOn;
  const use = isRequired ? 'this node does not serve routes' : 'this node could not serve routes';
  const unreached = `clients ${isRequired ? 'do' : 'would'} not reach routes at this node`;
  const missing = finding(
    topic,
    `HAProxy is not installed: ${use}`,
    installCommandFor(facts.machine.packageManager, 'haproxy'),
  );
  return [
    ...(hasHaproxy ? [] : [missing]),
    ...(lacksFilters ? [adviceOn(topic, noFilterWarning)] : []),
    ...silentPids.map((pid): Finding => {
      const message =
        `HAProxy (process ${pid}) does not answer: a running shoald replaces it within a ` +
        'minute, or after five if it is busy';
      return finding(topic, message);
    }),
    ...takenPorts.map(
      ({ port, owner }): Finding => finding(topic, `port ${port}/tcp is taken by ${owner}: ${use}`),
    ),
    ...checkPorts(
      facts,
      // With several interfaces, clients may arrive at another one than the other nodes do.
      edgePorts.map((port) => ({
        protocol: 'tcp',
        port,
        senders: 'everybody',
        use: unreached,
        isRequired: isRequired && facts.machine.links.length === 1,
      })),
    ).map((closed): Finding => ({ ...closed, Name: topic })),
  ];
}
