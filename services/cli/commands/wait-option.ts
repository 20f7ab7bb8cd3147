/** The option that limits how long a command waits for services. */
import { InvalidArgumentError, Option } from 'commander';
import { parseDurationMs } from '#lib/text/duration';

export function waitTimeoutOption(): Option {
  const text = 'Wait at most this long, also while tasks keep failing or fit on no node';
  return new Option('--wait-timeout <duration>', text).argParser((value) => {
    const ms = parseDurationMs(value);
    if (ms > 0) return ms;
    throw new InvalidArgumentError('It must be above 0; --detach does not wait.');
  });
}
