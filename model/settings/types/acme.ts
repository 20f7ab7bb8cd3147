/** The types of the `shoal.acme.*` settings. An empty value means that a setting is absent. */
import { printable } from '#lib/text/printable';
import type { ValueType } from '../values.ts';

/** RFC 5321 allows no longer address. */
const emailLengthMax = 254;
const urlLengthMax = 2_000;
const quotedLengthMax = 100;
const dnsPortDefault = 53;

function quoted(text: string): string {
  return `"${printable(text, quotedLengthMax)}"`;
}

/** Errors leave out the value, because it may hold a password. */
function urlOf(text: string, protocols: readonly string[], syntax: string): URL {
  if (text.length > urlLengthMax) throw new Error(`a URL has at most ${urlLengthMax} characters`);
  const url = !/[\s\p{Cc}#]/u.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  if (!url || !protocols.includes(url.protocol) || url.hostname === '' || url.port === '0') {
    throw new Error(`write ${syntax}`);
  }
  if (url.username === '' && url.password === '') return url;
  throw new Error('every user can read the URL, so it must not have a user name or password');
}

export const acmeEmail: ValueType<string> = {
  syntax: 'an email address',
  parse: (text) => {
    if (text === '') return text;
    // The address becomes a `mailto:` URL, in which other characters have a meaning.
    const isValid = text.length <= emailLengthMax && /^[\w.+'=~-]+@[a-z\d.-]+$/i.test(text);
    const labels = text.slice(text.indexOf('@') + 1).split('.');
    if (isValid && labels.length > 1 && !labels.includes('')) return text;
    throw new Error(`${quoted(text)} is not one email address in ASCII, such as ops@example.com`);
  },
};

export const acmeDirectory: ValueType<string> = {
  syntax: 'https://HOST[:PORT]/PATH',
  parse: (text) => (text === '' ? text : urlOf(text, ['https:'], acmeDirectory.syntax).href),
};

export const acmeProfile: ValueType<string> = {
  syntax: 'the name of a profile',
  parse: (text) => {
    if (/^[\w.-]{0,64}$/.test(text)) return text;
    throw new Error(`${quoted(text)} is not the name of a profile, such as shortlived`);
  },
};

/** Where the leader publishes the records of DNS challenges. */
export type DnsTarget =
  | { readonly kind: 'cloudflare' }
  | {
      readonly kind: 'rfc2136';
      readonly host: string;
      readonly port: number;
      /** Empty if the server is asked for it. */
      readonly zone: string;
    }
  | {
      readonly kind: 'hook';
      /** Without a slash at the end. */
      readonly url: string;
    };

export const acmeDns: ValueType<DnsTarget | undefined> = {
  syntax: 'cloudflare, rfc2136://HOST[:PORT][/ZONE], or the http or https URL of a hook',
  parse: (text) => {
    if (text === '') return undefined;
    if (text.toLowerCase() === 'cloudflare') return { kind: 'cloudflare' };
    const url = urlOf(text, ['rfc2136:', 'http:', 'https:'], acmeDns.syntax);
    if (text.includes('?')) {
      throw new Error('the URL must not have a query: put credentials into --acme-dns-secret');
    }
    if (url.protocol !== 'rfc2136:') return { kind: 'hook', url: url.href.replace(/\/$/, '') };
    const zone = url.pathname.slice(1).replace(/[./]$/, '').toLowerCase();
    if (zone !== '' && !zone.split('.').every((label) => /^[\w-]{1,63}$/.test(label))) {
      throw new Error(`${quoted(zone)} is not the name of a zone, such as example.com`);
    }
    const host = url.hostname.replace(/^\[|\]$/g, '');
    return { kind: 'rfc2136', host, port: Number(url.port || dnsPortDefault), zone };
  },
};
