/**
 * Converts between `ShoalError` and gRPC status, so that the client gets an equal error. The
 * details travel as JSON in a binary trailer; causes are not sent.
 */
import { Metadata, type StatusObject } from '@grpc/grpc-js';
import { codeOfGrpcStatus, type ErrorDetails, grpcStatusOf, ShoalError } from '#lib/errors';
import { tryParseJson } from '#lib/objects';
import { shortened } from '#lib/text/printable';

/** Every error status from an `RpcServer` has this trailer, even without details. */
export const detailsTrailer = 'shoal-details-bin';

/** Trailers must fit into the peer's header limit (64 KiB), and percent-encoding triples bytes. */
const messageCharsMax = 4_000;
const detailsBytesMax = 16_384;

export type Status = Pick<StatusObject, 'code' | 'details' | 'metadata'>;

export function statusOf(error: ShoalError): Status {
  const metadata = new Metadata();
  const details = Buffer.from(JSON.stringify(error.details));
  metadata.set(detailsTrailer, details.length <= detailsBytesMax ? details : Buffer.from('{}'));
  // Encode and decode as UTF-8 to replace lone surrogates, which percent-encoding cannot handle.
  const message = Buffer.from(shortened(error.message, messageCharsMax - 1)).toString();
  return { code: grpcStatusOf(error.code), details: message, metadata };
}

/** Returns whether the status comes from an `RpcServer`, not from grpc-js or another server. */
export function isFromHandler(status: Status): boolean {
  return status.metadata.get(detailsTrailer).length > 0;
}

export function errorOf(status: Status): ShoalError {
  const code = codeOfGrpcStatus(status.code);
  return new ShoalError(code, status.details, { details: parseDetails(status.metadata) });
}

/** Keeps only entries of the expected type, because the peer is not trusted. */
function parseDetails(metadata: Metadata): ErrorDetails {
  const raw = metadata.get(detailsTrailer)[0];
  if (raw === undefined) return {};
  const value = tryParseJson(raw.toString());
  if (typeof value !== 'object' || value === null) return {};
  return Object.fromEntries(
    Object.entries(value).filter(
      (entry): entry is [string, string] => typeof entry[1] === 'string',
    ),
  );
}
