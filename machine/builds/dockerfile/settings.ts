/** Applies the instructions that change no files: they set variables and the image's defaults. */
import { posix } from 'node:path';
import { parseDuration } from '#lib/text/duration';
import { signalNumber } from '#model/kernel/signals';
import { refusal } from './errors.ts';
import { expand, type Scope, type Variables } from './expand.ts';
import { argumentList, cutAtEquals, flagValue, jsonList, parsed } from './flags.ts';
import type { ContainerDefaults, HealthcheckDocument } from './image-document.ts';
import { type Instruction, takeWords, withDocuments } from './split.ts';

/** What the instructions of a stage have set so far. A stage that is based on it inherits this. */
export interface Settings {
  /** Arguments and ENV: the environment of RUN. Whichever was set last counts. */
  readonly variables: Variables;
  readonly config: ContainerDefaults;
  readonly author: string | undefined;
  /** Whether this stage has a CMD. ENTRYPOINT removes only an inherited one. */
  readonly hasOwnCommand: boolean;
}

export interface SettingInput extends Scope {
  /** The client's arguments, which replace the defaults of an ARG. */
  readonly args: Variables;
  /** The arguments before the first stage. An ARG without a value takes it from here. */
  readonly globals: Variables;
}

const defaultPath = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const shortestIntervalNs = 1e6;
const portMax = 65_535;
const portsPerStep = 4;

/** The settings at the start of a stage. Here ENV wins over an inherited argument. */
export function inherit(base: Omit<Settings, 'hasOwnCommand'>): Settings {
  const { config, author } = base;
  const given = config.Env ?? [];
  const Env = given.some((each) => each.startsWith('PATH=')) ? given : [...given, defaultPath];
  const variables = new Map(base.variables);
  for (const [name, value = ''] of Env.map(cutAtEquals)) variables.set(name, value);
  return {
    variables,
    config: { ...config, Env, OnBuild: undefined },
    author,
    hasOwnCommand: false,
  };
}

export function withShell({ Shell }: ContainerDefaults, command: string): readonly string[] {
  return [...(Shell?.length ? Shell : ['/bin/sh', '-c']), command];
}

/** Charges for a copy of a collection with so many entries. */
function chargeCopy(size: number, { budget }: Scope): void {
  budget.chargeSteps(size >> 2);
}

/** Returns the variables after an ARG. */
export function declare({ rest }: Instruction, input: SettingInput): Variables {
  chargeCopy(input.variables.size, input);
  const variables = new Map(input.variables);
  for (const word of takeWords(rest, '', input.escaper, input.budget).words) {
    const [name, fallback] = cutAtEquals(word);
    if (name === '') throw refusal('ARG needs a name before =');
    const value =
      input.args.get(name) ??
      (fallback === undefined
        ? input.globals.get(name)
        : expand(fallback, { ...input, variables }));
    if (value !== undefined) variables.set(name, value);
  }
  return variables;
}

/** Reads `A=1 B="2 3"` or `A 1`. No value sees the others of the same instruction. */
function assignmentsOf({ keyword, rest }: Instruction, scope: Scope): [string, string][] {
  const { words } = takeWords(rest, '', scope.escaper, scope.budget);
  const [first = ''] = rest.split(/\s/, 1);
  const pairs = words[0]?.includes('=')
    ? words.map(cutAtEquals)
    : [[first, rest.slice(first.length).trimStart() || undefined] as const];
  return pairs.map(([name, value]) => {
    if (name === '' || value === undefined) {
      throw refusal(`want ${keyword} NAME=VALUE, with quotes around a value that has spaces`);
    }
    return [expand(name, scope), expand(value, scope)];
  });
}

function withEnv(settings: Settings, instruction: Instruction, scope: Scope): Settings {
  const pairs = assignmentsOf(instruction, scope);
  const before = settings.config.Env ?? [];
  chargeCopy(2 * before.length + settings.variables.size, scope);
  const entries = new Map(before.map((each) => [cutAtEquals(each)[0], each]));
  for (const [name, value] of pairs) entries.set(name, `${name}=${value}`);
  const variables = new Map([...settings.variables, ...pairs]);
  return { ...settings, variables, config: { ...settings.config, Env: [...entries.values()] } };
}

function merged<T>(
  before: Readonly<Record<string, T>> | null | undefined,
  added: readonly (readonly [string, T])[],
  scope: Scope,
): Record<string, T> {
  const entries = Object.entries(before ?? {});
  chargeCopy(2 * entries.length, scope);
  return Object.fromEntries([...entries, ...added]);
}

/** An address and a port of the host may come first. They have no effect. */
function portsOf(text: string, { budget }: Scope): readonly string[] {
  const [, first, last = first, protocol] =
    /^(\d+)(?:-(\d+))?(?:\/(tcp|udp|sctp|))?$/i.exec(text.slice(text.lastIndexOf(':') + 1)) ?? [];
  const length = Number(last) - Number(first) + 1;
  if (!(length > 0 && Number(last) <= portMax)) {
    throw refusal(`invalid port ${text}: write 80, 53/udp or 8000-8010`);
  }
  budget.chargeSteps(Math.ceil(length / portsPerStep));
  const suffix = (protocol || 'tcp').toLowerCase();
  return Array.from({ length }, (_, offset) => `${Number(first) + offset}/${suffix}`);
}

function healthcheckOf(instruction: Instruction, { budget }: Scope): HealthcheckDocument {
  const [kind = ''] = instruction.rest.split(/\s/, 1);
  const command = instruction.rest.slice(kind.length).trimStart();
  if (kind.toUpperCase() === 'NONE' && command === '') return { Test: ['NONE'] };
  const list = jsonList(command, budget);
  if (kind.toUpperCase() !== 'CMD' || (list ?? command).length === 0) {
    throw refusal('want HEALTHCHECK [FLAGS] CMD COMMAND, or HEALTHCHECK NONE');
  }
  const duration = (name: string): number => {
    const ns = parsed(`--${name}`, () => parseDuration(flagValue(instruction, name) || '0'));
    if (ns !== 0 && ns < shortestIntervalNs) throw refusal(`--${name} must be at least 1ms`);
    return ns;
  };
  const retries = flagValue(instruction, 'retries');
  if (!/^\d{0,9}$/.test(retries)) throw refusal(`--retries=${retries}: want a whole number`);
  const numbers = Object.entries({
    Interval: duration('interval'),
    Timeout: duration('timeout'),
    StartPeriod: duration('start-period'),
    StartInterval: duration('start-interval'),
    Retries: Number(retries),
  });
  const Test = list === undefined ? ['CMD-SHELL', command] : ['CMD', ...list];
  return { Test, ...Object.fromEntries(numbers.filter(([, value]) => value !== 0)) };
}

function commandOf(rest: string, config: ContainerDefaults, scope: Scope): readonly string[] {
  chargeCopy(config.Shell?.length ?? 0, scope);
  return jsonList(rest, scope.budget) ?? withShell(config, rest);
}

/** Returns the fields that the instruction changes. */
function changesOf(instruction: Instruction, settings: Settings, scope: Scope): ContainerDefaults {
  const { keyword, rest, documents } = instruction;
  const { config } = settings;
  const expanded = (): string[] =>
    argumentList(rest, scope.budget).map((word) => expand(word.trim(), scope));
  const asSet = (names: readonly string[]): [string, object][] => names.map((name) => [name, {}]);
  switch (keyword) {
    case 'CMD':
      return { Cmd: commandOf(rest, config, scope), ArgsEscaped: true };
    case 'ENTRYPOINT': {
      const Cmd = settings.hasOwnCommand ? config.Cmd : undefined;
      return { Entrypoint: commandOf(rest, config, scope), Cmd };
    }
    case 'EXPOSE': {
      const words = expanded().flatMap((text) => text.match(/\S+/g) ?? []);
      const ports = words.flatMap((word) => portsOf(word, scope));
      return { ExposedPorts: merged(config.ExposedPorts, asSet(ports), scope) };
    }
    case 'HEALTHCHECK':
      return { Healthcheck: healthcheckOf(instruction, scope) };
    case 'LABEL':
      return { Labels: merged(config.Labels, assignmentsOf(instruction, scope), scope) };
    case 'ONBUILD':
      chargeCopy(config.OnBuild?.length ?? 0, scope);
      return { OnBuild: [...(config.OnBuild ?? []), withDocuments(rest, documents)] };
    case 'SHELL': {
      const Shell = jsonList(rest, scope.budget);
      if (!Shell?.length) throw refusal('want a JSON array, such as SHELL ["/bin/bash", "-c"]');
      return { Shell };
    }
    case 'STOPSIGNAL': {
      const StopSignal = expand(rest, scope);
      signalNumber(StopSignal);
      return { StopSignal };
    }
    case 'USER':
      return { User: expand(rest, scope) };
    case 'VOLUME': {
      const paths = expanded();
      if (paths.length === 0 || paths.includes('')) throw refusal('VOLUME needs a path');
      return { Volumes: merged(config.Volumes, asSet(paths), scope) };
    }
    case 'WORKDIR': {
      const path = expand(rest, scope);
      scope.budget.chargeBytes(config.WorkingDir?.length ?? 0);
      const joined = posix.resolve('/', config.WorkingDir ?? '', path);
      return { WorkingDir: path.startsWith('/') ? posix.normalize(path) : joined };
    }
    default:
      return {};
  }
}

/** Errors: invalid_argument. */
export function applySetting(
  settings: Settings,
  instruction: Instruction,
  input: SettingInput,
): Settings {
  const { keyword, rest } = instruction;
  if (keyword === 'ARG') return { ...settings, variables: declare(instruction, input) };
  if (keyword === 'ENV') return withEnv(settings, instruction, input);
  if (keyword === 'MAINTAINER') return { ...settings, author: rest };
  const config = { ...settings.config, ...changesOf(instruction, settings, input) };
  return { ...settings, config, hasOwnCommand: settings.hasOwnCommand || keyword === 'CMD' };
}
