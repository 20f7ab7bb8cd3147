/**
 * Ends a takeover: retires the Docker Engines, and gives their port to Shoal. The record is saved
 * before the first change, so that a repeated run needs no Engine.
 */
import { messageOf } from '#lib/errors';
import type { NodeSteps } from '#services/daemon/takeover/steps';
import type { TakeoverRecord, Versioned } from './record.ts';
import type { ShoalTakeover } from './shoal.ts';

/** A node of Shoal's swarm. */
export interface FinishNode {
  readonly id: string;
  readonly hostname: string;
  readonly isManager: boolean;
  readonly isReady: boolean;
}

export interface FinishDeps {
  readonly records: Pick<ShoalTakeover, 'read' | 'saveTakeover'>;
  nodes(): Promise<readonly FinishNode[]>;
  stepsOf(nodeId: string): Pick<NodeSteps, 'retire' | 'takePort'>;
  /** Why Docker is still needed, as sentences with their remedies. Needs the Engines. */
  whatIsLeft(): Promise<readonly string[]>;
  /** Brings Docker's last changes in. Returns the port of each node that has an Engine. */
  sync(): Promise<Readonly<Record<string, number>>>;
  /** Throws unless the operator agrees to the harm of finishing. */
  consent(): Promise<void>;
  progress(text: string): void;
  /** Gets what the operator must know about a node, as soon as it is known. */
  note(hostname: string, text: string): void;
}

export async function finishTakeover(deps: FinishDeps): Promise<'finished' | 'was-finished'> {
  const { takeover } = await deps.records.read();
  if (takeover === undefined) {
    throw new Error('this swarm has no takeover to finish: "shoal takeover start" begins one');
  }
  if (takeover.value.phase === 'finished') return 'was-finished';
  const record = takeover.value.phase === 'moving' ? await begin(takeover, deps) : takeover;

  const { ports = {}, nodeId: ownId } = record.value;
  // Workers first, and last the node on which the operator works.
  const rank = ({ id, isManager }: FinishNode): number => Number(isManager) + Number(id === ownId);
  const nodes = (await deps.nodes())
    .filter(({ id }) => Object.hasOwn(ports, id))
    .sort((a, b) => rank(a) - rank(b) || a.hostname.localeCompare(b.hostname));
  requireNothing(downNodes(nodes));
  for (const node of nodes) {
    const progress = (text: string): void => deps.progress(`${node.hostname}: ${text}`);
    const notes = await onNode(node, deps.stepsOf(node.id).retire({}, progress));
    for (const text of notes) deps.note(node.hostname, text);
  }
  // Only now: an Engine that still ran would take Shoal's managers for its own.
  for (const node of nodes) {
    const port = ports[node.id] ?? 0;
    deps.progress(`${node.hostname}: taking port ${port}`);
    await onNode(node, deps.stepsOf(node.id).takePort({ port }));
  }
  await deps.records.saveTakeover({ ...record.value, phase: 'finished' }, record.version);
  return 'finished';
}

async function begin(
  { value, version }: Versioned<TakeoverRecord>,
  deps: FinishDeps,
): Promise<Versioned<TakeoverRecord>> {
  const check = async (): Promise<void> => {
    requireNothing(await deps.whatIsLeft());
    requireNothing(downNodes(await deps.nodes()));
  };
  await check();
  await deps.consent();
  deps.progress("reading Docker's last changes");
  const ports = await deps.sync();
  // The question may have been open for a long time.
  await check();
  return deps.records.saveTakeover({ ...value, phase: 'finishing', ports }, version);
}

function downNodes(nodes: readonly FinishNode[]): string[] {
  return nodes
    .filter(({ isReady }) => !isReady)
    .map(
      ({ hostname }) =>
        `node ${hostname} is down in Shoal: bring it back or, if it is gone for good, remove it`,
    );
}

export function requireNothing(obstacles: readonly string[]): void {
  if (obstacles.length === 0) return;
  throw new Error(['the takeover cannot finish yet:', ...obstacles].join('\n  '));
}

async function onNode<T>({ hostname }: FinishNode, step: Promise<T>): Promise<T> {
  try {
    return await step;
  } catch (cause) {
    const next = 'The takeover is not finished. Run "shoal takeover finish" again to go on.';
    throw new Error(`node ${hostname}: ${messageOf(cause)}\n${next}`);
  }
}
