/** What a check tells the user about a change, a machine or an object. */

/**
 * What happens if the user goes on. All but `none` need the user's consent.
 * - `data`: files are deleted, left behind, split or no longer backed up.
 * - `access`: a protection is removed, weakened or bypassed.
 * - `value`: something that runs is taken away, such as a variable's value or a route.
 * - `unknown`: the check for such harm could not run.
 */
export type Harm = 'none' | 'data' | 'access' | 'value' | 'unknown';

export interface Finding<Kind extends string = string> {
  /** The code by which programs tell findings apart. */
  readonly Kind: Kind;
  /** The subject, such as a service, volume, route, secret, setting or path. */
  readonly Name: string;
  /** What can differ between two checks of the same subject, such as a revision that would be undone. */
  readonly Detail?: string;
  /** A sentence without a full stop. */
  readonly Text: string;
  /** What to do instead, without a full stop. Empty if the text says it. */
  readonly Remedy: string;
  readonly Harm: Harm;
  /** Each later check finds it again, so consent to it is stored for good. */
  readonly Lasts?: true;
  /** The ids of the present tasks that a consent to it covers. */
  readonly Tasks?: readonly string[];
  /** The change cannot go on, whatever the user answers. */
  readonly Refuses?: true;
}

export function isHarmful({ Harm }: Pick<Finding, 'Harm'>): boolean {
  return Harm !== 'none';
}
