/** Checks the node's membership, and section 7 of the CIS Docker Benchmark on managers. Pure. */

import { isPublicAddress } from '#lib/ip/public-address';
import { type CodedWarning, messagesOf } from '#model/reasons/lacks';
import { adviceOn, problemIn } from '../finding.ts';
import type { Facts, Finding, SwarmSettings } from '../types.ts';
import { warningsOf } from '../warnings.ts';

export function checkSwarm({ machine, info, listed }: Facts): Finding[] {
  const topic = 'Swarm';
  if (info === undefined) {
    const message = 'shoald does not answer on its socket';
    return [adviceOn(topic, message, 'systemctl enable --now shoald')];
  }
  const { Error: error } = info.Swarm;
  const isListed = (text: string): boolean =>
    typeof listed === 'object' &&
    listed.some(
      ({ Cause, NodeID = info.Swarm.NodeID }) => NodeID === info.Swarm.NodeID && Cause === text,
    );
  // The firewall and the kernel have topics of their own.
  const isKnown = ({ code, message }: CodedWarning): boolean =>
    code === 'firewall-drops' || messagesOf(machine.networkLacks).includes(message);
  return [
    ...(error === '' || isListed(error) ? [] : [problemIn(topic, error)]),
    ...warningsOf(info)
      .filter((one) => !isKnown(one) && !isListed(one.message))
      .map(
        ({ code, message }): Finding =>
          code === 'small-mtu' ? problemIn('Network', message) : adviceOn(topic, message),
      ),
  ];
}

const managersMax = 7;
const certificateDaysMax = 90;

interface Rule {
  readonly number: string;
  readonly problem: (settings: SwarmSettings, facts: Facts) => string | undefined;
  readonly fix?: string;
}

/** Only two private addresses make a plain path in a swarm that encrypts its public ones. */
function encryptsAllPaths({ tunnelPeers = [], encryptedPeers = [] }: Facts['machine']): boolean {
  return encryptedPeers.length > 0 && tunnelPeers.filter((one) => !isPublicAddress(one)).length < 2;
}

/** Rules 7.1, 7.5, 7.7 and 7.9 are about habits of the operator, which settings do not show. */
const rules: readonly Rule[] = [
  {
    number: '7.2',
    problem: ({ managers }) =>
      managers > managersMax
        ? `the swarm has ${managers} managers, each of which holds all keys`
        : undefined,
    fix: 'shoal node demote NODE',
  },
  {
    number: '7.3',
    problem: (_, { machine, info }) => {
      const port = /:(\d+)$/.exec(
        info?.Swarm.RemoteManagers?.find(({ NodeID }) => NodeID === info.Swarm.NodeID)?.Addr ?? '',
      )?.[1];
      const isOpen = machine.listeners.some(
        (listener) => String(listener.port) === port && listener.isOnAllAddresses,
      );
      return isOpen && machine.links.length > 1
        ? `managers' port ${port} listens on all interfaces: choose one with --listen-addr at ` +
            '"swarm init" or "swarm join"'
        : undefined;
    },
  },
  {
    number: '7.4',
    problem: ({ plainOverlays }, { machine }) =>
      plainOverlays.length > 0 && !encryptsAllPaths(machine)
        ? `traffic between nodes is not encrypted in the networks ${plainOverlays.join(', ')}`
        : undefined,
    fix: 'shoal network create --driver overlay --opt encrypted NAME',
  },
  {
    number: '7.6',
    problem: ({ isLocked }) =>
      isLocked ? undefined : 'the keys on managers’ disks are not locked: autolock is off',
    fix: 'shoal swarm update --autolock',
  },
  {
    number: '7.8',
    problem: ({ certificateDays }) =>
      certificateDays > certificateDaysMax
        ? `certificates of nodes are valid for ${certificateDays} days`
        : undefined,
    fix: 'shoal swarm update --cert-expiry 2160h',
  },
  {
    number: '7.10',
    problem: ({ nodes, dataPathAddress }, { machine }) =>
      nodes > 1 && machine.links.length > 1 && dataPathAddress === ''
        ? 'management and container traffic use the same interface: choose another one with ' +
          '--data-path-addr at "swarm init" or "swarm join"'
        : undefined,
  },
];

/** Only a manager knows the settings. */
export function checkBenchmark(facts: Facts): Finding[] {
  const { settings } = facts;
  if (settings === undefined) return [];
  return rules.flatMap(({ number, problem, fix }) => {
    const message = problem(settings, facts);
    if (message === undefined) return [];
    const topic = 'CIS Docker Benchmark, section 7';
    return [adviceOn(topic, `${number}: ${message}`, fix)];
  });
}
