/** Quotes the end of the output of a service's last failed task. */
import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { LogLine } from '../../model/log-parser.ts';
import { taskName } from '../../model/tasks.ts';
import type { TaskRow } from '../../overview.ts';
import { open } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { readLines } from '../service/log-line.tsx';
import { LongText } from './long-text.tsx';
import { Age } from './status.tsx';

const linesMax = 8;
const charsMax = 300;
/** Where structured logs have the reason of a failure. */
const errorFields = ['"error":', '"err":', '"exception":', ' error=', ' err='];

interface Quote {
  readonly task: TaskRow;
  readonly lines: readonly LogLine[];
}

function Quoted({ task }: { readonly task: TaskRow }): VNode {
  const live = useLive();
  // The lines of one crash stay until those of the next have arrived.
  const latest = useRef(task);
  latest.current = task;
  const load = async (_: string, signal: AbortSignal): Promise<Quote> => {
    const task = latest.current;
    const path = `/shoal/v1/tasks/${task.ID}/output?stdout=1&stderr=1&tail=${linesMax}`;
    let lines: readonly LogLine[] = [];
    await readLines(await open(path, { signal }), (more) => {
      lines = lines.concat(more).slice(-linesMax);
    });
    return { task, lines };
  };
  const { value, error } = useLoad(load, task.ServiceID, [task.ID]);
  if (value === undefined) return <p class="detail">{error ?? 'Loading its last lines…'}</p>;
  const { lines, task: quoted } = value;
  return (
    <figure class="quote">
      <figcaption class="detail">
        {lines.length > 0 ? 'Last lines of' : 'No output from'} {taskName(live.cluster, quoted)} on{' '}
        {live.cluster.nameOf('node', quoted.NodeID)}, which ended <Age ms={quoted.Since} />
      </figcaption>
      {lines.length > 0 && (
        <pre class="screen">
          {lines.map(({ number, text }) => (
            <div key={number}>
              <LongText text={text} words={errorFields} isMarked={false} charsMax={charsMax} />
              {'\n'}
            </div>
          ))}
        </pre>
      )}
      {lines.some(({ text }) => text.includes('***')) && (
        <p class="detail">Only this quote has masks. The log shows what the program has printed.</p>
      )}
    </figure>
  );
}

interface Props {
  readonly task: TaskRow;
  /** Otherwise the lines are loaded when the user asks. */
  readonly isOpen: boolean;
}

export function LastLines({ task, isOpen }: Props): VNode {
  const [isAsked, setAsked] = useState(false);
  if (isOpen || isAsked) return <Quoted task={task} />;
  return (
    <button type="button" class="quote" onClick={() => setAsked(true)}>
      Show its last lines
    </button>
  );
}
