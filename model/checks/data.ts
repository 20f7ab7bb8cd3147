/** Validates secrets and configs: their names, and the size of their data. */
import type { Annotations, ConfigSpec, Driver, SecretSpec } from '#proto/gen/swarm';
import { configBytesMax, dataNameLengthMax, secretBytesMax } from '../base/limits.ts';
import { invalid, validateLabels } from '../base/validate.ts';

/** Services name them in files, not in DNS, so dots are allowed. */
const namePattern = /^[a-zA-Z0-9](?:[-_.a-zA-Z0-9]*[a-zA-Z0-9])?$/;
export const templateDriver = 'golang';

export function validateSecretSpec(spec: SecretSpec | undefined): asserts spec is SecretSpec {
  if (spec === undefined) throw invalid('Name', 'the request has no spec');
  validateName(spec.annotations);
  if ((spec.driver?.name ?? '') !== '') {
    const reason = `secret driver ${spec.driver?.name} is not available: send the data itself`;
    throw invalid('Driver', reason);
  }
  validateLabels('Driver.Options', spec.driver?.options ?? {});
  validateTemplating(spec.templating);
  validateData('secret', spec.data, secretBytesMax);
}

export function validateConfigSpec(spec: ConfigSpec | undefined): asserts spec is ConfigSpec {
  if (spec === undefined) throw invalid('Name', 'the request has no spec');
  validateName(spec.annotations);
  validateTemplating(spec.templating);
  validateData('config', spec.data, configBytesMax);
}

function validateName(annotations: Annotations | undefined): void {
  const name = annotations?.name ?? '';
  if (name === '') throw invalid('Name', 'name must be provided');
  if (name.length > dataNameLengthMax || !namePattern.test(name)) {
    const allowed = `only ${dataNameLengthMax} [a-zA-Z0-9-_.] characters allowed`;
    const reason = `invalid name, ${allowed}, and the start and end character must be [a-zA-Z0-9]`;
    throw invalid('Name', reason);
  }
  validateLabels('Labels', annotations?.labels ?? {});
}

function validateTemplating(driver: Driver | undefined): void {
  validateLabels('Templating.Options', driver?.options ?? {});
  const name = driver?.name ?? '';
  if (name === '' || name === templateDriver) return;
  throw invalid('Templating', `template driver ${name} is not known: use ${templateDriver}`);
}

function validateData(kind: string, data: Uint8Array, bytesMax: number): void {
  if (data.length > 0 && data.length < bytesMax) return;
  const reason = `${kind} data must be larger than 0 and less than ${bytesMax} bytes`;
  throw invalid('Data', reason);
}
