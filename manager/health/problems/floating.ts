/** Judges the floating addresses. What follows from a lost node has that as its root. Pure. */
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { heartbeatSettingMs } from '#model/cluster/heartbeat';
import {
  addressMoveKey,
  addressMoves,
  exclusionOf,
  type Floating,
  floatingOf,
  floatingReportOf,
} from '#model/edge/floating';
import { hostnameOf, isDown } from '#model/node/basics';
import { faultsOf } from '#model/node/fitness';
import { type Node, NodeStatusState, ProblemSeverity } from '#proto/gen/swarm';
import { diskFaultOf } from './conditions.ts';
import {
  ids,
  ofNode,
  outageMs,
  type Symptom,
  symptom,
  theSwarm,
  undecided,
  type Verdict,
} from './symptom.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

const holderId = 'address/holder';
const jobId = 'address/job';
const reasonsMax = 3;
/** A lost holder's last report counts until its node is down, which an election may delay. */
const split = { heartbeats: 4, moreMs: 30_000 };
const allowVrrp = hint('Allow that protocol in all firewalls. On these nodes, run', 'doctor');

function namesOf(nodes: readonly Node[]): string {
  return nodes.map(hostnameOf).sort().join(', ');
}

function nameOf({ addresses }: Floating): string {
  return addresses.join(', ') || 'the address in DNS';
}

function judgeNode(floating: Floating, node: Node): Symptom[] {
  const id = `address/node/${node.id}`;
  const report = floatingReportOf(node, floating);
  if (!report?.problem || report.isOutside) return [];
  if (node.status?.state !== NodeStatusState.READY) return [undecided(id)];
  return [
    symptom(id, ofNode(node), {
      kind: 'address-node',
      severity: WARNING,
      cause: `cannot hold ${nameOf(floating)}: ${report.problem}`,
      hints: [hint('Mend that, or leave the node out with "shoal swarm update --edge-constraint"')],
      rootId: floating.holders.length === 0 ? holderId : diskFaultOf(node),
    }),
  ];
}

function judgeFirewall(floating: Floating, node: Node): Symptom[] {
  const faults = faultsOf(node);
  const isClosed = faults.includes('closed-ports');
  if (!isClosed && !faults.includes('restricted-ports')) return [];
  if (!floatingReportOf(node, floating)?.canHold) return [];
  const id = `address/firewall/${node.id}`;
  if (node.status?.state !== NodeStatusState.READY) return [undecided(id)];
  const { ports = [], chain = '' } = node.fitness ?? {};
  const effect = `${isClosed ? 'closes' : 'admits only some clients to'} port ${ports.join(' and ')}`;
  return [
    symptom(id, ofNode(node), {
      kind: 'address-firewall',
      severity: isClosed && floating.holders.includes(node) ? CRITICAL : WARNING,
      cause: `is the last choice for ${nameOf(floating)}: its firewall chain ${chain} ${effect}`,
      hints: [hint('Open the ports. For the rule, run on that node', 'doctor')],
    }),
  ];
}

/** It has no root: a job that fails needs a person, whatever has made it run. */
function jobVerdict(view: ReadTx, floating: Floating): Verdict | undefined {
  const { job } = floating;
  if (job === '') return undefined;
  if (view.service.where('name', job).length === 0) {
    return {
      kind: 'address-job',
      severity: WARNING,
      cause: `cannot move ${nameOf(floating)}: service ${job} does not exist`,
      hints: [
        hint('Create it, or name another', 'swarm', 'update', '--edge-address-job', 'SERVICE'),
      ],
    };
  }
  const move = addressMoves.get(view, addressMoveKey);
  // The second run mends a passing fault, such as the loss of the node that ran the first.
  if (move === undefined || move.failures < 2) return undefined;
  const flags = move.variables.flatMap((variable) => ['--env', variable]);
  return {
    kind: 'address-job',
    severity: CRITICAL,
    cause: `cannot move ${nameOf(floating)}: job ${job} keeps failing: ${move.error}`,
    hints: [hint('To see its output, run it yourself', 'service', 'run', ...flags, job)],
    patienceMs: 0,
  };
}

function unheldVerdict(floating: Floating): Verdict {
  const { nodes, holders, candidates, job } = floating;
  const lost =
    holders[0] ?? nodes.find((node) => isDown(node) && floatingReportOf(node, floating)?.canHold);
  const common = {
    kind: 'address-unheld',
    severity: CRITICAL,
    rootId: lost === undefined ? jobId : ids.node(lost.id),
    deadlineMs: outageMs,
  } as const;
  const cause = `no node holds ${nameOf(floating)}`;
  if (candidates.length === 0) {
    const reasons = nodes
      .slice(0, reasonsMax)
      .map((node) => `${hostnameOf(node)}: ${exclusionOf(node, floating)}`);
    const help =
      'Mend one of these nodes. An address that a provider routes needs --edge-address-job';
    const why = reasons.join('; ') || 'no node meets --edge-constraint';
    return { ...common, cause: `${cause} (${why})`, hints: [hint(help)] };
  }
  if (job === '') {
    return {
      ...common,
      cause,
      hints: [hint('On the nodes, read /run/shoal/floating/keepalived.log')],
    };
  }
  // Some providers need a minute.
  return { ...common, cause: `${cause}: job ${job} has not moved it yet`, patienceMs: outageMs };
}

function holderVerdict(view: ReadTx, floating: Floating): Verdict | undefined {
  const { holders, job } = floating;
  if (holders.length === 0 || (job !== '' && holders.some(isDown))) return unheldVerdict(floating);
  if (holders.length === 1) return undefined;
  return {
    kind: 'address-split',
    severity: CRITICAL,
    cause: `${namesOf(holders)} each hold ${nameOf(floating)}: VRRP (IP protocol 112) does not pass between them`,
    hints: [allowVrrp],
    suspects: holders.map(({ id }) => id),
    patienceMs: split.heartbeats * heartbeatSettingMs(view.cluster.all()[0]?.spec) + split.moreMs,
  };
}

/** Nodes that stand aside have ended a split, but its cause remains. So both are one problem. */
function judgeHolders(view: ReadTx, floating: Floating): Symptom[] {
  const verdict = holderVerdict(view, floating);
  if (verdict !== undefined) return [symptom(holderId, theSwarm, verdict)];
  const aside = floating.nodes.filter((node) => node.fitness?.standsAside && !isDown(node));
  const [first, second] = aside;
  if (first === undefined) return [];
  const [names, holders] = [aside, floating.holders].map(namesOf);
  return [
    symptom(holderId, second === undefined ? ofNode(first) : theSwarm, {
      kind: 'address-split',
      severity: WARNING,
      cause: `VRRP (IP protocol 112) from the holder ${holders} does not reach ${names}, which cannot take over ${nameOf(floating)} by itself`,
      hints: [allowVrrp],
      suspects: aside.map(({ id }) => id),
    }),
  ];
}

export function judgeFloating(view: ReadTx): Symptom[] {
  const floating = floatingOf(view);
  if (floating === undefined) return [];
  const ofJob = jobVerdict(view, floating);
  return [
    ...judgeHolders(view, floating),
    ...(ofJob === undefined ? [] : [symptom(jobId, theSwarm, ofJob)]),
    ...floating.nodes.flatMap((node) => judgeNode(floating, node)),
    ...floating.nodes.flatMap((node) => judgeFirewall(floating, node)),
  ];
}
