/**
 * Maps the names of images to repositories of the node's registry. The repository is the name
 * itself. It cannot contain colons, brackets or capitals, so hosts with these have another spelling.
 */
import { parseReference, repositoryName } from '../registry-client/reference.ts';

/** The tags of this repository are the ids of images, so that `ADDRESS/sha256:ID` is an image. */
export const idRepository = 'sha256';

/** `host:5000/app` becomes `host__5000/app`. No host name has an underscore. */
export function repositoryPath(name: { readonly domain: string; readonly path: string }): string {
  const { domain, path } = name;
  if (/^[a-z0-9.:-]+$/.test(domain)) return `${domain.replace(':', '__')}/${path}`;
  return `${Buffer.from(domain).toString('hex')}__hex/${path}`;
}

/** Returns the full name of the repository's images, without a tag. Errors: invalid_argument. */
export function imageNameOf(repository: string): string {
  const name = repository
    .replace(/^([a-z0-9.-]+)__(\d+)(?=\/)/, '$1:$2')
    .replace(/^([0-9a-f]+)__hex(?=\/)/, (_, hex: string) => Buffer.from(hex, 'hex').toString());
  // With a tag of its own, the name cannot bring another one.
  return repositoryName(parseReference(`${name}:latest`));
}
