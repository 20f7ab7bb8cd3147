/** Users lock the managers and replace the unlock key. An operator unlocks those that restart. */
import type { Random } from '#lib/random';
import { EncryptionConfig } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { fileText, identityPaths, infoOf } from '../support/membership/host-facts.ts';
import { updateSwarm } from '../support/membership/patience.ts';

const reactionsMs = [100, 1_000, 4_000];

/** Tries the newest key first: a manager that was off during a rotation asks for an earlier one. */
async function unlock(cluster: SimCluster, host: SimHost, keys: readonly Uint8Array[]) {
  for (const [age, key] of keys.entries()) {
    const what = `swarm unlock on ${host.name}${age > 0 ? ' with an earlier key' : ''}`;
    const { error } = await cluster.attempt(what, () => host.call((swarm) => swarm.unlock(key)));
    if (error === undefined) cluster.count('managers unlocked');
    if (error?.code !== 'unauthenticated') return;
  }
  cluster.fail('a key of the swarm unlocks each manager', `none fits ${host.name}`);
}

function start(cluster: SimCluster): Behaviour {
  /** Every unlock key so far, the newest first. */
  let keys: readonly Uint8Array[] = [];
  const attended = new Set<SimHost>();
  const reactions = cluster.world.fork();
  const isOn = (): boolean =>
    cluster.view.cluster.all()[0]?.spec?.encryptionConfig?.autoLockManagers === true;
  cluster.on('commit', ({ changes }) => {
    for (const change of changes) {
      const key = change.table === 'cluster' ? change.object.unlockKeys[0]?.key : undefined;
      if (key !== undefined && !Buffer.from(key).equals(keys[0] ?? Buffer.of()))
        keys = [key, ...keys];
    }
  });
  const change = async (random: Random): Promise<void> => {
    const rotates = isOn() && random.integer(3) > 0;
    const autoLockManagers = rotates || !isOn();
    const what = rotates ? 'unlock-key --rotate' : `update --autolock=${autoLockManagers}`;
    const encryptionConfig = EncryptionConfig.create({ autoLockManagers });
    const rotation = { managerUnlockKey: rotates };
    await updateSwarm(cluster, random, `swarm ${what}`, () => ({ encryptionConfig }), rotation);
  };
  const attend = async (host: SimHost): Promise<void> => {
    attended.add(host);
    // To the other features, a locked manager is one whose daemon is still away.
    await cluster.fault('locked', [host], pick(reactions, reactionsMs));
    await unlock(cluster, host, keys);
    attended.delete(host);
  };
  return {
    operations: { 'change the lock': { everyMs: 40_000, run: change } },
    check: () => {
      for (const host of keys.length > 0 ? cluster.hosts : []) {
        const mayBeLocked = host.nodeId === '' && !attended.has(host);
        if (mayBeLocked && infoOf(host)?.state === 'locked') void attend(host);
      }
    },
    unsettled: () => {
      for (const host of keys.length > 0 ? cluster.hosts : []) {
        const isClear = fileText(host, identityPaths.key).includes('PRIVATE KEY');
        if (isClear !== (isOn() && host.daemon?.manager !== undefined)) continue;
        return `the private key of ${host.name} is ${isClear ? 'not ' : ''}sealed`;
      }
      return undefined;
    },
  };
}

export const feature: Feature = {
  drivenBy: ['crashes'],
  mustBeSeen: ['managers unlocked'],
  start,
};
