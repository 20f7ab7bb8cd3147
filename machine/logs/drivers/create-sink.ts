/** Connects a container's log driver with its server: the right messages over the right link. */
import { readFile } from 'node:fs/promises';
import type { ConnectionOptions } from 'node:tls';
import type { Random } from '#lib/random';
import { parseFluentdOptions } from '#model/logging/fluentd-options';
import { parseGelfOptions } from '#model/logging/gelf-options';
import type { RemoteLogDriver } from '#model/logging/log-driver';
import { type LogOrigin, logAttributes, logTag } from '#model/logging/log-origin';
import type { LogOptions } from '#model/logging/option-values';
import { parseSyslogOptions, type SyslogSettings } from '#model/logging/syslog-options';
import { FluentdSink } from './fluentd-sink.ts';
import { StreamLink, type StreamLinkDeps } from './links/stream-link.ts';
import { UdpLink } from './links/udp-link.ts';
import { UnixLink } from './links/unix-datagrams.ts';
import { compressGelf, gelfDatagrams, gelfMessage } from './protocols/gelf.ts';
import { journalEntry, journalFieldName, journalFields } from './protocols/journald.ts';
import { syslogFrame, syslogMessage } from './protocols/syslog.ts';
import type { LogSink, RetryRules, SentLine } from './types.ts';

export interface SinkDeps extends StreamLinkDeps {
  readonly random: Random;
  /** Where systemd's journal takes entries. */
  readonly journalSocket: string;
}

export interface CreatedSink {
  readonly sink: LogSink;
  readonly retry: RetryRules;
}

const noRules: RetryRules = { retriesMax: undefined, retryMs: undefined };

/** `options` have been checked: an error is a bug or comes from a newer version. */
export function createSink(
  driver: RemoteLogDriver,
  options: LogOptions,
  origin: LogOrigin,
  deps: SinkDeps,
): CreatedSink {
  switch (driver) {
    case 'syslog':
      return { sink: syslogSink(options, origin, deps), retry: noRules };
    case 'gelf':
      return gelfSink(options, origin, deps);
    case 'fluentd':
      return fluentdSink(options, origin, deps);
    case 'journald':
      return { sink: journaldSink(options, origin, deps), retry: noRules };
  }
}

/** A link that takes many messages at once. */
interface Link<Messages> {
  send(messages: Messages): Promise<void>;
  close(): void;
}

function sinkOf<Messages>(
  link: Link<Messages>,
  render: (lines: readonly SentLine[]) => Messages,
): LogSink {
  return { send: async (lines) => link.send(render(lines)), close: () => link.close() };
}

async function tlsOptions({ tls }: SyslogSettings): Promise<ConnectionOptions> {
  const read = async (path: string): Promise<Buffer | undefined> =>
    path === '' ? undefined : readFile(path);
  const [ca, cert, key] = await Promise.all(
    [tls.caFile, tls.certificateFile, tls.keyFile].map(read),
  );
  return {
    ...(ca && { ca }),
    ...(cert && { cert }),
    ...(key && { key }),
    rejectUnauthorized: !tls.isUnverified,
  };
}

function syslogSink(options: LogOptions, origin: LogOrigin, deps: SinkDeps): LogSink {
  const settings = parseSyslogOptions(options);
  const { target, facility, format } = settings;
  const source = {
    ...{ facility, format, pid: process.pid },
    hostname: origin.hostname,
    tag: logTag(options, origin),
  };
  const render = (lines: readonly SentLine[]): readonly Buffer[] =>
    // Docker's driver leaves out empty lines, too.
    lines
      .filter(({ text }) => text.length > 0)
      .map((line) => syslogFrame(syslogMessage(line, source), format, target.kind));
  if (target.kind === 'udp') return sinkOf(new UdpLink(target, deps.lookup), render);
  if (target.kind === 'unixgram') return sinkOf(new UnixLink(target.path), render);
  const tls = target.kind === 'tls' ? { tls: () => tlsOptions(settings) } : {};
  return sinkOf(new StreamLink({ target, ...tls }, deps), render);
}

function gelfSink(options: LogOptions, origin: LogOrigin, deps: SinkDeps): CreatedSink {
  const settings = parseGelfOptions(options);
  const { target, retriesMax, retryMs } = settings;
  const { containerId, name, imageId, imageName, command, createdAt, hostname } = origin;
  const attributes = Object.entries(logAttributes(options, origin)).map(
    ([key, value]) => [key.startsWith('_') ? key : `_${key}`, value] as const,
  );
  const fields = {
    _container_id: containerId,
    _container_name: name,
    _image_id: imageId,
    _image_name: imageName,
    _command: command.join(' '),
    _tag: logTag(options, origin),
    _created: createdAt,
    ...Object.fromEntries(attributes),
  };
  const messagesOf = (lines: readonly SentLine[]): readonly Buffer[] =>
    // The format requires a text.
    lines.filter(({ text }) => text.length > 0).map((line) => gelfMessage(line, hostname, fields));
  const retry = { retriesMax, retryMs };
  if (target.kind === 'udp') {
    const createId = (bytes: number): Uint8Array => deps.random.bytes(bytes);
    const render = (lines: readonly SentLine[]): readonly Buffer[] =>
      messagesOf(lines).flatMap((each) => gelfDatagrams(compressGelf(each, settings), createId));
    return { sink: sinkOf(new UdpLink(target, deps.lookup), render), retry };
  }
  const end = Buffer.from([0]);
  const render = (lines: readonly SentLine[]): readonly Buffer[] =>
    messagesOf(lines).flatMap((each) => [each, end]);
  return { sink: sinkOf(new StreamLink({ target }, deps), render), retry };
}

function fluentdSink(options: LogOptions, origin: LogOrigin, deps: SinkDeps): CreatedSink {
  const settings = parseFluentdOptions(options);
  const { hasNanoseconds, retriesMax, retryMs } = settings;
  const source = {
    tag: logTag(options, origin),
    containerId: origin.containerId,
    containerName: origin.name,
    attributes: logAttributes(options, origin),
    hasNanoseconds,
  };
  return { sink: new FluentdSink(settings, source, deps), retry: { retriesMax, retryMs } };
}

/** The fields have Docker's names, so that `journalctl CONTAINER_NAME=web` finds the lines. */
function journaldSink(options: LogOptions, origin: LogOrigin, deps: SinkDeps): LogSink {
  const { containerId, name, imageName } = origin;
  const tag = logTag(options, origin);
  const attributes = Object.entries(logAttributes(options, origin))
    .map(([key, value]) => [journalFieldName(key), value] as const)
    .filter(([key]) => key !== '');
  const fields = journalFields({
    CONTAINER_ID: containerId.slice(0, 12),
    CONTAINER_ID_FULL: containerId,
    CONTAINER_NAME: name,
    CONTAINER_TAG: tag,
    IMAGE_NAME: imageName,
    SYSLOG_IDENTIFIER: tag,
    ...Object.fromEntries(attributes),
  });
  return sinkOf(new UnixLink(deps.journalSocket), (lines) =>
    lines.map((line) => journalEntry(line, fields)),
  );
}
