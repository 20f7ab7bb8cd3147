/** The filters of `docker images` and `docker image prune`. */

import { Budget } from '#lib/budget';
import { flatMapInTurns } from '#lib/slices';
import { linearPattern, type Matches, patternLimits } from '#lib/text/linear-pattern';
import type { ImageInfo } from '#machine/images/types';
import { parseRfc3339 } from '#model/base/time';
import { fullImageName, type NamedImage } from '../../convert/image.ts';
import type { Filters } from '../../http/filters.ts';
import { parseUntil } from '../../http/times.ts';
import type { RouteDeps } from '../deps.ts';
import { requireImage } from './find-image.ts';

/** An escaped character, a class such as `[^a-z]`, or any other character. */
const globToken = /\\.|\[(?:\\[^[]|[^\\[\]])+\]|./gs;
const quoted = (char: string): string => char.replace(/[\\.*+?^${}()|[\]]/, '\\$&');

function expressionOf(token: string): string {
  if (token === '*') return '[^/]*';
  if (token === '?') return '[^/]';
  if (token.length === 1 || token.startsWith('\\')) return quoted(token.slice(-1));
  // In a glob, `\d` is a letter.
  return token.replace(/\\(?:(\w)|.)/g, (text, letter?: string) => letter ?? text);
}

/** Matches a shell-like pattern, in which `*` and `?` do not match slashes. */
function globExpression(pattern: string, budget: Budget): Matches {
  // The budget refuses a longer pattern, so there is no need to translate all of it.
  const source = pattern.slice(0, patternLimits.bytesMax).replace(globToken, expressionOf);
  return linearPattern(`^${source}$`, 'filter reference', budget);
}

/**
 * The images that have a name like one of the patterns, with only these names. A pattern without a
 * tag matches every tag. It may have the short or the full form of a name.
 */
export async function withMatchingNames(
  images: readonly NamedImage[],
  patterns: readonly string[],
): Promise<readonly NamedImage[]> {
  if (patterns.length === 0) return images;
  const budget = new Budget(patternLimits);
  const tests = patterns.map((pattern) => globExpression(pattern, budget));
  const isWanted = (name: string): boolean => {
    const forms = [name, fullImageName(name, '')].flatMap((form) => [
      form,
      form.slice(0, form.lastIndexOf(form.includes('@') ? '@' : ':')),
    ]);
    return tests.some((matches) => forms.some(matches));
  };
  return flatMapInTurns(images, (image) => {
    const tags = image.tags.filter(isWanted);
    const digests = image.digests.filter(isWanted);
    return tags.length + digests.length > 0 ? [{ ...image, tags, digests }] : [];
  });
}

function createdMs({ createdAt }: ImageInfo): number {
  const { seconds = 0, nanos = 0 } = parseRfc3339(createdAt) ?? {};
  return seconds * 1000 + nanos / 1e6;
}

/**
 * Combines the filters into one test. Throws `not_found` if an image that a filter names does not
 * exist. `dangling` selects images with or without tags; undefined selects both.
 */
export async function imageFilter(
  { backend, clock }: RouteDeps,
  filters: Filters,
  dangling: boolean | undefined,
): Promise<(image: NamedImage) => boolean> {
  const timesOf = async (key: string): Promise<readonly number[]> => {
    const times: number[] = [];
    // One after the other, because each lookup may list all images.
    for (const name of filters.get(key)) times.push(createdMs(await requireImage(backend, name)));
    return times;
  };
  const before = await timesOf('before');
  const since = await timesOf('since');
  const until = filters.get('until').map((text) => parseUntil(text, clock.now()));
  return (image) => {
    const { info, tags } = image;
    const atMs = createdMs(info);
    return (
      (dangling === undefined || dangling === (tags.length === 0)) &&
      filters.allowsLabels(info.labels) &&
      [...before, ...until].every((limitMs) => atMs < limitMs) &&
      since.every((limitMs) => atMs > limitMs)
    );
  };
}
