/** `shoal events --archive`: past events from NATS, which keeps them longer than the managers. */
import type { EventJson } from '#services/shared/api-types/cluster';
import { type CallOptions, linesOf } from '#services/shared/client/api';
import type { Context } from '../../context.ts';

/** Compares with the event itself, because the swarm may no longer know the node. */
function isFrom(line: string, nodes: readonly string[]): boolean {
  const { scope, Actor }: EventJson = JSON.parse(line);
  const { 'node.id': id = '', 'node.name': name } = Actor.Attributes;
  return scope !== 'local' || nodes.some((node) => node === name || id.startsWith(node));
}

/** Yields the cluster's events, and the local events of `nodes`: by default those of all nodes. */
export async function* archivedEvents(
  context: Context,
  query: NonNullable<CallOptions['query']>,
  nodes: readonly string[],
): AsyncGenerator<string> {
  const wantsAll = nodes.length === 0 || nodes.includes('all');
  const answer = await context.client().open('GET', '/shoal/v1/archive/events', { query });
  for await (const line of linesOf(answer)) if (wantsAll || isFrom(line, nodes)) yield line;
}
