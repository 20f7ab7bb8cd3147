/**
 * Moves the decrypted variables of a service from its spec, which viewers read, into secrets. The
 * container gets the same values.
 */
import { createHash } from 'node:crypto';
import { own } from '#lib/objects';
import { dataNameLengthMax } from '#model/base/limits';
import { templateDriver } from '#model/checks/data';
import {
  hiddenVariablesLabel,
  hiddenVariablesText,
  variablesOfLabel,
} from '#model/secrets/decrypted';
import { settings } from '#model/settings/table';
import { variableName } from '#model/settings/types/container';
import { entriesOf } from '#model/settings/values';
import type { DataSpecJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import type { Loaded } from '../load.ts';
import { gapsOf } from './gaps.ts';
import type { Scope } from './scope.ts';

interface Part {
  /** Absent for the env file that has all ordinary values. */
  readonly variable?: string;
  readonly text: string;
}

/** The decrypted variables that a secret can set, by name. */
function movableOf(loaded: Loaded, key: string): [string, string][] {
  const service = own(loaded.project.services, key);
  const names = loaded.decrypted.get(key) ?? [];
  if (service === undefined || names.length === 0) return [];
  return names
    .filter((name) => variableName.test(name))
    .sort()
    .map((name) => [name, service.environment[name] ?? '']);
}

/** A line cannot hold a line break, and only a secret that is a template expands `{{…}}`. */
function partsOf(variables: readonly (readonly [string, string])[]): Part[] {
  const isApart = (value: string): boolean => /[\r\n]|\{\{/.test(value);
  const lines = variables.flatMap(([name, value]) => (isApart(value) ? [] : `${name}=${value}\n`));
  return [
    ...(lines.length > 0 ? [{ text: lines.join('') }] : []),
    // The node removes one byte-order mark and one line break.
    ...variables.flatMap(([variable, value]) =>
      isApart(value) ? { variable, text: `\ufeff${value}\r\n` } : [],
    ),
  ];
}

/** Names of secrets ignore case and cannot end with `_`, unlike those of variables. */
function secretName(service: string, variable: string | undefined): string {
  const plain = `${service}.variables`;
  if (variable === undefined && plain.length <= dataNameLengthMax) return plain;
  const digest = createHash('sha256')
    .update(`${service}/${variable ?? ''}`)
    .digest('hex');
  return `${plain.slice(0, dataNameLengthMax - 9)}-${digest.slice(0, 8)}`;
}

function secretOf(
  service: string,
  { variable, text }: Part,
  labels: Scope['labels'],
): DataSpecJson {
  return {
    Name: secretName(service, variable),
    Labels: labels({ [variablesOfLabel]: service }),
    Data: Buffer.from(text).toString('base64'),
    ...(text.includes('{{') && { Templating: { Name: templateDriver } }),
  };
}

export function withSecretVariables(
  spec: ServiceSpecJson,
  loaded: Loaded,
  key: string,
  labels: Scope['labels'],
): { readonly spec: ServiceSpecJson; readonly secrets: readonly DataSpecJson[] } {
  const variables = movableOf(loaded, key);
  if (variables.length === 0) return { spec, secrets: [] };
  const gaps = gapsOf(loaded, 'services', key).filter(({ option }) => option === 'environment');
  const holesOf = (name: string): number => gaps.find((gap) => gap.key === name)?.holes.length ?? 0;
  const hidden = new Map(variables.map(([name]) => [name, holesOf(name)]));
  const parts = partsOf(variables).map((part) => {
    const secret = secretOf(spec.Name, part, labels);
    const target = `.env-${secret.Name}`;
    const File = { Name: target, UID: '0', GID: '0', Mode: 0o400 };
    const entry = part.variable === undefined ? target : `${part.variable}=${target}`;
    return { secret, entry, reference: { File, SecretID: '', SecretName: secret.Name } };
  });
  const { Env = [], Labels, Secrets = [], ...container } = spec.TaskTemplate.ContainerSpec;
  const { name: label } = settings.secretEnv;
  const entries = [...parts.map(({ entry }) => entry), ...entriesOf(Labels?.[label])];
  const plain = Env.filter((entry) => !hidden.has(entry.split('=', 1)[0] ?? ''));
  const ContainerSpec = {
    ...container,
    ...(plain.length > 0 && { Env: plain }),
    Labels: { ...Labels, [label]: entries.join(',') },
    Secrets: [...Secrets, ...parts.map(({ reference }) => reference)],
  };
  return {
    spec: {
      ...spec,
      Labels: { ...spec.Labels, [hiddenVariablesLabel]: hiddenVariablesText(hidden) },
      TaskTemplate: { ...spec.TaskTemplate, ContainerSpec },
    },
    secrets: parts.map(({ secret }) => secret),
  };
}
