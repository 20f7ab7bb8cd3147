/** The ports that a service publishes. */
import type { PortConfig, Service } from '#proto/gen/swarm';

/** Both the requested ports and the allocated ones. */
export function portsOf({ spec, endpoint }: Service): readonly PortConfig[] {
  const ports = [...(spec?.endpoint?.ports ?? []), ...(endpoint?.ports ?? [])];
  return ports.filter(({ publishedPort }) => publishedPort !== 0);
}
