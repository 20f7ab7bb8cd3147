/** Reads the URL in the secret of a receiver or heartbeat. No error quotes any part of it. Pure. */

import type { Mailbox } from '#lib/alerts/network';
import { isShoalError, refuse } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { unwrapped } from '#lib/text/secret-text';
import { decodeText } from '#lib/text/text-file';
import { type Destination, secretNameOf } from '#model/alerts/records';
import { type SecretsView, secretNamed } from '#model/secrets/named';
import { readStored } from '#model/settings/read';
import { type Labels, settings } from '#model/settings/table';
import type { SecretSpec } from '#proto/gen/swarm';

export type HookFormat = NonNullable<ReturnType<typeof settings.alertFormat.type.parse>>;

export interface Hook {
  readonly format: HookFormat;
  readonly url: string;
  /** The login of the URL. */
  readonly headers: Readonly<Record<string, string>>;
}

export type Address = Hook | { readonly format: 'mail'; readonly mailbox: Mailbox };

/** Servers refuse longer request lines. */
const urlCharsMax = 4_000;
const recipientsMax = 20;
const mailSyntax = 'smtp://USER:PASSWORD@HOST:587?from=ADDRESS&to=ADDRESS';
const mailAddress = /^[\w.!#$%&'*+/=?^`{|}~-]+@[a-z\d]([a-z\d.-]*[a-z\d])?$/i;
const loopback = /^(localhost|127(\.\d+){3}|::1)$/i;

/** URLs that take only one format. */
const knownHooks: readonly (readonly [RegExp, HookFormat])[] = [
  [/^hooks\.slack(-gov)?\.com\/services\//, 'slack'],
  [/^(\w+\.)?discord(app)?\.com\/api\/(v\d+\/)?webhooks\/[^/]+\/[^/]+\/?$/, 'discord'],
  [/^ntfy\.sh\//, 'ntfy'],
];

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return refuse('its URL has a % that encodes nothing: write it as %25');
  }
}

function urlIn({ data, driver, templating }: SecretSpec, schemes: readonly string[]): URL {
  if (driver?.name || templating?.name) refuse('it has a driver or is a template');
  const text = unwrapped(decodeText(data, 'its data'));
  if (text.length > urlCharsMax) refuse(`it has over ${urlCharsMax} characters`);
  if (/[\s\p{Cc}]/u.test(text)) refuse('it must have one URL, without spaces or other lines');
  const starts = schemes.map((scheme) => `${scheme}://`);
  if (!starts.some((start) => text.toLowerCase().startsWith(start))) {
    refuse(`it must have a URL that begins with ${starts.join(' or ')}`);
  }
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || url.hostname === '' || text.includes('#')) {
    refuse('its URL is not valid: check host and port, and write # / ? in a login as %23 %2F %3F');
  }
  if (url.port === '0') refuse('its URL has the port 0');
  return url;
}

function loginOf({ username, password }: URL): Mailbox['login'] {
  return username || password ? { user: decoded(username), pass: decoded(password) } : undefined;
}

function mailboxOf(url: URL): Mailbox {
  // `URLSearchParams` would turn the + of an address into a space.
  const pairs = url.search.slice(1).split('&').filter(Boolean);
  if (url.pathname.length > 1 || pairs.some((pair) => !/^(from|to)=/.test(pair))) {
    refuse(`its URL may have no path, and only the parameters from and to: write ${mailSyntax}`);
  }
  const values = (start: string): string[] =>
    pairs.flatMap((one) =>
      one.startsWith(start) ? decoded(one.slice(start.length)).split(',') : [],
    );
  const [login, to, senders] = [loginOf(url), values('to='), values('from=')];
  const from = senders[0] ?? login?.user ?? '';
  if (to.length === 0 || senders.length > 1 || ![from, ...to].every((a) => mailAddress.test(a))) {
    refuse(`its URL needs one sender and a recipient, each as NAME@DOMAIN: write ${mailSyntax}`);
  }
  if (to.length > recipientsMax) refuse(`its URL has over ${recipientsMax} recipients`);
  if (login && !(login.user && login.pass)) refuse('its login needs a user and a password');
  const isImplicit = url.protocol === 'smtps:';
  if (!isImplicit && url.port === '465') refuse('port 465 speaks TLS at once: write smtps://');
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = Number(url.port || (isImplicit ? 465 : login ? 587 : 25));
  const starts = login && !loopback.test(host) ? 'required' : 'optional';
  return { host, port, tls: isImplicit ? 'implicit' : starts, login, from, to };
}

function hookOf(url: URL, format: HookFormat): Hook {
  const login = loginOf(url);
  const basic = login && Buffer.from(`${login.user}:${login.pass}`).toString('base64');
  const headers = basic ? { authorization: `Basic ${basic}` } : {};
  return { format, url: url.origin + url.pathname + url.search, headers };
}

function formatOf(url: URL, labels: Labels): HookFormat {
  const [, known] = knownHooks.find(([pattern]) => pattern.test(url.host + url.pathname)) ?? [];
  const format = readStored(labels, settings.alertFormat) ?? known ?? 'json';
  if (known && known !== format) {
    refuse(`its URL does not take the format ${format}: use --alert-format ${known}`);
  }
  if (format === 'ntfy' && !/\/[\w-]{1,64}$/.test(url.pathname)) {
    refuse('its URL must end in a topic of ntfy: up to 64 letters, digits, - and _');
  }
  return format;
}

/** Throws `invalid_argument` with the name of the secret. */
export function addressIn(spec: SecretSpec, destination: Destination, labels: Labels): Address {
  try {
    if (destination === 'heartbeat') return hookOf(urlIn(spec, ['https', 'http']), 'json');
    const url = urlIn(spec, ['https', 'http', 'smtp', 'smtps']);
    if (url.protocol.startsWith('smtp')) return { format: 'mail', mailbox: mailboxOf(url) };
    return hookOf(url, formatOf(url, labels));
  } catch (error) {
    if (!isShoalError(error)) throw error;
    const use = destination === 'heartbeat' ? 'heartbeats' : 'alerts';
    return refuse(`secret ${spec.annotations?.name} cannot serve for ${use}: ${error.message}`);
  }
}

/** The address of a destination that is set. Throws `invalid_argument`. */
export function addressOf(view: SecretsView, destination: Destination, labels: Labels): Address {
  const name = secretNameOf(labels, destination);
  const spec = secretNamed(view, name)?.spec;
  if (spec !== undefined) return addressIn(spec, destination, labels);
  // The user may have given the URL in place of the name.
  if (/[:/]/.test(name)) refuse('put the URL into a secret, and give the name of that secret');
  return refuse(`secret ${printable(name, 100)} does not exist: create it first`);
}
