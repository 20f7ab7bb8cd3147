/** All nodes of a large cluster at a glance: a square each, in the colour of its worst task. */
import type { TargetedMouseEvent, VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Cluster } from '../../model/cluster.ts';
import { type Phase, phaseOf } from '../../model/tasks.ts';
import type { NodeRow, TaskRow } from '../../overview.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';

const columns = 100;
const worstFirst: readonly Phase[] = ['failed', 'starting', 'outdated', 'running'];

export interface Card {
  /** Undefined for the tasks that wait for a node. */
  readonly node: NodeRow | undefined;
  readonly tasks: readonly TaskRow[];
}

function worstPhase(cluster: Cluster, { node, tasks }: Card): Phase {
  if (node?.State === 'down') return 'lost';
  const phases = tasks.map((task) => phaseOf(cluster, task));
  return worstFirst.find((phase) => phases.includes(phase)) ?? 'ended';
}

/** One path for each colour and one link for all: a thousand elements would slow down every frame. */
export function NodeMap({ cards }: { readonly cards: readonly Card[] }): VNode {
  const { cluster } = useLive();
  const [pointed, setPointed] = useState<NodeRow | undefined>(undefined);
  const paths = new Map<Phase, string>();
  for (const [at, card] of cards.entries()) {
    const phase = worstPhase(cluster, card);
    paths.set(
      phase,
      `${paths.get(phase) ?? ''}M${at % columns} ${Math.floor(at / columns)}h.8v.8h-.8z`,
    );
  }
  const point = ({ currentTarget, clientX, clientY }: TargetedMouseEvent<HTMLElement>): void => {
    const { left, top, width } = currentTarget.getBoundingClientRect();
    const cell = (pixels: number): number => Math.floor((pixels * columns) / width);
    setPointed(cards[cell(clientY - top) * columns + cell(clientX - left)]?.node);
  };
  return (
    <figure class="card node-map">
      <a
        href={pointed ? href('nodes', pointed.ID) : href('cluster')}
        tabIndex={-1}
        onMouseMove={point}
        onMouseLeave={() => setPointed(undefined)}
      >
        <svg
          viewBox={`0 0 ${columns} ${Math.ceil(cards.length / columns)}`}
          role="img"
          aria-label="All nodes"
        >
          {[...paths].map(([phase, path]) => (
            <path key={phase} class={phase} d={path} />
          ))}
        </svg>
      </a>
      <figcaption class="detail">
        {pointed?.Name ?? 'Each square here is a node, in the colour of its worst task.'}
      </figcaption>
    </figure>
  );
}
