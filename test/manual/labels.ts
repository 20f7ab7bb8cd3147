/** The reference of the `shoal.*` labels, from the table of settings. */
import { allSettings, type Setting } from '#model/settings/table';
import { code, plain, table } from './markdown.ts';

function meaning({ help, needs, permission }: Setting): string {
  return [
    plain(help),
    ...(needs === undefined ? [] : [`Needs ${code(needs)}`]),
    ...(permission === undefined ? [] : [`The swarm must allow ${code(permission)}`]),
  ].join('. ');
}

function row(setting: Setting): string[] {
  const { name, type, initial, flag, listFlag, entryFlags = [], compose = [] } = setting;
  const all = [flag, listFlag && `--${listFlag.name}`, ...entryFlags.map((one) => one.flag)];
  const flags = all.flatMap((one) => one?.split(' ', 1) ?? []);
  return [
    code(name),
    meaning(setting),
    plain(type.syntax),
    initial ? code(initial) : '',
    code(...flags),
    code(...compose),
    setting.on.join(', '),
    setting.setBy,
  ];
}

export function labelBlocks(): string[] {
  const header = ['label', 'meaning', 'values', 'default', 'flag', 'Compose key', 'on', 'set by'];
  return [table(header, allSettings.map(row))];
}
