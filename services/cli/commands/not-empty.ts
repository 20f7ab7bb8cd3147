/** Parses the value of an option that has another meaning if it is absent. */
import { InvalidArgumentError } from 'commander';

/** An empty variable in a script must not select the default, such as the newest backup. */
export function notEmpty(value: string): string {
  if (value.trim() === '') throw new InvalidArgumentError('It must not be empty.');
  return value;
}
