/** Estimates which files a Dockerfile takes from its contexts. The builder checks its syntax. Pure. */
import { posix } from 'node:path';
import { own } from '#lib/objects';
import type { BuildSettings } from './settings.ts';

export interface Copy {
  /** A stage, image or named context, in lower case. Empty for the main context. */
  readonly from: string;
  /** A pattern, in which an unknown variable matches everything. */
  readonly source: string;
  readonly excludes: readonly string[];
}

interface Stage {
  readonly names: readonly string[];
  /** As written. Empty if the base is an earlier stage. */
  readonly image: string;
  /** The first is its base. */
  readonly copies: Copy[];
  /** Its ONBUILD steps. */
  readonly triggers: string[];
}

/** The ONBUILD steps of base images, by the names that `baseImagesOf` returns. */
export type Triggers = ReadonlyMap<string, readonly string[]>;

function linesOf(dockerfile: string): string[] {
  const continuation = /^#\s*escape\s*=\s*`/im.test(dockerfile) ? /`[ \t]*\n+/g : /\\[ \t]*\n+/g;
  return dockerfile
    .replace(/\r|^[ \t]*#.*/gm, '')
    .replace(continuation, '')
    .replace(/<<-?["']?(\w+)\b["']?(.*)\n(?:.*\n)*?\t*\1$/gm, '$2')
    .split('\n');
}

function copiesIn(keyword: string, words: readonly string[]): Copy[] {
  const valuesOf = (name: string, among: readonly string[] = words): string[] =>
    among.filter((word) => word.startsWith(`${name}=`)).map((word) => word.slice(name.length + 1));
  if (keyword === 'RUN') {
    return valuesOf('--mount').flatMap((mount): Copy[] => {
      const [type = 'bind', from = '', src = '.', source = src] = [
        'type',
        'from',
        'src',
        'source',
      ].map((name) => valuesOf(name, mount.split(','))[0]);
      return type === 'bind' ? [{ from: from.toLowerCase(), source, excludes: [] }] : [];
    });
  }
  if (keyword !== 'COPY' && keyword !== 'ADD') return [];
  const from = valuesOf('--from')[0]?.toLowerCase() ?? '';
  const sources = words.filter((word) => !word.startsWith('--')).slice(0, -1);
  return sources.map((source) => ({ from, source, excludes: valuesOf('--exclude') }));
}

const isFromLine = (line: string): boolean => /^\s*FROM\s/i.test(line);

function stagesCalled(stages: readonly Stage[], name: string): Stage[] {
  const [start = '', rest] = name.split('**');
  return stages.filter(({ names }) =>
    names.some((one) => (rest === undefined ? one === name : one.startsWith(start))),
  );
}

function stagesOf(dockerfile: string, args: BuildSettings['args'], known?: Triggers): Stage[] {
  const stages: Stage[] = [];
  const values = new Map<string, string>();
  const filled = (word: string, isFrom: boolean): string =>
    word.replace(/\$\{([^}]*)\}|\$(\w+)/g, (_: string, braced?: string, bare?: string) => {
      const [name = '', fallback] = (braced ?? bare ?? '').split(':-');
      const value = own(args, name) ?? values.get(name);
      // Elsewhere, the base may have set the variable.
      if (fallback !== undefined) return value || (isFrom ? fallback : '**');
      return value ?? '**';
    });
  const take = (line: string): void => {
    const plain = line.replace(/\s\[\s*(".*")\s*\]\s*$/, ' $1').replace(/"\s*,\s*"/g, '" "');
    const [first = '', ...words] = (plain.match(/(?:"[^"]*"|\S)+/g) ?? []).map((word) =>
      filled(word.replace(/["']/g, ''), isFromLine(line)),
    );
    const keyword = first.toUpperCase();
    if (keyword === 'FROM') {
      const [image = '', , ...names] = words.filter((word) => !word.startsWith('--'));
      const from = image.toLowerCase();
      const parents = stagesCalled(stages, from);
      stages.push({
        names: [String(stages.length), ...names.map((name) => name.toLowerCase())],
        image: parents.length > 0 ? '' : image,
        copies: [{ from, source: '.', excludes: [] }],
        triggers: [],
      });
      const steps = [...parents.flatMap(({ triggers }) => triggers), ...(known?.get(image) ?? [])];
      for (const step of steps.flatMap(linesOf).filter((one) => !isFromLine(one))) take(step);
    } else if (keyword === 'ONBUILD') {
      stages.at(-1)?.triggers.push(line.replace(/^\s*\S+/, ''));
    } else if (keyword === 'ARG' || keyword === 'ENV') {
      for (const [name = '', value] of words.map((word) => word.split('='))) {
        if (value !== undefined) values.set(name, value);
      }
    } else stages.at(-1)?.copies.push(...copiesIn(keyword, words));
  };
  for (const line of linesOf(dockerfile)) take(line);
  return stages;
}

/** The images and named contexts that the Dockerfile uses, in lower case. */
export function basesOf(
  dockerfile: string,
  settings: Pick<BuildSettings, 'args' | 'target'>,
): string[] {
  const stages = stagesOf(dockerfile, settings.args);
  const all = stages.flatMap(({ copies }, at) =>
    copies
      .map(({ from }) => from)
      .filter((from) => !stages.slice(0, at).some(({ names }) => names.includes(from))),
  );
  return [...new Set(all)].filter((from) => from !== '' && from !== 'scratch');
}

/**
 * What the paths of all files that it takes from the main context begin with. Undefined if that is not
 * certain, because of variables, escapes or here-documents.
 */
export function copiedPrefixes(dockerfile: string): string[] | undefined {
  const copying = linesOf(dockerfile).flatMap(
    (line) => line.match(/^\s*(COPY|ADD)\s.*|--mount=\S*/gi) ?? [],
  );
  const isPlain =
    !/<<|ONBUILD|^#\s*escape/im.test(dockerfile) && !copying.some((text) => /[$\\'`]/.test(text));
  if (!isPlain) return undefined;
  return stagesOf(dockerfile, {})
    .flatMap(({ copies }) => copies)
    .filter(({ from }) => from === '')
    .map(({ source }) =>
      posix
        .join('/', source)
        .slice(1)
        .replace(/[*?[].*/, '')
        .replace(/\/$/, ''),
    );
}

/** Whether it adds files from a URL, which can change. */
export function addsRemotes(
  dockerfile: string,
  settings: Pick<BuildSettings, 'args' | 'target'>,
): boolean {
  return copiesOf(dockerfile, settings).some(({ source }) => /:\/\/|^git@/.test(source));
}

function neededStages(
  dockerfile: string,
  { args, target }: Pick<BuildSettings, 'args' | 'target'>,
  triggers?: Triggers,
): Stage[] {
  const stages = stagesOf(dockerfile, args, triggers);
  const called = (name: string): Stage[] => stagesCalled(stages, name);
  const needed = new Set(target === undefined ? stages.slice(-1) : called(target.toLowerCase()));
  // The iteration also visits the stages that it adds.
  for (const { copies } of needed) {
    for (const stage of copies.flatMap(({ from }) => called(from))) needed.add(stage);
  }
  return [...needed];
}

/** Leaves out the stages that the target does not need. */
export function copiesOf(
  dockerfile: string,
  settings: Pick<BuildSettings, 'args' | 'target'>,
  triggers?: Triggers,
): Copy[] {
  return neededStages(dockerfile, settings, triggers).flatMap(({ copies }) => copies);
}

/** The images and named contexts with which the needed stages begin. */
export function baseImagesOf(
  dockerfile: string,
  settings: Pick<BuildSettings, 'args' | 'target'>,
  triggers?: Triggers,
): string[] {
  const images = neededStages(dockerfile, settings, triggers).map(({ image }) => image);
  return [...new Set(images)].filter((image) => image !== '' && image !== 'scratch');
}
