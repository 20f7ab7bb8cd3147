/**
 * Logging as a dependency. Levels: error = an operator must act; warn = may become an error; info =
 * rare events in the life of the process; debug = the rest. The message is a short phrase; the
 * facts are in the fields.
 */
import { write, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { type DestinationStream, pino } from 'pino';
import { systemClock } from './clock.ts';
import { withoutSecrets } from './log-fields.ts';
import { LogQueue } from './log-queue.ts';

export type LogLevel = 'error' | 'warn' | 'info' | 'debug';
export type LogFields = Readonly<Record<string, unknown>>;

export interface Logger {
  error(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  debug(message: string, fields?: LogFields): void;
  /** Returns a logger that adds `fields` to every line. */
  child(fields: LogFields): Logger;
}

function wrap(target: pino.Logger): Logger {
  const writer =
    (level: LogLevel) =>
    (message: string, fields: LogFields = {}): void => {
      if (target.isLevelEnabled(level)) target[level](withoutSecrets(fields), message);
    };
  return {
    error: writer('error'),
    warn: writer('warn'),
    info: writer('info'),
    debug: writer('debug'),
    child: (fields) => wrap(target.child(withoutSecrets(fields))),
  };
}

/** Writes one JSON object per line. */
export function streamLogger(level: LogLevel, destination: DestinationStream): Logger {
  return wrap(pino({ level, base: null }, destination));
}

const stderr = 2;

/** Writes to standard error in the background. An exit, also after a bug, writes what is left. */
export function stderrLogger(level: LogLevel): Logger {
  const queue = new LogQueue({
    clock: systemClock,
    write: async (bytes) => (await promisify(write)(stderr, bytes)).bytesWritten,
    onDropped: (lines) => log.warn('lines were dropped, because the log took none', { lines }),
  });
  const log: Logger = streamLogger(level, queue);
  process.once('exit', () => {
    try {
      writeFileSync(stderr, queue.take());
    } catch {
      // There is nowhere to report this.
    }
  });
  return log;
}

const nothing = (): void => {};
export const nullLogger: Logger = {
  error: nothing,
  warn: nothing,
  info: nothing,
  debug: nothing,
  child: () => nullLogger,
};
