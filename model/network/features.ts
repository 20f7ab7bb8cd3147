/** The optional features of a node's network, and which of them a service needs. */
import { type Network, PortConfigProtocol, type Service } from '#proto/gen/swarm';
import { hasAffinity } from './affinity.ts';
import { attachmentsOf, driverOf, isEncrypted, isLan, overlayDriver } from './network.ts';

interface Usage {
  readonly service: Service;
  readonly protocols: readonly PortConfigProtocol[];
  readonly networks: readonly Network[];
}

const needs = {
  overlay: ({ networks, protocols }) =>
    protocols.length > 0 || networks.some(({ spec }) => driverOf(spec) === overlayDriver),
  ports: ({ protocols }) => protocols.length > 0,
  udp: ({ protocols }) => protocols.includes(PortConfigProtocol.UDP),
  sctp: ({ protocols }) => protocols.includes(PortConfigProtocol.SCTP),
  affinity: ({ service }) => hasAffinity(service.spec),
  macvlan: ({ networks }) => networks.some(isLan),
  ipv6: ({ networks }) => networks.some(({ spec }) => spec?.ipv6Enabled === true),
  encryption: ({ networks }) => networks.some(({ spec }) => isEncrypted(spec)),
} as const satisfies Record<string, (usage: Usage) => boolean>;

export type Feature = keyof typeof needs;

export function usesFeature(
  service: Service,
  feature: Feature,
  networkOf: (id: string) => Network | undefined,
): boolean {
  const { spec } = service;
  return needs[feature]({
    service,
    protocols: (spec?.endpoint?.ports ?? []).map(({ protocol }) => protocol),
    networks: attachmentsOf(spec?.task, spec).flatMap(({ target }) => networkOf(target) ?? []),
  });
}

interface FeatureView {
  readonly service: { all(): readonly Service[] };
  readonly network: { get(id: string): Network | undefined };
}

/** Tells whether any service uses a feature. It looks at the services once for each feature. */
export function usedFeatures({ service, network }: FeatureView): (feature: Feature) => boolean {
  const known = new Map<Feature, boolean>();
  return (feature) => {
    const isUsed =
      known.get(feature) ??
      service.all().some((one) => usesFeature(one, feature, (id) => network.get(id)));
    known.set(feature, isUsed);
    return isUsed;
  };
}
