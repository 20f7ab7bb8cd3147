/** Decides what the edge of a node should have, and which updates bring it there. Pure. */

import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { certifiedHosts } from '#model/dashboard/site';
import { certificateOf } from '#model/edge/certificates';
import { edgeSettingsOf, isLeavingEdge, servesRoutes } from '#model/edge/edge-settings';
import { routedHosts } from '#model/edge/routes';
import { usersKeyOf } from '#model/edge/users';
import { isHostWaiting } from '#model/edge/waits';
import {
  type EdgeCertificate,
  EdgeSettings,
  EdgeUpdate,
  type OwnConnection,
} from '#proto/gen/shoal';
import type { Cluster, Node } from '#proto/gen/swarm';
import { updateBytesMax } from './limits.ts';

export interface EdgeState {
  readonly settings: EdgeSettings;
  /** By host. */
  readonly certificates: ReadonlyMap<string, EdgeCertificate>;
  /** Answers by token. */
  readonly challenges: ReadonlyMap<string, string>;
}

/** The state of a node that serves no routes. */
export const notServing: EdgeState = {
  settings: EdgeSettings.create(),
  certificates: new Map(),
  challenges: new Map(),
};

/** The state of the nodes that serve routes. Hosts that have lost their route are left out. */
export function servingStateOf(view: ReadTx): EdgeState {
  const certificates = new Map<string, EdgeCertificate>();
  const challenges = new Map<string, string>();
  const routed = routedHosts(view);
  for (const host of certifiedHosts(view)) {
    const { chain = '', key = '', challenge } = certificateOf(view, host) ?? {};
    // The key of the dashboard stays on the managers.
    const isSent = routed.has(host) && chain !== '' && key !== '' && !isHostWaiting(view, host);
    if (isSent) certificates.set(host, { host, chain, key });
    if (challenge !== undefined) challenges.set(challenge.token, challenge.answer);
  }
  const { trustedProxies } = edgeSettingsOf(view.cluster.all()[0]);
  return {
    settings: EdgeSettings.create({ isServing: true, trustedProxies, usersKey: usersKeyOf(view) }),
    certificates,
    challenges,
  };
}

export function withConnections(
  state: EdgeState,
  ownConnections: readonly OwnConnection[],
): EdgeState {
  return { ...state, settings: { ...state.settings, ownConnections } };
}

export function stateFor(node: Node, cluster: Cluster | undefined, serving: EdgeState): EdgeState {
  if (!servesRoutes(node, cluster)) return notServing;
  if (!isLeavingEdge(node)) return serving;
  return { ...serving, settings: { ...serving.settings, isLeaving: true } };
}

/**
 * The updates from `sent` to `wanted`, without their versions. `sent` is undefined at the start of a
 * call. There are none if the states are equal.
 */
export function updatesBetween(sent: EdgeState | undefined, wanted: EdgeState): EdgeUpdate[] {
  const before = sent ?? notServing;
  const isChanged = ({ host, chain, key }: EdgeCertificate): boolean => {
    const known = before.certificates.get(host);
    return known?.chain !== chain || known.key !== key;
  };
  const certificates = [...wanted.certificates.values()].filter(isChanged);
  const challenges = [...wanted.challenges].filter(
    ([token, answer]) => before.challenges.get(token) !== answer,
  );
  const parts: Partial<EdgeUpdate>[] = [
    ...chunks(certificates, ({ host, chain, key }) => [host, chain, key]).map(
      (setCertificates) => ({ setCertificates }),
    ),
    ...chunks(challenges, (entry) => entry).map((entries) => ({
      setChallenges: Object.fromEntries(entries),
    })),
    ...chunks(keysOnlyIn(before.certificates, wanted.certificates), (host) => [host]).map(
      (removedCertificates) => ({ removedCertificates }),
    ),
    ...chunks(keysOnlyIn(before.challenges, wanted.challenges), (token) => [token]).map(
      (removedChallenges) => ({ removedChallenges }),
    ),
  ];
  // The settings come last: a node that begins to serve then has its certificates already.
  if (!deepEqual(sent?.settings, wanted.settings)) {
    parts.push({ settings: wanted.settings, isComplete: sent === undefined });
  }
  return parts.map((part) => EdgeUpdate.create(part));
}

function keysOnlyIn(
  one: ReadonlyMap<string, unknown>,
  other: ReadonlyMap<string, unknown>,
): string[] {
  return [...one.keys()].filter((key) => !other.has(key));
}

/** The tag and length in front of each text. */
const overheadBytes = 8;

function chunks<T>(items: readonly T[], textsOf: (item: T) => readonly string[]): T[][] {
  const result: T[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const item of items) {
    const size = textsOf(item).reduce(
      (sum, text) => sum + Buffer.byteLength(text) + overheadBytes,
      0,
    );
    if (bytes + size > updateBytesMax) {
      result.push([]);
      bytes = 0;
    }
    result.at(-1)?.push(item);
    bytes += size;
  }
  return result;
}
