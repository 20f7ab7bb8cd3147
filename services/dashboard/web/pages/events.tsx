/** What has happened lately, and who did it. */

import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { messageOf } from '#lib/errors';
import type { EventJson } from '#services/shared/api-types/cluster';
import { eventText, isRoutine, objectName } from '../../model/events.ts';
import { matches } from '../../model/text.ts';
import { open, readJsonLines } from '../data/api.ts';
import { useRedraw, useStream } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { Checkbox, Empty, Filter, Notice, PageHead } from '../parts/layout.tsx';
import { Age } from '../parts/status.tsx';
import { Table } from '../parts/table.tsx';

const eventsMax = 1_000;
const pastSeconds = 3_600;
const types = [
  'node',
  'role',
  'stack',
  'copy',
  'service',
  'network',
  'secret',
  'config',
  'volume',
  'backup-target',
];

export function EventsPage(): VNode {
  const { cluster, nowMs } = useLive();
  const [query, setQuery] = useState('');
  const [withTasks, setWithTasks] = useState(false);
  const kept = useMemo(() => ({ events: [] as EventJson[] }), []);
  const redraw = useRedraw();
  const error = useStream(
    async (signal, onOpen) => {
      const filters = JSON.stringify({
        scope: ['swarm'],
        type: withTasks ? [...types, 'task'] : types,
      });
      const since = String(Math.floor(nowMs / 1000) - pastSeconds);
      const response = await open(`/events?${new URLSearchParams({ filters, since })}`, { signal });
      onOpen();
      kept.events = [];
      await readJsonLines<EventJson>(response, (events) => {
        kept.events = kept.events
          .concat(events.filter((event) => !isRoutine(event)))
          .slice(-eventsMax);
        redraw();
      });
    },
    [withTasks],
  );
  const rows = kept.events
    .map((event, at) => ({
      ...event,
      ID: event.cursor ?? String(at),
      name: objectName(cluster, event),
      text: eventText(cluster, event),
    }))
    .filter(({ Type, name, text, by = '' }) => matches(query, Type, name, text, by))
    .reverse();
  return (
    <>
      <PageHead title="Events" note="The last hour, newest first.">
        <Checkbox checked={withTasks} onChange={setWithTasks}>
          Include tasks
        </Checkbox>
        <Filter label="Filter events" value={query} onChange={setQuery} />
      </PageHead>
      {error !== undefined && <Notice>{messageOf(error)}</Notice>}
      <Table
        rows={rows}
        empty={<Empty>No events to show.</Empty>}
        columns={{
          Object: ({ Type, name }) => (
            <span class="kind-and-name">
              <span class="muted">{Type}</span> <b>{name}</b>
            </span>
          ),
          By: ({ by }) => by,
          When: ({ time }) => <Age ms={time * 1000} />,
          Change: ({ text }) => text,
        }}
      />
    </>
  );
}
