/** Runs the checks and renders their findings, grouped by topic. Pure. */

import { checkAddresses, checkBridgeSubnets, checkMeshAddresses } from './checks/addresses.ts';
import { checkDocker, checkNames, checkPeers, checkWireguardPort } from './checks/connections.ts';
import { checkFirewall, checkRouting } from './checks/firewall.ts';
import { checkGit } from './checks/git.ts';
import {
  checkBuilds,
  checkDisk,
  checkKernel,
  checkLinks,
  checkTime,
  describeLack,
} from './checks/machine.ts';
import { checkPasswords } from './checks/passwords.ts';
import { checkMovePort, checkOpenPorts, checkTunnelPeers, checkVrrp } from './checks/ports.ts';
import { checkProblems } from './checks/problems.ts';
import { checkRoutes } from './checks/routes.ts';
import { backupSummary, checkStorage } from './checks/storage.ts';
import { checkBenchmark, checkSwarm } from './checks/swarm.ts';
import { checkSysctls } from './checks/sysctls.ts';
import { checkUserns } from './checks/userns.ts';
import { type EntranceFacts, type Facts, type Finding, type Topic, topics } from './types.ts';
import { warningsOf } from './warnings.ts';

const checks = [
  checkKernel,
  checkSysctls,
  checkFirewall,
  checkTunnelPeers,
  checkMovePort,
  checkOpenPorts,
  checkRouting,
  checkLinks,
  checkPeers,
  checkWireguardPort,
  checkDocker,
  checkDisk,
  checkTime,
  checkNames,
  checkBuilds,
  checkRoutes,
  checkStorage,
  checkSwarm,
  checkGit,
  checkPasswords,
  checkUserns,
  checkVrrp,
  checkAddresses,
  checkBridgeSubnets,
  checkMeshAddresses,
  checkProblems,
  checkBenchmark,
];

export function findingsOf(facts: Facts): readonly Finding[] {
  return checks.flatMap((check) => check(facts));
}

/**
 * What keeps the machine from joining a swarm or from running its tasks. Advice concerns managers,
 * or features that may be unused.
 */
export function findingsAtEntrance(facts: EntranceFacts): readonly Finding[] {
  return [
    // The daemon has probed the kernel when it started.
    ...warningsOf(facts.info).map((each) => describeLack(each, facts.machine.packageManager)),
    ...[checkFirewall, checkPeers, checkWireguardPort, checkDocker].flatMap((check) =>
      check(facts),
    ),
  ];
}

/** Only managers know the settings that the benchmark is about. */
function isChecked(topic: Topic, { settings }: Facts): boolean {
  return settings !== undefined || !topic.startsWith('CIS');
}

function renderFinding({ Kind, Text, Remedy }: Finding): string {
  const label = Kind === 'problem' ? 'PROBLEM' : 'advice ';
  return `  ${label}  ${Text}\n${Remedy === '' ? '' : `           ${Remedy}\n`}`;
}

function summaryOf(topic: Topic, facts: Facts): string {
  if (topic === 'Volumes and backups') return backupSummary(facts);
  const isWorker = facts.listed === undefined && Boolean(facts.info?.Swarm.NodeID);
  return topic === 'Swarm' && isWorker ? 'only this node; run "shoal status" on a manager' : '';
}

export function renderReport(findings: readonly Finding[], facts: Facts): string {
  return topics
    .filter((topic) => isChecked(topic, facts))
    .map((topic) => {
      const found = findings.filter((finding) => finding.Name === topic);
      const summary = summaryOf(topic, facts);
      const note = summary === '' ? '' : ` (${summary})`;
      return found.length === 0
        ? `${topic}: ok${note}\n`
        : `${topic}${note}\n${found.map(renderFinding).join('')}`;
    })
    .join('');
}
