/**
 * Creates a client from a service description: an object with one typed function per method, so
 * that a call with the wrong message does not compile.
 */
import { ignoreRejection } from '../signal.ts';
import { type CallChannel, type CallHeaders, ClientCall } from './client-call.ts';
import { ownProtocol, protocolHeader, renderProtocol } from './protocol.ts';
import type { Method, Service } from './service.ts';
import type { CallOptions, Client } from './types.ts';

type AnyMethod = Method<unknown, unknown>;

const nodeHeaders: CallHeaders = { [protocolHeader]: renderProtocol(ownProtocol) };

/**
 * Clients may share a channel. Every call of this client sends `headers`; those for other programs
 * than shoald replace the default.
 */
export function createClient<S extends Service>(
  service: S,
  channel: CallChannel,
  headers: CallHeaders = nodeHeaders,
): Client<S> {
  const calls = Object.entries(service.methods).map(([name, method]) => [
    name,
    callOf(channel, method, headers),
  ]);
  return Object.freeze(Object.fromEntries(calls)) as Client<S>;
}

function callOf(channel: CallChannel, method: AnyMethod, headers: CallHeaders) {
  if (method.requestStream) return clientStream(channel, method, headers);
  return method.responseStream
    ? serverStream(channel, method, headers)
    : unary(channel, method, headers);
}

function unary(channel: CallChannel, method: AnyMethod, headers: CallHeaders) {
  return async (request: unknown, options: CallOptions = {}): Promise<unknown> => {
    const call = new ClientCall(channel, method, options, headers);
    call.sendOnly(request);
    return await call.response();
  };
}

function serverStream(channel: CallChannel, method: AnyMethod, headers: CallHeaders) {
  return (request: unknown, options: CallOptions = {}): AsyncIterable<unknown> => {
    const call = new ClientCall(channel, method, options, headers);
    call.sendOnly(request);
    return call.responses;
  };
}

function clientStream(channel: CallChannel, method: AnyMethod, headers: CallHeaders) {
  return (options: CallOptions = {}) => {
    const call = new ClientCall(channel, method, options, headers);
    const sender = { send: (message: unknown) => call.send(message), end: () => call.end() };
    if (method.responseStream) return { ...sender, responses: call.responses };
    // A caller whose `send` fails usually does not await the response, which fails the same way.
    return { ...sender, response: ignoreRejection(call.response()) };
  };
}
