/** Reads Cloudflare's API token from a text: alone, or among the variables of another ACME client. */

import { ShoalError } from '#lib/errors';
import { contentLines } from '#lib/text/secret-text';

export interface CloudflareTokens {
  /** Changes records. */
  readonly dns: string;
  /** Finds zones. It differs from `dns` only if the text has `CF_ZONE_API_TOKEN`. */
  readonly zones: string;
}

export const tokenAdvice = 'an API token that has the permissions Zone:Read and DNS:Edit';

/** The names that Traefik, Caddy, acme.sh and Certbot use, without `CF_` or `CLOUDFLARE_`. */
const tokenNames = ['DNS_API_TOKEN', 'API_TOKEN', 'TOKEN'];
const keyNames = ['API_KEY', 'KEY'];
/** A line of an env file, a shell script, an INI file, or `environment` in a Compose file. */
const assignment = /^(?:export\s+|-\s+)?["']?(?:CF|(?:DNS_)?CLOUDFLARE)_(\w+)["']?\s*[=:](.*)$/is;
const globalKeyText = 'a Global API Key, which controls the whole account';

function refusal(what: string): ShoalError {
  return new ShoalError('invalid_argument', `it has ${what}: store ${tokenAdvice}`);
}

function tokenIn(value: string): string {
  const [, token = ''] = /^["']?([\w.-]+)["']?;?(?:\s+#.*)?$/s.exec(value.trim()) ?? [];
  if (/^cfk_|^[\da-f]{37,45}$/.test(token)) throw refusal(globalKeyText);
  if (token.startsWith('v1.0-')) throw refusal('an Origin CA Key');
  if (/^[\da-f]{32}$/.test(token)) throw refusal('the ID of a token, zone or account');
  if (/^[\w-]{40,200}$/.test(token)) return token;
  throw refusal("no token of Cloudflare's form, which is 40 to 200 letters, digits, - and _");
}

/** Ignores comments and other variables. Errors quote nothing of the text. */
export function parseCloudflareTokens(text: string): CloudflareTokens {
  const lines = contentLines(text).map((line) => line.text.trimEnd());
  const variables = new Map<string, string>();
  for (const line of lines) {
    const [, name, value = ''] = assignment.exec(line) ?? [];
    if (name && !/^[\s"']*$/.test(value)) variables.set(name.toUpperCase(), value);
  }
  const [alone] = lines.length === 1 && !/^[^#]*[=:]/.test(`${lines[0]}`) ? lines : [];
  const [value = alone] = tokenNames.flatMap((name) => variables.get(name) ?? []);
  if (value === undefined) {
    if (keyNames.some((name) => variables.has(name))) throw refusal(globalKeyText);
    throw refusal('neither a token alone nor a line CF_DNS_API_TOKEN=TOKEN');
  }
  return { dns: tokenIn(value), zones: tokenIn(variables.get('ZONE_API_TOKEN') ?? value) };
}
