/** Finds the settings of one service that defeat each other. Pure. Only new ones count. */
import { bypassedPorts } from '#model/edge/bypass';
import { settings } from '#model/settings/table';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { tcpPortsOf } from '#services/shared/service-spec/route-ports';
import { dataMounts, isTogether, replicasOf } from './mounts.ts';
import type { Finding } from './types.ts';

function bypasses(spec: ServiceSpecJson): Finding[] {
  return bypassedPorts(spec.Labels, tcpPortsOf(spec)).map((port) => ({
    Kind: 'protection-bypassed',
    Harm: 'access',
    Name: spec.Name,
    Detail: String(port),
    Text: `service ${spec.Name} publishes port ${port}, whose clients pass none of the protections of its routes`,
    Remedy: 'Do not publish that port: the routes do not need it',
  }));
}

/** The lock file of a database does not keep a second server out of another container. */
function overlaps(spec: ServiceSpecJson): Finding[] {
  const update = spec.UpdateConfig?.Order;
  const orders = { update, rollback: spec.RollbackConfig?.Order || update };
  const kinds = Object.entries(orders).flatMap(([kind, order]) =>
    order === 'start-first' ? kind : [],
  );
  if (kinds.length === 0 || isTogether(spec)) return [];
  // Several replicas write to a network share at the same time anyway.
  const isAlone = replicasOf(spec) === 1;
  return dataMounts(spec)
    .filter(({ writes, isExempt, isLocal }) => writes && !isExempt && (isLocal || isAlone))
    .map(({ data }) => ({
      Kind: 'data-overlap',
      Harm: 'data',
      Name: spec.Name,
      Detail: data,
      Text: `with the ${kinds.join(' and ')} order start-first, the old and the new task of service ${spec.Name} write to ${data} at the same time, which destroys a database`,
      Remedy: `Use stop-first. If the program can share its files, give the service the label ${settings.volumesTogether.name}=true`,
    }));
}

export function unsafeSettings(
  before: ServiceSpecJson | undefined,
  after: ServiceSpecJson,
): Finding[] {
  return [bypasses, overlaps].flatMap((check) => {
    const known = before === undefined ? [] : check(before).map(({ Detail }) => Detail);
    return check(after).filter(({ Detail }) => !known.includes(Detail));
  });
}
