/** Reads what a guide tells its reader to do. docs/internals/testing.md describes the notation. */
import { parse, stringify } from 'yaml';

export interface CommandStep {
  readonly kind: 'command';
  /** The host that the prompt names. Undefined for `$`. */
  readonly host: string | undefined;
  readonly command: string;
  readonly output: string;
}

export interface FileStep {
  readonly kind: 'file';
  readonly name: string;
  readonly text: string;
  /** Whether the text is YAML to merge into the file, instead of the whole file. */
  readonly isAddition: boolean;
}

export type Step = CommandStep | FileStep | { readonly kind: 'prose'; readonly text: string };

/** The text before a block, the block, and a `text` block that follows it directly. */
const blocks = /(.*?)^```(\w*)\n(.*?)^```\n(?:\n```text\n(.*?)^```\n)?/gms;
const beforePrompt = /^(?=(?:\$|[mw]\d#) )/m;
const promptedCommand = /^(?:\$|([mw]\d)#) ((?:[^\n]*\\\n)*[^\n]*)\n(.*)$/s;
const fileName = /^# (Add to )?(\S+)\n/;

function commandOf(text: string): CommandStep {
  const [, host, command, output = ''] = promptedCommand.exec(text) ?? [];
  if (command === undefined) throw new Error(`a console block must begin with a prompt:\n${text}`);
  return { kind: 'command', host, command, output };
}

function stepsOfBlock(language: string, text: string, output: string): Step[] {
  if (language === '' || language === 'text') return [];
  if (language === 'console') return text.split(beforePrompt).map(commandOf);
  if (language === 'sh') return [{ kind: 'command', host: undefined, command: text, output }];
  const [, addTo, name] = fileName.exec(text) ?? [];
  if (name === undefined) throw new Error(`a file must begin with its name:\n${text}`);
  return [{ kind: 'file', name, text, isAddition: addTo !== undefined }];
}

export function stepsOf(page: string): Step[] {
  return [...page.matchAll(blocks)].flatMap(([, prose = '', language = '', text = '', output]) => [
    { kind: 'prose', text: prose.replace(/\s+/g, ' ') },
    ...stepsOfBlock(language, text, output ?? ''),
  ]);
}

function isMapping(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function merge(base: unknown, addition: unknown): unknown {
  if (!isMapping(base) || !isMapping(addition)) return addition;
  const merged = Object.entries(addition).map(([key, value]) => [key, merge(base[key], value)]);
  return { ...base, ...Object.fromEntries(merged) };
}

/** Edits a YAML file as a reader would: mappings gain keys, and other values are replaced. */
export function withAddition(file: string, addition: string): string {
  const base = parse(file, { merge: true });
  const anchor = /^(?!.*&app).*\*app/s.test(addition)
    ? `x-app: &app ${JSON.stringify(base['x-app'])}\n`
    : '';
  return stringify(merge(base, parse(anchor + addition, { merge: true })));
}
