/** What a row of the table of settings says. */
import type { ValueType } from './values.ts';

/**
 * An object that has settings. `container` is the container spec of a service, and `mount` has the
 * labels of a volume in one of its mounts.
 */
export type Carrier = 'service' | 'container' | 'mount' | 'node' | 'cluster' | 'secret' | 'config';

export const permissions = ['privileged', 'devices', 'host-namespaces'] as const;
export type Permission = (typeof permissions)[number];

export interface Setting<T = unknown> {
  readonly name: string;
  /** Settings of one topic are validated together, and stand together in the help. */
  readonly topic: string;
  readonly on: readonly [Carrier, ...Carrier[]];
  /** The lowest role that may set it, or `shoal` if only Shoal writes it. */
  readonly setBy: 'operator' | 'admin' | 'shoal';
  readonly type: ValueType<T>;
  readonly help: string;
  /** The default. */
  readonly initial?: string;
  /** What an invalid stored value counts as, if not as the default. */
  readonly ifInvalid?: string;
  /** `NAME` or `NAME=VALUE` of the label without which this one has no effect. */
  readonly needs?: string;
  /** What the cluster must allow for any value but the default. */
  readonly permission?: Permission;
  /** The flag of `shoal` that sets the whole value, in commander's notation. */
  readonly flag?: string;
  /** The repeatable flag that adds to a list, with the help of its `-add` and `-rm` forms. */
  readonly listFlag?: { readonly name: string; readonly add: string; readonly remove: string };
  /** Flags that each add one entry to a list (`host`) or remove it (`private`). */
  readonly entryFlags?: readonly { entry: string; flag: string; help: string }[];
  /** The keys of a service in a Compose file that set it. */
  readonly compose?: readonly string[];
}

type Details = Omit<Setting, 'name' | 'topic' | 'on' | 'setBy' | 'type'>;
type Row = <T, const D extends Details>(
  name: string,
  type: ValueType<T>,
  details: D,
) => Setting<T> & D;

export function rowsOf(topic: string, setBy: Setting['setBy'], ...on: Setting['on']): Row {
  return (name, type, details) => ({ name, topic, on, setBy, type, ...details });
}
