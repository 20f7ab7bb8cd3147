/** Checks whether the node can serve routes and, on managers, the routes' certificates. Pure. */
import { installCommand } from '#lib/process/programs';
import { noFilterWarning } from '#machine/edge/answer-filter';
import type { RouteJson } from '#services/api-types/edge';
import { edgePorts } from '../ports.ts';
import type { Facts, Finding } from '../types.ts';
import { checkPorts } from './firewall.ts';

const topic = 'Routes';
const dayMs = 86_400_000;
/** Only a person renews a certificate from a secret. The leader renews others two days ahead or more. */
const warningMs = { secret: 14 * dayMs, acme: dayMs, swarm: dayMs } as const;
/** More findings about single routes would hide the rest of the report. */
const routeFindingsMax = 10;

/** `unneeded` if the swarm has routes, and leaves them to other nodes. */
function dutyOf({ machine, info, routes }: Facts): 'serving' | 'unneeded' | 'possible' {
  if (machine.edge.isRunning) return 'serving';
  if (routes === undefined || routes.Routes.length === 0) return 'possible';
  return routes.Nodes.some(({ ID }) => ID === info?.Swarm.NodeID) ? 'serving' : 'unneeded';
}

function checkNode(facts: Facts): Finding[] {
  const duty = dutyOf(facts);
  if (duty === 'unneeded') return [];
  const { hasHaproxy, lacksFilters, takenPorts } = facts.machine.edge;
  const isRequired = duty === 'serving';
  const level = isRequired ? 'problem' : 'advice';
  const use = isRequired ? 'this node does not serve routes' : 'this node could not serve routes';
  const unreached = `clients ${isRequired ? 'do' : 'would'} not reach routes at this node`;
  const missing = { message: `HAProxy is not installed: ${use}`, fix: installCommand('haproxy') };
  return [
    ...(hasHaproxy ? [] : [{ topic, level, ...missing } as const]),
    ...(lacksFilters ? [{ topic, level: 'advice', message: noFilterWarning } as const] : []),
    ...takenPorts.map(
      ({ port, owner }): Finding => ({
        topic,
        level,
        message: `port ${port}/tcp is taken by ${owner}: ${use}`,
      }),
    ),
    ...checkPorts(
      facts,
      // With several interfaces, clients may arrive at another one than the other nodes do.
      edgePorts.map((port) => ({
        protocol: 'tcp',
        port,
        use: unreached,
        isRequired: isRequired && facts.machine.links.length === 1,
      })),
    ).map((finding): Finding => ({ ...finding, topic })),
  ];
}

function checkRoute(route: RouteJson, nowMs: number): Finding | undefined {
  const { Host, Path, Certificate, Error: error } = route;
  const leftMs = Certificate === undefined ? Infinity : Date.parse(Certificate.NotAfter) - nowMs;
  const level = leftMs <= 0 ? 'problem' : 'advice';
  // The machine is sound whatever the service does, unless clients refuse the certificate.
  if (error !== undefined) return { topic, level, message: `${Host}${Path}: ${error}` };
  if (Certificate === undefined || leftMs > warningMs[Certificate.Issuer]) return undefined;
  const { Issuer, Source, NotAfter } = Certificate;
  return {
    topic,
    level,
    message: `the certificate of ${Host} ${leftMs <= 0 ? 'expired' : 'expires'} at ${NotAfter}`,
    fix: Issuer === 'secret' ? `shoal secret update ${Source} FILE` : undefined,
  };
}

function checkCertificates({ routes }: Facts): Finding[] {
  if (routes === undefined) return [];
  const all = routes.Routes.flatMap((route) => checkRoute(route, routes.nowMs) ?? []);
  const distinct = [...new Map(all.map((finding) => [finding.message, finding])).values()].sort(
    (a, b) => Number(b.level === 'problem') - Number(a.level === 'problem'),
  );
  if (distinct.length <= routeFindingsMax) return distinct;
  const message = `${distinct.length - routeFindingsMax} more routes need attention`;
  return [
    ...distinct.slice(0, routeFindingsMax),
    { topic, level: 'advice', message, fix: 'shoal route ls' },
  ];
}

export function checkRoutes(facts: Facts): Finding[] {
  return [...checkNode(facts), ...checkCertificates(facts)];
}
