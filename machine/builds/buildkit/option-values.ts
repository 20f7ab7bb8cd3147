/** BuildKit's options are maps of strings. */

import type { NetworkSettings } from '../../containers/standalone/types.ts';
import type { Platform } from '../../images/registry-client/platform.ts';

export type Options = Readonly<Record<string, string>>;

/** As Go's `strconv.ParseBool`. */
export function isTrue(value: string | undefined): boolean {
  return /^(1|t|T|true|True|TRUE)$/.test(value ?? '');
}

/** The options that begin with `prefix`, without it. */
export function withPrefix(options: Options, prefix: string): ReadonlyMap<string, string> {
  const entries = Object.entries(options).filter(([key]) => key.startsWith(prefix));
  return new Map(entries.map(([key, value]) => [key.slice(prefix.length), value]));
}

/** Read values as `POST /build` does, so that both accept the same. Errors: invalid_argument. */
export interface ValueReaders {
  /** Returns the full name. */
  tagOf(name: string): string;
  platformOf(name: string): Platform | undefined;
  /** `hosts` are `NAME:ADDRESS`. */
  networkOf(mode: string, hosts: readonly string[]): NetworkSettings;
}
