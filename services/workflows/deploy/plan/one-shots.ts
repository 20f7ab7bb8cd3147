/**
 * Finds services that Compose runs once and a swarm again and again: their command ends, and the files
 * give them no restart policy. It knows only plain cases, so that no server gets a warning. Pure.
 */
import { posix } from 'node:path';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { routesOf } from '#services/shared/service-spec/route-labels';
import { isJob } from '../wait/convergence.ts';
import { placeText, textsOf } from './settings-texts.ts';
import { type Comparison, type Finding, named } from './types.ts';

const shells: readonly string[] = ['sh', 'bash', 'ash', 'dash'];
const endingPrograms: readonly string[] = [
  ...['true', 'echo', 'printf'],
  ...['chmod', 'chown', 'cp', 'ln', 'mkdir', 'mv', 'rm', 'touch'],
];
/** Outside a script, such a word is an argument of the image's entrypoint. */
const builtIns: readonly string[] = [':', 'cd', 'exit', 'export', 'set'];
/**
 * As in `manage.py migrate`, `rails db:seed` and `npm run migration:run`. `seed` alone may be the role
 * of a cluster's first member.
 */
const endingTask =
  /(?:^| )(?:(?:\w+:)?(?:migrate|migrations?:run)|(?:db[: ]|run )seed)(?::(?:deploy|latest|run|up))?(?: |$)/;
/** The task follows its program, as in `npx prisma db seed`. Later words may be values. */
const taskWordsMax = 4;
/** As in `entrypoint.sh migrate serve`. */
const serving = /^(?:start|serve|server|runserver)$/;
/** A shorter pause waits for another service; a longer one is the interval of a schedule. */
const waitSecondsMax = 59;

function ends(words: readonly string[]): boolean {
  const [program = '', ...args] = words[0] === 'exec' ? words.slice(1) : words;
  const name = posix.basename(program);
  if (shells.includes(name) && /^-\w*c$/.test(args[0] ?? '')) return scriptEnds(args[1] ?? '');
  if (endingPrograms.includes(name)) return true;
  if (args.some((word) => serving.test(word))) return false;
  const start = [name, ...args].slice(0, taskWordsMax);
  const flagAt = start.findIndex((word) => word.startsWith('-'));
  return endingTask.test((flagAt === -1 ? start : start.slice(0, flagAt)).join(' '));
}

function isWait([program, seconds]: readonly string[]): boolean {
  return program === 'sleep' && Number(seconds) <= waitSecondsMax;
}

/** A script that sleeps at its end is restarted on purpose, as a schedule. */
function scriptEnds(script: string): boolean {
  if (/[`(]|(?<![&>])&(?!&)/.test(script)) return false;
  const commands = script
    .split(/&&|[;|\n]/)
    .map((command) => command.trim().split(/\s+/))
    .filter(([program]) => program !== '');
  const isStep = (words: readonly string[]): boolean =>
    builtIns.includes(words[0] ?? '') || ends(words);
  const last = commands.at(-1) ?? [];
  return isStep(last) && commands.every((words) => isWait(words) || isStep(words));
}

function repeats(Spec: ServiceSpecJson): boolean {
  const { ContainerSpec, RestartPolicy } = Spec.TaskTemplate;
  const serves = Boolean(Spec.EndpointSpec?.Ports?.length) || routesOf(Spec).length > 0;
  const isOff = Spec.Mode?.Replicated?.Replicas === 0;
  if (serves || isOff || isJob({ Spec }) || (RestartPolicy?.Condition ?? 'any') !== 'any')
    return false;
  return ends([...(ContainerSpec?.Command ?? []), ...(ContainerSpec?.Args ?? [])]);
}

/** Only the deployment that makes a service repeat names it. */
export function repeatedOneShots({ files, wanted, before }: Comparison): Finding[] {
  if (files === undefined) return [];
  return wanted.flatMap((spec): Finding[] => {
    const old = named(before, spec.Name);
    if (spec.TaskTemplate.RestartPolicy !== undefined || !repeats(spec)) return [];
    const command = textsOf(spec, []).find(({ kind }) => kind === 'command');
    if (command === undefined || (old !== undefined && repeats(old))) return [];
    const place = placeText(files, spec, command, 0);
    return [
      {
        Kind: 'one-shot-repeats',
        Harm: 'none',
        Name: spec.Name,
        Text: `${place} ends, and service ${spec.Name} would run it again and again`,
        Remedy:
          'To run it once, as Compose does, add restart: "no". To repeat it, add restart: always',
      },
    ];
  });
}
