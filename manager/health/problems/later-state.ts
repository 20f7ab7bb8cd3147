/** Lists a swarm whose state has gone back, until an admin has decided for each node. Pure. */
import { compareNatural } from '#lib/text/natural';
import { hint, nodeName } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { listed } from '#manager/traffic/edge/publication';
import { hostnameOf } from '#model/node/basics';
import { hasSeenLaterState } from '#model/node/later-state';
import { settings } from '#model/settings/table';
import { ProblemSeverity } from '#proto/gen/swarm';
import { type Symptom, symptom, theSwarm } from './symptom.ts';

export function judgeLaterState(view: ReadTx): Symptom[] {
  const nodes = view.node.all().filter(hasSeenLaterState);
  const [first] = nodes.sort((a, b) => compareNatural(hostnameOf(a), hostnameOf(b)));
  if (first === undefined) return [];
  const help =
    'Put the newer disk back, or deploy the lost changes again. Then let each of these nodes ' +
    'remove the containers that are still unknown';
  const command = ['node', 'update', '--label-rm', settings.laterState.name];
  return [
    symptom('later-state', theSwarm, {
      kind: 'state-went-back',
      severity: ProblemSeverity.CRITICAL,
      cause:
        `its state has gone back: ${listed(nodes.map(hostnameOf))} saw a later one. Containers ` +
        'that this state does not know keep running there, and tasks that need their data wait',
      hints: [hint(help, ...command, nodeName({ view }, first))],
      patienceMs: 0,
    }),
  ];
}
