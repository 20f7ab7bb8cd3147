// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these formats spell variables this way.
/** The parsers to fuzz, each with the pieces of its language that repeat, nest or multiply. */
import { CronExpression } from '#lib/cron/cron-expression';
import { isShoalError } from '#lib/errors';
import { parseIgnoreFile } from '#lib/files/dockerignore';
import { targetOf } from '#machine/builds/dockerfile/testing/plans';
import { type LogOrigin, logTag } from '#model/logging/log-origin';
import { expandData, expandTemplate, templateContextOf } from '#model/templates/expand';
import { Annotations, Task } from '#proto/gen/swarm';
import { parseFilters } from '#services/daemon/api/http/filters';
import { parseDotEnv } from '#services/shared/compose/document/dot-env';
import { loadProject } from '#services/shared/compose/testing/compose-project';
import { parseEnvFile } from '#services/shared/parse/env-file';
import { problemOf } from '#services/takeover/state/problems';
import { readScriptedLog } from './docker-log.ts';

/** A piece is repeated. A pair opens and closes as often, around other pieces. */
export type Piece = string | readonly [open: string, close: string];

export interface Target {
  readonly name: string;
  readonly start: string;
  /** `#N` stands for the number of the repetition, and `#P` for the one before. */
  readonly pieces: readonly Piece[];
  readonly lengthMax: number;
  /** Of counted work. The parser's own budget is not trusted to say what it did. */
  readonly workMax: number;
  /** Returns what the input expands to. */
  readonly parse: (text: string) => unknown;
  /** Whether the error is one that the parser documents. By default `invalid_argument`. */
  readonly isRefusal?: (error: Error) => boolean;
}

const long = 'x'.repeat(100_000);
const labels = { long, short: 'y' };
const task = Task.create({ serviceAnnotations: Annotations.create({ labels }) });
const origin: LogOrigin = {
  ...{ containerId: '', name: '', imageId: '', imageName: '', createdAt: '', hostname: '' },
  ...{ command: [long], env: {}, labels },
};
const isPlainError = (error: Error): boolean => error.constructor === Error;
const variable = (name: string): string | undefined => (name === 'LONG' ? long : undefined);

const template = {
  start: '{{$a := "ab"}}',
  lengthMax: 200_000,
  workMax: 2_000_000,
} as const;
const goPieces: readonly Piece[] = [
  ...['text', '{{$a}}', '{{$a = print $a $a}}', '{{$b#N := printf $a}}', '{{$a = printf "%q" $a}}'],
  ...['{{$a = printf "%999999s" ""}}', '{{eq $a $a $a}}', '{{slice $a 1 | len}}', '{{"\\u20ac"}}'],
  ['{{range $a}}', '{{end}}'],
  ['{{range $}}', '{{end}}'],
  ['{{with $a}}', '{{else}}{{end}}'],
  ['{{len (', ')}}'],
];

const matchNames = (text: string): unknown => {
  const raw = JSON.stringify({ name: text.split(' ') });
  const isNamed = parseFilters(raw, ['name']).patterns('name');
  return ['shop_web.1', 'ab'.repeat(120)].map((name) => isNamed(name));
};

export const targets: readonly Target[] = [
  {
    ...template,
    name: 'template of a service',
    pieces: [...goPieces, '{{$a = .Service.Labels.long}}', '{{$a = join $a $a $a $a}}'],
    parse: (text) => expandTemplate(text, templateContextOf(task, undefined)),
  },
  {
    ...template,
    name: 'template of a config',
    pieces: [...goPieces, '{{$a = secret "s"}}', '{{env $a}}'],
    parse: (text) => {
      const sources = { secret: () => Buffer.from(long), config: () => undefined, env: () => long };
      return expandData(Buffer.from(text), templateContextOf(task, undefined), sources).length;
    },
  },
  {
    ...template,
    name: 'log tag',
    pieces: [
      ...goPieces,
      ...['{{$a = split (printf "%3000s" "") ""}}', '{{$a = join $a $a}}', '{{$a = json $a}}'],
      ...['{{$a = pad $a 999999 999999}}', '{{$a = title .Command}}', '{{upper $}}'],
    ],
    parse: (tag) => logTag({ tag }, origin),
  },
  {
    name: 'filters',
    start: '',
    pieces: [
      ...['a', '^', '$', '.*', 'a{1000}', '[ab]{0,300}', 'b?', '|', ' #N', ' a+#N', '\\pL', '(?i)'],
      ...(['[B-\\x{1e942}]', '\\Q\\E', ['(', ')'], ['(', '){10}'], ['(?:', ')*']] as const),
    ],
    lengthMax: 200_000,
    workMax: 10_000_000,
    parse: matchNames,
  },
  {
    name: 'Compose file',
    start: `x-0: &a0 ${'x'.repeat(10_000)}\nservices:\n  s0: {image: a}\n`,
    pieces: [
      ...['  s#N: {image: a, ports: [1-1000]}\n', '  s#N: {extends: s#P, dns: [$LONG]}\n'],
      ...['  t#N: {command: &a#N [*a#P, *a#P]}\n', '  u#N: {env_file: a.env}\n', '# note\n'],
      ...['  v#N: {extends: {file: a.yml, service: s0}}\n', 'include: [a.yml]\n', '  w: '],
      ...['  x#N: {image: a, environment: [LONG], depends_on: [x#P]}\n'],
      ...([
        ['[', ']'],
        ['{a: ', '}'],
        ['${A:-', '}'],
      ] as const),
    ],
    lengthMax: 30_000,
    workMax: 10_000_000,
    parse: (text) => {
      const files = { 'a.yml': text, 'a.env': `A=${long}\nLONG` };
      return loadProject({ files, variables: { LONG: long } }, 'a.yml').project;
    },
  },
  {
    name: '.env file',
    start: 'A=xx\n',
    pieces: [
      ...['A=$A$A\n', 'B#N="$LONG"\n', 'C=', '$A', '\n', '\r\n', '# x\n', 'export ', '\\', ' '],
      ...([
        ['"', '"'],
        ["'", "'"],
        ['${X:-', '}'],
        ['${A:+$A', '}'],
      ] as const),
    ],
    lengthMax: 200_000,
    workMax: 2_000_000,
    parse: (text) => [...parseDotEnv(text, 'a.env', { variable, unset: new Set() })],
    isRefusal: (error) => isPlainError(error) && error.message.startsWith('a.env'),
  },
  {
    name: 'env file',
    start: '',
    pieces: ['A#N=b\n', 'A', 'B#N\n', '=', ' ', '#', '\n', '\r', '"'],
    lengthMax: 200_000,
    workMax: 2_000_000,
    parse: (text) => parseEnvFile(text, 'a.env', () => 'x'),
    isRefusal: (error) => isPlainError(error) && error.message.startsWith('a.env, line'),
  },
  {
    name: 'Dockerfile',
    start: 'ARG a=xxxxxxxx\nFROM b AS s0\n',
    pieces: [
      ...[
        'ARG a=$a$a\n',
        'ARG b#N=$a\n',
        'FROM s#P AS s#N\n',
        'FROM b$a\n',
        'ENV e=$a\n',
        'ARG c=',
        'EXPOSE 1-#N\n',
        'LABEL l#N=$a\n',
        'ONBUILD RUN a\n',
      ],
      ...[
        'COPY --from=$a a b\n',
        'RUN ',
        '--mount=from=s0 ',
        '<<E#N ',
        ' \\\n',
        '# x\n',
        '$a',
        '\n',
      ],
      ...([
        ['${x:-', '}'],
        ['${a//*x', '/$a}'],
        ['"', '"'],
        ['RUN <<E\n', 'E\n'],
      ] as const),
    ],
    lengthMax: 250_000,
    workMax: 2_000_000,
    parse: async (text) => {
      const { settings } = await targetOf(text);
      return [...settings.variables];
    },
  },
  {
    name: '.dockerignore',
    start: '',
    pieces: ['*', '?', '*?', '**/', 'a', '/', '\n', '!', '*a#N\n', '\\', '(a*)*', ['[', ']']],
    lengthMax: 250_000,
    workMax: 10_000_000,
    parse: (text) => parseIgnoreFile(text).ignores(`${'a'.repeat(200)}/`.repeat(10)),
  },
  {
    name: 'cron expression',
    start: '0 3 29 2 ',
    pieces: ['1', '*', '0-6', '1#5', '5L', 'MON', '?', ['1,', '2'], ['+', '1'], '*/1', ' *', '9'],
    lengthMax: 300,
    workMax: 1_000_000,
    parse: (text) => new CronExpression(text, 'Europe/Berlin').next(0),
    isRefusal: (error) => isPlainError(error) && error.message.includes('is not a cron expression'),
  },
  {
    name: "Docker's log",
    start: '',
    pieces: [
      ...['create#N ', 'create#N update#P commit ', 'remove#P ', 'commit ', 'back ', 'file '],
      ...['snapshot ', 'many#N ', 'nested#N ', 'noise#N ', 'flip#N ', 'cut#N ', 'length#N '],
    ],
    lengthMax: 2_000,
    workMax: 10_000_000,
    parse: readScriptedLog,
    isRefusal: (error) => problemOf(error) !== undefined,
  },
];

export function isRefusal(target: Target, error: unknown): error is Error {
  if (!(error instanceof Error)) return false;
  return target.isRefusal?.(error) ?? isShoalError(error, 'invalid_argument');
}
