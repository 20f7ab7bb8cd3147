/** The commands that give a machine a new identity, for the errors that need one. */

/** Removes the entry of a node that is down. */
export function removalCommand(nodeId: string, isManager: boolean): string {
  return `${isManager ? `shoal node demote ${nodeId}; ` : ''}shoal node rm ${nodeId}`;
}

/** The former entry goes last, so that its replicas continue on the new one at once. */
export function rejoinAdvice(nodeId: string, isManager: boolean): string {
  const token = isManager
    ? `"shoal node demote ${nodeId}" and "shoal swarm join-token manager" on another manager`
    : '"shoal swarm join-token worker" on a manager';
  return (
    `run "shoal swarm leave --force" here, ${token}, the printed command here, and then ` +
    `"shoal node rm ${nodeId}" on that manager; the volumes stay`
  );
}
