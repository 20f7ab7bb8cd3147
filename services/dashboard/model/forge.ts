/** The page of a commit at the forge that has its repository. */

/** Other hosts may serve ssh and their pages under different names, or have no pages. */
const publicForge =
  /^(?:ssh:\/\/)?git@(github\.com|gitlab\.com|codeberg\.org|bitbucket\.org)[:/](?:22\/)?/;

/** Undefined if the repository's URL does not tell. GitHub, GitLab and Gitea share the path. */
export function commitUrl(repository: string, commit: string): string | undefined {
  const address = repository.replace(publicForge, 'https://$1/');
  if (!/^https?:\/\//.test(address) || !URL.canParse(address)) return undefined;
  if (!/^[\da-f]{7,64}$/.test(commit)) return undefined;
  const { origin, host, pathname } = new URL(address);
  const folder = host === 'bitbucket.org' ? 'commits' : 'commit';
  return `${origin}${pathname.replace(/(\.git)?\/?$/, '')}/${folder}/${commit}`;
}
