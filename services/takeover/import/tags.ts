/** Finds the services whose tag means other images on different nodes. */
import { shortId } from '#lib/text/human';
import { normalImageName } from '#model/updates/lists';
import type { Service } from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import { differs, subjectOf } from '#services/daemon/takeover/findings';
import type { Inventory } from '#services/daemon/takeover/steps';

export function tagFindings(
  services: readonly Service[],
  inventories: readonly Inventory[],
): Finding[] {
  const all = inventories.flatMap(({ hostname, images }) =>
    images.flatMap(({ id, references }) => references.map((name) => ({ name, id, hostname }))),
  );
  const byName = Map.groupBy(all, ({ name }) => normalImageName(name));
  return services.flatMap((service) => {
    const image = service.spec?.task?.container?.image ?? '';
    if (image.includes('@')) return [];
    const byId = Map.groupBy(byName.get(normalImageName(image)) ?? [], ({ id }) => id);
    if (byId.size < 2) return [];
    const places = [...byId].map(
      ([id, holders]) => `${shortId(id)} on ${holders.map(({ hostname }) => hostname).join(', ')}`,
    );
    return differs(
      subjectOf('service', service),
      `Its tag ${image} is not the same image on all nodes: ${places.join('; ')}`,
      'Load the right image on each node, or remove the others: a new task may get any of them',
    );
  });
}
