/** The networks for certificates and alerts, with the proxies and roots that the node has for pulls. */

import type { AcmeNetwork } from '#lib/acme/network';
import { SystemNetwork, type SystemNetworkOptions } from '#lib/acme/system-network';
import type { AlertNetwork } from '#lib/alerts/network';
import { SystemAlertNetwork } from '#lib/alerts/system-network';
import type { RegistrySettings } from '#machine/images/registry-client/settings';
import { Certificates } from '#machine/images/registry-client/transport/certificates';
import { LookupLimiter } from '#machine/images/registry-client/transport/lookup';
import { proxyFor } from '#machine/images/registry-client/transport/proxy';

/** A lookup blocks one of Node.js's four threads. Pulls may take two, and the disk needs one. */
const lookupsMax = 1;
const queuedMsMax = 15_000;

export function leaderNetworksOf(settings: RegistrySettings): {
  acmeNetwork: AcmeNetwork;
  alertNetwork: AlertNetwork;
} {
  const certificates = new Certificates(settings);
  const options: SystemNetworkOptions = {
    proxyFor: (url) => proxyFor(url, settings.proxies),
    roots: () => certificates.roots(),
    lookup: new LookupLimiter(lookupsMax).lookup(() => AbortSignal.timeout(queuedMsMax)),
  };
  return { acmeNetwork: new SystemNetwork(options), alertNetwork: new SystemAlertNetwork(options) };
}
