/** The certificates, challenges and settings that the leader has sent to this node's edge. Pure. */
import type { EdgeDesired } from '#machine/edge/types';
import { EdgeUpdate } from '#proto/gen/shoal';

export interface EdgeKeys extends Omit<EdgeDesired, 'routes'> {
  readonly isServing: boolean;
}

export const noKeys: EdgeKeys = {
  isServing: false,
  certificates: new Map(),
  challenges: new Map(),
  trustedProxies: [],
  isLeaving: false,
  usersKey: '',
  ownConnections: [],
};

export function withUpdate(before: EdgeKeys, update: EdgeUpdate): EdgeKeys {
  // A node that does not serve keeps no keys.
  if (update.settings?.isServing === false) return noKeys;
  const certificates = new Map(before.certificates);
  for (const { host, chain, key } of update.setCertificates) certificates.set(host, { chain, key });
  for (const host of update.removedCertificates) certificates.delete(host);
  const challenges = new Map([...before.challenges, ...Object.entries(update.setChallenges)]);
  for (const token of update.removedChallenges) challenges.delete(token);
  return { ...before, ...update.settings, certificates, challenges };
}

/** The update that leads from `noKeys` to `keys`, without the connections, which are soon gone. */
export function asUpdate(keys: EdgeKeys): EdgeUpdate {
  const { isServing, trustedProxies, isLeaving, usersKey, certificates, challenges } = keys;
  return EdgeUpdate.create({
    settings: { isServing, trustedProxies, isLeaving, usersKey, ownConnections: [] },
    setCertificates: [...certificates].map(([host, certificate]) => ({ host, ...certificate })),
    setChallenges: Object.fromEntries(challenges),
    isComplete: true,
  });
}
