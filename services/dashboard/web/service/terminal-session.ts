/** Connects xterm.js with a command in a task. The page loads this file on first use. */
import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import { ignoreRejection } from '#lib/signal';
import { splitCommand } from '#services/shared/parse/command-line';
import { get, openSocket, post } from '../data/api.ts';

const defaultCommand = ['sh', '-c', 'command -v bash >/dev/null && exec bash; exec sh'];
/** Below the daemon's limit for a message; a long paste takes several. */
const messageBytesMax = 64 * 1024;
/**
 * A page cannot slow down a WebSocket. Output beyond this backlog is skipped, so that Ctrl-C shows
 * its effect soon.
 */
const backlogBytesMax = 2 * 1024 * 1024;

export interface TerminalOptions {
  /** The id of a task or a service. */
  readonly target: string;
  /** Empty for a shell. */
  readonly command: string;
  /** Hangs up and removes the terminal. */
  readonly signal: AbortSignal;
  onOpen(place: string): void;
  /** The user wants the focus back; Tab and Escape belong to the command. */
  onLeave(): void;
}

function openTerminal(element: HTMLElement, { signal, onLeave }: TerminalOptions): Terminal {
  const { fontFamily, color: foreground, backgroundColor: background } = getComputedStyle(element);
  const terminal = new Terminal({
    fontFamily,
    fontSize: 13,
    lineHeight: 1.2,
    scrollback: 5_000,
    minimumContrastRatio: 4.5,
    theme: { foreground, background },
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open(element);
  fit.fit();
  terminal.attachCustomKeyEventHandler(({ ctrlKey, key }) => {
    if (!ctrlKey || key !== '.') return true;
    onLeave();
    return false;
  });
  const observer = new ResizeObserver(() => fit.fit());
  observer.observe(element);
  signal.addEventListener('abort', () => {
    observer.disconnect();
    terminal.dispose();
  });
  return terminal;
}

function copyOutput(socket: WebSocket, terminal: Terminal): void {
  let backlogBytes = 0;
  /** The newest skipped message, which may be the prompt. */
  let last: Uint8Array | undefined;
  socket.addEventListener('message', ({ data }: MessageEvent<ArrayBuffer>) => {
    const bytes = new Uint8Array(data);
    if (last !== undefined || backlogBytes > backlogBytesMax) {
      last = bytes;
      return;
    }
    backlogBytes += bytes.length;
    terminal.write(bytes, () => {
      backlogBytes -= bytes.length;
      if (backlogBytes > 0 || last === undefined) return;
      terminal.write('\r\n[output skipped: it came too fast]\r\n');
      terminal.write(last);
      last = undefined;
    });
  });
}

function copyInput(terminal: Terminal, socket: WebSocket): void {
  const send = (bytes: Uint8Array<ArrayBuffer>): void => {
    for (
      let at = 0;
      at < bytes.length && socket.readyState === socket.OPEN;
      at += messageBytesMax
    ) {
      socket.send(bytes.subarray(at, at + messageBytesMax));
    }
  };
  terminal.onData((text) => send(new TextEncoder().encode(text)));
  terminal.onBinary((text) => send(Uint8Array.from(text, (letter) => letter.charCodeAt(0))));
}

/** Resolves with the exit code. The output stays on the screen until the signal aborts. */
export async function runTerminal(element: HTMLElement, options: TerminalOptions): Promise<number> {
  const { target, command, signal } = options;
  signal.throwIfAborted();
  const terminal = openTerminal(element, options);
  const { Id, Name, Node } = await post<Record<'Id' | 'Name' | 'Node', string>>(
    `/shoal/v1/services/${encodeURIComponent(target)}/exec`,
    {
      Cmd: command.trim() === '' ? defaultCommand : splitCommand(command),
      Env: ['TERM=xterm-256color'],
      ConsoleSize: [terminal.rows, terminal.cols],
      Tty: true,
      AttachStdin: true,
      AttachStdout: true,
      AttachStderr: true,
    },
  );
  signal.throwIfAborted();
  const socket = openSocket(`/shoal/v1/exec/${Id}/ws`);
  signal.addEventListener('abort', () => socket.close());
  socket.addEventListener('open', () => {
    options.onOpen(`${Name.split('.', 2).join('.')} on ${Node}`);
    terminal.focus();
  });
  copyOutput(socket, terminal);
  copyInput(terminal, socket);
  // The command may have ended just before.
  const resizing = terminal.onResize(({ rows, cols }) =>
    ignoreRejection(post(`/exec/${Id}/resize?h=${rows}&w=${cols}`)),
  );
  await new Promise((resolve) => socket.addEventListener('close', resolve));
  resizing.dispose();
  const { ExitCode } = await get<{ ExitCode: number | null }>(`/exec/${Id}/json`, signal);
  if (ExitCode === null) throw new Error(`The connection to ${Name} on ${Node} was lost.`);
  return ExitCode;
}
