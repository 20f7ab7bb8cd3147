/**
 * The form in which the paths of mounts are compared. A spec keeps the spelling that the user gave,
 * because a change would replace its containers. The dashboard has no `node:path`.
 */

/** Absolute, and without `//`, `.`, `..` or a slash at its end. */
export function normalPath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`;
}

/** The source of a mount may also be the name of a volume, or start with a template. */
export function normalSource(source: string): string {
  return normalPath(source).slice(source.startsWith('/') ? 0 : 1);
}
