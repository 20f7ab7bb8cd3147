/**
 * Asks cosign whether a key has made a signature. cosign gets files and no network: the node's own
 * client has the logins, certificates and mirrors for registries, and no log of Sigstore is used.
 */

import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { ShoalError } from '#lib/errors';
import { ProgramFailure, runProgram } from '#lib/process/run';
import type { Environment } from '#lib/process/start';
import { printable } from '#lib/text/printable';
import { type Signature, signatureType } from './find.ts';

export interface Claim {
  readonly signature: Signature;
  readonly digest: string;
  /** DER in base64. */
  readonly key: string;
}

/** Errors: failed_precondition if cosign is missing or cannot tell. */
export type Cosign = (claim: Claim, signal: AbortSignal) => Promise<boolean>;

const notFoundExitCode = 127;
const wrongKey =
  /invalid signature|verification error|Invalid IEEE_P1363|accepted signatures do not match/;
/** Without a root of trust, cosign would try to download that of Sigstore. */
const emptyRoot = '{"mediaType":"application/vnd.dev.sigstore.trustedroot+json;version=0.1"}';

function argumentsOf({ signature, digest }: Claim): string[] {
  const common = ['--key=key.pem', '--insecure-ignore-tlog'];
  if (signature.kind === 'payload') {
    return ['verify-blob', ...common, '--new-bundle-format=false', '--signature=base64', 'signed'];
  }
  return [
    ...['verify-blob-attestation', ...common, '--new-bundle-format', '--bundle=signed'],
    ...['--trusted-root=root.json', `--type=${signatureType}`],
    ...['--digestAlg=sha256', `--digest=${digest.slice('sha256:'.length)}`],
  ];
}

export interface CosignDeps {
  readonly environment: Environment;
  hostname(): string;
}

export function hasCosign({ PATH = '' }: Environment): boolean {
  return PATH.split(delimiter).some((folder) => existsSync(join(folder, 'cosign')));
}

/** `directory` takes temporary files. */
export function systemCosign(directory: string, deps: CosignDeps): Cosign {
  return async (claim, signal) => {
    const { signature, key } = claim;
    const files = {
      'key.pem': `-----BEGIN PUBLIC KEY-----\n${key}\n-----END PUBLIC KEY-----\n`,
      'root.json': emptyRoot,
      signed: signature.bytes,
      base64: signature.kind === 'payload' ? signature.signature : '',
    };
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const cwd = await mkdtemp(join(directory, 'claim-'));
    try {
      for (const [name, content] of Object.entries(files))
        await writeFile(join(cwd, name), content);
      const result = await runProgram(['unshare', '--net', 'cosign', ...argumentsOf(claim)], {
        ...{ lifetime: 'with daemon', memory: 'ordinary', cwd, signal },
        env: { PATH: deps.environment.PATH, HOME: cwd },
      });
      signal.throwIfAborted();
      if (result.code === 0 || wrongKey.test(result.stderr)) return result.code === 0;
      const stderr = result.stderr.trim().split('\n').at(-1) ?? '';
      const failure = printable(new ProgramFailure('cosign', { ...result, stderr }).message);
      const message =
        result.code === notFoundExitCode
          ? `cosign is not installed on node ${deps.hostname()}: install cosign 3 there`
          : `cosign has failed on node ${deps.hostname()}: ${failure}`;
      throw new ShoalError('failed_precondition', message);
    } finally {
      await rm(cwd, { recursive: true, force: true });
    }
  };
}
