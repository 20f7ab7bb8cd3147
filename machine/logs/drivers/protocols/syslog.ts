/**
 * Messages for syslog servers, in the formats of Docker: that of local messages, RFC 3164, and RFC
 * 5424 with the tag as application name and message id.
 */
import { nsPerUs } from '#lib/time-units';
import type { LogTarget } from '#model/logging/log-target';
import type { SyslogFormat } from '#model/logging/syslog-options';
import type { SentLine } from '../types.ts';

export interface SyslogSource {
  readonly facility: number;
  readonly format: SyslogFormat;
  readonly hostname: string;
  readonly tag: string;
  /** Of this daemon, as in Docker. */
  readonly pid: number;
}

const severities = { stdout: 6, stderr: 3 } as const;
const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** `Jan  2 15:04:05` in the node's time zone. */
function localTime(timeMs: number): string {
  const time = new Date(timeMs);
  const [hours, minutes, seconds] = [time.getHours(), time.getMinutes(), time.getSeconds()].map(
    (part) => String(part).padStart(2, '0'),
  );
  const day = String(time.getDate()).padStart(2, ' ');
  return `${months[time.getMonth()]} ${day} ${hours}:${minutes}:${seconds}`;
}

function isoTime({ timeMs, timeNs }: SentLine, hasMicroseconds: boolean): string {
  const text = new Date(timeMs).toISOString();
  if (!hasMicroseconds) return `${text.slice(0, -5)}Z`;
  const microseconds = String(Math.floor(timeNs / nsPerUs)).padStart(3, '0');
  return `${text.slice(0, -1)}${microseconds}Z`;
}

/** A field ends at the first space, and an empty one is a dash. */
function field(text: string): string {
  return text.replace(/[^\x21-\x7e]/g, '_') || '-';
}

function headOf(line: SentLine, source: SyslogSource): string {
  const { facility, format, pid } = source;
  const [tag, hostname] = [field(source.tag), field(source.hostname)];
  const priority = `<${facility * 8 + severities[line.stream]}>`;
  switch (format) {
    case '':
      return `${priority}${localTime(line.timeMs)} ${tag}[${pid}]: `;
    case 'rfc3164':
      return `${priority}${localTime(line.timeMs)} ${hostname} ${tag}[${pid}]: `;
    case 'rfc5424':
    case 'rfc5424micro': {
      const time = isoTime(line, format === 'rfc5424micro');
      return `${priority}1 ${time} ${hostname} ${tag} ${pid} ${tag} - `;
    }
  }
}

/** The bytes of the line stay as they are. */
export function syslogMessage(line: SentLine, source: SyslogSource): Buffer {
  return Buffer.concat([Buffer.from(headOf(line, source)), line.text, Buffer.from('\n')]);
}

/** Over TLS, messages of RFC 5424 begin with their length (RFC 5425). Others end with their line. */
export function syslogFrame(
  message: Buffer,
  format: SyslogFormat,
  kind: LogTarget['kind'],
): Buffer {
  if (kind !== 'tls' || !format.startsWith('rfc5424')) return message;
  return Buffer.concat([Buffer.from(`${message.length} `), message]);
}
