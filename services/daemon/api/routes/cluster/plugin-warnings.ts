/** Warns of volume drivers that no node has. Such a service is accepted, as in Docker. */
import { isShoalError } from '#lib/errors';
import { MountType, type Node, type ServiceSpec } from '#proto/gen/swarm';

/** Calls `listNodes` only for a service with a volume of a plugin. */
export async function pluginWarnings(
  { task }: ServiceSpec,
  listNodes: () => Promise<readonly Node[]>,
): Promise<readonly string[]> {
  const wanted = (task?.container?.mounts ?? []).flatMap(({ type, source, volumeOptions }) => {
    const driver = volumeOptions?.driverConfig?.name ?? '';
    return type === MountType.VOLUME && !['', 'local'].includes(driver) ? { source, driver } : [];
  });
  if (wanted.length === 0) return [];
  let nodes: readonly Node[];
  try {
    nodes = await listNodes();
  } catch (error) {
    // The service is stored already, so its request must not fail.
    if (isShoalError(error)) return [];
    throw error;
  }
  const plugins = nodes.flatMap(({ description }) => description?.engine?.plugins ?? []);
  const present = new Set(plugins.filter(({ type }) => type === 'Volume').map(({ name }) => name));
  return wanted
    .filter(({ driver }) => !present.has(driver) && !present.has(`${driver}:latest`))
    .map(
      ({ source, driver }) =>
        `volume ${source || 'without a name'} needs volume driver ${driver}, which no node has: ` +
        'tasks stay pending until that plugin runs on a node',
    );
}
