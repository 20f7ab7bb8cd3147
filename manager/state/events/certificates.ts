/** The events about certificates that users have asked for: from an ACME authority or a secret. */

import { stackOf } from '#model/access/roles';
import { rfc3339 } from '#model/base/time';
import { hostCertificates } from '#model/edge/certificates';
import { routedHosts, type ServicesView } from '#model/edge/routes';
import { HostCertificateIssuer, type Resource, type StoreRecord } from '#proto/gen/swarm';

export interface ResourceChange {
  readonly kind: string;
  readonly object: Resource;
  readonly previous: Resource | undefined;
}

/** `view` is the state after the change. */
export function certificateEvent(
  { kind, object, previous }: ResourceChange,
  view: ServicesView,
): StoreRecord | undefined {
  if (object.kind !== hostCertificates.kind || kind === 'remove') return undefined;
  const { host, issuer, chain, source, notAfter, error } = hostCertificates.of(object);
  const before = previous && hostCertificates.of(previous);
  const event = (action: string, attributes: Record<string, string>): StoreRecord => ({
    type: 'certificate',
    action,
    id: host,
    attributes: { name: host, ...attributes },
    stack: stackOf(routedHosts(view).get(host)?.[0]?.spec?.annotations),
  });
  if (issuer !== HostCertificateIssuer.SWARM && chain !== before?.chain) {
    const from = issuer === HostCertificateIssuer.ACME ? 'acme' : 'secret';
    return event('issue', { issuer: from, source, expires: rfc3339(notAfter) });
  }
  return error === '' || error === before?.error ? undefined : event('fail', { message: error });
}
