/**
 * Reads the password and the credentials of a repository from the data of secrets. Errors name
 * lines by number and never quote them.
 */

import { isShoalError, orError, type ShoalError } from '../errors.ts';
import { assignmentIn } from '../text/secret-text.ts';
import { decodeLoosely, decodeText } from '../text/text-file.ts';
import { problem } from './problems.ts';
import type { Repository } from './types.ts';
import { checkRepositoryUrl, type StorageKind } from './url.ts';

/** The password also seals the cluster's state, whose passphrase has this minimum. */
export const passwordCharsMin = 8;
/** Linux refuses larger environment variables than 128 KiB; session tokens have a few KiB. */
const valueCharsMax = 16 * 1024;

/**
 * Other variables could make restic run a command, read a file of the node or use another
 * repository. That includes some that begin with `AWS_`.
 */
const variablesOf = {
  s3: ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN', 'AWS_DEFAULT_REGION'],
  rest: ['RESTIC_REST_USERNAME', 'RESTIC_REST_PASSWORD'],
  sftp: [],
  directory: [],
} as const satisfies Record<StorageKind, readonly string[]>;

type Variable = (typeof variablesOf)[StorageKind][number];

const aliases: ReadonlyMap<string, Variable> = new Map([
  ['AWS_REGION', 'AWS_DEFAULT_REGION'],
  ['REGION', 'AWS_DEFAULT_REGION'],
]);

/** Files for restic and for the AWS client have these, too. The target itself says all of that. */
const skipped =
  /^(RESTIC_(REPOSITORY|PASSWORD|PASSWORD_FILE)|(AWS_DEFAULT_)?OUTPUT|CLI_PAGER|AWS_CREDENTIAL_EXPIRATION)$/;

const contentOf: Readonly<Record<StorageKind, string>> = {
  s3: `lines NAME=VALUE for ${variablesOf.s3.join(', ')}, and certificates in PEM`,
  rest: `lines NAME=VALUE for ${variablesOf.rest.join(', ')}, and certificates in PEM`,
  sftp: 'a private key without a passphrase, and the lines that "ssh-keyscan HOST" prints',
  directory: 'nothing',
};

export interface Credentials {
  readonly kind: StorageKind;
  readonly variables: Partial<Record<Variable, string>>;
  /** The authorities to trust in place of the system's, in PEM. The three texts may be empty. */
  certificates: string;
  privateKey: string;
  knownHosts: string;
}

/** As restic reads a file: without a byte-order mark, and without white space at its ends. */
export function passwordOf({ password }: Pick<Repository, 'password'>): string {
  return decodeLoosely(Buffer.from(password)).trim();
}

export const knownHost = /^(@[\w-]+\s+)?\S+\s+(ssh|ecdsa|sk)-\S+\s+AAAA[A-Za-z0-9+/]+=*(\s|$)/;
const section = /^\[[^\]]*\]$/;

/** Returns what is wrong with the line, or undefined after it has added it. */
function addLine(found: Credentials, line: string): string | undefined {
  if (found.kind === 'sftp' && knownHost.test(line)) {
    found.knownHosts += `${line}\n`;
    return undefined;
  }
  const { name: written = '', value } = assignmentIn(line) ?? {};
  if (skipped.test(written.toUpperCase())) return undefined;
  const wanted = aliases.get(written.toUpperCase()) ?? written.toUpperCase();
  const allowed: readonly Variable[] = variablesOf[found.kind];
  const name = allowed.find((each) => each === wanted);
  if (name === undefined) return `is not understood: the secret may have ${contentOf[found.kind]}`;
  if (value === undefined) return `has more than the value of ${name}: write one NAME=VALUE a line`;
  if (value.length > valueCharsMax) return `has more than ${valueCharsMax} characters`;
  if ((found.variables[name] ?? value) !== value) return `sets ${name} a second time: keep one`;
  found.variables[name] = value;
  return undefined;
}

export function needsPassphrase(lines: readonly string[]): boolean {
  if (lines.some((line) => /^(-----BEGIN |Proc-Type: .*)ENCRYPTED/.test(line))) return true;
  // A key of OpenSSH begins with a mark of 15 bytes, and the length and name of its cipher.
  const body = Buffer.from(lines.slice(1, -1).join(''), 'base64').toString('latin1');
  return body.startsWith('openssh-key-v1') && !body.startsWith('none', 19);
}

/** Like `addLine`, for the lines of a PEM block. */
function addBlock(found: Credentials, label: string, lines: readonly string[]): string | undefined {
  const text = `${lines.join('\n')}\n`;
  if (label === 'CERTIFICATE' && (found.kind === 's3' || found.kind === 'rest')) {
    found.certificates += text;
    return undefined;
  }
  if (found.kind !== 'sftp' || !label.endsWith('PRIVATE KEY')) {
    return `begins a PEM block of the wrong kind: the secret may have ${contentOf[found.kind]}`;
  }
  if (found.privateKey !== '') return 'begins a second private key: keep one';
  if (needsPassphrase(lines)) {
    return 'begins a key with a passphrase: remove that with "ssh-keygen -p"';
  }
  found.privateKey = text;
  return undefined;
}

function readLines(found: Credentials, text: string): string | undefined {
  const lines = text.split(/\r\n?|\n/).map((line) => line.trim());
  for (let index = 0; index < lines.length; index++) {
    const line = lines[index] ?? '';
    if (/^($|[#;])/.test(line) || (found.kind === 's3' && section.test(line))) continue;
    const where = `line ${index + 1} of its secret`;
    const label = /^-----BEGIN ([A-Z0-9 ]+)-----$/.exec(line)?.[1];
    const end = label === undefined ? index : lines.indexOf(`-----END ${label}-----`, index);
    if (end < 0) return `${where} begins a PEM block that does not end`;
    const wrong =
      label === undefined
        ? addLine(found, line)
        : addBlock(found, label, lines.slice(index, end + 1));
    if (wrong !== undefined) return `${where} ${wrong}`;
    index = end;
  }
  return undefined;
}

function missingIn({ kind, variables, privateKey, knownHosts }: Credentials): string | undefined {
  if (kind === 's3' && !(variables.AWS_ACCESS_KEY_ID && variables.AWS_SECRET_ACCESS_KEY)) {
    return 'S3 needs a secret with the lines AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=…';
  }
  if (kind === 'rest' && variables.RESTIC_REST_PASSWORD && !variables.RESTIC_REST_USERNAME) {
    return 'its secret has RESTIC_REST_PASSWORD, but no RESTIC_REST_USERNAME';
  }
  if (kind === 'sftp' && (privateKey === '' || knownHosts === '')) {
    return `SFTP needs a secret with ${contentOf.sftp}`;
  }
  return undefined;
}

/** Checks the URL, the password and the credentials. Throws `invalid_argument`. */
export function checkRepository(repository: Repository): Credentials {
  const invalid = (text: string): ShoalError => problem('invalid_argument', repository, text);
  const kind = checkRepositoryUrl(repository.url);
  if (passwordOf(repository).length < passwordCharsMin) {
    throw invalid(`the password needs at least ${passwordCharsMin} characters`);
  }
  const text = orError(() => decodeText(repository.credentials, 'its secret'));
  if (isShoalError(text)) throw invalid(text.message);
  if (kind === 'directory' && text.trim() !== '') {
    throw invalid('a directory needs no secret with credentials');
  }
  const found = { kind, variables: {}, certificates: '', privateKey: '', knownHosts: '' };
  const wrong = readLines(found, text) ?? missingIn(found);
  if (wrong !== undefined) throw invalid(wrong);
  return found;
}
