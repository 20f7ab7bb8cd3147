/** Counts the services that run as the root of their nodes. Pure. */

import { adviceOn } from '../finding.ts';
import type { Facts, Finding } from '../types.ts';

const namesMax = 10;
const effect =
  'A user namespace makes a program that escapes from its container an unprivileged user of the ' +
  'node. It protects neither against faults of the kernel nor what the container can reach anyway';

export function checkUserns({ userns }: Pick<Facts, 'userns'>): Finding[] {
  const { Services = [], NodeProblems = [] } = userns ?? {};
  const asRoot = Services.filter(({ RunsAsRoot }) => RunsAsRoot);
  if (asRoot.length === 0) return [];
  const names = asRoot.map(({ Name }) => Name).sort();
  const shown = names.length > namesMax ? [...names.slice(0, namesMax), '…'] : names;
  const count = `${asRoot.length} of ${Services.length} services ${asRoot.length === 1 ? 'runs' : 'run'}`;
  const lacks = NodeProblems.map((problem) => `. It is not possible on ${problem}`).join('');
  const able = asRoot.find(({ Obstacle, Label }) => Obstacle === '' && Label !== 'host');
  const fix =
    able && `shoal service update ${able.IsPrivate ? '--force' : '--userns private'} ${able.Name}`;
  return [
    adviceOn(
      'Swarm',
      `${count} as the root of a node: ${shown.join(', ')}. ${effect}${lacks}`,
      fix,
    ),
  ];
}
