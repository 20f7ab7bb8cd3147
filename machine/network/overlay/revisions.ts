/** Turns the changes of an overlay's table and containers into revisions of its namespace. */
import { must } from '#lib/assert';
import type { RowChange } from '#model/network/table-rows';
import type { NetworkTable } from '#proto/gen/shoal';
import { shortId } from '../names.ts';
import { backendsOf, replicasOf } from '../rows/backends.ts';
import { bothSides, Groups } from '../rows/groups.ts';
import { rowsIn, type Slice, TableSlicer, undone } from '../rows/slices.ts';
import { type Part, type Revision, wholePart } from '../sandbox/desired.ts';
import { routerSysctls } from '../sandbox/sysctls.ts';
import { desiredOverlay, type OverlayEndpoint, type OverlayOptions } from './desired.ts';

export interface RevisionOptions extends OverlayOptions, Pick<Part, 'creation' | 'keepLink'> {
  readonly sandbox: string;
  readonly hasConntrack: boolean;
}

const containerKey = ({ containerId }: OverlayEndpoint): string => shortId(containerId);

export class OverlayRevisions {
  readonly #options: RevisionOptions;
  readonly #slicer: TableSlicer;
  /** By short container id. Of two containers with one address, the later one gets the route. */
  readonly #containers = new Map<string, OverlayEndpoint>();
  /** The containers of the last revision, and their changes since then. */
  #listed: readonly OverlayEndpoint[] = [];
  readonly #byAddress = new Groups(containerKey, ({ addresses }) => addresses);
  readonly #changes = new Map<string, RowChange<OverlayEndpoint>>();

  constructor(options: RevisionOptions) {
    this.#options = options;
    this.#slicer = new TableSlicer(options.nodeId);
  }

  get containers(): ReadonlyMap<string, OverlayEndpoint> {
    return this.#containers;
  }

  /** Adds, replaces or removes the container with this short id. */
  set(key: string, now: OverlayEndpoint | undefined): void {
    const { before } = this.#changes.get(key) ?? { before: this.#containers.get(key) };
    this.#changes.set(key, { key, before, now });
    if (now === undefined) this.#containers.delete(key);
    else this.#containers.set(key, now);
  }

  /** The tunnel must be able to end at this node. */
  next(table: NetworkTable, silentNodes: ReadonlySet<string>): Revision {
    const changes = [...this.#changes.values()];
    this.#changes.clear();
    this.#byAddress.apply(changes);
    if (changes.length > 0) this.#listed = [...this.#containers.values()];
    const all = this.#listed;
    const whole = (): Part => this.#partOf({ table, silentNodes, members: table.endpoints }, all);
    const addresses = bothSides(changes).flatMap((each) => each.addresses);
    const slices = this.#slicer.next({ table, silentNodes }, addresses);
    if (slices === undefined) return { whole, change: undefined };
    const added = changes.flatMap(({ now }) => now ?? []);
    const near = [...new Set([...added, ...rowsIn(this.#byAddress, slices.addresses)])];
    // Which of them came later is known only from the whole list.
    if (sharesAddress(near) || sharesAddress(undone(near, changes, containerKey)))
      return { whole, change: undefined };
    const before = this.#partOf(slices.before, undone(near, changes, containerKey));
    return { whole, change: { before, now: this.#partOf(slices.now, near) } };
  }

  #partOf({ table, silentNodes, members }: Slice, containers: readonly OverlayEndpoint[]): Part {
    const { sandbox, hasConntrack, creation, keepLink } = this.#options;
    const desired = desiredOverlay(table, containers, silentNodes, this.#options, members);
    return {
      ...wholePart(sandbox, must(desired, 'the tunnel can end at this node')),
      sysctls: routerSysctls,
      ...(creation && { creation }),
      ...(keepLink && { keepLink }),
      ...(hasConntrack && {
        backends: backendsOf(table, silentNodes),
        replicas: replicasOf(table),
      }),
    };
  }
}

function sharesAddress(containers: readonly OverlayEndpoint[]): boolean {
  const addresses = containers.flatMap((each) => each.addresses);
  return new Set(addresses).size < addresses.length;
}
