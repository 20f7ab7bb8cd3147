/** Reports the checks that lacked their facts, if the change needs them. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { dataMounts, isTogether, replicasOf } from './mounts.ts';
import { type Comparison, type Finding, named } from './types.ts';

/** All that decides which data the replicas of a service get. */
export function placesOf(spec: ServiceSpecJson | undefined): unknown {
  const mounts = (spec ? dataMounts(spec) : []).map(({ data, target }) => `${data} ${target}`);
  if (spec === undefined || mounts.length === 0) return undefined;
  const constraints = spec.TaskTemplate.Placement?.Constraints ?? [];
  return [mounts.sort(), constraints.toSorted(), replicasOf(spec), isTogether(spec)];
}

export function uncheckedData({ denied = [], before, after }: Comparison): Finding[] {
  const lists = denied.filter((list) => ['tasks', 'nodes', 'volumes'].includes(list));
  const names = before
    .filter((old) => placesOf(old) !== undefined)
    .filter((old) => !isDeepStrictEqual(placesOf(old), placesOf(named(after, old.Name))))
    .map(({ Name }) => Name);
  if (lists.length === 0 || names.length === 0) return [];
  return [
    {
      Kind: 'unchecked',
      Harm: 'unknown',
      Name: names.join(', '),
      Text: `the plan cannot tell whether ${names.join(', ')} would leave data behind, because you may not list the swarm's ${lists.join(' and ')}`,
      Remedy: 'Let the proxy in front of the daemon pass these requests, or connect without it',
    },
  ];
}

export function uncheckedNames({ denied = [], before, wanted }: Comparison): Finding[] {
  const lists = denied.filter((list) => ['networks', 'configs'].includes(list));
  if (lists.length === 0 || wanted.every(({ Name }) => named(before, Name))) return [];
  const Text = `the plan cannot tell whether a name leads into another stack, because you may not list the swarm's ${lists.join(' and ')}`;
  return [{ Kind: 'unchecked', Harm: 'none', Name: 'names', Text, Remedy: '' }];
}
