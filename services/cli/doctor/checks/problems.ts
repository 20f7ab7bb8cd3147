/** Shows the leader's list of problems and its advice as findings. Pure. */

import { clashKind } from '#model/network/clashes';
import { adviceOn, findingIn } from '../finding.ts';
import type { Facts, Finding, Listed, Topic } from '../types.ts';

/** More findings of one topic and level would hide the rest of the report. */
const findingsMax = 10;

const topicsByKind: Readonly<Record<string, Topic>> = {
  'no-backup': 'Volumes and backups',
  [clashKind]: 'Network',
};

const topicsByType: Readonly<Record<string, Topic>> = {
  route: 'Routes',
  volume: 'Volumes and backups',
  'backup-target': 'Volumes and backups',
};

function findingOf({ Kind, Severity, Object: { Type }, text, Remedy, Command }: Listed): Finding {
  return findingIn(
    topicsByKind[Kind] ?? topicsByType[Type] ?? 'Swarm',
    Severity === 'advice' ? 'advice' : 'problem',
    Remedy === '' ? text : `${text}. ${Remedy}`,
    Command,
  );
}

/** The user has already followed the advice to run doctor on this node. */
function seenFrom(nodeId: string | undefined, problem: Listed): Listed {
  const isFollowed = problem.Command === 'shoal doctor' && problem.NodeID === nodeId;
  if (!isFollowed) return problem;
  const Remedy = "If no other finding explains this, read the daemon's log";
  return { ...problem, Remedy, Command: 'journalctl -u shoald' };
}

export function checkProblems({ listed = [], info }: Facts): Finding[] {
  if (typeof listed === 'string') {
    const message = `the problems of the swarm are unknown: ${listed}`;
    return [adviceOn('Swarm', message)];
  }
  const all = listed.map((problem) => findingOf(seenFrom(info?.Swarm.NodeID, problem)));
  const groups = Map.groupBy(all, ({ Name, Kind }) => `${Name} ${Kind}`);
  return [...groups.values()].flatMap((findings) => {
    const next = findings[findingsMax];
    if (next === undefined) return findings;
    const message = `and ${findings.length - findingsMax} more`;
    return [
      ...findings.slice(0, findingsMax),
      { ...next, Text: message, Remedy: 'shoal status --all' },
    ];
  });
}
