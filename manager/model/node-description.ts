/**
 * Validates what a node reports about itself. The description is stored, copied to all managers and
 * printed on terminals, so its size and characters are limited.
 */
import { parseIpv4Block } from '#lib/ip/ip-block';
import { hostNetworksMax, reportedVolumesBytesMax } from '#model/base/limits';
import { invalid } from '#model/base/validate';
import { reportedRemovalsBytesMax } from '#model/volumes/report';
import { NodeDescription, type NodeVolume } from '#proto/gen/swarm';

/** The limit of DNS; the kernel allows 64. */
const hostnameLengthMax = 253;
/** About ten times the usual size, without the volumes. */
const descriptionBytesMax = 12 * 1024;
const control = /\p{Cc}/u;

/**
 * Throws `invalid_argument` with the name of the field. `before` is the node's previous
 * description: a node that an earlier version accepted with a longer one is not refused.
 */
export function validateNodeDescription(
  description: NodeDescription | undefined,
  before?: NodeDescription,
): void {
  if (description === undefined) return;
  const { hostname } = description;
  if (hostname.length > hostnameLengthMax) {
    const reason = `the hostname has ${hostname.length} characters, ${hostnameLengthMax} are allowed`;
    throw invalid('Description.Hostname', reason);
  }
  if (control.test(hostname)) {
    throw invalid('Description.Hostname', 'the hostname has control characters');
  }
  validateHostNetworks('Description.HostNetworks', description.hostNetworks);
  validateVolumes('Volumes', description.volumes, reportedVolumesBytesMax);
  validateVolumes('RemovedVolumes', description.removedVolumes, reportedRemovalsBytesMax);
  const length = lengthOf(description);
  if (length <= descriptionBytesMax) return;
  if (before !== undefined && lengthOf(before) > descriptionBytesMax) return;
  throw invalid(
    'Description',
    `the node describes itself in ${length} bytes, ${descriptionBytesMax} are allowed: ` +
      'give its engine fewer or shorter labels',
  );
}

export function validateHostNetworks(field: string, networks: readonly string[]): void {
  if (networks.length <= hostNetworksMax && networks.every((one) => parseIpv4Block(one))) return;
  throw invalid(field, `want at most ${hostNetworksMax} IPv4 subnets`);
}

/** Without the volumes, the networks and the leader's part, which have limits of their own. */
function lengthOf(description: NodeDescription): number {
  const without = { volumes: [], removedVolumes: [], hostNetworks: [], unconfirmed: [] };
  return NodeDescription.encode({ ...description, ...without }).length;
}

function validateVolumes(field: string, volumes: readonly NodeVolume[], bytesMax: number): void {
  if (volumes.length === 0) return;
  const { length } = NodeDescription.encode(NodeDescription.create({ volumes }));
  if (length > bytesMax) {
    const reason = `${length} bytes, ${bytesMax} are allowed`;
    throw invalid(`Description.${field}`, reason);
  }
  if (volumes.some(({ name, driver }) => control.test(name + driver))) {
    throw invalid(`Description.${field}`, 'the name of a volume has control characters');
  }
}
