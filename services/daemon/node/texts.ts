/** Refusals that Docker's clients and scripts match. Docker's sentences must stay as they are. */

export const notInSwarm =
  'This node is not a swarm manager. Use "docker swarm init" or "docker swarm join" to connect this node to swarm and try again.';

const isWorker =
  "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager.";

/** Adds the managers to ask instead; clients match only the beginning. */
export function isWorkerText(managers: readonly string[]): string {
  if (managers.length === 0) return isWorker;
  return `${isWorker} Managers known to this node: ${managers.join(', ')}.`;
}

export const alreadyInSwarm =
  'This node is already part of a swarm. Use "docker swarm leave" to leave this swarm and join another one.';

export const lockedSwarm =
  'Swarm is encrypted and needs to be unlocked before it can be used. Please use "docker swarm unlock" to unlock it.';

export const leaveLockedNeedsForce =
  'Swarm is encrypted and locked. "docker swarm unlock" unlocks this manager. Use `--force` to leave without the key.';

const leaving =
  'You are attempting to leave the swarm on a node that is participating as a manager. ';

const useForce = 'Use `--force` to leave anyway.';

/** Explains what the swarm loses when this manager leaves. */
export function leaveNeedsForce(managers: number, reachable: number): string {
  if (managers <= 1) {
    return `${leaving}No other manager exists, so the swarm's services, secrets and settings would be lost. ${useForce}`;
  }
  const quorum = Math.floor((managers - 1) / 2) + 1;
  const advice =
    reachable - 1 < quorum
      ? `Only ${reachable - 1} of the other ${managers - 1} managers can be reached, and ${quorum} are needed: the swarm would accept no changes until more return or one runs "docker swarm init --force-new-cluster". `
      : 'The safe way is to make it a worker first, with "docker node demote". ';
  return `${leaving}${advice}${useForce}`;
}

export const leaveStoppedNeedsForce = `${leaving}It takes no part at the moment, and "docker info" says why. Leaving erases its copy of the swarm's state, which may be the only one. ${useForce}`;
