/** The network for ordering certificates, with the proxies and roots that the node has for pulls. */
import type { AcmeNetwork } from '#lib/acme/network';
import { SystemNetwork } from '#lib/acme/system-network';
import type { RegistrySettings } from '../images/registry-client/settings.ts';
import { Certificates } from '../images/registry-client/transport/certificates.ts';
import { LookupLimiter } from '../images/registry-client/transport/lookup.ts';
import { proxyFor } from '../images/registry-client/transport/proxy.ts';

/** A lookup blocks one of Node.js's four threads. Pulls may take two, and the disk needs one. */
const lookupsMax = 1;
const queuedMsMax = 15_000;

export function acmeNetworkOf(settings: RegistrySettings): AcmeNetwork {
  const certificates = new Certificates(settings);
  return new SystemNetwork({
    proxyFor: (url) => proxyFor(url, settings.proxies),
    roots: () => certificates.roots(),
    lookup: new LookupLimiter(lookupsMax).lookup(() => AbortSignal.timeout(queuedMsMax)),
  });
}
