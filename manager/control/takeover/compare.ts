/** Compares Shoal's secrets, configs, networks and nodes with Docker's. No result shows a value. */

import { sha256Hex } from '#lib/sha256';
import { originOf } from '#manager/sources/takeover/origins';
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { driverOf, isEncrypted, isPredefined } from '#model/network/network';
import { hostnameOf } from '#model/node/basics';
import { replacedName } from '#model/secrets/data-version';
import {
  type Config,
  type Network,
  type Node,
  type Secret,
  StoreSnapshot,
  type TakeoverPart,
  type TakeoverResult,
} from '#proto/gen/swarm';
import { type Named, nameOf, requireSameSwarm, requireTakeover } from './refusals.ts';

/** The properties to compare, by the words for them. */
type Facts = Readonly<Record<string, unknown>>;

export function compare(view: ReadTx, part: TakeoverPart): TakeoverResult[] {
  requireTakeover(view);
  requireSameSwarm(view, part);
  const { secrets, configs, networks, nodes } = part.objects ?? StoreSnapshot.create();
  const result = <T extends Named>(
    subject: string,
    [docker, own]: readonly [T, T | undefined],
    factsOf: (object: T) => Facts,
  ): TakeoverResult => ({
    subject,
    problem:
      own === undefined ? absence(view, docker.id) : differences(factsOf(docker), factsOf(own)),
  });
  return [
    ...secrets
      .filter(({ internal }) => !internal)
      .map((one) => result(`secret ${nameOf(one)}`, [one, view.secret.get(one.id)], dataFacts)),
    ...configs.map((one) =>
      result(`config ${nameOf(one)}`, [one, view.config.get(one.id)], dataFacts),
    ),
    ...networks
      .filter((one) => !one.spec?.ingress && !isPredefined(one))
      .map((one) =>
        result(`network ${nameOf(one)}`, [one, view.network.get(one.id)], networkFacts),
      ),
    ...nodes.map((one) =>
      result(`node ${hostnameOf(one)}`, [one, view.node.get(one.id)], nodeFacts),
    ),
  ];
}

function absence(view: ReadTx, id: string): string {
  const { problem, digest } = originOf(view, id);
  return problem || (digest === '' ? 'Shoal does not have it yet' : 'it was removed in Shoal');
}

function differences(docker: Facts, own: Facts): string {
  const names = Object.keys(docker).filter((name) => !deepEqual(docker[name], own[name]));
  return names.length === 0 ? '' : `it differs from Docker's in: ${names.join(', ')}`;
}

/** A service still gets an object that a user has relabelled in Shoal, or replaced by a new version. */
function dataFacts(object: Secret | Config): Facts {
  const { spec } = object;
  return {
    name: replacedName(object) ?? spec?.annotations?.name,
    data: sha256Hex(spec?.data ?? ''),
    templating: spec?.templating?.name ?? '',
  };
}

/** Leaves out the subnets that Docker chose: a sync replaces those that Shoal has given out. */
function networkFacts({ spec, ipam }: Network): Facts {
  const chosen = (spec?.ipam?.configs ?? []).map(({ subnet }) => subnet);
  const subnets = (ipam?.configs ?? []).map(({ subnet }) => subnet);
  return {
    name: spec?.annotations?.name,
    driver: driverOf(spec),
    subnets: subnets.filter((subnet) => chosen.includes(subnet)).sort(),
    labels: spec?.annotations?.labels,
    encryption: isEncrypted(spec),
    access: [spec?.attachable, spec?.internal],
  };
}

function nodeFacts({ spec }: Node): Facts {
  return {
    labels: spec?.annotations?.labels ?? {},
    availability: spec?.availability,
    role: spec?.desiredRole,
  };
}
