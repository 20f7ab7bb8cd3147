/** Tells which findings keep a group from moving, and which need the operator's consent. */
import { isHarmful } from '#model/base/finding';
import { type Finding, isBlocking } from '#services/daemon/takeover/finding';
import type { Group } from './types.ts';

function concerns(group: Group, finding: Finding): boolean {
  if (finding.BlocksAllGroups === true) return true;
  const { Kind: kind, Name: name, NodeId: nodeId } = finding;
  const isHere = (one: { readonly nodeId: string }): boolean =>
    nodeId === undefined || one.nodeId === nodeId;
  switch (kind) {
    case 'swarm':
    case 'node':
      return true;
    case 'service':
      return group.services.some((service) => service.name === name);
    case 'container':
      return group.containers.some((one) => one.name === name && isHere(one));
    case 'volume':
      return group.volumes.some((one) => one.name === name && isHere(one));
    case 'network':
      return (
        group.networks.includes(name) && (nodeId === undefined || group.containers.some(isHere))
      );
    case 'image':
      return group.images.includes(name);
    // The services that use them have findings of their own.
    case 'secret':
    case 'config':
      return false;
  }
}

/** Findings about the swarm or a node block every group. */
export function blockersOf(group: Group, findings: readonly Finding[]): Finding[] {
  return findings.filter((finding) => isBlocking(finding) && concerns(group, finding));
}

/** The harm that a move of the group does. The deletion of a volume has its own flag. */
export function harmsOf(group: Group, findings: readonly Finding[]): Finding[] {
  return findings
    .filter((one) => isHarmful(one) && !isBlocking(one) && !one.DeletesVolume && !one.AtFinish)
    .filter((one) => concerns(group, one));
}

/** What deletes data blocks until the operator accepts that. */
export function withConsent(findings: readonly Finding[], discardsVolumes: boolean): Finding[] {
  return findings.map((finding) =>
    finding.DeletesVolume === true && !discardsVolumes ? { ...finding, Refuses: true } : finding,
  );
}
