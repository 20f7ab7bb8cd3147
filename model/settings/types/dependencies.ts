/** The notation of the services that another one waits for: `db:healthy,migrate:completed`. */
import { plainList, type ValueType } from '../values.ts';

/** `started`: a container was started; `healthy`: a task runs, and its health check succeeded. */
export const conditions = ['started', 'healthy', 'completed'] as const;
export type Condition = (typeof conditions)[number];

/** Words after the condition. */
const optionalWord = 'optional';
const restartWord = 'restart';
/** A change of any of these services looks up all of them. */
const dependenciesMax = 100;

export interface Dependency {
  /** The full name, such as `shop_db`. */
  readonly service: string;
  readonly condition: Condition;
  /** Do not wait if the service does not exist or has failed. */
  readonly isOptional: boolean;
  /** Restart the tasks after an update of the other service. */
  readonly restarts: boolean;
}

const syntax = `SERVICE:${conditions.join('|')}[:optional][:restart], separated by commas`;

function parseDependency(text: string): Dependency {
  const [service = '', word = 'started', ...options] = text.trim().split(':');
  if (!/^[\w-]+$/.test(service)) throw new Error(`"${text}" names no service: write ${syntax}`);
  const condition = conditions.find((known) => known === word);
  if (condition === undefined) {
    throw new Error(`"${word}" is not a condition for ${service}: ${conditions.join(', ')}`);
  }
  const wrong = options.find((option) => option !== optionalWord && option !== restartWord);
  if (wrong !== undefined) {
    const known = `${optionalWord} or ${restartWord}`;
    throw new Error(`"${wrong}" is not an option for ${service}: ${known}`);
  }
  const restarts = options.includes(restartWord);
  if (restarts && condition === 'completed') {
    const reason = 'a service that completes restarts no other';
    throw new Error(`${restartWord} has no effect for ${service}: ${reason}`);
  }
  return { service, condition, isOptional: options.includes(optionalWord), restarts };
}

function parseDependencies(text: string): Dependency[] {
  const items = text.split(',');
  if (items.length > dependenciesMax) {
    throw new Error(`${items.length} dependencies, ${dependenciesMax} are allowed`);
  }
  return items.map(parseDependency);
}

export const dependencies: ValueType<Dependency[]> = {
  syntax,
  parse: parseDependencies,
  joiner: ',',
  plain: (text) => plainList(text, (entry) => entry.replace(/:.*/, (words) => words.toLowerCase())),
};

export function formatDependencies(list: readonly Dependency[]): string {
  return list
    .map(({ service, condition, isOptional, restarts }) => {
      const options = [...(isOptional ? [optionalWord] : []), ...(restarts ? [restartWord] : [])];
      return [service, condition, ...options].join(':');
    })
    .join(',');
}
