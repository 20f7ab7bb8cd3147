/** Reads the root certificates in a file of the user. */
import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { messageOf } from '#lib/errors';
import { decodeLoosely } from '#lib/text/text-file';

const pemBlocks = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----([^-]*)-----END /g;

/**
 * Returns the certificates of a PEM or DER file as PEM. Everything else in the file is left out,
 * because it may be a private key, and every user can read the swarm's settings.
 */
export async function readCertificates(file: string): Promise<string> {
  const bytes = await readFile(file).catch((cause: unknown) => {
    throw new Error(`cannot read certificates from ${file}: ${messageOf(cause)}`, { cause });
  });
  const text = decodeLoosely(bytes);
  const blocks = [...text.matchAll(pemBlocks)].map(([, body = '']) => Buffer.from(body, 'base64'));
  if (blocks.length < (text.match(/-----BEGIN [A-Z0-9 ]*CERTIFICATE-----/g)?.length ?? 0)) {
    throw new Error(`a certificate in ${file} is cut off or damaged`);
  }
  const pems = (blocks.length === 0 ? [bytes] : blocks).map((der, index) => {
    try {
      return new X509Certificate(der).toString();
    } catch (cause) {
      const message =
        blocks.length === 0
          ? `${file} has no certificate: give a file in PEM or DER format`
          : `certificate ${index + 1} in ${file} is cut off or damaged`;
      throw new Error(message, { cause });
    }
  });
  return pems.join('');
}
