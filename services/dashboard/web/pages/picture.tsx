/** The nodes as cards with their tasks. In a large cluster a task is a square without text. */
import { Component, type VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { type Cluster, slotOf } from '../../model/cluster.ts';
import { nodeHealth } from '../../model/health.ts';
import {
  isPresent,
  isPrimary,
  isUp,
  moveText,
  type Phase,
  phaseOf,
  sideText,
  sortTasks,
  stateText,
  taskName,
} from '../../model/tasks.ts';
import { counted, matches, numberText, shortImage } from '../../model/text.ts';
import type { NodeRow, TaskRow } from '../../overview.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Empty } from '../parts/layout.tsx';
import { NodeUse } from '../parts/node-use.tsx';
import { Badge } from '../parts/status.tsx';
import { holderText, roleText, sizeText } from './node.tsx';
import { type Card, NodeMap } from './node-map.tsx';

/** Up to this many nodes, tasks have labels. */
const labelledNodesMax = 24;
const labelledTasksPerNodeMax = 30;
const squaresPerNodeMax = 300;
/** About a screen. Scrolling adds further cards. */
const cardsPerPage = 120;

const legend: readonly (readonly [Phase, string])[] = [
  ['running', 'Running'],
  ['starting', 'Starting'],
  ['outdated', 'Old version'],
  ['stopping', 'Stopping'],
  ['failed', 'Failed'],
  ['lost', 'Lost with its node'],
];

function noteOf(cluster: Cluster, task: TaskRow, phase: Phase): string {
  if (isUp(phase)) {
    const lost = cluster.tasksBySlot
      .get(slotOf(task))
      .find((other) => phaseOf(cluster, other) === 'lost' && other.Outdated === task.Outdated);
    return lost ? `from ${cluster.nameOf('node', lost.NodeID)}` : shortImage(task.Image);
  }
  return moveText(cluster, task) ?? stateText(task, phase);
}

function taskMark(cluster: Cluster, task: TaskRow, isSquare: boolean): VNode {
  const phase = phaseOf(cluster, task);
  const name = taskName(cluster, task);
  const title = `${name}: ${sideText(cluster, task) ?? stateText(task, phase)}\n${task.Error ?? task.Image}`;
  const service = cluster.nameOf('service', task.ServiceID);
  return (
    <a
      key={task.ID}
      class={`${isSquare ? 'square' : 'task'} ${phase}`}
      href={href('services', service)}
      title={title}
      tabIndex={isSquare ? -1 : 0}
    >
      {!isSquare && (
        <>
          <span class="label">
            <span class="clip">{service}</span>
            {task.Slot > 0 && `.${task.Slot}`}
          </span>
          {isPrimary(cluster, task) && <span class="role">primary</span>}
          <small class="clip">{noteOf(cluster, task, phase)}</small>
        </>
      )}
    </a>
  );
}

function captionOf(node: NodeRow): string {
  const problem = node.State === 'ready' ? node.Conditions?.join('; ') : node.Message;
  return problem || `${node.Address} · ${sizeText(node)}`;
}

interface CardProps extends Card {
  readonly cluster: Cluster;
  readonly isDense: boolean;
  /** Changes with the node's badge and with its roles. */
  readonly state: string;
}

class NodeCard extends Component<CardProps> {
  /** Of a thousand cards, few change from one frame to the next. */
  override shouldComponentUpdate(next: CardProps): boolean {
    const { node, tasks, isDense, state } = this.props;
    if (!isDense || !next.isDense || node !== next.node || state !== next.state) return true;
    return tasks.length !== next.tasks.length || tasks.some((task, at) => task !== next.tasks[at]);
  }

  override render({ cluster, node, tasks, isDense }: CardProps): VNode {
    const health = node && nodeHealth(cluster, node);
    const holding = node && holderText(cluster, node);
    const isSquare = isDense || tasks.length > labelledTasksPerNodeMax;
    return (
      <article
        class="card node"
        data-tone={health?.tone ?? 'none'}
        aria-label={node?.Name ?? 'No node yet'}
      >
        <header>
          {node ? (
            <a class="name clip" href={href('nodes', node.ID)}>
              {node.Name}
            </a>
          ) : (
            <b>No node yet</b>
          )}
          {node && (!isDense || (node.Role === 'manager' && health?.label === 'Ready')) && (
            <span class={cluster.managers.Leader === node.ID ? 'role' : 'detail'}>
              {roleText(cluster, node)}
            </span>
          )}
          {health && (!isDense || health.label !== 'Ready') && <Badge {...health} />}
        </header>
        {!isDense && (
          <p class="detail clip">
            {node ? captionOf(node) : `${counted(tasks.length, 'task')} waiting`}
          </p>
        )}
        {!isDense && node?.State === 'ready' && <NodeUse id={node.ID} />}
        {holding && (
          <p class="role clip" title={`${node?.Name} ${holding}`}>
            {holding}
          </p>
        )}
        <div class={isSquare ? 'squares' : 'tasks'}>
          {sortTasks(cluster, tasks.slice(0, squaresPerNodeMax)).map((task) =>
            taskMark(cluster, task, isSquare),
          )}
          {tasks.length > squaresPerNodeMax && (
            <span class="detail">+{numberText(tasks.length - squaresPerNodeMax)}</span>
          )}
          {tasks.length === 0 && !isDense && <span class="detail">No tasks</span>}
        </div>
      </article>
    );
  }
}

/** A node that matches shows all its tasks; any other node shows those that match. */
function cardsOf(cluster: Cluster, query: string): Card[] {
  const fits = (task: TaskRow): boolean =>
    matches(query, taskName(cluster, task), task.Image, stateText(task, phaseOf(cluster, task)));
  return [...cluster.list('node'), undefined].flatMap((node) => {
    const isMatch =
      node !== undefined &&
      matches(query, node.Name, node.Role, node.Address, nodeHealth(cluster, node).label);
    const tasks = cluster.tasksByNode
      .get(node?.ID ?? '')
      .filter((task) => isPresent(cluster, task) && (isMatch || fits(task)));
    return isMatch || tasks.length > 0 ? [{ node, tasks }] : [];
  });
}

/** Calls `onReach` when the user scrolls near it. */
function End({ onReach }: { onReach(): void }): VNode {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const observer = new IntersectionObserver(
      (entries) => entries.some((entry) => entry.isIntersecting) && onReach(),
      { rootMargin: '300px' },
    );
    if (element.current !== null) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return <div ref={element} />;
}

export function Picture({ query }: { readonly query: string }): VNode {
  const { cluster } = useLive();
  const [limit, setLimit] = useState(cardsPerPage);
  const cards = cardsOf(cluster, query);
  const isDense = cards.filter(({ node }) => node).length > labelledNodesMax;
  // Few cards keep their places. Among many, a node that is down would be out of sight.
  const rank = ({ node }: Card): number =>
    node?.Role === 'manager' ? 0 : isDense && node?.State !== 'ready' ? 1 : 2;
  const stateOf = ({ node }: Card): string =>
    JSON.stringify(
      node && [nodeHealth(cluster, node), roleText(cluster, node), holderText(cluster, node)],
    );
  return (
    <>
      <div class="row spread">
        <h2>Nodes</h2>
        <ul class="row legend" aria-label="Colours of tasks">
          {legend.map(([phase, text]) => (
            <li key={phase}>
              <i class={`square ${phase}`} />
              {text}
            </li>
          ))}
        </ul>
      </div>
      {cards.length > cardsPerPage && <NodeMap cards={cards.filter(({ node }) => node)} />}
      <div class={isDense ? 'nodes dense' : 'nodes'}>
        {cards
          .toSorted((a, b) => rank(a) - rank(b))
          .slice(0, limit)
          .map((card) => (
            <NodeCard
              key={card.node?.ID ?? ''}
              {...card}
              cluster={cluster}
              isDense={isDense}
              state={stateOf(card)}
            />
          ))}
      </div>
      {cards.length > limit && <End key={limit} onReach={() => setLimit(limit + cardsPerPage)} />}
      {cards.length === 0 && <Empty>No node or task matches.</Empty>}
    </>
  );
}
