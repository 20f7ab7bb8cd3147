/**
 * Finds the replaced services that requests may need, although the managers do not know that. These
 * hold a route only for what `depends_on` leads to. Pure.
 */

import { isBackupLabel } from '#model/backups/labels';
import { findUpstreams, type Member } from '#model/edge/upstreams';
import { dependenciesIn } from '#model/service/depends-on';
import { settings } from '#model/settings/table';
import { routeKey } from '#model/settings/types/route';
import type {
  ContainerSpecJson,
  DataSpecJson,
  ServiceSpecJson,
} from '#services/shared/api-types/specs';
import { isSameService } from '#services/shared/service-spec/compare';
import { routesOf } from '#services/shared/service-spec/route-labels';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import { isJob } from '../wait/convergence.ts';
import { dialledNames } from './dialled-names.ts';
import { dataMounts, replicasOf } from './mounts.ts';
import { textsOf } from './settings-texts.ts';
import type { Finding, ServiceChange } from './types.ts';

/** Unless they are configured otherwise, these look up the name of a backend only when they start. */
const resolvingOnce = /(?:^|\/)(?:nginx|openresty|haproxy)[\w-]*(?:[:@][^/]*)?$/;

interface Part extends Member {
  readonly spec: ServiceSpecJson;
  /** Its name in the files. */
  readonly key: string;
  readonly dependencies: readonly string[];
}

function partOf(spec: ServiceSpecJson): Part {
  const { Name: name, Labels: labels = {} } = spec;
  return {
    ...{ spec, name, labels, key: name.replace(`${labels[stackLabel]}_`, '') },
    dependencies: dependenciesIn(labels).map(({ service }) => service),
    isRouted: routesOf(spec).length > 0,
    isJob: isJob({ Spec: spec }),
  };
}

const imageOf = ({ spec }: Part): string => spec.TaskTemplate.ContainerSpec.Image;

/** Only the leader acts on these labels, so a change of them replaces no task. */
function withoutBackupLabels(container: ContainerSpecJson): ContainerSpecJson {
  const Mounts = (container.Mounts ?? []).map((mount) => {
    const labels = Object.entries(mount.VolumeOptions?.Labels ?? {});
    const Labels = Object.fromEntries(labels.filter(([name]) => !isBackupLabel(name)));
    return { ...mount, VolumeOptions: { ...mount.VolumeOptions, Labels } };
  });
  return { ...container, Mounts };
}

function isReplaced({ before, after }: ServiceChange): boolean {
  if (before === undefined || after === undefined) return false;
  if (replicasOf(before.Spec) === 0 || replicasOf(after) === 0) return false;
  const withContainerOf = ({
    TaskTemplate: { ContainerSpec },
  }: ServiceSpecJson): ServiceSpecJson => ({
    ...before.Spec,
    TaskTemplate: {
      ...before.Spec.TaskTemplate,
      ContainerSpec: withoutBackupLabels(ContainerSpec),
    },
  });
  return !isSameService(withContainerOf(before.Spec), withContainerOf(after));
}

/** Whether the service is away for a while in an update, and no label says what that means for routes. */
function leavesGap({ spec, labels, isJob, isRouted }: Part): boolean {
  const { Order, Parallelism = 1 } = spec.UpdateConfig ?? {};
  const runsOnce = isJob || spec.TaskTemplate.RestartPolicy?.Condition === 'none';
  if (runsOnce || labels[settings.holdRoutes.name] !== undefined) return false;
  const startsFirst = Order ? Order === 'start-first' : isRouted && dataMounts(spec).length === 0;
  return !startsFirst && (Parallelism === 0 || Parallelism >= (replicasOf(spec) ?? Infinity));
}

function dials({ spec }: Part, { name, key }: Part, configs: readonly DataSpecJson[]): boolean {
  return textsOf(spec, configs)
    .flatMap(dialledNames)
    .some((dialled) => [name, key].some((own) => own.toLowerCase() === dialled.name));
}

/**
 * The files say nothing of who uses the service: it has no clients of its own, and no dependents. With
 * the image of the routed service, it is that application's worker.
 */
function isUnexplained(part: Part, front: Part, parts: readonly Part[]): boolean {
  if (part.isRouted || part.dependencies.includes(front.name)) return false;
  if (imageOf(part) === imageOf(front)) return false;
  if (front.dependencies.length === 0) return true;
  const hasClients = Boolean(part.spec.EndpointSpec?.Ports?.length);
  const isNamed = parts.some(({ dependencies }) => dependencies.includes(part.name));
  return !hasClients && !isNamed && part.dependencies.length === 0;
}

function gap(front: Part, { name }: Part, text: string, Remedy: string): Finding {
  const Text = `requests to ${routesOf(front.spec).map(routeKey).join(', ')} ${text}`;
  return { Kind: 'request-gap', Harm: 'none', Name: name, Detail: front.name, Text, Remedy };
}

/** `chain` has the routed service and those that it depends on. */
function staleAddresses(front: Part, chain: readonly Part[], part: Part): Finding[] {
  const proxy = chain.find(
    (one) => one.dependencies.includes(part.name) && resolvingOnce.test(imageOf(one)),
  );
  if (proxy === undefined || part.spec.EndpointSpec?.Mode !== 'dnsrr') return [];
  const text = `fail once ${part.name} has a new address, unless ${proxy.name} looks it up again`;
  return [gap(front, part, text, `Remove "endpoint_mode: dnsrr" from ${part.key}`)];
}

/** `specs` are all services of the stack after the changes. */
export function requestGaps(
  specs: readonly ServiceSpecJson[],
  changes: readonly ServiceChange[],
  configs: readonly DataSpecJson[] = [],
): Finding[] {
  const parts = specs.map(partOf);
  const upstreams = findUpstreams(parts);
  const names = changes.filter(isReplaced).map(({ after }) => after?.Name);
  const gapOf = (front: Part, part: Part): Finding[] => {
    const chain = [front, ...parts.filter((one) => upstreams.get(one)?.fronts.includes(front))];
    if (chain.includes(part)) return staleAddresses(front, chain, part);
    if (!leavesGap(part)) return [];
    const user = chain.find((one) => dials(one, part, configs));
    if (user === undefined && !isUnexplained(part, front, parts)) return [];
    const why = user ? `because ${user.name} uses it` : 'if they need it';
    const otherwise = `If no request needs it, give it the label ${settings.holdRoutes.name}: "false"`;
    const remedy = `Add "depends_on: [${part.key}]" to ${user?.key ?? `${front.key}, or to the service that uses it`}`;
    return [
      gap(front, part, `fail while ${part.name} is replaced, ${why}`, `${remedy}. ${otherwise}`),
    ];
  };
  return parts
    .filter(({ name }) => names.includes(name))
    .flatMap((part) => parts.flatMap((front) => (front.isRouted ? gapOf(front, part) : [])));
}
