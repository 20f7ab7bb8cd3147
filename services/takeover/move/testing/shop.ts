/** The group that the tests of a move use, and their checks of where it runs. */

import assert from 'node:assert/strict';
import type { Finding } from '#model/base/finding';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { Gate } from '#services/workflows/deploy/gate';
import { moveGroups } from '../move.ts';
import { isMarked } from '../parking.ts';
import type { Systems } from '../systems.ts';
import { undoGroups } from '../undo.ts';
import { type Fates, nodeIds, specOf, World } from './world.ts';

export const timeoutMs = 20_000;
const never = { RestartPolicy: { Condition: 'none' } } as ServiceSpecJson['TaskTemplate'];

export const shop: readonly ServiceSpecJson[] = [
  specOf('db', {}, 'data'),
  specOf('queue', { Mode: { Replicated: { Replicas: 4 } } }, 'queue{{.Task.Slot}}'),
  specOf('cache', { Mode: { Replicated: { Replicas: 3 } }, TaskTemplate: never }, 'cache'),
  specOf('agent', { Mode: { Global: {} }, TaskTemplate: never }, 'agent'),
  specOf('migrate', { Mode: { ReplicatedJob: {} } }),
];

export type Command = (systems: Systems) => Promise<unknown>;

export const move: Command = (systems) => moveGroups(systems, 'shop', timeoutMs);
export const undo: Command = (systems) =>
  undoGroups(systems, undefined, { timeoutMs, anywhere: false });

/** Runs the command for a user who gives this answer, or for a script. `shown` gets the findings. */
export function answering(
  answer: boolean | undefined,
  shown: Finding[],
  command: Command,
): Command {
  const confirm = answer === undefined ? undefined : async () => answer;
  const gate = new Gate(
    { note: () => undefined, confirm, onFinding: (one) => shown.push(one) },
    {},
  );
  return (systems) => command({ ...systems, consent: (findings) => gate.pass(findings) });
}

export function textOf(findings: readonly Finding[]): string {
  return findings.map(({ Text }) => Text).join('\n');
}

/** A world in which the services have run in Docker for a while. */
export function settled(seed = 1, specs = shop): World {
  const world = new World(seed, specs);
  world.pass(15_000);
  return world;
}

/** Returns the message with which the command fails, or an empty text. */
export async function attempt(world: World, command: Command, fates?: Fates): Promise<string> {
  const [outcome = 'killed'] = await world.run(fates ? [command, fates] : [command]);
  if (outcome === 'killed') return outcome;
  return 'error' in outcome ? outcome.error.message : '';
}

/** Checks that the whole group runs in this system, and nothing of it in the other. */
export function assertRunsIn(world: World, system: 'docker' | 'shoal', specs = shop): void {
  world.pass(1_000);
  const log = world.lines.join('\n');
  assert.deepEqual(world.violations, [], log);
  const other = system === 'docker' ? 'shoal' : 'docker';
  for (const spec of specs) {
    const { Name, Mode } = spec;
    const replicas = Mode?.Global ? nodeIds.length : (Mode?.Replicated?.Replicas ?? 0);
    const counts = [world[system].running(Name).length, world[other].running(Name).length];
    assert.deepEqual(counts, [replicas, 0], `${Name}\n${log}`);
    if (Mode?.ReplicatedJob) assert.equal(world.starts.get(Name), 1, `${Name} ran again`);
    if (system === 'shoal') continue;
    const { spec: now = spec, previous = spec } = world.docker.find(Name) ?? {};
    const { ForceUpdate: _, ...TaskTemplate } = now.TaskTemplate;
    assert.deepEqual({ ...now, TaskTemplate }, spec);
    assert.ok(!isMarked(previous), `a rollback would park ${Name}`);
  }
  assert.deepEqual(world.tool, { [system]: true, [other]: false }, log);
  assert.equal(world.record?.value.phase, system === 'shoal' ? 'shoal' : undefined);
  assert.ok(world.docker.nodes.every(({ availability }) => availability === 'active'));
}
