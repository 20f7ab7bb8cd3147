/**
 * Authorization of calls: a pure decision from the caller's verified identity, the node's current
 * role in the cluster state, the roles that the method allows, and the time. It is made before the
 * handler sees the request.
 */
import { ShoalError } from '#lib/errors';
import type { Caller } from './caller.ts';
import type { Role } from './service.ts';

/** A node's role in the cluster state. The role in its certificate may be weeks out of date. */
export type Standing = 'worker' | 'manager' | 'removed';

export interface Rules {
  /** The organization that a certificate must carry: the id of this cluster. */
  readonly organization: string;
  /** Returns undefined if this server does not know: then the certificate alone decides. */
  standingOf(nodeId: string): Standing | undefined;
}

/**
 * What proves a caller's role. `state`: the certificate and the cluster state must agree on it.
 * `certificate`: the certificate alone, for the service that brings the cluster state to managers
 * that do not have it yet.
 */
export type RoleProof = 'state' | 'certificate';

export interface JudgedMethod {
  readonly path: string;
  readonly roles: readonly Role[];
  readonly proof: RoleProof;
}

/** Returns why the call is refused, or undefined if it is allowed. */
export function refusalOf(
  caller: Caller,
  method: JudgedMethod,
  rules: Rules,
  nowMs: number,
): ShoalError | undefined {
  switch (caller.kind) {
    case 'refused':
      return new ShoalError('unauthenticated', caller.reason, { details: caller.details });
    case 'anonymous':
      if (method.roles.includes('anonymous')) return undefined;
      return new ShoalError(
        'unauthenticated',
        `${method.path} is for nodes of this cluster (${listRoles(method.roles)}), ` +
          'and the caller showed no certificate',
      );
    case 'verified':
      return refusalOfNode(caller, method, rules, nowMs);
  }
}

function refusalOfNode(
  caller: Extract<Caller, { kind: 'verified' }>,
  method: JudgedMethod,
  rules: Rules,
  nowMs: number,
): ShoalError | undefined {
  const { nodeId, organization, role } = caller.peer;
  if (nowMs > caller.notAfterMs) {
    return new ShoalError(
      'unauthenticated',
      `certificate of node ${nodeId} expired on ${iso(caller.notAfterMs)}; ` +
        'let the node leave and join again, and then remove its former entry',
    );
  }
  // A manager whose clock was ahead may have signed it. The node must be able to renew it.
  if (nowMs < caller.notBeforeMs && !method.roles.includes('anonymous')) {
    return new ShoalError(
      'unauthenticated',
      `certificate of node ${nodeId} is valid from ${iso(caller.notBeforeMs)}, ` +
        'which is in the future here; check the clocks',
    );
  }
  if (organization !== rules.organization) {
    return new ShoalError(
      'permission_denied',
      `node ${nodeId} belongs to cluster ${organization}, this is cluster ${rules.organization}`,
    );
  }
  const standing = rules.standingOf(nodeId);
  if (standing === 'removed') {
    return new ShoalError('permission_denied', `node ${nodeId} was removed from this cluster`);
  }
  if (method.roles.includes('anonymous')) return undefined;
  const current = method.proof === 'state' ? (standing ?? role) : role;
  const unfit = [role, current].find((each) => !method.roles.includes(each));
  if (unfit === undefined) return undefined;
  return new ShoalError(
    'permission_denied',
    `${method.path} is for a ${listRoles(method.roles)}, and node ${nodeId} is a ${unfit}`,
  );
}

function listRoles(roles: readonly Role[]): string {
  return roles.length === 0 ? 'local caller' : roles.join(' or ');
}

function iso(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
