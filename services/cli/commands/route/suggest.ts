/** `shoal route suggest`: prints the labels that replace Traefik's. It changes nothing. */
import { readFile } from 'node:fs/promises';
import { quote } from '#lib/text/shell-quote';
import { decodeText } from '#lib/text/text-file';
import { visible } from '#lib/text/visible';
import { settingsOn } from '#model/settings/table';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { UserSpecJson } from '#services/shared/api-types/users';
import { unlessRefused } from '#services/shared/client/api';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import { keysOfYaml } from '#services/workflows/traefik/suggest/keys';
import { type Suggestion, suggestRoutes } from '#services/workflows/traefik/suggest/plan';
import type { Context } from '../../context.ts';
import type { FormatFlags } from '../../output/format-option.ts';

export interface SuggestFlags extends FormatFlags {
  readonly traefikConfig: readonly string[];
}

function commandOf({ Service, Labels }: Suggestion): string {
  const words = settingsOn('service').flatMap(({ name, flag, listFlag }) => {
    const value = Labels[name];
    if (value === undefined) return [];
    const [option = '', argument] = (flag ?? `--${listFlag?.name}-add <list>`).split(' ');
    return argument === undefined ? [option] : [option, value];
  });
  const quoted = [...words, Service].map((word) =>
    /^[\w.,:/-]+$/.test(word) ? word : quote(word),
  );
  return words.length === 0 ? '' : `shoal service update ${quoted.join(' ')}`;
}

function linesOf(suggestion: Suggestion): string[] {
  const { Service, Labels, Reasons, Missing, Notes } = suggestion;
  if (Reasons.length > 0) return [`${Service}: no proposal`, ...Reasons.map((it) => `  - ${it}`)];
  return [
    `${Service}: ${Missing.length === 0 ? 'complete' : 'incomplete'}`,
    '  In the stack file, below deploy.labels:',
    // A text in JSON is also one in YAML. In a stack file, `$` begins a variable.
    ...Object.entries(Labels).map(
      ([name, value]) => `    ${name}: ${JSON.stringify(value).replaceAll('$', '$$$$')}`,
    ),
    '  Or as a command:',
    `    ${commandOf(suggestion)}`,
    ...Missing.map((text) => `  No equivalent: ${text}`),
    ...Notes.map((text) => `  Note: ${text}`),
  ];
}

async function isConfined(context: Context): Promise<boolean> {
  // A Docker Engine has no users.
  const user = await unlessRefused(context.client().get<UserSpecJson>('/shoal/v1/whoami'), 404);
  return user !== undefined && user.Stacks.length > 0;
}

export async function suggest(
  context: Context,
  stack: string | undefined,
  flags: SuggestFlags,
): Promise<void> {
  const files = await Promise.all(
    flags.traefikConfig.map(async (path) =>
      keysOfYaml(decodeText(await readFile(path), path), path),
    ),
  );
  const specs = (await context.client().get<ServiceJson[]>('/services')).map(({ Spec }) => Spec);
  if (stack !== undefined && !specs.some(({ Labels }) => Labels?.[stackLabel] === stack)) {
    throw new Error(`nothing found in stack: ${stack}`);
  }
  const found = (await isConfined(context))
    ? 'other stacks may protect your hosts, and you cannot see them: ask a viewer of the whole swarm'
    : suggestRoutes(specs, files);
  if (typeof found === 'string') throw new Error(`cannot suggest routes: ${found}`);
  const shown = found.filter(({ Stack }) => stack === undefined || Stack === stack);
  shown.sort((a, b) => (a.Service < b.Service ? -1 : 1));
  if (flags.format === 'json') {
    for (const one of shown)
      context.print(`${JSON.stringify({ ...one, Command: commandOf(one) })}\n`);
    return;
  }
  if (shown.length === 0) context.note('No service has a router that Traefik serves.\n');
  context.print(shown.map((one) => `${linesOf(one).map(visible).join('\n')}\n`).join('\n'));
}
