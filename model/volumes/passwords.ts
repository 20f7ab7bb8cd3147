/** Hides the passwords in the driver options of volumes, such as that of a CIFS share. Pure. */
import { isObject } from '#lib/objects';
import type { VolumeOptions } from './driver-options.ts';

export const passwordMask = '***';

/** Plugins have their own options, such as `sftp-pass` or `azureblob-key`. */
const passwordName = /(?:pass(?:word|wd|phrase)?2?|pwd|secret|token|key(?:[-_]pem)?)$/i;
/** One item of mount(8)'s options. A comma stays in the value if it is doubled or in quotes. */
const mountOption = /(?<=^|,)([^=,]+)=((?:"[^"]*"|,,|[^,])*)/g;
const urlPassword = /(?<=\/\/[^\s/:@]{0,255}:)[^\s/]+(?=@)/g;

/** Hides the password in `USER:PASSWORD@` of a URL or a share. */
export function withoutUrlPasswords(text: string): string {
  return text.replace(urlPassword, passwordMask);
}

function maskedValue(name: string, value: string): string {
  if (passwordName.test(name)) return value && passwordMask;
  // CIFS also takes USER%PASSWORD.
  if (/^user(?:name)?$/i.test(name)) return value.replace(/%.+/s, `%${passwordMask}`);
  return withoutUrlPasswords(value);
}

function maskedOption(name: string, value: string): string {
  return maskedValue(name, value).replace(
    mountOption,
    (_, inner: string, text: string) => `${inner}=${maskedValue(inner, text)}`,
  );
}

export function withoutPasswords(options: VolumeOptions): VolumeOptions {
  return Object.fromEntries(
    Object.entries(options).map(([name, value]) => [name, maskedOption(name, String(value))]),
  );
}

/** Whether the options have a mask in place of each of their passwords, and at least one. */
export function isMasked(options: VolumeOptions): boolean {
  const entries = Object.entries(options);
  return (
    entries.some(([, value]) => value.includes(passwordMask)) &&
    entries.every(([name, value]) => maskedOption(name, value) === value)
  );
}

/** For the JSON of a volume or of a mount's driver. */
export function withMaskedOptions<T>(json: T): T {
  if (!isObject(json) || !isObject(json.Options)) return json;
  return { ...json, Options: withoutPasswords(json.Options as VolumeOptions) };
}

const text = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;
const flatObject = String.raw`\{(?:${text}|[^{}"])*\}`;
/** It cannot match inside a text of the JSON, where each quote has a backslash. */
const driverConfig = new RegExp(
  String.raw`(?<=[{,]"DriverConfig":)\{(?:${text}|${flatObject}|[^{}"])*\}`,
  'g',
);

/** Masks all mounts in the output of `JSON.stringify`, also in a part of a long list. */
export function withMaskedMounts(json: string): string {
  if (!json.includes('"DriverConfig":')) return json;
  return json.replace(driverConfig, (one) => JSON.stringify(withMaskedOptions(JSON.parse(one))));
}
