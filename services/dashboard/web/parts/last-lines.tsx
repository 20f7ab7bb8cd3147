/** Quotes the end of the output of a service's last failed task. */
import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { LogLine } from '../../model/log-parser.ts';
import { mayHaveSecrets, taskName } from '../../model/tasks.ts';
import type { TaskRow } from '../../overview.ts';
import { hasStatus, open } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { type Live, useLive } from '../data/live.ts';
import { openLog, readLines } from '../service/log-line.tsx';
import { Age } from './status.tsx';

const linesMax = 8;
const charsMax = 300;

interface Quote {
  readonly task: TaskRow;
  /** Undefined if they may have secrets that cannot be masked for this user. */
  readonly lines: readonly LogLine[] | undefined;
}

/** Only users who may enter a task get its masked output, because a mask confirms a guess. */
async function openOutput(
  { cluster, user }: Live,
  task: TaskRow,
  signal: AbortSignal,
): Promise<Response | undefined> {
  const [path, tail] = [`/tasks/${task.ID}`, `tail=${linesMax}`];
  try {
    if (user.Role !== 'viewer')
      return await open(`/shoal/v1${path}/output?stdout=1&stderr=1&${tail}`, { signal });
  } catch (error) {
    if (!hasStatus(error, 403)) throw error;
  }
  return mayHaveSecrets(cluster, task) ? undefined : openLog(path, tail, signal);
}

function Quoted({ task }: { readonly task: TaskRow }): VNode {
  const live = useLive();
  // The lines of one crash stay until those of the next have arrived.
  const latest = useRef({ live, task });
  latest.current = { live, task };
  const load = async (_: string, signal: AbortSignal): Promise<Quote> => {
    const { live, task } = latest.current;
    const response = await openOutput(live, task, signal);
    let lines: readonly LogLine[] = [];
    if (response === undefined) return { task, lines: undefined };
    await readLines(response, (more) => {
      lines = lines.concat(more).slice(-linesMax);
    });
    return { task, lines };
  };
  const { value, error } = useLoad(load, task.ServiceID, [task.ID]);
  if (value?.lines === undefined) {
    const hidden = value && 'Its last lines may contain secrets, so only its log shows them.';
    return <p class="detail">{error ?? hidden ?? 'Loading its last lines…'}</p>;
  }
  const { lines, task: quoted } = value;
  return (
    <figure class="quote">
      <figcaption class="detail">
        {lines.length > 0 ? 'Last lines of' : 'No output from'} {taskName(live.cluster, quoted)} on{' '}
        {live.cluster.nameOf('node', quoted.NodeID)}, which ended <Age ms={quoted.Since} />
      </figcaption>
      {lines.length > 0 && (
        <pre class="screen">
          {lines
            .map(({ text }) => (text.length > charsMax ? `${text.slice(0, charsMax)}…` : text))
            .join('\n')}
        </pre>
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
