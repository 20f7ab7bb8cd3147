/** Judges what routes need besides their tasks: certificates, and the proxies of nodes. Pure. */

import { type Hint, hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import {
  certificateProblemId,
  type EdgeObservations,
  edgeNodesOf,
  unservedText,
} from '#manager/traffic/edge/route-status';
import { msOfTimestamp, rfc3339 } from '#model/base/time';
import { dashboardIn } from '#model/dashboard/site';
import { certificateOf, certificateProblemOf } from '#model/edge/certificates';
import {
  type EdgeNodeStatus,
  HostCertificateIssuer,
  NodeStatusState,
  ProblemSeverity,
  type Service,
} from '#proto/gen/swarm';
import { diskFaultOf } from './conditions.ts';
import {
  minuteMs,
  ofNode,
  ofService,
  type ProblemObject,
  type Symptom,
  symptom,
  theSwarm,
  undecided,
  type Verdict,
} from './symptom.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

/** The leader renews a certificate when a third of its life is left. */
const certificateLeftMin = 0.1;
/** Only a person renews a certificate from a secret. */
const secretLeftMsMin = 14 * 24 * 60 * minuteMs;
/** A host that the leader cannot reach is ordered after 10 minutes, which often succeeds. */
export const unreachablePatienceMs = 15 * minuteMs;
/** A node that keeps confirming has no problem, even if changes come faster than it applies them. */
const stalledMsMax = 10_000;

export const seeRoutes = hint('See all routes', 'route', 'ls');

export interface RouteFacts {
  readonly view: ReadTx;
  readonly nowMs: number;
  readonly edge: EdgeObservations;
  /** How long this manager has been the leader. */
  readonly leadsForMs: number;
}

export function ofRoute(service: Service, objectName: string): ProblemObject {
  return { ...ofService(service), objectType: 'route', objectName };
}

export function judgeCertificate(
  { view, nowMs }: Pick<RouteFacts, 'view' | 'nowMs'>,
  host: string,
  object: ProblemObject,
  advice: Hint = seeRoutes,
): Symptom[] {
  const certificate = certificateOf(view, host);
  if (certificate === undefined) return [];
  const { issuer, source, notBefore, notAfter, acme, error } = certificate;
  const isSecret = issuer === HostCertificateIssuer.SECRET;
  const leftMs = msOfTimestamp(notAfter) - nowMs;
  const lifeMs = msOfTimestamp(notAfter) - msOfTimestamp(notBefore);
  const leftMsMin = isSecret ? Math.min(secretLeftMsMin, lifeMs / 3) : certificateLeftMin * lifeMs;
  const endsSoon = leftMs < leftMsMin;
  if (!endsSoon && error === '') return [];
  const expiry = endsSoon && leftMs >= 0 ? `the certificate expires at ${rfc3339(notAfter)}` : '';
  const causes = [expiry, certificateProblemOf(view, host, nowMs)];
  const isUnderWay = !endsSoon && acme?.unreachableAt !== undefined && acme.failures === 0;
  const renew = hint('Store a new certificate', 'secret', 'update', source, 'FILE');
  return [
    symptom(certificateProblemId(object.stack ?? '', host), object, {
      kind: 'certificate',
      severity: leftMs < 0 ? CRITICAL : WARNING,
      cause: causes.filter((cause) => cause !== '').join(': '),
      hints: [isSecret ? renew : advice],
      patienceMs: isUnderWay ? unreachablePatienceMs : undefined,
    }),
  ];
}

export function judgeDashboard(facts: Pick<RouteFacts, 'view' | 'nowMs'>): Symptom[] {
  const site = dashboardIn(facts.view);
  if (site === undefined) return [];
  const own = hint(
    'To use a certificate of your own',
    'swarm',
    'update',
    '--dashboard-certificate',
    'SECRET',
  );
  return judgeCertificate(facts, site.host, theSwarm, own).map(({ problem, ...rest }) => ({
    ...rest,
    problem: problem && { ...problem, cause: `the dashboard's certificate: ${problem.cause}` },
  }));
}

function judgeProxy({ view, edge }: RouteFacts, { nodeId, problem }: EdgeNodeStatus): Symptom[] {
  const id = `proxy/${nodeId}`;
  const node = view.node.get(nodeId);
  if (node?.status?.state !== NodeStatusState.READY) return [undecided(id)];
  if (problem === '') return edge.statusOf(nodeId) === undefined ? [undecided(id)] : [];
  return [
    symptom(id, ofNode(node), {
      kind: 'proxy',
      severity: edge.statusOf(nodeId)?.isFailing === false ? WARNING : CRITICAL,
      cause: `does not serve all routes: ${problem}`,
      hints: [hint('On that node, run', 'doctor')],
      rootId: diskFaultOf(node) ?? `condition/${nodeId}/edge`,
    }),
  ];
}

export function judgeProxies(facts: RouteFacts): Symptom[] {
  const nodes = edgeNodesOf(facts.view, facts.edge);
  if (nodes.length > 0) return nodes.flatMap((node) => judgeProxy(facts, node));
  const verdict: Verdict = {
    kind: 'proxy',
    severity: CRITICAL,
    cause: unservedText,
    hints: [seeRoutes],
  };
  return [symptom('proxy', theSwarm, verdict)];
}

/** No planned work excuses this, because a proxy serves without its daemon. */
export function judgeLags({ view, edge }: RouteFacts): Symptom[] {
  return edge.lags().map(({ nodeId, stalledMs }) => {
    const id = `protections/${nodeId}`;
    const node = view.node.get(nodeId);
    if (node === undefined || stalledMs < stalledMsMax) return undecided(id);
    const help = 'Start or reconnect its shoald, or keep clients away from it. See the routes';
    return symptom(id, ofNode(node), {
      kind: 'protection-lags',
      severity: WARNING,
      // Users of all stacks see this, so it names no route.
      cause: 'may still serve routes without their newest protections',
      hints: [hint(help, 'route', 'ls')],
      rootId: `proxy/${nodeId}`,
      patienceMs: 0,
    });
  });
}
