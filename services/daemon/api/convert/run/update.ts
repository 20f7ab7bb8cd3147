/** Applies the body of `POST /containers/{id}/update` to the settings of a container. */
import { isDeepStrictEqual } from 'node:util';
import { ShoalError } from '#lib/errors';
import type { ChangeableSettings } from '#machine/containers/standalone/types';
import { Reader } from '../reader.ts';
import { restartOf } from './create.ts';
import type { JsonObject } from './inspect-config.ts';
import { diskFields, resourcesOf } from './resources.ts';
import { isUnset, refuseUnsupported } from './unsupported.ts';

/** Zero and empty values leave the setting as it is, as in Docker. */
const changeableFields = [
  ...['CpuPeriod', 'CpuQuota', 'CpuShares', 'CpusetCpus', 'NanoCpus'],
  ...['Memory', 'MemoryReservation', 'MemorySwap'],
  ...['CpusetMems', 'CpuRealtimePeriod', 'CpuRealtimeRuntime', 'BlkioWeight'],
];
/** The runtime cannot change these in a running container. */
const fixedFields = [
  ...Object.keys(diskFields),
  'Devices',
  'DeviceCgroupRules',
  'DeviceRequests',
  'OomKillDisable',
  'MemorySwappiness',
];

/** The limits as they were sent, for containers of earlier versions, which did not store that. */
function limitsJson({ resources, restart }: ChangeableSettings): JsonObject {
  return {
    CpuShares: resources.cpuShares,
    CpusetCpus: resources.cpusetCpus,
    NanoCpus: resources.nanoCpus,
    Memory: resources.memoryBytes,
    MemoryReservation: resources.memoryReservationBytes,
    MemorySwap: resources.memorySwapBytes,
    PidsLimit: resources.pids,
    RestartPolicy: { Name: restart.name, MaximumRetryCount: restart.retriesMax },
  };
}

function sentChanges(sent: Reader): JsonObject {
  const changes = changeableFields
    .map((name) => [name, sent.raw(name)] as const)
    .filter(([, value]) => !isUnset(value));
  const pids = sent.raw('PidsLimit');
  const hasPolicy = !isUnset(sent.object('RestartPolicy').raw('Name'));
  return {
    ...Object.fromEntries(changes),
    // Here zero is a request: no limit.
    ...(pids === undefined || pids === null ? {} : { PidsLimit: pids }),
    ...(hasPolicy ? { RestartPolicy: sent.raw('RestartPolicy') } : {}),
  };
}

/** The number of processors can be given in two ways, and the last one counts. */
function withoutOldCpus(changes: JsonObject): JsonObject {
  if (changes.NanoCpus !== undefined) return { CpuQuota: 0, CpuPeriod: 0 };
  return changes.CpuQuota === undefined ? {} : { NanoCpus: 0 };
}

/** Without a choice, the limit of memory plus swap stays twice that of memory. */
function swapOf(before: JsonObject, changes: JsonObject): JsonObject {
  const old = Number(before.MemorySwap ?? 0);
  if (changes.Memory === undefined || changes.MemorySwap !== undefined || old === -1) return {};
  if (old === 0 || old === Number(before.Memory) * 2) return { MemorySwap: 0 };
  if (old >= Number(changes.Memory)) return {};
  throw new ShoalError(
    'failed_precondition',
    'Memory limit should be smaller than already set memoryswap limit, update the memoryswap at ' +
      'the same time',
  );
}

function refuseFixed(sent: Reader, before: JsonObject): void {
  for (const name of fixedFields) {
    const value = sent.raw(name);
    if (isUnset(value) || value === -1 || isDeepStrictEqual(value, before[name])) continue;
    throw new ShoalError('unimplemented', `${name} cannot be changed: create the container again`);
  }
}

/** Errors: invalid_argument, unimplemented; failed_precondition if settings contradict. */
export function changeSettings(body: unknown, now: ChangeableSettings): ChangeableSettings {
  const sent = new Reader(body, '');
  refuseUnsupported(sent);
  const before = now.shown?.hostConfig ?? limitsJson(now);
  refuseFixed(sent, before);
  const changes = sentChanges(sent);
  const asked = { ...before, ...withoutOldCpus(changes), ...swapOf(before, changes), ...changes };
  const host = new Reader(asked, '');
  const resources = resourcesOf(host);
  const restart = restartOf(host);
  if (resources.memorySwapBytes > 0 && resources.memoryBytes === 0) {
    const message = 'You should always set the Memory limit when using Memoryswap limit, see usage';
    throw new ShoalError('invalid_argument', message);
  }
  if (now.autoRemove && restart.name !== 'no') {
    throw new ShoalError(
      'failed_precondition',
      'Restart policy cannot be updated because AutoRemove is enabled for the container',
    );
  }
  if (now.shown === undefined) return { ...now, resources, restart };
  const { memoryBytes, memorySwapBytes } = resources;
  const hostConfig = {
    ...asked,
    MemorySwap: memorySwapBytes === 0 ? memoryBytes * 2 : memorySwapBytes,
    RestartPolicy: { Name: restart.name, MaximumRetryCount: restart.retriesMax },
  };
  return { ...now, resources, restart, shown: { ...now.shown, hostConfig } };
}
