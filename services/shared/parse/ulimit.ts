/** Parses a limit of a process, as `--ulimit` and `--default-ulimit` take it. */
import { parseInteger } from '#lib/text/units';

export function parseUlimit(text: string): { Name: string; Soft: number; Hard: number } {
  const [name = '', values = ''] = text.split('=', 2);
  const [soft = '', hard = soft, ...more] = values.split(':');
  if (name === '' || soft === '' || more.length > 0)
    throw new Error(`invalid ulimit "${text}" (write nofile=1024:2048)`);
  return {
    Name: name,
    Soft: parseInteger(soft, 'ulimit', -1),
    Hard: parseInteger(hard, 'ulimit', -1),
  };
}
