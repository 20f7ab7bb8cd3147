/** What the users of both stories do. */
import {
  Annotations,
  BackupTargetSpec,
  CreateNetworkRequest,
  CreateSecretRequest,
  CreateServiceRequest,
  Driver,
  Mount,
  MountType,
  MountVolumeOptions,
  NetworkAttachmentConfig,
  NetworkSpec,
  SecretSpec,
} from '#proto/gen/swarm';
import type { Control, SimCluster } from '../cluster/cluster.ts';
import { type SpecOptions, specOf } from '../cluster/support/services.ts';

export const minuteMs = 60_000;
export const recoverAfterMs = 2 * minuteMs;
export const recoverLabels = {
  'shoal.volumes.away': 'recover',
  'shoal.volumes.recover-after': '2m',
  'shoal.volumes.loss-max': '2m',
};
export const eachMinute = { 'shoal.backup.schedule': '* * * * *' };

/** A request that must succeed. */
export async function ask<T>(
  cluster: SimCluster,
  what: string,
  request: (control: Control) => Promise<T>,
): Promise<T> {
  const outcome = await cluster.control(cluster.world.random, what, request);
  if (outcome.error !== undefined) throw outcome.error;
  return outcome.value;
}

export async function until(
  cluster: SimCluster,
  rule: string,
  withinMs: number,
  holds: () => boolean,
): Promise<void> {
  const endMs = cluster.nowMs + withinMs;
  while (!holds()) {
    if (cluster.nowMs > endMs) cluster.fail(rule, `not within ${withinMs / 1_000} s`);
    await cluster.sleep(500);
  }
}

export async function createSecret(cluster: SimCluster, name: string, text: string): Promise<void> {
  const spec = SecretSpec.create({
    annotations: Annotations.create({ name }),
    data: Buffer.from(text),
  });
  await ask(cluster, `create ${name}`, (it) =>
    it.createSecret(CreateSecretRequest.create({ spec })),
  );
}

export async function createTarget(cluster: SimCluster): Promise<void> {
  await createSecret(cluster, 'key', 'a long password');
  const spec = BackupTargetSpec.create({
    name: 'far',
    url: 'rest:http://backups.example/far',
    passwordSecret: 'key',
  });
  await ask(cluster, 'create a target', (it) => it.createBackupTarget({ spec }));
}

export async function createOverlay(cluster: SimCluster): Promise<NetworkAttachmentConfig> {
  const spec = NetworkSpec.create({
    annotations: Annotations.create({ name: 'net' }),
    driverConfig: Driver.create({ name: 'overlay' }),
  });
  const { network } = await ask(cluster, 'create a network', (it) =>
    it.createNetwork(CreateNetworkRequest.create({ spec })),
  );
  return NetworkAttachmentConfig.create({ target: network?.id ?? '' });
}

export async function createService(
  cluster: SimCluster,
  name: string,
  options: Partial<SpecOptions>,
): Promise<void> {
  const spec = specOf(name, { image: 'app:1', ...options });
  await ask(cluster, `create ${name}`, (it) =>
    it.createService(CreateServiceRequest.create({ spec })),
  );
}

export function volume(source: string, labels: Record<string, string> = {}): Mount {
  const volumeOptions = MountVolumeOptions.create({ labels });
  return Mount.create({ type: MountType.VOLUME, source, target: '/data', volumeOptions });
}
