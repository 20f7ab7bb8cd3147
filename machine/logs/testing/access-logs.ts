/** Access logs in a temporary directory, and lines for them. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Clock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { wholeLog } from '../../runtime/log-query.ts';
import type { LogQuery } from '../../runtime/types.ts';
import { AccessLogs, type AccessLogsDeps } from '../access-logs.ts';
import { type AccessLogLimits, accessLogLimits } from '../access-retention.ts';

export interface TestLogs {
  readonly logs: AccessLogs;
  readonly folder: string;
  /** The reasons for which lines were lost. */
  readonly warnings: readonly unknown[];
  /** The stored lines of a service, without their line feeds. */
  read(serviceId: string, query?: Partial<LogQuery>): Promise<string[]>;
}

export async function openAccessLogs(
  t: TestContext,
  clock: Clock,
  limits: Partial<AccessLogLimits> = {},
  diskWatch: AccessLogsDeps['diskWatch'] = { problem: undefined },
): Promise<TestLogs> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-access-'));
  const warnings: unknown[] = [];
  const log: AccessLogsDeps['log'] = {
    ...nullLogger,
    warn: (_, fields) => void warnings.push(fields?.reason),
  };
  const options = { folder, limits: { ...accessLogLimits, ...limits } };
  const logs = new AccessLogs(options, { clock, log, diskWatch });
  t.after(() => logs.stop().then(() => rm(folder, { recursive: true, force: true })));
  const read: TestLogs['read'] = async (serviceId, query) => {
    const lines: string[] = [];
    for await (const batch of logs.read(serviceId, { ...wholeLog, ...query }, t.signal)) {
      lines.push(...batch.map(({ data }) => Buffer.from(data).toString().trimEnd()));
    }
    return lines;
  };
  return { logs, folder, warnings, read };
}

/** A line as HAProxy sends it, for a request to `HOST/PATH`. */
export function sentLine(serviceId: string, timeMs: number, target: string, taskId = ''): string {
  const slash = target.indexOf('/');
  const request = [timeMs, target.slice(0, slash), 'GET', target.slice(slash), '192.0.2.1', '-'];
  const server = taskId === '' ? '<NOSRV>' : `${taskId}:10.0.0.2:80::h1`;
  return `${serviceId} ${JSON.stringify([...request, '1', '1.1', 200, 512, 3, server])}`;
}
