/** Finds the replicas that name the same volume or folder, and have other files on each node. */

import { ShoalError } from '#lib/errors';
import { allRecords } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { commonData, togetherLabel } from '#model/checks/split-volumes';
import { hostnameOf } from '#model/node/basics';
import { isActive } from '#model/node/occupancy';
import { commonKinds, folderKindsOf } from '#model/volumes/folders';
import { dataText, mountsSource, staysTogether } from '#model/volumes/local-data';
import { namesOn } from '#model/volumes/names';
import {
  type Mount,
  type Service,
  type ServiceSpec,
  Task,
  VolumePlaceState,
} from '#proto/gen/swarm';

const namedNodesMax = 5;

export interface Split {
  readonly mount: Mount;
  readonly cause: string;
}

/** The volumes of replicas that were scaled away count, too. */
export function splitOf(
  view: ReadTx,
  { id, spec }: Pick<Service, 'id' | 'spec'>,
): Split | undefined {
  if (!spec?.task?.container?.mounts.length) return undefined;
  const serviceName = spec.annotations?.name.toLowerCase();
  const kinds = commonKinds(view.task.where('service', id).filter(isActive).map(folderKindsOf));
  for (const mount of commonData(view.node.all(), spec, kinds)) {
    const example = Task.create({ serviceId: id, serviceAnnotations: spec.annotations });
    const [name] = namesOn(example, [mount.source]);
    const places = allRecords(view)
      .flatMap((record) => (record.serviceName === serviceName ? record.places : []))
      .filter((place) => place.name === name && place.state === VolumePlaceState.USED);
    const tasks = view.task
      .where('service', id)
      .filter((task) => task.serviceId !== '' && isActive(task) && mountsSource(task.spec, mount));
    const nodeIds = new Set([...places, ...tasks].map(({ nodeId }) => nodeId));
    const hosts = [...nodeIds]
      .flatMap((one) => view.node.get(one) ?? [])
      .map(hostnameOf)
      .sort();
    if (hosts.length < 2) continue;
    const named = hosts.slice(0, namedNodesMax).join(', ');
    const more = hosts.length > namedNodesMax ? ', …' : '';
    return { mount, cause: `${dataText(mount)} has different files on the nodes ${named}${more}` };
  }
  return undefined;
}

/** Replicas that come together would leave the files of all other nodes behind. */
export function refuseSplitData(
  view: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
): void {
  if (!staysTogether(spec) || staysTogether(stored?.spec)) return;
  const split = splitOf(view, { id: stored?.id ?? '', spec });
  if (split === undefined) return;
  throw new ShoalError(
    'failed_precondition',
    `service ${spec.annotations?.name} cannot get the label ${togetherLabel}, because ` +
      `${split.cause}: scale it to 1, copy the files to the node of that replica, and remove ` +
      `${dataText(split.mount)} from the other nodes`,
  );
}
