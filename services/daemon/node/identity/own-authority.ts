/**
 * Calls this manager's own CA without a connection. A manager with an expired certificate cannot
 * connect to any manager, not even itself, and needs this to renew.
 */
import { must } from '#lib/assert';
import type { CallOptions, Handlers, Peer } from '#lib/rpc/types';
import type { NodeCAService } from '#proto/gen/swarm';
import type { NodeCa } from './ca-client.ts';

export function ownAuthority(handlers: Handlers<typeof NodeCAService>, self: Peer): NodeCa {
  const contextOf = ({ signal }: CallOptions = {}) => ({
    peer: self,
    signal: signal ?? new AbortController().signal,
  });
  const issue = must(handlers.issueNodeCertificate, 'the CA issues certificates');
  const status = must(handlers.nodeCertificateStatus, 'the CA knows the state of certificates');
  return {
    issueNodeCertificate: (request, options) => issue(request, contextOf(options)),
    nodeCertificateStatus: (request, options) => status(request, contextOf(options)),
  };
}
