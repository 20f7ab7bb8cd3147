/** Tells which of Docker's nodes have joined Shoal, and where the others are. Pure. */
import type { NodeJson } from '#services/shared/api-types/cluster';
import { parseHostPort } from '#services/shared/host/address';

export interface DockerNode {
  readonly id: string;
  readonly hostname: string;
  readonly host: string;
  readonly isManager: boolean;
  /** Docker has lost it, so ssh would probably wait in vain. */
  readonly isDown: boolean;
}

/** Managers come first. Docker may show `0.0.0.0` or a loopback address in their status. */
export function dockerNodesOf(listed: readonly NodeJson[]): DockerNode[] {
  return listed
    .map(({ ID, Description, Status, ManagerStatus, Spec }) => ({
      id: ID,
      hostname: Description?.Hostname || ID,
      host: ManagerStatus?.Addr ? parseHostPort(ManagerStatus.Addr).host : (Status?.Addr ?? ''),
      isManager: Spec?.Role === 'manager',
      isDown: Status?.State === 'down',
    }))
    .sort(
      (a, b) => Number(b.isManager) - Number(a.isManager) || a.hostname.localeCompare(b.hostname),
    );
}

/** A manager has joined only once it votes. */
export function hasJoined(id: string, inShoal: readonly NodeJson[]): boolean {
  const node = inShoal.find(({ ID }) => ID === id);
  if (node?.Status?.State !== 'ready') return false;
  return node.Spec?.Role !== 'manager' || node.ManagerStatus?.Reachability === 'reachable';
}

/** Throws if `port` is that of one of Docker's managers, which trust Shoal's certificates. */
export function refuseDockerPort(port: number, managers: readonly string[], remedy: string): void {
  if (!managers.some((address) => parseHostPort(address).port === port)) return;
  throw new Error(`${port} is the port of Docker's managers: ${remedy}`);
}
