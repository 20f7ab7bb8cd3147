/** The settings of a service that can name another host, and their places in the files. Pure. */
import type { DataSpecJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { placeOf } from '#services/shared/compose/specs/places';
import type { StackFiles } from './types.ts';

export interface SettingText {
  readonly kind: 'variable' | 'command' | 'label' | 'hosts' | 'dns' | 'config' | 'file';
  /** The path in the spec. */
  readonly field: string;
  /** A variable is `NAME=VALUE`; a label is only its value. */
  readonly text: string;
  readonly configName?: string;
  /** The path of a carried file. Absent if only a label tells of that file. */
  readonly fileName?: string;
}

const container = 'TaskTemplate.ContainerSpec';
/** Shoal and Docker read these, and dial no service for them. */
const ownLabel = /^(?:shoal[.-]|com\.docker\.)/;

export function configNamesOf({ TaskTemplate }: ServiceSpecJson): string[] {
  return (TaskTemplate.ContainerSpec?.Configs ?? []).map(({ ConfigName }) => ConfigName);
}

function labelTexts(field: string, labels: Readonly<Record<string, string>> = {}): SettingText[] {
  return Object.entries(labels)
    .filter(([name]) => !ownLabel.test(name))
    .map(([name, text]) => ({ kind: 'label', field: `${field}.${name}`, text }));
}

/** Of several `configs` with one name, the last counts. */
export function textsOf(spec: ServiceSpecJson, configs: readonly DataSpecJson[]): SettingText[] {
  const { Env, Command, Args, Healthcheck, Hosts, DNSConfig, Labels } =
    spec.TaskTemplate.ContainerSpec ?? {};
  const of = (
    kind: SettingText['kind'],
    field: string,
    words?: readonly string[],
  ): SettingText[] =>
    words?.length ? [{ kind, field: `${container}.${field}`, text: words.join(' ') }] : [];
  const ofConfig = (configName: string): SettingText[] => {
    const data = configs.findLast(({ Name }) => Name === configName)?.Data ?? '';
    const text = Buffer.from(data, 'base64').toString('latin1');
    return of('config', 'Configs', [text]).map((one) => ({ ...one, configName }));
  };
  return [
    ...(Env ?? []).flatMap((entry, index) => of('variable', `Env[${index}]`, [entry])),
    ...of('command', 'Command', Command),
    ...of('command', 'Args', Args),
    ...of('command', 'Healthcheck.Test', Healthcheck?.Test),
    ...of('hosts', 'Hosts', Hosts),
    ...of('dns', 'DNSConfig.Nameservers', DNSConfig?.Nameservers),
    ...labelTexts('Labels', spec.Labels),
    ...labelTexts(`${container}.Labels`, Labels),
    ...configNamesOf(spec).flatMap(ofConfig),
  ];
}

/** The carried files of a service, except those that are not text. */
export function carriedTextsOf(
  files: StackFiles | undefined,
  { Name }: ServiceSpecJson,
): SettingText[] {
  return (files?.carried?.(Name) ?? [])
    .filter(({ data }) => !data.includes(0))
    .map(({ path, data }) => ({
      kind: 'file',
      field: `${container}.Mounts`,
      text: Buffer.from(data).toString('latin1'),
      fileName: path,
    }));
}

/**
 * Names a setting for a person, such as `compose.yml, line 7: services.web.command`. It quotes no
 * value, because that may have a password. `offset` is the position of interest in the text.
 */
export function placeText(
  files: StackFiles | undefined,
  spec: ServiceSpecJson,
  { kind, field, text, configName, fileName }: SettingText,
  offset: number,
): string {
  const name = configName === undefined ? fileName : `config ${configName}`;
  if (name !== undefined) {
    const line = text.slice(0, offset).split('\n').length;
    return `line ${line} of ${name}, in service ${spec.Name},`;
  }
  if (kind === 'file') return `a carried file of service ${spec.Name}`;
  const node = files && placeOf(files.stack, files.loaded, { kind: 'service', spec }, field);
  if (node === undefined) return `service ${spec.Name}`;
  const [variable = ''] = text.split('=', 1);
  const isUnnamed = kind === 'variable' && !node.path.endsWith(`.${variable}`);
  const place = `${node.source.file}, line ${node.line}: ${node.path}`;
  return isUnnamed ? `${place} (${variable})` : place;
}
