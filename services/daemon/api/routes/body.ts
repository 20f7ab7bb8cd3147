/** Reads the JSON body of a request that must have one. */
import type { JsonLimits } from '#lib/text/nested-json';
import { type Reader, readerOf } from '../convert/reader.ts';
import { HttpError } from '../http/http-error.ts';
import type { ApiRequest } from '../http/request.ts';

/** Returns the JSON body. Throws `HttpError` 400 if there is none. */
export async function requiredJson(request: ApiRequest, limits?: JsonLimits): Promise<unknown> {
  const value = await request.json(limits);
  if (value === undefined) throw new HttpError(400, 'the request has no body: send a JSON object');
  return value;
}

export async function readBody(request: ApiRequest): Promise<Reader> {
  return readerOf(await requiredJson(request), '');
}
