/** The name of a deployment's version. */
import { visible } from '#lib/text/visible';

/** Such as `7 (3f9c2ab)`. */
export function versionText(number: number, commit = ''): string {
  return commit === '' ? String(number) : `${number} (${shortCommit(commit)})`;
}

export function shortCommit(commit: string): string {
  return visible(commit.replace(/^([\da-f]{7})[\da-f]{33,57}/, '$1'));
}
