/**
 * Finds the host names that a setting dials. A word counts only in the place of a host, because the name
 * of a service is often that of a user or a driver, too, as in `DB_CONNECTION=mysql`. Pure.
 */
import type { SettingText } from './settings-texts.ts';

export interface Dialled {
  /** In lower case, without `tasks.`. */
  readonly name: string;
  /** The position in the text. */
  readonly offset: number;
}

/** The bounds keep the search linear in the length of a config. */
const host = '([a-z\\d][\\w.-]{0,252})';
const inUrl = new RegExp(`://(?:[^/@\\s]{0,200}@)?${host}(?![\\w.-]|[^/@\\s,]{0,200}@)`, 'gi');
const withPort = new RegExp(`(?<![\\w./$-])${host}:\\d{2,5}(?![\\w.@-])`, 'gi');
const afterOption = new RegExp(
  `(?:(?<!\\S)-h ?|--host |host(?:name)?\\b["']?[=:] ?["']?)${host}`,
  'gi',
);
const listed = new RegExp(`(?<=[=, ])${host}(?=[, ]|$)`, 'gi');
const hostVariable = /^[^=]*(?:host|hostname|addr|address|server|endpoint|upstream)e?s?=/i;

function patternsFor({ kind, text }: SettingText): RegExp[] {
  if (kind === 'hosts' || kind === 'dns') return [];
  if (kind === 'label') return [inUrl, withPort];
  const namesHosts = kind === 'variable' && hostVariable.test(text);
  return [inUrl, withPort, afterOption, ...(namesHosts ? [listed] : [])];
}

export function dialledNames(setting: SettingText): Dialled[] {
  return patternsFor(setting).flatMap((pattern) =>
    [...setting.text.matchAll(pattern)].map(({ 1: word = '', index }) => ({
      name: word.toLowerCase().replace(/^tasks\./, ''),
      offset: index,
    })),
  );
}
