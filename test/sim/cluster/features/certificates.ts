/** Users replace join tokens and the root certificate, and change the lifetime of certificates. */
import { X509Certificate } from 'node:crypto';
import type { Random } from '#lib/random';
import type { Commit, ReadTx } from '#manager/state/store/types';
import { durationOfMs, msOfDuration } from '#model/base/time';
import { CAConfig, type RootCA } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { joinTokenOf } from '../form.ts';
import { certificateOf, fileText, identityPaths } from '../support/membership/host-facts.ts';
import { updateSwarm } from '../support/membership/patience.ts';

const hourMs = 3_600_000;
/** The least, the default, and the longest that a Go duration holds. */
const lifetimesHours = [1, 1, 2_160, 2_562_047];

const textOf = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString();
const rootOf = ({ view }: SimCluster): RootCA | undefined => view.cluster.all()[0]?.rootCa;

function checkCommit(cluster: SimCluster, { changes, timeMs }: Commit, view: ReadTx): void {
  for (const change of changes) {
    if (change.table === 'cluster' && change.previous?.rootCa?.rootRotation !== undefined) {
      if (change.object.rootCa?.rootRotation === undefined) cluster.count('roots replaced');
    }
    if (change.table !== 'node' || change.kind !== 'update') continue;
    const pem = textOf(change.object.certificate?.certificate);
    const setting = view.cluster.all()[0]?.spec?.caConfig?.nodeCertExpiry;
    if (pem === textOf(change.previous?.certificate?.certificate) || setting === undefined)
      continue;
    const { validTo } = new X509Certificate(pem);
    if (!timeMs || Date.parse(validTo) - timeMs <= msOfDuration(setting)) continue;
    cluster.fail('a certificate lasts no longer than is set', `one ends on ${validTo}`);
  }
}

function start(cluster: SimCluster): Behaviour {
  /** The roots that a user has asked to replace. */
  const retired = new Set<string>();
  const verified = new WeakMap<X509Certificate, string>();
  cluster.on('commit', (commit, view) => checkCommit(cluster, commit, view));
  const rotateRoot = async (random: Random): Promise<void> => {
    const before = textOf(rootOf(cluster)?.caCert);
    const isDone = await updateSwarm(cluster, random, 'swarm ca --rotate', ({ caConfig }) => ({
      caConfig: CAConfig.create({ ...caConfig, forceRotate: (caConfig?.forceRotate ?? 0) + 1 }),
    }));
    if (isDone) retired.add(before);
  };
  const rotateToken = async (random: Random): Promise<void> => {
    const role = pick(random, ['worker', 'worker', 'manager'] as const);
    const before = joinTokenOf(cluster, role);
    const rotation = { [`${role}JoinToken`]: true };
    const what = `swarm join-token --rotate ${role}`;
    const isDone = await updateSwarm(cluster, random, what, () => ({}), rotation);
    if (isDone && joinTokenOf(cluster, role) === before) cluster.fail('a token is replaced', role);
  };
  const setLifetime = async (random: Random): Promise<void> => {
    const hours = pick(random, lifetimesHours);
    await updateSwarm(cluster, random, `swarm update --cert-expiry ${hours}h`, ({ caConfig }) => ({
      caConfig: CAConfig.create({ ...caConfig, nodeCertExpiry: durationOfMs(hours * hourMs) }),
    }));
  };
  return {
    operations: {
      'rotate the root': { everyMs: 35_000, run: rotateRoot },
      'rotate a token': { everyMs: 30_000, run: rotateToken },
      'set the lifetime': { everyMs: 40_000, run: setLifetime },
    },
    unsettled: () => {
      const rootPem = textOf(rootOf(cluster)?.caCert);
      if (rootOf(cluster)?.rootRotation !== undefined) return 'the root rotation has not ended';
      if (retired.has(rootPem)) return 'the swarm has a root that was to be replaced';
      for (const host of retired.size > 0 ? cluster.hosts : []) {
        if (fileText(host, identityPaths.root) !== rootPem) return `${host.name} has another root`;
        const certificate = certificateOf(host);
        if (certificate === undefined) return `${host.name} has no certificate`;
        if (verified.get(certificate) === rootPem) continue;
        const isSigned = certificate.verify(new X509Certificate(rootPem).publicKey);
        if (!isSigned) return `${host.name} has a certificate of another root`;
        verified.set(certificate, rootPem);
      }
      return undefined;
    },
  };
}

export const feature: Feature = { mustBeSeen: ['roots replaced'], start };
