/** Keeps `Service.upstream` up to date, for the orchestrators and the holds. */
import type { Planner } from '#manager/state/loop/leader-loop';
import type { Change, Commit, ReadTx, Store, WriteTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { hasRoutes, isMarkedDatabase } from '#model/edge/routes';
import { dependenciesOf } from '#model/service/depends-on';
import type { Service, Task } from '#proto/gen/swarm';
import { callersOf, memberOf, type Place, placesOf, statusOf, tasksToMark } from './plan.ts';

const nameOf = ({ spec }: Service): string => spec?.annotations?.name.toLowerCase() ?? '';
const listenersOf = (task: Task | undefined): unknown => task?.status?.container?.listeners;

export class UpstreamKeeper implements Planner {
  readonly #store: Store;
  #places = new Map<string, Place>();
  /** The names that any service depends on, in lower case. */
  #named = new Set<string>();
  #isGraphStale = false;
  /** The ids of the services to check. */
  readonly #stale = new Set<string>();

  constructor({ store }: { readonly store: Store }) {
    this.#store = store;
  }

  get hasWork(): boolean {
    return this.#isGraphStale || this.#stale.size > 0;
  }

  followProposal({ changes }: Commit): boolean {
    for (const change of changes) {
      if (change.table === 'service') this.#isGraphStale ||= this.#changesGraph(change);
      if (change.table !== 'task' || !this.#places.has(change.object.serviceId)) continue;
      const { object: task, previous } = change;
      const isNews =
        task.upstream === undefined || !deepEqual(listenersOf(task), listenersOf(previous));
      if (isNews) this.#stale.add(task.serviceId);
    }
    return this.hasWork;
  }

  /** The search reads all services, so those without a part in it must not cause one. */
  #changesGraph({ kind, object, previous }: Change & { table: 'service' }): boolean {
    const takesPart = (service: Service): boolean =>
      hasRoutes(service.spec) ||
      isMarkedDatabase(service) ||
      dependenciesOf(service.spec).length > 0 ||
      this.#named.has(nameOf(service));
    if (kind !== 'update' || previous === undefined) return takesPart(object);
    if (!takesPart(object) && !takesPart(previous)) return false;
    return !deepEqual(memberOf(object), memberOf(previous));
  }

  collect(_nowMs: number, isFull: boolean): void {
    if (!isFull) return;
    this.#search(this.#store.proposals.view);
    for (const id of this.#places.keys()) this.#stale.add(id);
  }

  #search(view: ReadTx): void {
    const services = view.service.all();
    const dependencies = services.flatMap(({ spec }) => dependenciesOf(spec));
    this.#named = new Set(dependencies.map(({ service }) => service.toLowerCase()));
    this.#places = placesOf(services);
    this.#isGraphStale = false;
    for (const { id, upstream } of services) {
      const stored = upstream && { fronts: upstream.fronts, isLast: upstream.isLast };
      if (!deepEqual(stored, this.#places.get(id))) this.#stale.add(id);
    }
  }

  fill(tx: WriteTx, changesMax: number): void {
    if (this.#isGraphStale) this.#search(tx);
    let room = changesMax;
    for (const id of this.#stale) {
      const [service, place] = [tx.service.get(id), this.#places.get(id)];
      const tasks = service && place ? tx.task.where('service', id) : [];
      const callers = (): string[] => callersOf(tx, this.#places, id);
      const upstream = place && statusOf(service?.upstream, place, tasks, callers);
      if (service !== undefined && !deepEqual(upstream, service.upstream)) {
        tx.update('service', { ...service, upstream });
      }
      const marked = tasksToMark(tasks);
      for (const task of marked.slice(0, room)) tx.update('task', task);
      if (marked.length <= room) this.#stale.delete(id);
      room -= marked.length + 1;
      if (room <= 0) return;
    }
  }
}
