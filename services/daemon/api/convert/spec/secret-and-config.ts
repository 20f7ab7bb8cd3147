/** Secrets and configs. Their data is base64 in JSON; the data of a secret is never in an answer. */
import { type Config, ConfigSpec, type Secret, SecretSpec } from '#proto/gen/swarm';
import { encodeOrEmpty } from '../codec.ts';
import { metaJson } from '../meta.ts';
import { fieldsOf, record } from '../record.ts';
import { bytes, optional } from '../values.ts';
import { annotationFields, driver } from './common.ts';

const ofSecret = fieldsOf<SecretSpec>();
export const secretSpec = record(SecretSpec, [
  annotationFields<SecretSpec>(),
  ofSecret.field('Data', 'data', bytes),
  ofSecret.field('Driver', 'driver', optional(driver)),
  ofSecret.field('Templating', 'templating', optional(driver)),
]);

const ofConfig = fieldsOf<ConfigSpec>();
export const configSpec = record(ConfigSpec, [
  annotationFields<ConfigSpec>(),
  ofConfig.field('Data', 'data', bytes),
  ofConfig.field('Templating', 'templating', optional(driver)),
]);

export function secretJson({ id, meta, spec }: Secret) {
  const withoutData = SecretSpec.create({ ...spec, data: new Uint8Array(0) });
  return { ID: id, ...metaJson(meta), Spec: secretSpec.encode(withoutData) };
}

export function configJson({ id, meta, spec }: Config) {
  return { ID: id, ...metaJson(meta), Spec: encodeOrEmpty(ConfigSpec, configSpec, spec) };
}
