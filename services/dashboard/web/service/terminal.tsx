/** A terminal in a task. Only a button starts it, so that a link cannot run a command. */
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { messageOf } from '#lib/errors';
import type { Health } from '../../model/tone.ts';
import { Notice } from '../parts/layout.tsx';
import { Badge } from '../parts/status.tsx';
import { type OfTask, TaskSelect } from './task-select.tsx';

export function TerminalTab(props: OfTask): VNode {
  const [command, setCommand] = useState('');
  const [session, setSession] = useState<AbortController | undefined>(undefined);
  const [state, setState] = useState<Health | undefined>(undefined);
  const screen = useRef<HTMLDivElement>(null);
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => () => session?.abort(), [session]);
  const isOpen = state?.tone === 'good' || state?.tone === 'busy';
  const connect = async (signal: AbortSignal): Promise<void> => {
    const report = (next: Health): void => {
      if (!signal.aborted) setState(next);
    };
    try {
      report({ label: 'Connecting', tone: 'busy' });
      const { runTerminal } = await import('./terminal-session.ts');
      if (screen.current === null) return;
      const code = await runTerminal(screen.current, {
        target: props.taskId || props.service.ID,
        command,
        signal,
        onOpen: (place) => report({ label: `Connected to ${place}`, tone: 'good' }),
        onLeave: () => button.current?.focus(),
      });
      report({ label: `Exited with code ${code}`, tone: 'idle' });
    } catch (error) {
      report({ label: messageOf(error), tone: 'bad' });
    }
  };
  const toggle = async (event: Event): Promise<void> => {
    event.preventDefault();
    session?.abort();
    const next = isOpen ? undefined : new AbortController();
    setSession(next);
    setState(undefined);
    if (next !== undefined) await connect(next.signal);
  };
  return (
    <>
      <form class="row" onSubmit={toggle}>
        <TaskSelect {...props} tab="terminal" />
        <input
          aria-label="Command"
          placeholder="Command (optional)"
          autocapitalize="off"
          disabled={isOpen}
          value={command}
          onInput={(event) => setCommand(event.currentTarget.value)}
        />
        <button ref={button} type="submit" class={isOpen ? '' : 'primary'}>
          {isOpen ? 'Disconnect' : 'Connect'}
        </button>
        {state && state.tone !== 'bad' && <Badge {...state} />}
      </form>
      {state?.tone === 'bad' && <Notice>{state.label}</Notice>}
      <div class="screen terminal-screen">
        {session === undefined && (
          <p>Connect to open a shell in the task. It ends when you leave this tab.</p>
        )}
        <div ref={screen} />
      </div>
      <p class="detail wide">
        <kbd>Ctrl</kbd> + <kbd>.</kbd> moves the focus out of the terminal.
      </p>
    </>
  );
}
