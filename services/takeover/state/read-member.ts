/** Reads the identity and the addresses of a Docker Engine, manager or worker, from its folder. */
import { systemDisk } from '#lib/disk/system-disk';
import { certificateInfo, parseCertificate } from '#lib/tls/certificate';
import { isKeyOf } from '#lib/tls/verify';
import { parseHostPort } from '#services/shared/host/address';
import { Folder, names, type ReadDisk } from './folder.ts';
import { type KeyFile, openKeyFile, parseKeyFile } from './key-file.ts';
import { damaged, decoded, stateError } from './problems.ts';
import type { DockerMember } from './types.ts';

const managerUnit = 'swarm-manager';

type Hosts = Pick<DockerMember, 'listenHost' | 'advertiseHost' | 'dataPathHost'>;

async function requiredText(folder: Folder, name: string): Promise<string> {
  const text = await folder.text(name);
  if (text === undefined) throw folder.missing(name);
  return text;
}

/** Whether Docker has written anything of a membership. It empties the folder when a node leaves. */
export async function hasSwarm(folder: Folder): Promise<boolean> {
  for (const name of [names.key, names.certificate, names.addresses]) {
    if ((await folder.text(name)) !== undefined) return true;
  }
  return (await folder.numbered(names.log, 'wal')).length > 0;
}

async function readKeyFile(folder: Folder): Promise<KeyFile> {
  if (!(await hasSwarm(folder))) {
    const remedy = "check that this is the folder swarm in Docker's data directory (--docker-root)";
    throw stateError('missing', `${folder.path} does not hold the state of a swarm: ${remedy}`);
  }
  return parseKeyFile(await requiredText(folder, names.key), folder.pathOf(names.key));
}

async function readCertificate(folder: Folder, keyPem: string): Promise<string> {
  for (const name of [names.certificate, names.nextCertificate]) {
    const pem = await folder.text(name);
    if (pem !== undefined && decoded(folder.pathOf(name), () => isKeyOf(keyPem, pem))) return pem;
  }
  const why = 'it is missing, or does not belong to the private key beside it';
  throw damaged(folder.pathOf(names.certificate), why);
}

function hostsIn(json: string): Hosts {
  const { ListenAddr, AdvertiseAddr, DataPathAddr }: Record<string, unknown> = JSON.parse(json);
  const hostOf = (address: unknown): string => parseHostPort(String(address ?? '')).host;
  return {
    listenHost: hostOf(ListenAddr),
    advertiseHost: hostOf(AdvertiseAddr),
    dataPathHost: hostOf(DataPathAddr),
  };
}

export interface Identity {
  readonly member: DockerMember;
  readonly logKeys: readonly Uint8Array[];
}

export async function readIdentity(
  folder: Folder,
  unlockKey: Uint8Array | undefined,
): Promise<Identity> {
  const { keyPem, logKeys } = openKeyFile(await readKeyFile(folder), unlockKey);
  const certPem = await readCertificate(folder, keyPem);
  const rootCaPem = await requiredText(folder, names.root);
  decoded(folder.pathOf(names.root), () => parseCertificate(rootCaPem));
  const addresses = await requiredText(folder, names.addresses);
  const { commonName, organization, organizationalUnit } = certificateInfo(certPem);
  const member: DockerMember = {
    nodeId: commonName,
    clusterId: organization,
    isManager: organizationalUnit === managerUnit,
    rootCaPem,
    certPem,
    keyPem,
    ...decoded(folder.pathOf(names.addresses), () => hostsIn(addresses)),
  };
  return { member, logKeys };
}

/** Whether reading the folder needs the unlock key. A worker's folder never does. */
export async function isLocked(swarmDir: string, disk: ReadDisk = systemDisk): Promise<boolean> {
  return (await readKeyFile(new Folder(swarmDir, disk))).isLocked;
}

/** Needs no unlock key. Undefined if the folder has no certificate. */
export async function readNodeId(swarmDir: string): Promise<string | undefined> {
  const folder = new Folder(swarmDir, systemDisk);
  const pem = await folder.text(names.certificate);
  if (pem === undefined) return undefined;
  return decoded(folder.pathOf(names.certificate), () => certificateInfo(pem).commonName);
}

/** Throws one of the errors of problems.ts if the folder cannot be used. */
export async function readDockerMember(
  swarmDir: string,
  unlockKey: Uint8Array | undefined,
  disk: ReadDisk = systemDisk,
): Promise<DockerMember> {
  const folder = new Folder(swarmDir, disk);
  return (await folder.steadily(() => readIdentity(folder, unlockKey))).member;
}
