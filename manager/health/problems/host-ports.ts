/** Finds ports with `mode: host` that a move of the floating address would close. Pure. */
import type { ReadTx } from '#manager/state/store/types';
import { isActive } from '#manager/tasks/orchestrator/task';
import { floatingOf } from '#model/edge/floating';
import { isJob } from '#model/service/iteration';
import { type Node, PortConfigPublishMode, type Service } from '#proto/gen/swarm';

export interface HostPortGap {
  readonly service: Service;
  readonly ports: readonly number[];
  /** The possible holders that have no task of the service. */
  readonly nodes: readonly Node[];
}

export function hostPortGaps(view: ReadTx): HostPortGap[] {
  const { candidates } = floatingOf(view) ?? {};
  if (candidates === undefined) return [];
  return view.service.all().flatMap((service) => {
    const ports = (service.spec?.endpoint?.ports ?? [])
      .filter(({ publishMode }) => publishMode === PortConfigPublishMode.HOST)
      .flatMap(({ publishedPort }) => publishedPort || []);
    if (ports.length === 0 || isJob(service.spec)) return [];
    const tasks = view.task.where('service', service.id).filter(isActive);
    const served = new Set(tasks.map(({ nodeId }) => nodeId));
    const nodes = candidates.filter(({ id }) => !served.has(id));
    if (tasks.length === 0 || nodes.length === 0) return [];
    return { service, ports: [...new Set(ports)], nodes };
  });
}
