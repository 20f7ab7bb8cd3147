/** The tasks of a service or a node. */
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import {
  isPresent,
  isUp,
  moveText,
  phaseOf,
  sideText,
  sortTasks,
  stateText,
  taskName,
} from '../../model/tasks.ts';
import { matches } from '../../model/text.ts';
import type { TaskRow } from '../../overview.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Checkbox, Empty, Filter } from './layout.tsx';
import { Age, State } from './status.tsx';
import { Table } from './table.tsx';

export function TaskTable({ tasks }: { readonly tasks: readonly TaskRow[] }): VNode {
  const { cluster, user } = useLive();
  const [query, setQuery] = useState('');
  const [showsEnded, setShowsEnded] = useState(
    () => tasks.length > 0 && !tasks.some((task) => isPresent(cluster, task)),
  );
  const sorted = useMemo(() => sortTasks(cluster, tasks), [cluster, tasks]);
  const state = (task: TaskRow): string =>
    [sideText(cluster, task) ?? stateText(task, phaseOf(cluster, task)), moveText(cluster, task)]
      .filter(Boolean)
      .join(', ');
  const node = (task: TaskRow): string => cluster.nameOf('node', task.NodeID);
  const link = (task: TaskRow, ...more: readonly string[]): string =>
    href('services', cluster.nameOf('service', task.ServiceID), ...more);
  const rows = sorted
    .filter((task) => showsEnded || isPresent(cluster, task))
    .filter(
      (task) =>
        query === '' ||
        matches(query, taskName(cluster, task), node(task), state(task), task.Image),
    );
  return (
    <>
      <div class="row spread">
        <Filter label="Filter tasks" value={query} onChange={setQuery} />
        <Checkbox checked={showsEnded} onChange={setShowsEnded}>
          Show ended tasks
        </Checkbox>
      </div>
      <Table
        rows={rows}
        empty={<Empty>No tasks to show.</Empty>}
        columns={{
          Task: (task) => (
            <a class="name" href={link(task)} title={task.ID}>
              {taskName(cluster, task)}
            </a>
          ),
          State: (task) => (
            <State
              health={{ label: state(task), tone: phaseOf(cluster, task) }}
              text={task.Error}
            />
          ),
          Node: (task) => task.NodeID && <a href={href('nodes', task.NodeID)}>{node(task)}</a>,
          Image: (task) => <code>{task.Image}</code>,
          Since: (task) => <Age ms={task.Since} />,
          Open: (task) =>
            task.NodeID && (
              <span class="row">
                <a href={link(task, 'logs', task.ID)}>Logs</a>
                {user.Role !== 'viewer' && isUp(phaseOf(cluster, task)) && (
                  <a href={link(task, 'terminal', task.ID)}>Terminal</a>
                )}
              </span>
            ),
        }}
      />
    </>
  );
}
