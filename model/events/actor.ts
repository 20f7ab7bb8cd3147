/**
 * Who made a change, as `kind:name`. The actor is empty if the leader was too old to record it.
 */

/** A client that showed a certificate. */
export function userActor(name: string): string {
  return `user:${name}`;
}

/** A client of the unix socket of the node with this host name. */
export function localActor(hostname: string): string {
  return `local:${hostname}`;
}

/** In this header, a client of the unix socket says who uses it. Nothing verifies that. */
export const claimHeader = 'shoal-claimed-user';
const claimCharsMax = 64;

/** Fits a header and a table, and has no colon with which it could imitate another actor. */
export function claimText(name: string): string {
  return name.slice(0, claimCharsMax).replaceAll(/[^\w.@-]/g, '_');
}

/** A client of the unix socket that has named its user, as those that come through ssh do. */
export function claimingActor(hostname: string, name: string): string {
  return `${localActor(hostname)}:claimed:${claimText(name)}`;
}

/** The part of the actor that is verified. Only this may decide anything. */
export function withoutClaim(actor: string): string {
  return /^((?:git:)?local:[^:]*):claimed:/.exec(actor)?.[1] ?? actor;
}

export function isLocalActor(actor: string): boolean {
  return actor.startsWith('local:');
}

/** The deployment of a commit, for the actor that has made the stack follow its repository. */
export function gitActor(owner: string): string {
  return `git:${owner}`;
}

export function isGitActor(actor: string): boolean {
  return actor.startsWith('git:');
}

/** A part of the leader, such as the scheduler. */
export function systemActor(part: string): string {
  return `system:${part}`;
}

/** Whether the change was asked for through the API. */
export function isClientActor(actor: string): boolean {
  return actor.startsWith('user:') || isLocalActor(actor) || isGitActor(actor);
}
