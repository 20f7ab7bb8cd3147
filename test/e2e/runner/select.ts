/** Chooses the files of an end-to-end run, and their order. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Shard } from '../../support/shard.ts';

/**
 * The longest files, longest first: a long file that starts last would run alone at the end. Take
 * the order from the table that each run prints at its end.
 */
const longest = [
  'apps/stories/shop',
  'manual/guides',
  'combinations/suite',
  'network/suite',
  'volumes/suite',
  'edge/suite',
  'cluster/suite',
  'takeover/suite',
  'volumes/recovery',
  'cluster/login',
  'cluster/git',
  'cluster/primary',
  'images/many-deployments',
  'tools/suite',
  'cluster/failures',
  'network/overlay',
  'membership/suite',
];
/** Other files cover these features with fewer hosts or variants, or they seldom change. */
const longFiles = [
  'agent/edge-changes',
  'agent/edge-log',
  'agent/edge-requests',
  'agent/network',
  'agent/overlay-changes',
  'apps/postgres',
  'cluster/chaos',
  'cluster/churn',
  'cluster/docker-client',
  'cluster/docker-engine',
  'cluster/git',
  'cluster/login',
  'cluster/primary',
  'combinations/suite',
  'edge/dashboard',
  'images/lost-loader',
  'images/many-deployments',
  'manual/site',
  'membership/disk',
  'network/overlay',
  'network/resolver',
  'runtime/process',
  'tools/suite',
  'userns/postgres',
  'volumes/recovery',
];
/** These files need no cluster and are short. They run last, so that all jobs end together. */
const shortFile = /^(agent|runner|runtime|smoke)\//;
/** These run only if a prefix names them: the examples' long stories, and other systems. */
const onRequest = /^(apps\/stories|systems)\//;
const suffix = '.test.ts';

/** A prefix that ends with `.test.ts` selects one file, even if its name begins other names. */
export function matches(name: string, prefix: string): boolean {
  return `${name}${suffix}`.startsWith(prefix);
}

export function selectFiles(prefixes: readonly string[]): string[] {
  const names = readdirSync(join(import.meta.dirname, '..'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(suffix))
    .map((name) => name.slice(0, -suffix.length))
    .filter((name) =>
      prefixes.length === 0
        ? !onRequest.test(name)
        : prefixes.some((prefix) => matches(name, prefix)),
    )
    .sort();
  const first = longest.filter((name) => names.includes(name));
  const last = names.filter((name) => shortFile.test(name));
  return [...first, ...names.filter((name) => ![...first, ...last].includes(name)), ...last];
}

/** Deals the files out in turn, so that the longest ones go to different shards. */
export function shareOf(
  files: readonly string[],
  { number, count }: Shard,
  isShort: boolean,
): Readonly<Record<'selected' | 'leftOut', readonly string[]>> {
  const isLeftOut = (name: string): boolean => isShort && longFiles.includes(name);
  const isOwn = (_: string, index: number): boolean => index % count === number - 1;
  return {
    selected: files.filter((name) => !isLeftOut(name)).filter(isOwn),
    leftOut: files.filter(isLeftOut).filter(isOwn),
  };
}
