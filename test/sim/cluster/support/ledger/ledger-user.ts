/** What users do with the ledger and its volumes. */
import { isShoalError, ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { usersOf } from '#machine/volumes/volume-users';
import { backupTargets } from '#model/backups/targets';
import { durationOfMs } from '#model/base/time';
import { openOperations } from '#model/volumes/operations';
import {
  Annotations,
  BackupTargetSpec,
  CreateSecretRequest,
  Mount,
  MountType,
  MountVolumeOptions,
  MoveVolumeRequest,
  RestartPolicy,
  RestartPolicyRestartCondition,
  RestoreBackupRequest,
  RunBackupRequest,
  type Secret,
  SecretSpec,
} from '#proto/gen/swarm';
import { pick } from '../../../world/world.ts';
import type { SimCluster } from '../../cluster.ts';
import type { SimHost } from '../../host.ts';
import { linger } from '../membership/patience.ts';
import { deploy, findService, removeAll, runningContainers, specOf } from '../services.ts';
import { folderOf } from '../volumes.ts';
import { type Ledger, ledgerName, ledgerVolumes } from './ledger.ts';
import { drainLabel } from './operations.ts';

const targetName = 'ledger-backups';
const secretName = 'ledger-password';
const [volumeName] = ledgerVolumes;
/** How long a user waits for the ledger to run, or for the operation before to end. */
const patienceMs = 5_000;

/** All features share it, because a second target would make users choose. `tearDown` removes it. */
export async function addBackupTarget(cluster: SimCluster, random: Random): Promise<void> {
  if (backupTargets.get(cluster.view, targetName) !== undefined) return;
  const annotations = Annotations.create({ name: secretName });
  const secret = SecretSpec.create({ annotations, data: Buffer.from('a long password') });
  await cluster.control(random, `create ${secretName}`, (control) =>
    control.createSecret(CreateSecretRequest.create({ spec: secret })),
  );
  const url = 'rest:http://backups.example/ledger';
  const spec = BackupTargetSpec.create({ name: targetName, url, passwordSecret: secretName });
  await cluster.control(random, `create ${targetName}`, (control) =>
    control.createBackupTarget({ spec }),
  );
}

export class LedgerUser {
  readonly #cluster: SimCluster;
  readonly #ledger: Ledger;
  /** The volumes of this run. */
  #names: readonly string[] = ledgerVolumes;
  #labels: Readonly<Record<string, string>> = {};

  constructor(cluster: SimCluster, ledger: Ledger) {
    this.#cluster = cluster;
    this.#ledger = ledger;
  }

  async setUp(random: Random): Promise<void> {
    this.#names = ledgerVolumes.slice(0, 1 + random.integer(2));
    this.#labels = random.integer(3) === 0 ? { [drainLabel]: 'move' } : {};
    await addBackupTarget(this.#cluster, random);
    await this.deploy(random);
  }

  /** Changes the image, or only the settings of the backups. */
  async deploy(random: Random): Promise<void> {
    const quiesce = pick(random, ['pause', 'stop', 'none']);
    const labels = {
      'shoal.backup.quiesce': quiesce,
      ...(random.integer(3) === 0 && { 'shoal.backup.schedule': '* * * * *' }),
    };
    const volumeOptions = MountVolumeOptions.create({ labels });
    const mounts = this.#names.map((source) =>
      Mount.create({ type: MountType.VOLUME, source, target: `/${source}`, volumeOptions }),
    );
    const delay = durationOfMs(pick(random, [1, 1_000]));
    const spec = specOf(ledgerName, {
      image: `${ledgerName}:${pick(random, [1, 1, 2])}`,
      labels: this.#labels,
      container: { mounts },
      task: {
        restart: RestartPolicy.create({ condition: RestartPolicyRestartCondition.ANY, delay }),
      },
    });
    const detail = [...this.#names, ...Object.values(labels), ...Object.keys(this.#labels)];
    await deploy(this.#cluster, random, spec, detail.join(', '));
  }

  /** Most users wait for a quiet moment. The others are refused, or meet a task that starts. */
  async #awaitTurn(random: Random): Promise<void> {
    const cluster = this.#cluster;
    const isQuiet = (): boolean =>
      openOperations(cluster.view).length === 0 &&
      runningContainers(cluster, ledgerName).length > 0;
    if (random.integer(4) > 0) await linger(cluster, patienceMs, isQuiet);
  }

  /** Empty for the choice of the managers. */
  #someNode(random: Random): string {
    const others = this.#cluster.hosts.filter((host) => host !== this.#ledger.owner);
    return random.integer(3) === 0 ? '' : pick(random, others).name;
  }

  async move(random: Random): Promise<void> {
    await this.#awaitTurn(random);
    const [fromNode, toNode] = [this.#ledger.owner?.name ?? '', this.#someNode(random)];
    await this.#cluster.control(
      random,
      `move ${volumeName} to ${toNode || 'any node'}`,
      (control) =>
        control.moveVolume(MoveVolumeRequest.create({ name: volumeName, fromNode, toNode })),
    );
  }

  async backUp(random: Random): Promise<void> {
    await this.#awaitTurn(random);
    await this.#cluster.control(random, `back up ${volumeName}`, (control) =>
      control.runBackup(RunBackupRequest.create({ volumeName })),
    );
  }

  /** Makes a backup unless there is one, and waits for it. */
  async ensureBackup(random: Random): Promise<void> {
    const cluster = this.#cluster;
    if (this.#ledger.hasBackup) return;
    await this.backUp(random);
    await linger(cluster, patienceMs, () => openOperations(cluster.view).length === 0);
  }

  async restore(random: Random): Promise<void> {
    await this.ensureBackup(random);
    await this.#awaitTurn(random);
    const toNode = random.integer(2) === 0 ? '' : this.#someNode(random);
    const changes = { toNode, includesGroup: random.integer(3) > 0 };
    await this.#restore(random, `restore ${volumeName} on ${toNode || 'its node'}`, changes);
  }

  restoreInPlace(random: Random): Promise<void> {
    return this.#restore(random, `restore ${volumeName} as the error advises`, {
      includesGroup: true,
    });
  }

  recover(random: Random): Promise<void> {
    const toNode = this.#someNode(random);
    const what = `recover ${volumeName} on ${toNode || 'any node'}`;
    return this.#restore(random, what, { toNode, isRecovery: true });
  }

  async #restore(
    random: Random,
    what: string,
    changes: Partial<RestoreBackupRequest>,
  ): Promise<void> {
    await this.#cluster.control(random, what, (control) =>
      control.restoreBackup(RestoreBackupRequest.create({ volumeName, ...changes })),
    );
  }

  async cancel(random: Random, id: string): Promise<void> {
    await this.#cluster.control(random, `cancel ${id.slice(0, 4)}`, (control) =>
      control.cancelVolumeOperation({ id }),
    );
  }

  /** Takes the volumes as `docker cp` does, and writes a row if the node allows it. */
  async copyInto(host: SimHost, nodeId: string): Promise<void> {
    const copy = async (): Promise<void> => {
      const release = await host.daemon?.machine?.volumes.hold(this.#names);
      // A node that has left the swarm does not know who owns its volumes.
      const isMember = host.nodeId === nodeId && this.#cluster.view.node.get(nodeId) !== undefined;
      if (release !== undefined && isMember) this.#ledger.copyInto(host);
      release?.();
    };
    try {
      await host.call(copy);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      if (error.message.includes('being moved')) this.#cluster.count('writes refused by a fence');
    }
  }

  get #secret(): Secret | undefined {
    return this.#cluster.view.secret.where('name', secretName)[0];
  }

  /** The ledger's volumes on the host, with the copies that were set aside. */
  #volumesOn({ disk }: SimHost): string[] {
    const files = disk.memory.paths().filter((path) => path.startsWith(folderOf(ledgerName)));
    return [...new Set(files.map((path) => path.slice(folderOf('').length).replace(/\/.*/, '')))];
  }

  async tearDown(): Promise<void> {
    const cluster = this.#cluster;
    const { random } = cluster.world;
    await removeAll(cluster, ledgerName);
    if (backupTargets.get(cluster.view, targetName) !== undefined) {
      await cluster.control(random, `remove ${targetName}`, (control) =>
        control.removeBackupTarget({ name: targetName }),
      );
    }
    const secretId = this.#secret?.id;
    if (secretId !== undefined) {
      await cluster.control(random, `remove ${secretName}`, (control) =>
        control.removeSecret({ secretId }),
      );
    }
    for (const host of cluster.hosts) {
      for (const name of this.#volumesOn(host)) await this.#removeVolume(host, name);
    }
  }

  async #removeVolume(host: SimHost, name: string): Promise<void> {
    const remove = async (): Promise<void> => {
      const machine = host.daemon?.machine;
      if (machine === undefined) throw new ShoalError('unavailable', 'the daemon starts');
      const containers = await machine.runtime.containers.list();
      await machine.volumes.remove(name, usersOf(name, containers, machine.tasks()));
    };
    await this.#cluster.attempt(`remove ${name} on ${host.name}`, () => host.call(remove));
  }

  leftover(): string | undefined {
    const cluster = this.#cluster;
    if (findService(cluster, ledgerName) !== undefined) return `the service ${ledgerName} exists`;
    if (this.#secret !== undefined) return `the secret ${secretName} exists`;
    const host = cluster.hosts.find((each) => this.#volumesOn(each).length > 0);
    return host && `${host.name} has volume ${this.#volumesOn(host).join(', ')}`;
  }
}
