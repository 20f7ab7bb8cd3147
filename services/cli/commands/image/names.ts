/** Image names in requests. */

/** Slashes in an image name separate path segments and are not escaped. */
export function imagePath(name: string): string {
  return `/images/${name.split('/').map(encodeURIComponent).join('/')}`;
}

/** The parameter `tag` of a pull or push. Without any tag, the daemon takes all of them. */
export function tagParameter(name: string, allTags = false): string | undefined {
  const isWhole = /[:@]/.test(name.slice(name.lastIndexOf('/') + 1));
  if (isWhole && allTags) throw new Error(`--all-tags needs a name without a tag, not ${name}`);
  return isWhole || allTags ? undefined : 'latest';
}
