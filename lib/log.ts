/**
 * Logging as a dependency. Levels: error = an operator must act; warn = may become an error; info =
 * rare events in the life of the process; debug = the rest. The message is a short phrase; the
 * facts are in the fields.
 */
import { type DestinationStream, pino } from 'pino';
import { withoutSecrets } from './log-fields.ts';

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

/** Lines that wait for standard error, for example on a full disk. Further ones are dropped. */
const unwrittenBytesMax = 1024 * 1024;

/** Writes to standard error, synchronously, so that a crash loses no line. */
export function stderrLogger(level: LogLevel): Logger {
  const destination = pino.destination({ dest: 2, sync: true, maxLength: unwrittenBytesMax });
  // A log that cannot be written must not end the process, and there is nowhere to report it.
  destination.on('error', nothing);
  // A dropped line does not retry the waiting ones, but an empty one does.
  destination.on('drop', () => destination.write(''));
  return streamLogger(level, destination);
}

const nothing = (): void => {};
export const nullLogger: Logger = {
  error: nothing,
  warn: nothing,
  info: nothing,
  debug: nothing,
  child: () => nullLogger,
};
