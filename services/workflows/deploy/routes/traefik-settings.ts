/** Reads the settings that Traefik gets as arguments and as variables. Pure. */
import type { ContainerSpecJson } from '#services/shared/api-types/specs';

/** One setting: its name in lower case with dots, and its value. */
type Entry = readonly [name: string, value: string];

export function flagsOf({ Command = [], Args = [] }: ContainerSpecJson): Entry[] {
  const words = [...Command, ...Args];
  return words.flatMap((word, at): Entry[] => {
    const [, name, value] = /^--?([a-z][^=\s]*)(?:=(.*))?$/is.exec(word) ?? [];
    const next = words[at + 1] ?? '-';
    return name ? [[name.toLowerCase(), value ?? (next.startsWith('-') ? 'true' : next)]] : [];
  });
}

export function variablesOf({ Env = [] }: ContainerSpecJson): Entry[] {
  return Env.flatMap((text): Entry[] => {
    const [, name, value = ''] = /^traefik_([^=]+)=(.*)$/is.exec(text) ?? [];
    return name ? [[name.toLowerCase().replaceAll('_', '.'), value]] : [];
  });
}
