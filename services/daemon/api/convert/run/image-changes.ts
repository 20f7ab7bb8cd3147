/**
 * The instructions of a Dockerfile that change only the configuration of an image, as in
 * `docker commit --change`. Pure.
 */
import { posix } from 'node:path';
import { messageOf, ShoalError } from '#lib/errors';
import { own, tryParseJson } from '#lib/objects';
import { parseDuration } from '#lib/text/duration';
import { splitCommand } from '#services/shared/parse/command-line';

/** The `Config` of an image or container in Docker's JSON. */
export type ConfigJson = Readonly<Record<string, unknown>>;

type Instruction = (config: ConfigJson, text: string) => ConfigJson;

function textsOf(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.map(String) : [];
}

function keysOf(value: unknown): Readonly<Record<string, object>> {
  return typeof value === 'object' && value !== null ? { ...value } : {};
}

/** The JSON form of arguments; undefined if it is not one, so that a shell reads the text. */
function jsonWords(text: string): readonly string[] | undefined {
  if (!text.startsWith('[')) return undefined;
  const value = tryParseJson(text);
  const isList = Array.isArray(value) && value.every((word) => typeof word === 'string');
  return isList ? value : undefined;
}

function commandOf({ Shell }: ConfigJson, text: string): readonly string[] {
  const shell = textsOf(Shell);
  return jsonWords(text) ?? [...(shell.length > 0 ? shell : ['/bin/sh', '-c']), text];
}

/** Replaces `$NAME` and `${NAME}` by the values of the configuration. */
function expand({ Env }: ConfigJson, text: string): string {
  const values = new Map(
    textsOf(Env).map((entry) => {
      const at = entry.indexOf('=');
      return [entry.slice(0, at), entry.slice(at + 1)];
    }),
  );
  return text.replaceAll(/\\\$|\$(?:\{(\w+)\}|(\w+))/g, (all, braced?: string, plain?: string) =>
    all === '\\$' ? '$' : (values.get(braced ?? plain ?? '') ?? ''),
  );
}

/** `KEY=value` pairs with quotes, or the older form `KEY value`. */
function pairsOf(text: string): readonly (readonly [string, string])[] {
  const [first = ''] = text.split(/\s/, 1);
  if (!first.includes('=')) return [[first, text.slice(first.length).trim()]];
  return splitCommand(text).map((word) => {
    const at = word.indexOf('=');
    if (at <= 0) throw new Error(`${word}: want KEY=value`);
    return [word.slice(0, at), word.slice(at + 1)];
  });
}

function withEnv(config: ConfigJson, text: string): ConfigJson {
  const pairs = pairsOf(expand(config, text));
  const names = new Set(pairs.map(([name]) => name));
  const kept = textsOf(config.Env).filter((entry) => !names.has(entry.split('=', 1)[0] ?? ''));
  return { ...config, Env: [...kept, ...pairs.map(([name, value]) => `${name}=${value}`)] };
}

const healthFlags: Readonly<Record<string, readonly [string, (text: string) => number]>> = {
  interval: ['Interval', parseDuration],
  timeout: ['Timeout', parseDuration],
  'start-period': ['StartPeriod', parseDuration],
  'start-interval': ['StartInterval', parseDuration],
  retries: ['Retries', Number],
};

function healthcheckOf(text: string): ConfigJson {
  if (text.toUpperCase() === 'NONE') return { Test: ['NONE'] };
  const at = text.search(/(?<!\S)CMD\s/i);
  if (at < 0) throw new Error('want NONE or CMD and a command');
  const flags = splitCommand(text.slice(0, at));
  const settings = flags.map((flag) => {
    const [name = '', value = ''] = flag.replace(/^--/, '').split('=');
    const [field, parse] = (Object.hasOwn(healthFlags, name) && healthFlags[name]) || [];
    if (field === undefined || parse === undefined) throw new Error(`unknown flag ${flag}`);
    return [field, parse(value)];
  });
  const command = text.slice(at + 'CMD'.length).trim();
  const words = jsonWords(command);
  const Test = words === undefined ? ['CMD-SHELL', command] : ['CMD', ...words];
  return { ...Object.fromEntries(settings), Test };
}

const instructions: Readonly<Record<string, Instruction>> = {
  cmd: (config, text) => ({ ...config, Cmd: commandOf(config, text) }),
  // The arguments in the image belong to its former entrypoint.
  entrypoint: (config, text) => ({ ...config, Entrypoint: commandOf(config, text), Cmd: null }),
  env: withEnv,
  expose: (config, text) => {
    const ports = splitCommand(expand(config, text)).map((port) => {
      if (!/^\d+(-\d+)?(\/(tcp|udp|sctp))?$/.test(port)) throw new Error(`invalid port ${port}`);
      return [port.includes('/') ? port : `${port}/tcp`, {}];
    });
    return {
      ...config,
      ExposedPorts: { ...keysOf(config.ExposedPorts), ...Object.fromEntries(ports) },
    };
  },
  healthcheck: (config, text) => ({ ...config, Healthcheck: healthcheckOf(text) }),
  label: (config, text) => {
    const labels = Object.fromEntries(pairsOf(expand(config, text)));
    return { ...config, Labels: { ...keysOf(config.Labels), ...labels } };
  },
  onbuild: (config, text) => ({ ...config, OnBuild: [...textsOf(config.OnBuild), text] }),
  stopsignal: (config, text) => ({ ...config, StopSignal: expand(config, text) }),
  user: (config, text) => ({ ...config, User: expand(config, text) }),
  volume: (config, text) => {
    const paths = jsonWords(text) ?? splitCommand(expand(config, text));
    const volumes = Object.fromEntries(paths.map((path) => [path, {}]));
    return { ...config, Volumes: { ...keysOf(config.Volumes), ...volumes } };
  },
  workdir: (config, text) => {
    const current = typeof config.WorkingDir === 'string' ? config.WorkingDir : '';
    return { ...config, WorkingDir: posix.resolve('/', current, expand(config, text)) };
  },
};

/** Applies the instructions in their order. Errors: invalid_argument. */
export function changeConfig(config: ConfigJson, changes: readonly string[]): ConfigJson {
  let isCommandSet = false;
  let changed = config;
  for (const line of changes.flatMap((change) => change.split('\n'))) {
    const trimmed = line.trim();
    const [word = ''] = trimmed.split(/\s/, 1);
    const text = trimmed.slice(word.length).trim();
    if (word === '' || word.startsWith('#')) continue;
    const name = word.toLowerCase();
    const instruction = own(instructions, name);
    if (instruction === undefined) {
      throw new ShoalError('invalid_argument', `${name} is not a valid change command`);
    }
    if (text === '') {
      throw new ShoalError(
        'invalid_argument',
        `${word.toUpperCase()} requires at least one argument`,
      );
    }
    const { Cmd } = changed;
    try {
      changed = instruction(changed, text);
    } catch (cause) {
      const reason = messageOf(cause);
      throw new ShoalError('invalid_argument', `${word.toUpperCase()} ${text}: ${reason}`, {
        cause,
      });
    }
    if (name === 'entrypoint' && isCommandSet) changed = { ...changed, Cmd };
    if (name === 'cmd') isCommandSet = true;
  }
  return changed;
}
