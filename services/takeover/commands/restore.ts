/**
 * `shoal cluster restore --from-docker`: makes a swarm of Shoal from a copy of the folder of a Docker
 * manager. The converted state reaches the daemon as an ordinary backup, which exists only in memory.
 */

import { resolve } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';
import { ShoalError } from '#lib/errors';
import { systemRandom } from '#lib/random';
import { counted } from '#lib/text/human';
import { readVersion } from '#lib/version';
import type { Finding as SharedFinding } from '#model/base/finding';
import { hostnameOf } from '#model/node/basics';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import { StoreSnapshot } from '#proto/gen/swarm';
import { sealBackup } from '#services/daemon/node/backups/backup-file';
import { type Finding, isBlocking } from '#services/daemon/takeover/finding';
import { passGate } from '#services/workflows/deploy/gate';
import type { TakeoverContext } from '../context.ts';
import { convertState } from '../import/convert.ts';
import { listed } from '../listed.ts';
import { Folder } from '../state/folder.ts';
import { hasSwarm } from '../state/read-member.ts';
import { readDockerState } from '../state/read-state.ts';
import { paragraph, renderFindings, sections } from './report-text.ts';
import { askUnlockKey } from './unlock-key.ts';

const passphraseBytes = 32;

export interface DockerRestoreFlags {
  readonly unlockKeyFile?: string;
  readonly force?: boolean;
  readonly yes?: boolean;
}

export interface DockerBackup {
  readonly content: readonly Uint8Array[];
  readonly passphrase: string;
  /** What the operator must know once the swarm is restored. */
  readonly advice: string;
}

/** `directory` is the folder `swarm`, or its parent. */
async function swarmDirIn(directory: string): Promise<string> {
  for (const path of [resolve(directory), resolve(directory, 'swarm')]) {
    if (await hasSwarm(new Folder(path, systemDisk))) return path;
  }
  const remedy = 'give an unpacked copy of /var/lib/docker/swarm of a manager, or its parent';
  throw new ShoalError('not_found', `${directory} does not hold the state of a swarm: ${remedy}`);
}

/** Prints the findings. Throws if one blocks, unless the operator accepts that. */
function review(context: TakeoverContext, all: readonly Finding[], isForced: boolean): void {
  // The former nodes do not take part in the restored swarm.
  const findings = all.filter(({ Kind }) => Kind !== 'node');
  const blockers = findings.filter(isBlocking);
  const differences = findings.filter((finding) => !isBlocking(finding));
  const report = sections([
    differences.length === 0 ? '' : `Differs in Shoal:\n${renderFindings(differences)}`,
    blockers.length === 0 ? '' : `Does not work in Shoal:\n${renderFindings(blockers)}`,
  ]);
  if (report !== '') context.note(`${report}\n`);
  if (blockers.length === 0 || isForced) return;
  const remedy = 'use --force to restore the swarm anyway, and repair them in Shoal';
  throw new Error(`nothing was restored, because some objects do not work in Shoal: ${remedy}`);
}

function cutLog(version: number): SharedFinding {
  return {
    Kind: 'cut-log',
    Name: '',
    Text: `the log ends within a record, so changes after entry ${version} are missing: Docker was writing during the backup, or the copy is incomplete`,
    Remedy: 'Use another copy if you have one',
    Harm: 'data',
  };
}

/** Describes each volume that a replica waits for, such as `db_data on w1`. */
function awaitedVolumes({ resources }: StoreSnapshot): string[] {
  const texts = resources
    .filter(({ kind }) => kind === replicaVolumes.kind)
    .flatMap((resource) => replicaVolumes.of(resource).places)
    .map(({ name, hostname, nodeId }) => `${name} on ${hostname || nodeId}`);
  return [...new Set(texts)].sort();
}

function adviceFor(store: StoreSnapshot): string {
  const names = listed(store.nodes.map(hostnameOf).sort());
  const volumes = awaitedVolumes(store);
  const paragraphs = [
    `The nodes of the backup (${names}) are shown as Down. Let the machines join with the former ` +
      'tokens: they become new nodes, so give them their labels again. Then remove the old entries.',
    volumes.length === 0
      ? ''
      : `The backup has no volumes. Replicas wait for ${counted(volumes.length, 'volume')}: ` +
        `${listed(volumes)}. Bring the data to a new node with \`shoal volume restore\` before you ` +
        'remove the old entry: the replica then continues there.',
    store.clusters[0]?.spec?.encryptionConfig?.autoLockManagers
      ? 'Autolock stays on, with the same unlock key.'
      : '',
  ];
  return sections(paragraphs.map((text) => text && paragraph('', text)));
}

/** Reads and converts the folder, and shows what differs. It changes nothing. */
export async function backupFromDocker(
  context: TakeoverContext,
  directory: string,
  flags: DockerRestoreFlags,
): Promise<DockerBackup> {
  const swarmDir = await swarmDirIn(directory);
  const unlockKey = await askUnlockKey(context, swarmDir, flags.unlockKeyFile);
  const docker = await readDockerState(swarmDir, unlockKey);
  const { store, findings } = convertState(docker.store, []);
  review(context, findings, flags.force === true);
  const yes = flags.yes === true || flags.force === true;
  if (docker.isCut) await passGate(context, { yes }, [cutLog(docker.store.version)]);
  const head = {
    clusterId: docker.member.clusterId,
    createdAt: new Date(context.nowMs()).toISOString(),
    shoal: readVersion(),
  };
  const passphrase = Buffer.from(systemRandom.bytes(passphraseBytes)).toString('base64');
  const state = [StoreSnapshot.encode(store)];
  const content = await sealBackup({ head, state }, passphrase, systemRandom);
  return { content, passphrase, advice: adviceFor(store) };
}
