/**
 * Reads and changes the static settings of Traefik in the spec of its service. Pure. Traefik takes
 * them from a file if it finds one, else from its arguments if it has any, else from variables.
 */

import { posix } from 'node:path';
import type { ContainerSpecJson } from '#services/shared/api-types/specs';
import { flagsOf, variablesOf } from './traefik-settings.ts';

const variablePrefix = 'TRAEFIK_';
const trustedIps = 'proxyProtocol.trustedIPs';

function settingsOf(container: ContainerSpecJson): Map<string, string> {
  const flags = flagsOf(container);
  return new Map(flags.length > 0 ? flags : variablesOf(container));
}

/** The files from which Traefik would take its settings, in the order in which it looks for them. */
export function settingsFilesOf(container: ContainerSpecJson): string[] {
  const { Dir = '/', Env = [] } = container;
  const variable = (name: string): string | undefined =>
    Env.findLast((text) => text.startsWith(`${name}=`))?.slice(name.length + 1);
  const homes = [variable('XDG_CONFIG_HOME') ?? '/', `${variable('HOME') ?? '/root'}/.config`];
  const usual = ['/etc/traefik', ...homes, Dir].flatMap((directory) =>
    ['toml', 'yaml', 'yml'].map((extension) => `${directory}/traefik.${extension}`),
  );
  const named = new Map(flagsOf(container)).get('configfile') ?? [];
  return [...new Set([named, usual].flat().map((file) => posix.resolve('/', Dir, file)))];
}

/** The names of the entry points on these TCP ports. Undefined unless each port has one. */
export function entryPointsOf(
  container: ContainerSpecJson,
  ports: readonly number[],
): string[] | undefined {
  const byPort = new Map<number, string>();
  for (const [setting, value] of settingsOf(container)) {
    const [, name] = /^entrypoints\.([^.]+)\.address$/.exec(setting) ?? [];
    const [, port] = /:(\d+)(?:\/tcp)?$/i.exec(value) ?? [];
    if (name !== undefined && port !== undefined) byPort.set(Number(port), name);
  }
  const names = ports.flatMap((port) => byPort.get(port) ?? []);
  return names.length === ports.length ? [...new Set(names)] : undefined;
}

/** The addresses from which the entry point accepts the PROXY protocol; `all` stands for any. */
export function trustedBy(container: ContainerSpecJson, entryPoint: string): readonly string[] {
  const settings = settingsOf(container);
  const prefix = `entrypoints.${entryPoint}.proxyprotocol`;
  if (settings.get(`${prefix}.insecure`) === 'true') return ['all'];
  return settings.get(`${prefix}.trustedips`)?.split(/\s*,\s*/) ?? [];
}

/** Adds the setting where the others are: to the arguments or to the variables. */
export function withTrust(
  container: ContainerSpecJson,
  entryPoints: readonly string[],
  addresses: readonly string[],
): ContainerSpecJson {
  if (entryPoints.length === 0) return container;
  const { Args = [], Env = [] } = container;
  const names = entryPoints.map((name) => `entryPoints.${name}.${trustedIps}`);
  if (flagsOf(container).length > 0) {
    return { ...container, Args: [...Args, ...names.map((name) => `--${name}=${addresses}`)] };
  }
  const variables = names.map((name) => variablePrefix + name.toUpperCase().replaceAll('.', '_'));
  return { ...container, Env: [...Env, ...variables.map((name) => `${name}=${addresses}`)] };
}

/** The arguments and variables that concern the PROXY protocol. */
export function proxyProtocolOf({
  Args = [],
  Env = [],
}: ContainerSpecJson): Record<'args' | 'env', string[]> {
  const isAbout = (text: string): boolean => /^[^=]*[._]proxyprotocol[._]/i.test(text);
  const valued = Args.map((word, at) =>
    word.includes('=') || (Args[at + 1] ?? '-').startsWith('-') ? word : `${word}=${Args[at + 1]}`,
  );
  return { args: valued.filter(isAbout), env: Env.filter(isAbout) };
}

/** A file with ACME certificates that is in no mount, and would be lost with the container. */
export function unsavedStorageOf(container: ContainerSpecJson): string | undefined {
  const { Dir = '/', Mounts = [] } = container;
  const settings = settingsOf(container);
  const resolvers = [...settings.keys()].flatMap(
    (name) => /^certificatesresolvers\.[^.]+\.acme\./.exec(name) ?? [],
  );
  const kept = Mounts.filter(({ Type, Source }) => Type !== 'tmpfs' && Source);
  return resolvers
    .map((prefix) => posix.resolve('/', Dir, settings.get(`${prefix}storage`) ?? 'acme.json'))
    .find((file) => kept.every(({ Target }) => posix.relative(Target, file).startsWith('..')));
}
