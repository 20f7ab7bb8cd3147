/** Lists the repositories of the node and the tags of one, in pages. */
import type { ImageContent } from '../content/types.ts';
import { fullName } from '../match.ts';
import {
  type ImageReference,
  parseReference,
  repositoryName,
} from '../registry-client/reference.ts';
import { imageNameOf, repositoryPath } from './names.ts';
import {
  jsonReply,
  RegistryError,
  type RegistryRequest,
  type Reply,
  type ReplyHeaders,
} from './protocol.ts';

/** Leaves out the images that are stored under their id. */
async function references(content: ImageContent): Promise<readonly ImageReference[]> {
  return (await content.names()).filter((name) => fullName(name) === name).map(parseReference);
}

function page(
  all: readonly string[],
  path: string,
  query: URLSearchParams,
): { items: readonly string[]; headers: ReplyHeaders } {
  const n = query.get('n') ?? `${all.length}`;
  if (!/^\d+$/.test(n)) {
    throw new RegistryError(400, 'PAGINATION_NUMBER_INVALID', `n=${n}: want a whole number`);
  }
  const rest = [...new Set(all)].filter((item) => item > (query.get('last') ?? '')).sort();
  const items = rest.slice(0, Number(n));
  const last = items.at(-1);
  if (last === undefined || items.length === rest.length) return { items, headers: {} };
  return { items, headers: { link: `<${path}?${new URLSearchParams({ n, last })}>; rel="next"` } };
}

export async function listTags(content: ImageContent, request: RegistryRequest): Promise<Reply> {
  const { repository, query } = request;
  const name = imageNameOf(repository);
  const found = (await references(content)).filter((image) => repositoryName(image) === name);
  if (found.length === 0) {
    throw new RegistryError(404, 'NAME_UNKNOWN', `this node has no image ${name}`);
  }
  const tags = found.map(({ tag }) => tag).filter((tag) => tag !== '');
  const { items, headers } = page(tags, `/v2/${repository}/tags/list`, query);
  return jsonReply({ name: repository, tags: items }, headers);
}

export async function listRepositories(
  content: ImageContent,
  { query }: RegistryRequest,
): Promise<Reply> {
  const paths = (await references(content)).map(repositoryPath);
  const { items, headers } = page(paths, '/v2/_catalog', query);
  return jsonReply({ repositories: items }, headers);
}
