// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyBytes, emptyList, emptyMap, messageType, readBytes, readEnd, readInt64, readUint64, withElement, withEntry, writeInt64, writeUint64 } from '#proto/codec/runtime';
import { ConfState, createConfState, readConfState, writeConfState, Entry, createEntry, readEntry, writeEntry, HardState, createHardState, readHardState, writeHardState, Landmark, createLandmark, readLandmark, writeLandmark, Message, createMessage, readMessage, writeMessage } from './raft.js';
import { AdmittedImage, createAdmittedImage, readAdmittedImage, writeAdmittedImage } from './swarm.js';

export const LogLineKind = /* @__PURE__ */ globalThis.Object.freeze({
  LOG_CAUGHT_UP: 0,
  LOG_STDOUT: 1,
  LOG_STDERR: 2,
  LOG_PROGRESS: 3,
});

export const BackendFaultKind = /* @__PURE__ */ globalThis.Object.freeze({
  SILENT: 0,
  TLS: 1,
});

export const LogGapReason = /* @__PURE__ */ globalThis.Object.freeze({
  GAP_AGE: 0,
  GAP_ROOM: 1,
  GAP_OPTIONS: 2,
  GAP_ERASED: 3,
  GAP_SPEED: 4,
});

export const CaptureVolumesRequestStep = /* @__PURE__ */ globalThis.Object.freeze({
  PREPARE: 0,
  FINISH: 1,
  LIVE: 2,
});

export const EndpointRole = /* @__PURE__ */ globalThis.Object.freeze({
  ROLE_NONE: 0,
  ROLE_PRIMARY: 1,
  ROLE_REPLICA: 2,
});

export const EndpointState = /* @__PURE__ */ globalThis.Object.freeze({
  ENDPOINT_STARTING: 0,
  ENDPOINT_READY: 1,
  ENDPOINT_DRAINING: 2,
  ENDPOINT_STANDBY: 3,
});

export function createBackupVolumeRequest(init) {
  return { name: '', ...init };
}
export function writeBackupVolumeRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  return w;
}
export function readBackupVolumeRequest(r, end) {
  const m = createBackupVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackupVolumeRequest = /* @__PURE__ */ messageType('shoal.v1.BackupVolumeRequest', createBackupVolumeRequest, writeBackupVolumeRequest, readBackupVolumeRequest);

export function createBackupVolumeResponse(init) {
  return { data: emptyBytes, note: '', ...init };
}
export function writeBackupVolumeResponse(m, w) {
  if (m.data.length > 0) w.uint32(10).bytes(m.data);
  if (m.note !== '') w.uint32(18).string(m.note);
  return w;
}
export function readBackupVolumeResponse(r, end) {
  const m = createBackupVolumeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.data = readBytes(r);
        break;
      }
      case 2: {
        m.note = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackupVolumeResponse = /* @__PURE__ */ messageType('shoal.v1.BackupVolumeResponse', createBackupVolumeResponse, writeBackupVolumeResponse, readBackupVolumeResponse);

export function createRestoreVolumeRequest(init) {
  return { name: '', force: false, data: emptyBytes, allowsUsers: false, ...init };
}
export function writeRestoreVolumeRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.force !== false) w.uint32(16).bool(m.force);
  if (m.data.length > 0) w.uint32(26).bytes(m.data);
  if (m.allowsUsers !== false) w.uint32(32).bool(m.allowsUsers);
  return w;
}
export function readRestoreVolumeRequest(r, end) {
  const m = createRestoreVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.force = r.bool();
        break;
      }
      case 3: {
        m.data = readBytes(r);
        break;
      }
      case 4: {
        m.allowsUsers = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RestoreVolumeRequest = /* @__PURE__ */ messageType('shoal.v1.RestoreVolumeRequest', createRestoreVolumeRequest, writeRestoreVolumeRequest, readRestoreVolumeRequest);

export function createRestoreVolumeResponse(init) {
  return { notes: emptyList, ...init };
}
export function writeRestoreVolumeResponse(m, w) {
  if (m.notes !== emptyList) for (const v of m.notes) w.uint32(10).string(v);
  return w;
}
export function readRestoreVolumeResponse(r, end) {
  const m = createRestoreVolumeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.notes = withElement(m.notes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RestoreVolumeResponse = /* @__PURE__ */ messageType('shoal.v1.RestoreVolumeResponse', createRestoreVolumeResponse, writeRestoreVolumeResponse, readRestoreVolumeResponse);

export function createInspectNodeVolumeRequest(init) {
  return { name: '', ...init };
}
export function writeInspectNodeVolumeRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  return w;
}
export function readInspectNodeVolumeRequest(r, end) {
  const m = createInspectNodeVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const InspectNodeVolumeRequest = /* @__PURE__ */ messageType('shoal.v1.InspectNodeVolumeRequest', createInspectNodeVolumeRequest, writeInspectNodeVolumeRequest, readInspectNodeVolumeRequest);

export function createInspectNodeVolumeResponse(init) {
  return { json: '', ...init };
}
export function writeInspectNodeVolumeResponse(m, w) {
  if (m.json !== '') w.uint32(10).string(m.json);
  return w;
}
export function readInspectNodeVolumeResponse(r, end) {
  const m = createInspectNodeVolumeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.json = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const InspectNodeVolumeResponse = /* @__PURE__ */ messageType('shoal.v1.InspectNodeVolumeResponse', createInspectNodeVolumeResponse, writeInspectNodeVolumeResponse, readInspectNodeVolumeResponse);

export function createRemoveNodeVolumeRequest(init) {
  return { name: '', force: false, ...init };
}
export function writeRemoveNodeVolumeRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.force !== false) w.uint32(16).bool(m.force);
  return w;
}
export function readRemoveNodeVolumeRequest(r, end) {
  const m = createRemoveNodeVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.force = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveNodeVolumeRequest = /* @__PURE__ */ messageType('shoal.v1.RemoveNodeVolumeRequest', createRemoveNodeVolumeRequest, writeRemoveNodeVolumeRequest, readRemoveNodeVolumeRequest);

export function createRemoveNodeVolumeResponse(init) {
  return { ...init };
}
export function writeRemoveNodeVolumeResponse(m, w) {
  return w;
}
export function readRemoveNodeVolumeResponse(r, end) {
  const m = createRemoveNodeVolumeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveNodeVolumeResponse = /* @__PURE__ */ messageType('shoal.v1.RemoveNodeVolumeResponse', createRemoveNodeVolumeResponse, writeRemoveNodeVolumeResponse, readRemoveNodeVolumeResponse);

export function createInspectMountsRequest(init) {
  return { bindSources: emptyList, volumes: emptyList, ...init };
}
export function writeInspectMountsRequest(m, w) {
  if (m.bindSources !== emptyList) for (const v of m.bindSources) w.uint32(10).string(v);
  if (m.volumes !== emptyList) for (const v of m.volumes) w.uint32(18).string(v);
  return w;
}
export function readInspectMountsRequest(r, end) {
  const m = createInspectMountsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.bindSources = withElement(m.bindSources, r.string());
        break;
      }
      case 2: {
        m.volumes = withElement(m.volumes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const InspectMountsRequest = /* @__PURE__ */ messageType('shoal.v1.InspectMountsRequest', createInspectMountsRequest, writeInspectMountsRequest, readInspectMountsRequest);

export function createInspectMountsResponse(init) {
  return { missingSources: emptyList, volumes: emptyList, sharedSources: emptyList, ...init };
}
export function writeInspectMountsResponse(m, w) {
  if (m.missingSources !== emptyList) for (const v of m.missingSources) w.uint32(10).string(v);
  if (m.volumes !== emptyList) for (const v of m.volumes) writeCarriedVolumeState(v, w.uint32(18).fork()).ldelim();
  if (m.sharedSources !== emptyList) for (const v of m.sharedSources) w.uint32(26).string(v);
  return w;
}
export function readInspectMountsResponse(r, end) {
  const m = createInspectMountsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.missingSources = withElement(m.missingSources, r.string());
        break;
      }
      case 2: {
        m.volumes = withElement(m.volumes, readCarriedVolumeState(r, readEnd(r)));
        break;
      }
      case 3: {
        m.sharedSources = withElement(m.sharedSources, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const InspectMountsResponse = /* @__PURE__ */ messageType('shoal.v1.InspectMountsResponse', createInspectMountsResponse, writeInspectMountsResponse, readInspectMountsResponse);

export function createReleaseCopyRequest(init) {
  return { name: '', taskId: '', ...init };
}
export function writeReleaseCopyRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.taskId !== '') w.uint32(18).string(m.taskId);
  return w;
}
export function readReleaseCopyRequest(r, end) {
  const m = createReleaseCopyRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReleaseCopyRequest = /* @__PURE__ */ messageType('shoal.v1.ReleaseCopyRequest', createReleaseCopyRequest, writeReleaseCopyRequest, readReleaseCopyRequest);

export function createFindWrittenPathsRequest(init) {
  return { taskId: '', paths: emptyList, ...init };
}
export function writeFindWrittenPathsRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.paths !== emptyList) for (const v of m.paths) w.uint32(18).string(v);
  return w;
}
export function readFindWrittenPathsRequest(r, end) {
  const m = createFindWrittenPathsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.paths = withElement(m.paths, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FindWrittenPathsRequest = /* @__PURE__ */ messageType('shoal.v1.FindWrittenPathsRequest', createFindWrittenPathsRequest, writeFindWrittenPathsRequest, readFindWrittenPathsRequest);

export function createFindWrittenPathsResponse(init) {
  return { paths: emptyList, ...init };
}
export function writeFindWrittenPathsResponse(m, w) {
  if (m.paths !== emptyList) for (const v of m.paths) w.uint32(10).string(v);
  return w;
}
export function readFindWrittenPathsResponse(r, end) {
  const m = createFindWrittenPathsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.paths = withElement(m.paths, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FindWrittenPathsResponse = /* @__PURE__ */ messageType('shoal.v1.FindWrittenPathsResponse', createFindWrittenPathsResponse, writeFindWrittenPathsResponse, readFindWrittenPathsResponse);

export function createCarriedVolumeState(init) {
  return { name: '', isWritten: false, taken: '', declined: '', ...init };
}
export function writeCarriedVolumeState(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.isWritten !== false) w.uint32(16).bool(m.isWritten);
  if (m.taken !== '') w.uint32(26).string(m.taken);
  if (m.declined !== '') w.uint32(34).string(m.declined);
  return w;
}
export function readCarriedVolumeState(r, end) {
  const m = createCarriedVolumeState();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.isWritten = r.bool();
        break;
      }
      case 3: {
        m.taken = r.string();
        break;
      }
      case 4: {
        m.declined = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CarriedVolumeState = /* @__PURE__ */ messageType('shoal.v1.CarriedVolumeState', createCarriedVolumeState, writeCarriedVolumeState, readCarriedVolumeState);

export function createReadLogsRequest(init) {
  return { selection: undefined, tasks: emptyList, ...init };
}
export function writeReadLogsRequest(m, w) {
  if (m.selection !== undefined) writeLogSelection(m.selection, w.uint32(10).fork()).ldelim();
  if (m.tasks !== emptyList) for (const v of m.tasks) writeTaskLogRequest(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readReadLogsRequest(r, end) {
  const m = createReadLogsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.selection = readLogSelection(r, readEnd(r));
        break;
      }
      case 2: {
        m.tasks = withElement(m.tasks, readTaskLogRequest(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadLogsRequest = /* @__PURE__ */ messageType('shoal.v1.ReadLogsRequest', createReadLogsRequest, writeReadLogsRequest, readReadLogsRequest);

export function createLogSelection(init) {
  return { stdout: false, stderr: false, follow: false, sinceMs: 0, untilMs: 0, acceptsRuns: false, host: '', statuses: emptyList, slowerThanMs: 0, search: undefined, ...init };
}
export function writeLogSelection(m, w) {
  if (m.stdout !== false) w.uint32(8).bool(m.stdout);
  if (m.stderr !== false) w.uint32(16).bool(m.stderr);
  if (m.follow !== false) w.uint32(24).bool(m.follow);
  if (m.sinceMs !== 0) writeUint64(w.uint32(32), m.sinceMs);
  if (m.untilMs !== 0) writeUint64(w.uint32(40), m.untilMs);
  if (m.acceptsRuns !== false) w.uint32(48).bool(m.acceptsRuns);
  if (m.host !== '') w.uint32(58).string(m.host);
  if (m.statuses !== emptyList) for (const v of m.statuses) w.uint32(66).string(v);
  if (m.slowerThanMs !== 0) w.uint32(72).uint32(m.slowerThanMs);
  if (m.search !== undefined) writeLogSearch(m.search, w.uint32(82).fork()).ldelim();
  return w;
}
export function readLogSelection(r, end) {
  const m = createLogSelection();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stdout = r.bool();
        break;
      }
      case 2: {
        m.stderr = r.bool();
        break;
      }
      case 3: {
        m.follow = r.bool();
        break;
      }
      case 4: {
        m.sinceMs = readUint64(r);
        break;
      }
      case 5: {
        m.untilMs = readUint64(r);
        break;
      }
      case 6: {
        m.acceptsRuns = r.bool();
        break;
      }
      case 7: {
        m.host = r.string();
        break;
      }
      case 8: {
        m.statuses = withElement(m.statuses, r.string());
        break;
      }
      case 9: {
        m.slowerThanMs = r.uint32();
        break;
      }
      case 10: {
        m.search = readLogSearch(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogSelection = /* @__PURE__ */ messageType('shoal.v1.LogSelection', createLogSelection, writeLogSelection, readLogSelection);

export function createTaskLogRequest(init) {
  return { taskId: '', tail: undefined, after: '', ...init };
}
export function writeTaskLogRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.tail !== undefined) w.uint32(16).uint32(m.tail);
  if (m.after !== '') w.uint32(26).string(m.after);
  return w;
}
export function readTaskLogRequest(r, end) {
  const m = createTaskLogRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.tail = r.uint32();
        break;
      }
      case 3: {
        m.after = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskLogRequest = /* @__PURE__ */ messageType('shoal.v1.TaskLogRequest', createTaskLogRequest, writeTaskLogRequest, readTaskLogRequest);

export function createReadLogsResponse(init) {
  return { lines: emptyList, ...init };
}
export function writeReadLogsResponse(m, w) {
  if (m.lines !== emptyList) for (const v of m.lines) writeTaskLogLine(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readReadLogsResponse(r, end) {
  const m = createReadLogsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.lines = withElement(m.lines, readTaskLogLine(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadLogsResponse = /* @__PURE__ */ messageType('shoal.v1.ReadLogsResponse', createReadLogsResponse, writeReadLogsResponse, readReadLogsResponse);

export function createReadKeptLogsRequest(init) {
  return { selection: undefined, sinceMsByService: emptyMap, taskPrefix: '', skippedTaskIds: emptyList, tail: undefined, ...init };
}
export function writeReadKeptLogsRequest(m, w) {
  if (m.selection !== undefined) writeLogSelection(m.selection, w.uint32(10).fork()).ldelim();
  if (m.sinceMsByService !== emptyMap) for (const k of globalThis.Object.keys(m.sinceMsByService)) {
    w.uint32(18).fork().uint32(10).string(k);
    writeUint64(w.uint32(16), m.sinceMsByService[k]);
    w.ldelim();
  }
  if (m.taskPrefix !== '') w.uint32(26).string(m.taskPrefix);
  if (m.skippedTaskIds !== emptyList) for (const v of m.skippedTaskIds) w.uint32(34).string(v);
  if (m.tail !== undefined) w.uint32(40).uint32(m.tail);
  return w;
}
export function readReadKeptLogsRequest(r, end) {
  const m = createReadKeptLogsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.selection = readLogSelection(r, readEnd(r));
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readUint64(r);
          else r.skipType(entryTag & 7);
        }
        m.sinceMsByService = withEntry(m.sinceMsByService, key, value);
        break;
      }
      case 3: {
        m.taskPrefix = r.string();
        break;
      }
      case 4: {
        m.skippedTaskIds = withElement(m.skippedTaskIds, r.string());
        break;
      }
      case 5: {
        m.tail = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadKeptLogsRequest = /* @__PURE__ */ messageType('shoal.v1.ReadKeptLogsRequest', createReadKeptLogsRequest, writeReadKeptLogsRequest, readReadKeptLogsRequest);

export function createReadKeptLogsResponse(init) {
  return { tasks: emptyList, lines: emptyList, ...init };
}
export function writeReadKeptLogsResponse(m, w) {
  if (m.tasks !== emptyList) for (const v of m.tasks) writeKeptTask(v, w.uint32(10).fork()).ldelim();
  if (m.lines !== emptyList) for (const v of m.lines) writeTaskLogLine(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readReadKeptLogsResponse(r, end) {
  const m = createReadKeptLogsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.tasks = withElement(m.tasks, readKeptTask(r, readEnd(r)));
        break;
      }
      case 2: {
        m.lines = withElement(m.lines, readTaskLogLine(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadKeptLogsResponse = /* @__PURE__ */ messageType('shoal.v1.ReadKeptLogsResponse', createReadKeptLogsResponse, writeReadKeptLogsResponse, readReadKeptLogsResponse);

export function createKeptTask(init) {
  return { id: '', slot: 0, serviceId: '', ...init };
}
export function writeKeptTask(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.slot !== 0) writeUint64(w.uint32(16), m.slot);
  if (m.serviceId !== '') w.uint32(26).string(m.serviceId);
  return w;
}
export function readKeptTask(r, end) {
  const m = createKeptTask();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.slot = readUint64(r);
        break;
      }
      case 3: {
        m.serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const KeptTask = /* @__PURE__ */ messageType('shoal.v1.KeptTask', createKeptTask, writeKeptTask, readKeptTask);

export function createEraseLogsRequest(init) {
  return { id: '', service: '', requestedAtMs: 0, serviceId: '', ...init };
}
export function writeEraseLogsRequest(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.service !== '') w.uint32(18).string(m.service);
  if (m.requestedAtMs !== 0) writeUint64(w.uint32(24), m.requestedAtMs);
  if (m.serviceId !== '') w.uint32(34).string(m.serviceId);
  return w;
}
export function readEraseLogsRequest(r, end) {
  const m = createEraseLogsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.service = r.string();
        break;
      }
      case 3: {
        m.requestedAtMs = readUint64(r);
        break;
      }
      case 4: {
        m.serviceId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EraseLogsRequest = /* @__PURE__ */ messageType('shoal.v1.EraseLogsRequest', createEraseLogsRequest, writeEraseLogsRequest, readEraseLogsRequest);

export function createEraseLogsResponse(init) {
  return { ...init };
}
export function writeEraseLogsResponse(m, w) {
  return w;
}
export function readEraseLogsResponse(r, end) {
  const m = createEraseLogsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EraseLogsResponse = /* @__PURE__ */ messageType('shoal.v1.EraseLogsResponse', createEraseLogsResponse, writeEraseLogsResponse, readEraseLogsResponse);

export function createTaskLogLine(init) {
  return { task: 0, time: '', kind: 0, data: emptyBytes, attributes: emptyMap, moreLines: 0, ...init };
}
export function writeTaskLogLine(m, w) {
  if (m.task !== 0) w.uint32(8).uint32(m.task);
  if (m.time !== '') w.uint32(18).string(m.time);
  if (m.kind !== 0) w.uint32(24).int32(m.kind);
  if (m.data.length > 0) w.uint32(34).bytes(m.data);
  if (m.attributes !== emptyMap) for (const k of globalThis.Object.keys(m.attributes)) {
    w.uint32(42).fork().uint32(10).string(k);
    w.uint32(18).string(m.attributes[k]);
    w.ldelim();
  }
  if (m.moreLines !== 0) w.uint32(48).uint32(m.moreLines);
  return w;
}
export function readTaskLogLine(r, end) {
  const m = createTaskLogLine();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.task = r.uint32();
        break;
      }
      case 2: {
        m.time = r.string();
        break;
      }
      case 3: {
        m.kind = r.int32();
        break;
      }
      case 4: {
        m.data = readBytes(r);
        break;
      }
      case 5: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.attributes = withEntry(m.attributes, key, value);
        break;
      }
      case 6: {
        m.moreLines = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskLogLine = /* @__PURE__ */ messageType('shoal.v1.TaskLogLine', createTaskLogLine, writeTaskLogLine, readTaskLogLine);

export function createRunInTaskRequest(init) {
  return { start: undefined, stdin: emptyBytes, endsStdin: false, resize: undefined, leaves: false, ...init };
}
export function writeRunInTaskRequest(m, w) {
  if (m.start !== undefined) writeTaskCommand(m.start, w.uint32(10).fork()).ldelim();
  if (m.stdin.length > 0) w.uint32(18).bytes(m.stdin);
  if (m.endsStdin !== false) w.uint32(24).bool(m.endsStdin);
  if (m.resize !== undefined) writeWindowSize(m.resize, w.uint32(34).fork()).ldelim();
  if (m.leaves !== false) w.uint32(40).bool(m.leaves);
  return w;
}
export function readRunInTaskRequest(r, end) {
  const m = createRunInTaskRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.start = readTaskCommand(r, readEnd(r));
        break;
      }
      case 2: {
        m.stdin = readBytes(r);
        break;
      }
      case 3: {
        m.endsStdin = r.bool();
        break;
      }
      case 4: {
        m.resize = readWindowSize(r, readEnd(r));
        break;
      }
      case 5: {
        m.leaves = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RunInTaskRequest = /* @__PURE__ */ messageType('shoal.v1.RunInTaskRequest', createRunInTaskRequest, writeRunInTaskRequest, readRunInTaskRequest);

export function createTaskCommand(init) {
  return { taskId: '', command: emptyList, env: emptyList, workingDirectory: '', user: '', isPrivileged: false, hasTerminal: false, size: undefined, stdin: false, stdout: false, stderr: false, execId: '', requester: undefined, isMain: false, ...init };
}
export function writeTaskCommand(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.command !== emptyList) for (const v of m.command) w.uint32(18).string(v);
  if (m.env !== emptyList) for (const v of m.env) w.uint32(26).string(v);
  if (m.workingDirectory !== '') w.uint32(34).string(m.workingDirectory);
  if (m.user !== '') w.uint32(42).string(m.user);
  if (m.isPrivileged !== false) w.uint32(48).bool(m.isPrivileged);
  if (m.hasTerminal !== false) w.uint32(56).bool(m.hasTerminal);
  if (m.size !== undefined) writeWindowSize(m.size, w.uint32(66).fork()).ldelim();
  if (m.stdin !== false) w.uint32(72).bool(m.stdin);
  if (m.stdout !== false) w.uint32(80).bool(m.stdout);
  if (m.stderr !== false) w.uint32(88).bool(m.stderr);
  if (m.execId !== '') w.uint32(98).string(m.execId);
  if (m.requester !== undefined) writeRequester(m.requester, w.uint32(106).fork()).ldelim();
  if (m.isMain !== false) w.uint32(112).bool(m.isMain);
  return w;
}
export function readTaskCommand(r, end) {
  const m = createTaskCommand();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.command = withElement(m.command, r.string());
        break;
      }
      case 3: {
        m.env = withElement(m.env, r.string());
        break;
      }
      case 4: {
        m.workingDirectory = r.string();
        break;
      }
      case 5: {
        m.user = r.string();
        break;
      }
      case 6: {
        m.isPrivileged = r.bool();
        break;
      }
      case 7: {
        m.hasTerminal = r.bool();
        break;
      }
      case 8: {
        m.size = readWindowSize(r, readEnd(r));
        break;
      }
      case 9: {
        m.stdin = r.bool();
        break;
      }
      case 10: {
        m.stdout = r.bool();
        break;
      }
      case 11: {
        m.stderr = r.bool();
        break;
      }
      case 12: {
        m.execId = r.string();
        break;
      }
      case 13: {
        m.requester = readRequester(r, readEnd(r));
        break;
      }
      case 14: {
        m.isMain = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskCommand = /* @__PURE__ */ messageType('shoal.v1.TaskCommand', createTaskCommand, writeTaskCommand, readTaskCommand);

export function createConnectToTaskRequest(init) {
  return { start: undefined, bytes: undefined, ...init };
}
export function writeConnectToTaskRequest(m, w) {
  if (m.start !== undefined) writeTaskPort(m.start, w.uint32(10).fork()).ldelim();
  if (m.bytes !== undefined) writeTaskBytes(m.bytes, w.uint32(18).fork()).ldelim();
  return w;
}
export function readConnectToTaskRequest(r, end) {
  const m = createConnectToTaskRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.start = readTaskPort(r, readEnd(r));
        break;
      }
      case 2: {
        m.bytes = readTaskBytes(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ConnectToTaskRequest = /* @__PURE__ */ messageType('shoal.v1.ConnectToTaskRequest', createConnectToTaskRequest, writeConnectToTaskRequest, readConnectToTaskRequest);

export function createTaskPort(init) {
  return { taskId: '', port: 0, requester: undefined, ...init };
}
export function writeTaskPort(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.port !== 0) w.uint32(16).uint32(m.port);
  if (m.requester !== undefined) writeRequester(m.requester, w.uint32(26).fork()).ldelim();
  return w;
}
export function readTaskPort(r, end) {
  const m = createTaskPort();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.port = r.uint32();
        break;
      }
      case 3: {
        m.requester = readRequester(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskPort = /* @__PURE__ */ messageType('shoal.v1.TaskPort', createTaskPort, writeTaskPort, readTaskPort);

export function createTaskBytes(init) {
  return { data: emptyBytes, isEnd: false, ...init };
}
export function writeTaskBytes(m, w) {
  if (m.data.length > 0) w.uint32(10).bytes(m.data);
  if (m.isEnd !== false) w.uint32(16).bool(m.isEnd);
  return w;
}
export function readTaskBytes(r, end) {
  const m = createTaskBytes();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.data = readBytes(r);
        break;
      }
      case 2: {
        m.isEnd = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskBytes = /* @__PURE__ */ messageType('shoal.v1.TaskBytes', createTaskBytes, writeTaskBytes, readTaskBytes);

export function createRequester(init) {
  return { pid: undefined, uid: undefined, loginUid: undefined, ...init };
}
export function writeRequester(m, w) {
  if (m.pid !== undefined) w.uint32(8).uint32(m.pid);
  if (m.uid !== undefined) w.uint32(16).uint32(m.uid);
  if (m.loginUid !== undefined) w.uint32(24).uint32(m.loginUid);
  return w;
}
export function readRequester(r, end) {
  const m = createRequester();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.pid = r.uint32();
        break;
      }
      case 2: {
        m.uid = r.uint32();
        break;
      }
      case 3: {
        m.loginUid = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Requester = /* @__PURE__ */ messageType('shoal.v1.Requester', createRequester, writeRequester, readRequester);

export function createWindowSize(init) {
  return { columns: 0, rows: 0, ...init };
}
export function writeWindowSize(m, w) {
  if (m.columns !== 0) w.uint32(8).uint32(m.columns);
  if (m.rows !== 0) w.uint32(16).uint32(m.rows);
  return w;
}
export function readWindowSize(r, end) {
  const m = createWindowSize();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.columns = r.uint32();
        break;
      }
      case 2: {
        m.rows = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WindowSize = /* @__PURE__ */ messageType('shoal.v1.WindowSize', createWindowSize, writeWindowSize, readWindowSize);

export function createRunInTaskResponse(init) {
  return { stdout: emptyBytes, stderr: emptyBytes, exitCode: undefined, ...init };
}
export function writeRunInTaskResponse(m, w) {
  if (m.stdout.length > 0) w.uint32(10).bytes(m.stdout);
  if (m.stderr.length > 0) w.uint32(18).bytes(m.stderr);
  if (m.exitCode !== undefined) w.uint32(24).int32(m.exitCode);
  return w;
}
export function readRunInTaskResponse(r, end) {
  const m = createRunInTaskResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stdout = readBytes(r);
        break;
      }
      case 2: {
        m.stderr = readBytes(r);
        break;
      }
      case 3: {
        m.exitCode = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RunInTaskResponse = /* @__PURE__ */ messageType('shoal.v1.RunInTaskResponse', createRunInTaskResponse, writeRunInTaskResponse, readRunInTaskResponse);

export function createReadUsageHistoryRequest(init) {
  return { serviceId: '', nowMs: 0, ...init };
}
export function writeReadUsageHistoryRequest(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.nowMs !== 0) writeUint64(w.uint32(16), m.nowMs);
  return w;
}
export function readReadUsageHistoryRequest(r, end) {
  const m = createReadUsageHistoryRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.nowMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadUsageHistoryRequest = /* @__PURE__ */ messageType('shoal.v1.ReadUsageHistoryRequest', createReadUsageHistoryRequest, writeReadUsageHistoryRequest, readReadUsageHistoryRequest);

export function createReadUsageHistoryResponse(init) {
  return { cpus: emptyList, memoryBytes: emptyList, readRates: emptyList, writeRates: emptyList, diskUsedBytes: emptyList, cpuCount: 0, memoryTotalBytes: 0, diskTotalBytes: 0, ...init };
}
export function writeReadUsageHistoryResponse(m, w) {
  if (m.cpus.length > 0) {
    w.uint32(10).fork();
    for (const v of m.cpus) w.double(v);
    w.ldelim();
  }
  if (m.memoryBytes.length > 0) {
    w.uint32(18).fork();
    for (const v of m.memoryBytes) w.double(v);
    w.ldelim();
  }
  if (m.readRates.length > 0) {
    w.uint32(26).fork();
    for (const v of m.readRates) w.double(v);
    w.ldelim();
  }
  if (m.writeRates.length > 0) {
    w.uint32(34).fork();
    for (const v of m.writeRates) w.double(v);
    w.ldelim();
  }
  if (m.diskUsedBytes.length > 0) {
    w.uint32(42).fork();
    for (const v of m.diskUsedBytes) w.double(v);
    w.ldelim();
  }
  if (m.cpuCount !== 0) w.uint32(48).uint32(m.cpuCount);
  if (m.memoryTotalBytes !== 0) writeUint64(w.uint32(56), m.memoryTotalBytes);
  if (m.diskTotalBytes !== 0) writeUint64(w.uint32(64), m.diskTotalBytes);
  return w;
}
export function readReadUsageHistoryResponse(r, end) {
  const m = createReadUsageHistoryResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.cpus = withElement(m.cpus, r.double());
        } else m.cpus = withElement(m.cpus, r.double());
        break;
      }
      case 2: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.memoryBytes = withElement(m.memoryBytes, r.double());
        } else m.memoryBytes = withElement(m.memoryBytes, r.double());
        break;
      }
      case 3: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.readRates = withElement(m.readRates, r.double());
        } else m.readRates = withElement(m.readRates, r.double());
        break;
      }
      case 4: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.writeRates = withElement(m.writeRates, r.double());
        } else m.writeRates = withElement(m.writeRates, r.double());
        break;
      }
      case 5: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.diskUsedBytes = withElement(m.diskUsedBytes, r.double());
        } else m.diskUsedBytes = withElement(m.diskUsedBytes, r.double());
        break;
      }
      case 6: {
        m.cpuCount = r.uint32();
        break;
      }
      case 7: {
        m.memoryTotalBytes = readUint64(r);
        break;
      }
      case 8: {
        m.diskTotalBytes = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadUsageHistoryResponse = /* @__PURE__ */ messageType('shoal.v1.ReadUsageHistoryResponse', createReadUsageHistoryResponse, writeReadUsageHistoryResponse, readReadUsageHistoryResponse);

export function createCheckTaskPortsRequest(init) {
  return { taskId: '', ports: emptyList, ...init };
}
export function writeCheckTaskPortsRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.ports.length > 0) {
    w.uint32(18).fork();
    for (const v of m.ports) w.uint32(v);
    w.ldelim();
  }
  return w;
}
export function readCheckTaskPortsRequest(r, end) {
  const m = createCheckTaskPortsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.ports = withElement(m.ports, r.uint32());
        } else m.ports = withElement(m.ports, r.uint32());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CheckTaskPortsRequest = /* @__PURE__ */ messageType('shoal.v1.CheckTaskPortsRequest', createCheckTaskPortsRequest, writeCheckTaskPortsRequest, readCheckTaskPortsRequest);

export function createCheckTaskPortsResponse(init) {
  return { closedPort: 0, advice: '', instead: '', areAllClosed: false, ipv4OnlyPorts: emptyList, hasPublicIpv6: false, ...init };
}
export function writeCheckTaskPortsResponse(m, w) {
  if (m.closedPort !== 0) w.uint32(8).uint32(m.closedPort);
  if (m.advice !== '') w.uint32(18).string(m.advice);
  if (m.instead !== '') w.uint32(26).string(m.instead);
  if (m.areAllClosed !== false) w.uint32(32).bool(m.areAllClosed);
  if (m.ipv4OnlyPorts.length > 0) {
    w.uint32(42).fork();
    for (const v of m.ipv4OnlyPorts) w.uint32(v);
    w.ldelim();
  }
  if (m.hasPublicIpv6 !== false) w.uint32(48).bool(m.hasPublicIpv6);
  return w;
}
export function readCheckTaskPortsResponse(r, end) {
  const m = createCheckTaskPortsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.closedPort = r.uint32();
        break;
      }
      case 2: {
        m.advice = r.string();
        break;
      }
      case 3: {
        m.instead = r.string();
        break;
      }
      case 4: {
        m.areAllClosed = r.bool();
        break;
      }
      case 5: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.ipv4OnlyPorts = withElement(m.ipv4OnlyPorts, r.uint32());
        } else m.ipv4OnlyPorts = withElement(m.ipv4OnlyPorts, r.uint32());
        break;
      }
      case 6: {
        m.hasPublicIpv6 = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CheckTaskPortsResponse = /* @__PURE__ */ messageType('shoal.v1.CheckTaskPortsResponse', createCheckTaskPortsResponse, writeCheckTaskPortsResponse, readCheckTaskPortsResponse);

export function createListTaskProcessesRequest(init) {
  return { taskId: '', psArgs: '', ...init };
}
export function writeListTaskProcessesRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.psArgs !== '') w.uint32(18).string(m.psArgs);
  return w;
}
export function readListTaskProcessesRequest(r, end) {
  const m = createListTaskProcessesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.psArgs = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListTaskProcessesRequest = /* @__PURE__ */ messageType('shoal.v1.ListTaskProcessesRequest', createListTaskProcessesRequest, writeListTaskProcessesRequest, readListTaskProcessesRequest);

export function createListTaskProcessesResponse(init) {
  return { titles: emptyList, processes: emptyList, ...init };
}
export function writeListTaskProcessesResponse(m, w) {
  if (m.titles !== emptyList) for (const v of m.titles) w.uint32(10).string(v);
  if (m.processes !== emptyList) for (const v of m.processes) writeProcessRow(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readListTaskProcessesResponse(r, end) {
  const m = createListTaskProcessesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.titles = withElement(m.titles, r.string());
        break;
      }
      case 2: {
        m.processes = withElement(m.processes, readProcessRow(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListTaskProcessesResponse = /* @__PURE__ */ messageType('shoal.v1.ListTaskProcessesResponse', createListTaskProcessesResponse, writeListTaskProcessesResponse, readListTaskProcessesResponse);

export function createProcessRow(init) {
  return { fields: emptyList, ...init };
}
export function writeProcessRow(m, w) {
  if (m.fields !== emptyList) for (const v of m.fields) w.uint32(10).string(v);
  return w;
}
export function readProcessRow(r, end) {
  const m = createProcessRow();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.fields = withElement(m.fields, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ProcessRow = /* @__PURE__ */ messageType('shoal.v1.ProcessRow', createProcessRow, writeProcessRow, readProcessRow);

export function createWatchTaskUsageRequest(init) {
  return { taskIds: emptyList, ...init };
}
export function writeWatchTaskUsageRequest(m, w) {
  if (m.taskIds !== emptyList) for (const v of m.taskIds) w.uint32(10).string(v);
  return w;
}
export function readWatchTaskUsageRequest(r, end) {
  const m = createWatchTaskUsageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskIds = withElement(m.taskIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WatchTaskUsageRequest = /* @__PURE__ */ messageType('shoal.v1.WatchTaskUsageRequest', createWatchTaskUsageRequest, writeWatchTaskUsageRequest, readWatchTaskUsageRequest);

export function createWatchTaskUsageResponse(init) {
  return { usages: emptyList, ...init };
}
export function writeWatchTaskUsageResponse(m, w) {
  if (m.usages !== emptyList) for (const v of m.usages) writeTaskUsage(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readWatchTaskUsageResponse(r, end) {
  const m = createWatchTaskUsageResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.usages = withElement(m.usages, readTaskUsage(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WatchTaskUsageResponse = /* @__PURE__ */ messageType('shoal.v1.WatchTaskUsageResponse', createWatchTaskUsageResponse, writeWatchTaskUsageResponse, readWatchTaskUsageResponse);

export function createTaskUsage(init) {
  return { taskId: '', cpuNs: 0, memoryBytes: 0, memoryLimitBytes: 0, receivedBytes: 0, sentBytes: 0, readBytes: 0, writtenBytes: 0, processes: 0, cpuTotalUs: 0, readAtMs: 0, ...init };
}
export function writeTaskUsage(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.cpuNs !== 0) writeUint64(w.uint32(16), m.cpuNs);
  if (m.memoryBytes !== 0) writeUint64(w.uint32(24), m.memoryBytes);
  if (m.memoryLimitBytes !== 0) writeUint64(w.uint32(32), m.memoryLimitBytes);
  if (m.receivedBytes !== 0) writeUint64(w.uint32(40), m.receivedBytes);
  if (m.sentBytes !== 0) writeUint64(w.uint32(48), m.sentBytes);
  if (m.readBytes !== 0) writeUint64(w.uint32(56), m.readBytes);
  if (m.writtenBytes !== 0) writeUint64(w.uint32(64), m.writtenBytes);
  if (m.processes !== 0) writeUint64(w.uint32(72), m.processes);
  if (m.cpuTotalUs !== 0) writeUint64(w.uint32(80), m.cpuTotalUs);
  if (m.readAtMs !== 0) writeUint64(w.uint32(88), m.readAtMs);
  return w;
}
export function readTaskUsage(r, end) {
  const m = createTaskUsage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.cpuNs = readUint64(r);
        break;
      }
      case 3: {
        m.memoryBytes = readUint64(r);
        break;
      }
      case 4: {
        m.memoryLimitBytes = readUint64(r);
        break;
      }
      case 5: {
        m.receivedBytes = readUint64(r);
        break;
      }
      case 6: {
        m.sentBytes = readUint64(r);
        break;
      }
      case 7: {
        m.readBytes = readUint64(r);
        break;
      }
      case 8: {
        m.writtenBytes = readUint64(r);
        break;
      }
      case 9: {
        m.processes = readUint64(r);
        break;
      }
      case 10: {
        m.cpuTotalUs = readUint64(r);
        break;
      }
      case 11: {
        m.readAtMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskUsage = /* @__PURE__ */ messageType('shoal.v1.TaskUsage', createTaskUsage, writeTaskUsage, readTaskUsage);

export function createStatTaskFileRequest(init) {
  return { taskId: '', path: '', ...init };
}
export function writeStatTaskFileRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.path !== '') w.uint32(18).string(m.path);
  return w;
}
export function readStatTaskFileRequest(r, end) {
  const m = createStatTaskFileRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.path = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StatTaskFileRequest = /* @__PURE__ */ messageType('shoal.v1.StatTaskFileRequest', createStatTaskFileRequest, writeStatTaskFileRequest, readStatTaskFileRequest);

export function createStatTaskFileResponse(init) {
  return { file: undefined, ...init };
}
export function writeStatTaskFileResponse(m, w) {
  if (m.file !== undefined) writeTaskFile(m.file, w.uint32(10).fork()).ldelim();
  return w;
}
export function readStatTaskFileResponse(r, end) {
  const m = createStatTaskFileResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.file = readTaskFile(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StatTaskFileResponse = /* @__PURE__ */ messageType('shoal.v1.StatTaskFileResponse', createStatTaskFileResponse, writeStatTaskFileResponse, readStatTaskFileResponse);

export function createTaskFile(init) {
  return { name: '', sizeBytes: 0, mode: 0, modifiedMs: 0, linkTarget: '', canKeepNewer: false, ...init };
}
export function writeTaskFile(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.sizeBytes !== 0) writeUint64(w.uint32(16), m.sizeBytes);
  if (m.mode !== 0) w.uint32(24).uint32(m.mode);
  if (m.modifiedMs !== 0) writeInt64(w.uint32(32), m.modifiedMs);
  if (m.linkTarget !== '') w.uint32(42).string(m.linkTarget);
  if (m.canKeepNewer !== false) w.uint32(48).bool(m.canKeepNewer);
  return w;
}
export function readTaskFile(r, end) {
  const m = createTaskFile();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.sizeBytes = readUint64(r);
        break;
      }
      case 3: {
        m.mode = r.uint32();
        break;
      }
      case 4: {
        m.modifiedMs = readInt64(r);
        break;
      }
      case 5: {
        m.linkTarget = r.string();
        break;
      }
      case 6: {
        m.canKeepNewer = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TaskFile = /* @__PURE__ */ messageType('shoal.v1.TaskFile', createTaskFile, writeTaskFile, readTaskFile);

export function createReadTaskFilesRequest(init) {
  return { taskId: '', path: '', ...init };
}
export function writeReadTaskFilesRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.path !== '') w.uint32(18).string(m.path);
  return w;
}
export function readReadTaskFilesRequest(r, end) {
  const m = createReadTaskFilesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.path = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadTaskFilesRequest = /* @__PURE__ */ messageType('shoal.v1.ReadTaskFilesRequest', createReadTaskFilesRequest, writeReadTaskFilesRequest, readReadTaskFilesRequest);

export function createReadTaskFilesResponse(init) {
  return { file: undefined, data: emptyBytes, ...init };
}
export function writeReadTaskFilesResponse(m, w) {
  if (m.file !== undefined) writeTaskFile(m.file, w.uint32(10).fork()).ldelim();
  if (m.data.length > 0) w.uint32(18).bytes(m.data);
  return w;
}
export function readReadTaskFilesResponse(r, end) {
  const m = createReadTaskFilesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.file = readTaskFile(r, readEnd(r));
        break;
      }
      case 2: {
        m.data = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadTaskFilesResponse = /* @__PURE__ */ messageType('shoal.v1.ReadTaskFilesResponse', createReadTaskFilesResponse, writeReadTaskFilesResponse, readReadTaskFilesResponse);

export function createWriteTaskFilesRequest(init) {
  return { start: undefined, data: emptyBytes, ...init };
}
export function writeWriteTaskFilesRequest(m, w) {
  if (m.start !== undefined) writeWriteTaskFilesStart(m.start, w.uint32(10).fork()).ldelim();
  if (m.data.length > 0) w.uint32(18).bytes(m.data);
  return w;
}
export function readWriteTaskFilesRequest(r, end) {
  const m = createWriteTaskFilesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.start = readWriteTaskFilesStart(r, readEnd(r));
        break;
      }
      case 2: {
        m.data = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WriteTaskFilesRequest = /* @__PURE__ */ messageType('shoal.v1.WriteTaskFilesRequest', createWriteTaskFilesRequest, writeWriteTaskFilesRequest, readWriteTaskFilesRequest);

export function createWriteTaskFilesStart(init) {
  return { taskId: '', path: '', keepsKinds: false, belongsToUser: false, keepsNewer: false, ...init };
}
export function writeWriteTaskFilesStart(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.path !== '') w.uint32(18).string(m.path);
  if (m.keepsKinds !== false) w.uint32(24).bool(m.keepsKinds);
  if (m.belongsToUser !== false) w.uint32(32).bool(m.belongsToUser);
  if (m.keepsNewer !== false) w.uint32(40).bool(m.keepsNewer);
  return w;
}
export function readWriteTaskFilesStart(r, end) {
  const m = createWriteTaskFilesStart();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.path = r.string();
        break;
      }
      case 3: {
        m.keepsKinds = r.bool();
        break;
      }
      case 4: {
        m.belongsToUser = r.bool();
        break;
      }
      case 5: {
        m.keepsNewer = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WriteTaskFilesStart = /* @__PURE__ */ messageType('shoal.v1.WriteTaskFilesStart', createWriteTaskFilesStart, writeWriteTaskFilesStart, readWriteTaskFilesStart);

export function createWriteTaskFilesResponse(init) {
  return { ...init };
}
export function writeWriteTaskFilesResponse(m, w) {
  return w;
}
export function readWriteTaskFilesResponse(r, end) {
  const m = createWriteTaskFilesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WriteTaskFilesResponse = /* @__PURE__ */ messageType('shoal.v1.WriteTaskFilesResponse', createWriteTaskFilesResponse, writeWriteTaskFilesResponse, readWriteTaskFilesResponse);

export function createListHostContainersRequest(init) {
  return { ...init };
}
export function writeListHostContainersRequest(m, w) {
  return w;
}
export function readListHostContainersRequest(r, end) {
  const m = createListHostContainersRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListHostContainersRequest = /* @__PURE__ */ messageType('shoal.v1.ListHostContainersRequest', createListHostContainersRequest, writeListHostContainersRequest, readListHostContainersRequest);

export function createListHostContainersResponse(init) {
  return { containers: emptyList, ...init };
}
export function writeListHostContainersResponse(m, w) {
  if (m.containers !== emptyList) for (const v of m.containers) writeHostContainer(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListHostContainersResponse(r, end) {
  const m = createListHostContainersResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.containers = withElement(m.containers, readHostContainer(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListHostContainersResponse = /* @__PURE__ */ messageType('shoal.v1.ListHostContainersResponse', createListHostContainersResponse, writeListHostContainersResponse, readListHostContainersResponse);

export function createHostContainer(init) {
  return { serviceId: '', runsAsRoot: false, obstacle: '', ...init };
}
export function writeHostContainer(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.runsAsRoot !== false) w.uint32(16).bool(m.runsAsRoot);
  if (m.obstacle !== '') w.uint32(26).string(m.obstacle);
  return w;
}
export function readHostContainer(r, end) {
  const m = createHostContainer();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.runsAsRoot = r.bool();
        break;
      }
      case 3: {
        m.obstacle = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HostContainer = /* @__PURE__ */ messageType('shoal.v1.HostContainer', createHostContainer, writeHostContainer, readHostContainer);

export function createTryEncryptionRequest(init) {
  return { ...init };
}
export function writeTryEncryptionRequest(m, w) {
  return w;
}
export function readTryEncryptionRequest(r, end) {
  const m = createTryEncryptionRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TryEncryptionRequest = /* @__PURE__ */ messageType('shoal.v1.TryEncryptionRequest', createTryEncryptionRequest, writeTryEncryptionRequest, readTryEncryptionRequest);

export function createTryEncryptionResponse(init) {
  return { silentNodes: emptyList, ...init };
}
export function writeTryEncryptionResponse(m, w) {
  if (m.silentNodes !== emptyList) for (const v of m.silentNodes) w.uint32(10).string(v);
  return w;
}
export function readTryEncryptionResponse(r, end) {
  const m = createTryEncryptionResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.silentNodes = withElement(m.silentNodes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TryEncryptionResponse = /* @__PURE__ */ messageType('shoal.v1.TryEncryptionResponse', createTryEncryptionResponse, writeTryEncryptionResponse, readTryEncryptionResponse);

export function createVerifyNetworksRequest(init) {
  return { tableVersions: emptyMap, ...init };
}
export function writeVerifyNetworksRequest(m, w) {
  if (m.tableVersions !== emptyMap) for (const k of globalThis.Object.keys(m.tableVersions)) {
    w.uint32(10).fork().uint32(10).string(k);
    writeUint64(w.uint32(16), m.tableVersions[k]);
    w.ldelim();
  }
  return w;
}
export function readVerifyNetworksRequest(r, end) {
  const m = createVerifyNetworksRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readUint64(r);
          else r.skipType(entryTag & 7);
        }
        m.tableVersions = withEntry(m.tableVersions, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VerifyNetworksRequest = /* @__PURE__ */ messageType('shoal.v1.VerifyNetworksRequest', createVerifyNetworksRequest, writeVerifyNetworksRequest, readVerifyNetworksRequest);

export function createVerifyNetworksResponse(init) {
  return { differences: emptyMap, applied: emptyMap, silentNodes: emptyList, ...init };
}
export function writeVerifyNetworksResponse(m, w) {
  if (m.differences !== emptyMap) for (const k of globalThis.Object.keys(m.differences)) {
    w.uint32(10).fork().uint32(10).string(k);
    w.uint32(18).string(m.differences[k]);
    w.ldelim();
  }
  if (m.applied !== emptyMap) for (const k of globalThis.Object.keys(m.applied)) {
    w.uint32(18).fork().uint32(10).string(k);
    writeUint64(w.uint32(16), m.applied[k]);
    w.ldelim();
  }
  if (m.silentNodes !== emptyList) for (const v of m.silentNodes) w.uint32(26).string(v);
  return w;
}
export function readVerifyNetworksResponse(r, end) {
  const m = createVerifyNetworksResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.differences = withEntry(m.differences, key, value);
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readUint64(r);
          else r.skipType(entryTag & 7);
        }
        m.applied = withEntry(m.applied, key, value);
        break;
      }
      case 3: {
        m.silentNodes = withElement(m.silentNodes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VerifyNetworksResponse = /* @__PURE__ */ messageType('shoal.v1.VerifyNetworksResponse', createVerifyNetworksResponse, writeVerifyNetworksResponse, readVerifyNetworksResponse);

export function createWatchEventsRequest(init) {
  return { after: undefined, ...init };
}
export function writeWatchEventsRequest(m, w) {
  if (m.after !== undefined) writeNodeEventPlace(m.after, w.uint32(10).fork()).ldelim();
  return w;
}
export function readWatchEventsRequest(r, end) {
  const m = createWatchEventsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.after = readNodeEventPlace(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WatchEventsRequest = /* @__PURE__ */ messageType('shoal.v1.WatchEventsRequest', createWatchEventsRequest, writeWatchEventsRequest, readWatchEventsRequest);

export function createNodeEventPlace(init) {
  return { timeMs: 0, count: 0, ...init };
}
export function writeNodeEventPlace(m, w) {
  if (m.timeMs !== 0) writeUint64(w.uint32(8), m.timeMs);
  if (m.count !== 0) w.uint32(16).uint32(m.count);
  return w;
}
export function readNodeEventPlace(r, end) {
  const m = createNodeEventPlace();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.timeMs = readUint64(r);
        break;
      }
      case 2: {
        m.count = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeEventPlace = /* @__PURE__ */ messageType('shoal.v1.NodeEventPlace', createNodeEventPlace, writeNodeEventPlace, readNodeEventPlace);

export function createWatchEventsResponse(init) {
  return { event: undefined, caughtUp: undefined, ...init };
}
export function writeWatchEventsResponse(m, w) {
  if (m.event !== undefined) writeNodeEvent(m.event, w.uint32(10).fork()).ldelim();
  if (m.caughtUp !== undefined) writeNodeEventPlace(m.caughtUp, w.uint32(18).fork()).ldelim();
  return w;
}
export function readWatchEventsResponse(r, end) {
  const m = createWatchEventsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.event = readNodeEvent(r, readEnd(r));
        break;
      }
      case 2: {
        m.caughtUp = readNodeEventPlace(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WatchEventsResponse = /* @__PURE__ */ messageType('shoal.v1.WatchEventsResponse', createWatchEventsResponse, writeWatchEventsResponse, readWatchEventsResponse);

export function createNodeEvent(init) {
  return { type: '', action: '', id: '', attributes: emptyMap, timeMs: 0, ...init };
}
export function writeNodeEvent(m, w) {
  if (m.type !== '') w.uint32(10).string(m.type);
  if (m.action !== '') w.uint32(18).string(m.action);
  if (m.id !== '') w.uint32(26).string(m.id);
  if (m.attributes !== emptyMap) for (const k of globalThis.Object.keys(m.attributes)) {
    w.uint32(34).fork().uint32(10).string(k);
    w.uint32(18).string(m.attributes[k]);
    w.ldelim();
  }
  if (m.timeMs !== 0) writeUint64(w.uint32(40), m.timeMs);
  return w;
}
export function readNodeEvent(r, end) {
  const m = createNodeEvent();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.type = r.string();
        break;
      }
      case 2: {
        m.action = r.string();
        break;
      }
      case 3: {
        m.id = r.string();
        break;
      }
      case 4: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.attributes = withEntry(m.attributes, key, value);
        break;
      }
      case 5: {
        m.timeMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeEvent = /* @__PURE__ */ messageType('shoal.v1.NodeEvent', createNodeEvent, writeNodeEvent, readNodeEvent);

export function createRunTakeoverStepRequest(init) {
  return { step: '', request: emptyBytes, ...init };
}
export function writeRunTakeoverStepRequest(m, w) {
  if (m.step !== '') w.uint32(10).string(m.step);
  if (m.request.length > 0) w.uint32(18).bytes(m.request);
  return w;
}
export function readRunTakeoverStepRequest(r, end) {
  const m = createRunTakeoverStepRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.step = r.string();
        break;
      }
      case 2: {
        m.request = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RunTakeoverStepRequest = /* @__PURE__ */ messageType('shoal.v1.RunTakeoverStepRequest', createRunTakeoverStepRequest, writeRunTakeoverStepRequest, readRunTakeoverStepRequest);

export function createRunTakeoverStepResponse(init) {
  return { progress: '', result: emptyBytes, ...init };
}
export function writeRunTakeoverStepResponse(m, w) {
  if (m.progress !== '') w.uint32(10).string(m.progress);
  if (m.result.length > 0) w.uint32(18).bytes(m.result);
  return w;
}
export function readRunTakeoverStepResponse(r, end) {
  const m = createRunTakeoverStepResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.progress = r.string();
        break;
      }
      case 2: {
        m.result = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RunTakeoverStepResponse = /* @__PURE__ */ messageType('shoal.v1.RunTakeoverStepResponse', createRunTakeoverStepResponse, writeRunTakeoverStepResponse, readRunTakeoverStepResponse);

export function createFindProgramsRequest(init) {
  return { programs: emptyList, ...init };
}
export function writeFindProgramsRequest(m, w) {
  if (m.programs !== emptyList) for (const v of m.programs) w.uint32(10).string(v);
  return w;
}
export function readFindProgramsRequest(r, end) {
  const m = createFindProgramsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.programs = withElement(m.programs, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FindProgramsRequest = /* @__PURE__ */ messageType('shoal.v1.FindProgramsRequest', createFindProgramsRequest, writeFindProgramsRequest, readFindProgramsRequest);

export function createFindProgramsResponse(init) {
  return { missing: emptyList, ...init };
}
export function writeFindProgramsResponse(m, w) {
  if (m.missing !== emptyList) for (const v of m.missing) w.uint32(10).string(v);
  return w;
}
export function readFindProgramsResponse(r, end) {
  const m = createFindProgramsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.missing = withElement(m.missing, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FindProgramsResponse = /* @__PURE__ */ messageType('shoal.v1.FindProgramsResponse', createFindProgramsResponse, writeFindProgramsResponse, readFindProgramsResponse);

export function createLogStamp(init) {
  return { id: '', term: 0, bytes: 0, ...init };
}
export function writeLogStamp(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.term !== 0) writeUint64(w.uint32(16), m.term);
  if (m.bytes !== 0) writeUint64(w.uint32(24), m.bytes);
  return w;
}
export function readLogStamp(r, end) {
  const m = createLogStamp();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.term = readUint64(r);
        break;
      }
      case 3: {
        m.bytes = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogStamp = /* @__PURE__ */ messageType('shoal.v1.LogStamp', createLogStamp, writeLogStamp, readLogStamp);

export function createSyncLogCopiesRequest(init) {
  return { removedIds: emptyList, stamp: undefined, data: emptyBytes, lists: false, ...init };
}
export function writeSyncLogCopiesRequest(m, w) {
  if (m.removedIds !== emptyList) for (const v of m.removedIds) w.uint32(10).string(v);
  if (m.stamp !== undefined) writeLogStamp(m.stamp, w.uint32(18).fork()).ldelim();
  if (m.data.length > 0) w.uint32(26).bytes(m.data);
  if (m.lists !== false) w.uint32(32).bool(m.lists);
  return w;
}
export function readSyncLogCopiesRequest(r, end) {
  const m = createSyncLogCopiesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.removedIds = withElement(m.removedIds, r.string());
        break;
      }
      case 2: {
        m.stamp = readLogStamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.data = readBytes(r);
        break;
      }
      case 4: {
        m.lists = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SyncLogCopiesRequest = /* @__PURE__ */ messageType('shoal.v1.SyncLogCopiesRequest', createSyncLogCopiesRequest, writeSyncLogCopiesRequest, readSyncLogCopiesRequest);

export function createSyncLogCopiesResponse(init) {
  return { stamps: emptyList, ...init };
}
export function writeSyncLogCopiesResponse(m, w) {
  if (m.stamps !== emptyList) for (const v of m.stamps) writeLogStamp(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readSyncLogCopiesResponse(r, end) {
  const m = createSyncLogCopiesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stamps = withElement(m.stamps, readLogStamp(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SyncLogCopiesResponse = /* @__PURE__ */ messageType('shoal.v1.SyncLogCopiesResponse', createSyncLogCopiesResponse, writeSyncLogCopiesResponse, readSyncLogCopiesResponse);

export function createReadLogCopyRequest(init) {
  return { stamp: undefined, ...init };
}
export function writeReadLogCopyRequest(m, w) {
  if (m.stamp !== undefined) writeLogStamp(m.stamp, w.uint32(10).fork()).ldelim();
  return w;
}
export function readReadLogCopyRequest(r, end) {
  const m = createReadLogCopyRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stamp = readLogStamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadLogCopyRequest = /* @__PURE__ */ messageType('shoal.v1.ReadLogCopyRequest', createReadLogCopyRequest, writeReadLogCopyRequest, readReadLogCopyRequest);

export function createReadLogCopyResponse(init) {
  return { data: emptyBytes, ...init };
}
export function writeReadLogCopyResponse(m, w) {
  if (m.data.length > 0) w.uint32(10).bytes(m.data);
  return w;
}
export function readReadLogCopyResponse(r, end) {
  const m = createReadLogCopyResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.data = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadLogCopyResponse = /* @__PURE__ */ messageType('shoal.v1.ReadLogCopyResponse', createReadLogCopyResponse, writeReadLogCopyResponse, readReadLogCopyResponse);

export function createEdgeUpdate(init) {
  return { version: 0, settings: undefined, setCertificates: emptyList, removedCertificates: emptyList, setChallenges: emptyMap, removedChallenges: emptyList, isComplete: false, ...init };
}
export function writeEdgeUpdate(m, w) {
  if (m.version !== 0) writeUint64(w.uint32(8), m.version);
  if (m.settings !== undefined) writeEdgeSettings(m.settings, w.uint32(18).fork()).ldelim();
  if (m.setCertificates !== emptyList) for (const v of m.setCertificates) writeEdgeCertificate(v, w.uint32(26).fork()).ldelim();
  if (m.removedCertificates !== emptyList) for (const v of m.removedCertificates) w.uint32(34).string(v);
  if (m.setChallenges !== emptyMap) for (const k of globalThis.Object.keys(m.setChallenges)) {
    w.uint32(42).fork().uint32(10).string(k);
    w.uint32(18).string(m.setChallenges[k]);
    w.ldelim();
  }
  if (m.removedChallenges !== emptyList) for (const v of m.removedChallenges) w.uint32(50).string(v);
  if (m.isComplete !== false) w.uint32(56).bool(m.isComplete);
  return w;
}
export function readEdgeUpdate(r, end) {
  const m = createEdgeUpdate();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.version = readUint64(r);
        break;
      }
      case 2: {
        m.settings = readEdgeSettings(r, readEnd(r));
        break;
      }
      case 3: {
        m.setCertificates = withElement(m.setCertificates, readEdgeCertificate(r, readEnd(r)));
        break;
      }
      case 4: {
        m.removedCertificates = withElement(m.removedCertificates, r.string());
        break;
      }
      case 5: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.setChallenges = withEntry(m.setChallenges, key, value);
        break;
      }
      case 6: {
        m.removedChallenges = withElement(m.removedChallenges, r.string());
        break;
      }
      case 7: {
        m.isComplete = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EdgeUpdate = /* @__PURE__ */ messageType('shoal.v1.EdgeUpdate', createEdgeUpdate, writeEdgeUpdate, readEdgeUpdate);

export function createEdgeSettings(init) {
  return { isServing: false, trustedProxies: emptyList, isLeaving: false, usersKey: '', ownConnections: emptyList, ...init };
}
export function writeEdgeSettings(m, w) {
  if (m.isServing !== false) w.uint32(8).bool(m.isServing);
  if (m.trustedProxies !== emptyList) for (const v of m.trustedProxies) w.uint32(18).string(v);
  if (m.isLeaving !== false) w.uint32(24).bool(m.isLeaving);
  if (m.usersKey !== '') w.uint32(34).string(m.usersKey);
  if (m.ownConnections !== emptyList) for (const v of m.ownConnections) writeOwnConnection(v, w.uint32(42).fork()).ldelim();
  return w;
}
export function readEdgeSettings(r, end) {
  const m = createEdgeSettings();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.isServing = r.bool();
        break;
      }
      case 2: {
        m.trustedProxies = withElement(m.trustedProxies, r.string());
        break;
      }
      case 3: {
        m.isLeaving = r.bool();
        break;
      }
      case 4: {
        m.usersKey = r.string();
        break;
      }
      case 5: {
        m.ownConnections = withElement(m.ownConnections, readOwnConnection(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EdgeSettings = /* @__PURE__ */ messageType('shoal.v1.EdgeSettings', createEdgeSettings, writeEdgeSettings, readEdgeSettings);

export function createOwnConnection(init) {
  return { serviceId: '', port: 0, address: '', ...init };
}
export function writeOwnConnection(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.port !== 0) w.uint32(16).uint32(m.port);
  if (m.address !== '') w.uint32(26).string(m.address);
  return w;
}
export function readOwnConnection(r, end) {
  const m = createOwnConnection();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.port = r.uint32();
        break;
      }
      case 3: {
        m.address = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const OwnConnection = /* @__PURE__ */ messageType('shoal.v1.OwnConnection', createOwnConnection, writeOwnConnection, readOwnConnection);

export function createEdgeCertificate(init) {
  return { host: '', chain: '', key: '', ...init };
}
export function writeEdgeCertificate(m, w) {
  if (m.host !== '') w.uint32(10).string(m.host);
  if (m.chain !== '') w.uint32(18).string(m.chain);
  if (m.key !== '') w.uint32(26).string(m.key);
  return w;
}
export function readEdgeCertificate(r, end) {
  const m = createEdgeCertificate();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.host = r.string();
        break;
      }
      case 2: {
        m.chain = r.string();
        break;
      }
      case 3: {
        m.key = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EdgeCertificate = /* @__PURE__ */ messageType('shoal.v1.EdgeCertificate', createEdgeCertificate, writeEdgeCertificate, readEdgeCertificate);

export function createEdgeReport(init) {
  return { appliedVersion: 0, problem: '', traffic: emptyList, isFailing: false, routeProblems: emptyMap, faults: emptyList, ownConnections: emptyList, expiredHolds: emptyList, ...init };
}
export function writeEdgeReport(m, w) {
  if (m.appliedVersion !== 0) writeUint64(w.uint32(8), m.appliedVersion);
  if (m.problem !== '') w.uint32(18).string(m.problem);
  if (m.traffic !== emptyList) for (const v of m.traffic) writeEdgeTraffic(v, w.uint32(26).fork()).ldelim();
  if (m.isFailing !== false) w.uint32(32).bool(m.isFailing);
  if (m.routeProblems !== emptyMap) for (const k of globalThis.Object.keys(m.routeProblems)) {
    w.uint32(42).fork().uint32(10).string(k);
    w.uint32(18).string(m.routeProblems[k]);
    w.ldelim();
  }
  if (m.faults !== emptyList) for (const v of m.faults) writeBackendFault(v, w.uint32(50).fork()).ldelim();
  if (m.ownConnections !== emptyList) for (const v of m.ownConnections) writeOwnConnection(v, w.uint32(58).fork()).ldelim();
  if (m.expiredHolds !== emptyList) for (const v of m.expiredHolds) writeHoldName(v, w.uint32(66).fork()).ldelim();
  return w;
}
export function readEdgeReport(r, end) {
  const m = createEdgeReport();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.appliedVersion = readUint64(r);
        break;
      }
      case 2: {
        m.problem = r.string();
        break;
      }
      case 3: {
        m.traffic = withElement(m.traffic, readEdgeTraffic(r, readEnd(r)));
        break;
      }
      case 4: {
        m.isFailing = r.bool();
        break;
      }
      case 5: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.routeProblems = withEntry(m.routeProblems, key, value);
        break;
      }
      case 6: {
        m.faults = withElement(m.faults, readBackendFault(r, readEnd(r)));
        break;
      }
      case 7: {
        m.ownConnections = withElement(m.ownConnections, readOwnConnection(r, readEnd(r)));
        break;
      }
      case 8: {
        m.expiredHolds = withElement(m.expiredHolds, readHoldName(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EdgeReport = /* @__PURE__ */ messageType('shoal.v1.EdgeReport', createEdgeReport, writeEdgeReport, readEdgeReport);

export function createHoldName(init) {
  return { serviceId: '', taskId: '', ...init };
}
export function writeHoldName(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.taskId !== '') w.uint32(18).string(m.taskId);
  return w;
}
export function readHoldName(r, end) {
  const m = createHoldName();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const HoldName = /* @__PURE__ */ messageType('shoal.v1.HoldName', createHoldName, writeHoldName, readHoldName);

export function createBackendFault(init) {
  return { taskId: '', port: 0, kind: 0, ...init };
}
export function writeBackendFault(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.port !== 0) w.uint32(16).uint32(m.port);
  if (m.kind !== 0) w.uint32(24).int32(m.kind);
  return w;
}
export function readBackendFault(r, end) {
  const m = createBackendFault();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.port = r.uint32();
        break;
      }
      case 3: {
        m.kind = r.int32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const BackendFault = /* @__PURE__ */ messageType('shoal.v1.BackendFault', createBackendFault, writeBackendFault, readBackendFault);

export function createEdgeTraffic(init) {
  return { serviceId: '', route: '', revision: 0, isCanary: false, requests: 0, errors: 0, latencyMs: 0, redirects: 0, clientErrors: 0, abandoned: 0, waiting: 0, ...init };
}
export function writeEdgeTraffic(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.route !== '') w.uint32(18).string(m.route);
  if (m.revision !== 0) writeUint64(w.uint32(24), m.revision);
  if (m.isCanary !== false) w.uint32(32).bool(m.isCanary);
  if (m.requests !== 0) writeUint64(w.uint32(40), m.requests);
  if (m.errors !== 0) writeUint64(w.uint32(48), m.errors);
  if (m.latencyMs !== 0) w.uint32(57).double(m.latencyMs);
  if (m.redirects !== 0) writeUint64(w.uint32(72), m.redirects);
  if (m.clientErrors !== 0) writeUint64(w.uint32(80), m.clientErrors);
  if (m.abandoned !== 0) writeUint64(w.uint32(88), m.abandoned);
  if (m.waiting !== 0) writeUint64(w.uint32(96), m.waiting);
  return w;
}
export function readEdgeTraffic(r, end) {
  const m = createEdgeTraffic();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.route = r.string();
        break;
      }
      case 3: {
        m.revision = readUint64(r);
        break;
      }
      case 4: {
        m.isCanary = r.bool();
        break;
      }
      case 5: {
        m.requests = readUint64(r);
        break;
      }
      case 6: {
        m.errors = readUint64(r);
        break;
      }
      case 7: {
        m.latencyMs = r.double();
        break;
      }
      case 9: {
        m.redirects = readUint64(r);
        break;
      }
      case 10: {
        m.clientErrors = readUint64(r);
        break;
      }
      case 11: {
        m.abandoned = readUint64(r);
        break;
      }
      case 12: {
        m.waiting = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EdgeTraffic = /* @__PURE__ */ messageType('shoal.v1.EdgeTraffic', createEdgeTraffic, writeEdgeTraffic, readEdgeTraffic);

export function createProtectedService(init) {
  return { serviceId: '', protections: undefined, serial: 0, ...init };
}
export function writeProtectedService(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.protections !== undefined) writeRouteProtections(m.protections, w.uint32(18).fork()).ldelim();
  if (m.serial !== 0) writeUint64(w.uint32(24), m.serial);
  return w;
}
export function readProtectedService(r, end) {
  const m = createProtectedService();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.protections = readRouteProtections(r, readEnd(r));
        break;
      }
      case 3: {
        m.serial = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ProtectedService = /* @__PURE__ */ messageType('shoal.v1.ProtectedService', createProtectedService, writeProtectedService, readProtectedService);

export function createRouteProtections(init) {
  return { routes: emptyList, isClosed: false, allow: emptyList, denyPaths: emptyList, users: emptyList, auth: '', authHeaders: emptyList, limit: 0, isLimitPerMinute: false, ...init };
}
export function writeRouteProtections(m, w) {
  if (m.routes !== emptyList) for (const v of m.routes) w.uint32(10).string(v);
  if (m.isClosed !== false) w.uint32(16).bool(m.isClosed);
  if (m.allow !== emptyList) for (const v of m.allow) w.uint32(26).string(v);
  if (m.denyPaths !== emptyList) for (const v of m.denyPaths) w.uint32(34).string(v);
  if (m.users !== emptyList) for (const v of m.users) w.uint32(42).string(v);
  if (m.auth !== '') w.uint32(50).string(m.auth);
  if (m.authHeaders !== emptyList) for (const v of m.authHeaders) w.uint32(58).string(v);
  if (m.limit !== 0) w.uint32(64).uint32(m.limit);
  if (m.isLimitPerMinute !== false) w.uint32(72).bool(m.isLimitPerMinute);
  return w;
}
export function readRouteProtections(r, end) {
  const m = createRouteProtections();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.routes = withElement(m.routes, r.string());
        break;
      }
      case 2: {
        m.isClosed = r.bool();
        break;
      }
      case 3: {
        m.allow = withElement(m.allow, r.string());
        break;
      }
      case 4: {
        m.denyPaths = withElement(m.denyPaths, r.string());
        break;
      }
      case 5: {
        m.users = withElement(m.users, r.string());
        break;
      }
      case 6: {
        m.auth = r.string();
        break;
      }
      case 7: {
        m.authHeaders = withElement(m.authHeaders, r.string());
        break;
      }
      case 8: {
        m.limit = r.uint32();
        break;
      }
      case 9: {
        m.isLimitPerMinute = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RouteProtections = /* @__PURE__ */ messageType('shoal.v1.RouteProtections', createRouteProtections, writeRouteProtections, readRouteProtections);

export function createConfirmedProtections(init) {
  return { serials: emptyMap, ...init };
}
export function writeConfirmedProtections(m, w) {
  if (m.serials !== emptyMap) for (const k of globalThis.Object.keys(m.serials)) {
    w.uint32(10).fork().uint32(10).string(k);
    writeUint64(w.uint32(16), m.serials[k]);
    w.ldelim();
  }
  return w;
}
export function readConfirmedProtections(r, end) {
  const m = createConfirmedProtections();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readUint64(r);
          else r.skipType(entryTag & 7);
        }
        m.serials = withEntry(m.serials, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ConfirmedProtections = /* @__PURE__ */ messageType('shoal.v1.ConfirmedProtections', createConfirmedProtections, writeConfirmedProtections, readConfirmedProtections);

export function createResolveImageRequest(init) {
  return { reference: '', ...init };
}
export function writeResolveImageRequest(m, w) {
  if (m.reference !== '') w.uint32(10).string(m.reference);
  return w;
}
export function readResolveImageRequest(r, end) {
  const m = createResolveImageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.reference = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ResolveImageRequest = /* @__PURE__ */ messageType('shoal.v1.ResolveImageRequest', createResolveImageRequest, writeResolveImageRequest, readResolveImageRequest);

export function createLocateImageRequest(init) {
  return { taskId: '', reference: '', platform: '', avoidedNodeIds: emptyList, ...init };
}
export function writeLocateImageRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.reference !== '') w.uint32(18).string(m.reference);
  if (m.platform !== '') w.uint32(26).string(m.platform);
  if (m.avoidedNodeIds !== emptyList) for (const v of m.avoidedNodeIds) w.uint32(34).string(v);
  return w;
}
export function readLocateImageRequest(r, end) {
  const m = createLocateImageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.reference = r.string();
        break;
      }
      case 3: {
        m.platform = r.string();
        break;
      }
      case 4: {
        m.avoidedNodeIds = withElement(m.avoidedNodeIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LocateImageRequest = /* @__PURE__ */ messageType('shoal.v1.LocateImageRequest', createLocateImageRequest, writeLocateImageRequest, readLocateImageRequest);

export function createFindAdmittedRequest(init) {
  return { repository: '', digest: '', id: '', ...init };
}
export function writeFindAdmittedRequest(m, w) {
  if (m.repository !== '') w.uint32(10).string(m.repository);
  if (m.digest !== '') w.uint32(18).string(m.digest);
  if (m.id !== '') w.uint32(26).string(m.id);
  return w;
}
export function readFindAdmittedRequest(r, end) {
  const m = createFindAdmittedRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.repository = r.string();
        break;
      }
      case 2: {
        m.digest = r.string();
        break;
      }
      case 3: {
        m.id = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FindAdmittedRequest = /* @__PURE__ */ messageType('shoal.v1.FindAdmittedRequest', createFindAdmittedRequest, writeFindAdmittedRequest, readFindAdmittedRequest);

export function createAdmittedImages(init) {
  return { images: emptyList, ...init };
}
export function writeAdmittedImages(m, w) {
  if (m.images !== emptyList) for (const v of m.images) writeAdmittedImage(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readAdmittedImages(r, end) {
  const m = createAdmittedImages();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.images = withElement(m.images, readAdmittedImage(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AdmittedImages = /* @__PURE__ */ messageType('shoal.v1.AdmittedImages', createAdmittedImages, writeAdmittedImages, readAdmittedImages);

export function createFindUnusedImagesRequest(init) {
  return { images: emptyList, keptDeployments: 0, ...init };
}
export function writeFindUnusedImagesRequest(m, w) {
  if (m.images !== emptyList) for (const v of m.images) writeImageNames(v, w.uint32(10).fork()).ldelim();
  if (m.keptDeployments !== 0) w.uint32(16).uint32(m.keptDeployments);
  return w;
}
export function readFindUnusedImagesRequest(r, end) {
  const m = createFindUnusedImagesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.images = withElement(m.images, readImageNames(r, readEnd(r)));
        break;
      }
      case 2: {
        m.keptDeployments = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FindUnusedImagesRequest = /* @__PURE__ */ messageType('shoal.v1.FindUnusedImagesRequest', createFindUnusedImagesRequest, writeFindUnusedImagesRequest, readFindUnusedImagesRequest);

export function createImageNames(init) {
  return { id: '', names: emptyList, digests: emptyList, ...init };
}
export function writeImageNames(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.names !== emptyList) for (const v of m.names) w.uint32(18).string(v);
  if (m.digests !== emptyList) for (const v of m.digests) w.uint32(26).string(v);
  return w;
}
export function readImageNames(r, end) {
  const m = createImageNames();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 3: {
        m.digests = withElement(m.digests, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ImageNames = /* @__PURE__ */ messageType('shoal.v1.ImageNames', createImageNames, writeImageNames, readImageNames);

export function createUnusedImages(init) {
  return { ids: emptyList, keptDeployments: 0, ...init };
}
export function writeUnusedImages(m, w) {
  if (m.ids !== emptyList) for (const v of m.ids) w.uint32(10).string(v);
  if (m.keptDeployments !== 0) w.uint32(16).uint32(m.keptDeployments);
  return w;
}
export function readUnusedImages(r, end) {
  const m = createUnusedImages();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.ids = withElement(m.ids, r.string());
        break;
      }
      case 2: {
        m.keptDeployments = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UnusedImages = /* @__PURE__ */ messageType('shoal.v1.UnusedImages', createUnusedImages, writeUnusedImages, readUnusedImages);

export function createImageLocation(init) {
  return { image: undefined, nodeId: '', hostname: '', isTrusted: false, managerId: '', managerAddress: '', warnings: emptyList, isAbsent: false, isIncomplete: false, mayBeOld: false, ...init };
}
export function writeImageLocation(m, w) {
  if (m.image !== undefined) writeNodeImage(m.image, w.uint32(10).fork()).ldelim();
  if (m.nodeId !== '') w.uint32(18).string(m.nodeId);
  if (m.hostname !== '') w.uint32(26).string(m.hostname);
  if (m.isTrusted !== false) w.uint32(32).bool(m.isTrusted);
  if (m.managerId !== '') w.uint32(42).string(m.managerId);
  if (m.managerAddress !== '') w.uint32(50).string(m.managerAddress);
  if (m.warnings !== emptyList) for (const v of m.warnings) w.uint32(58).string(v);
  if (m.isAbsent !== false) w.uint32(64).bool(m.isAbsent);
  if (m.isIncomplete !== false) w.uint32(72).bool(m.isIncomplete);
  if (m.mayBeOld !== false) w.uint32(80).bool(m.mayBeOld);
  return w;
}
export function readImageLocation(r, end) {
  const m = createImageLocation();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.image = readNodeImage(r, readEnd(r));
        break;
      }
      case 2: {
        m.nodeId = r.string();
        break;
      }
      case 3: {
        m.hostname = r.string();
        break;
      }
      case 4: {
        m.isTrusted = r.bool();
        break;
      }
      case 5: {
        m.managerId = r.string();
        break;
      }
      case 6: {
        m.managerAddress = r.string();
        break;
      }
      case 7: {
        m.warnings = withElement(m.warnings, r.string());
        break;
      }
      case 8: {
        m.isAbsent = r.bool();
        break;
      }
      case 9: {
        m.isIncomplete = r.bool();
        break;
      }
      case 10: {
        m.mayBeOld = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ImageLocation = /* @__PURE__ */ messageType('shoal.v1.ImageLocation', createImageLocation, writeImageLocation, readImageLocation);

export function createNodeImage(init) {
  return { digest: '', mediaType: '', size: 0, os: '', architecture: '', isImported: false, ageMs: 0, isTakenOver: false, volumes: emptyList, diskBytes: 0, ...init };
}
export function writeNodeImage(m, w) {
  if (m.digest !== '') w.uint32(10).string(m.digest);
  if (m.mediaType !== '') w.uint32(18).string(m.mediaType);
  if (m.size !== 0) writeInt64(w.uint32(24), m.size);
  if (m.os !== '') w.uint32(34).string(m.os);
  if (m.architecture !== '') w.uint32(42).string(m.architecture);
  if (m.isImported !== false) w.uint32(48).bool(m.isImported);
  if (m.ageMs !== 0) writeInt64(w.uint32(56), m.ageMs);
  if (m.isTakenOver !== false) w.uint32(9360).bool(m.isTakenOver);
  if (m.volumes !== emptyList) for (const v of m.volumes) w.uint32(13682).string(v);
  if (m.diskBytes !== 0) writeInt64(w.uint32(13688), m.diskBytes);
  return w;
}
export function readNodeImage(r, end) {
  const m = createNodeImage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.digest = r.string();
        break;
      }
      case 2: {
        m.mediaType = r.string();
        break;
      }
      case 3: {
        m.size = readInt64(r);
        break;
      }
      case 4: {
        m.os = r.string();
        break;
      }
      case 5: {
        m.architecture = r.string();
        break;
      }
      case 6: {
        m.isImported = r.bool();
        break;
      }
      case 7: {
        m.ageMs = readInt64(r);
        break;
      }
      case 1170: {
        m.isTakenOver = r.bool();
        break;
      }
      case 1710: {
        m.volumes = withElement(m.volumes, r.string());
        break;
      }
      case 1711: {
        m.diskBytes = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeImage = /* @__PURE__ */ messageType('shoal.v1.NodeImage', createNodeImage, writeNodeImage, readNodeImage);

export function createFindImageRequest(init) {
  return { reference: '', platform: '', ...init };
}
export function writeFindImageRequest(m, w) {
  if (m.reference !== '') w.uint32(10).string(m.reference);
  if (m.platform !== '') w.uint32(18).string(m.platform);
  return w;
}
export function readFindImageRequest(r, end) {
  const m = createFindImageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.reference = r.string();
        break;
      }
      case 2: {
        m.platform = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FindImageRequest = /* @__PURE__ */ messageType('shoal.v1.FindImageRequest', createFindImageRequest, writeFindImageRequest, readFindImageRequest);

export function createListImageTagsRequest(init) {
  return { names: emptyList, ...init };
}
export function writeListImageTagsRequest(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  return w;
}
export function readListImageTagsRequest(r, end) {
  const m = createListImageTagsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListImageTagsRequest = /* @__PURE__ */ messageType('shoal.v1.ListImageTagsRequest', createListImageTagsRequest, writeListImageTagsRequest, readListImageTagsRequest);

export function createNodeTags(init) {
  return { tags: emptyList, damagedNames: emptyList, ...init };
}
export function writeNodeTags(m, w) {
  if (m.tags !== emptyList) for (const v of m.tags) writeNodeTag(v, w.uint32(10).fork()).ldelim();
  if (m.damagedNames !== emptyList) for (const v of m.damagedNames) w.uint32(18).string(v);
  return w;
}
export function readNodeTags(r, end) {
  const m = createNodeTags();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.tags = withElement(m.tags, readNodeTag(r, readEnd(r)));
        break;
      }
      case 2: {
        m.damagedNames = withElement(m.damagedNames, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeTags = /* @__PURE__ */ messageType('shoal.v1.NodeTags', createNodeTags, writeNodeTags, readNodeTags);

export function createNodeTag(init) {
  return { name: '', image: undefined, isLoaded: false, ...init };
}
export function writeNodeTag(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.image !== undefined) writeNodeImage(m.image, w.uint32(18).fork()).ldelim();
  if (m.isLoaded !== false) w.uint32(24).bool(m.isLoaded);
  return w;
}
export function readNodeTag(r, end) {
  const m = createNodeTag();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.image = readNodeImage(r, readEnd(r));
        break;
      }
      case 3: {
        m.isLoaded = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeTag = /* @__PURE__ */ messageType('shoal.v1.NodeTag', createNodeTag, writeNodeTag, readNodeTag);

export function createNoteTagsRequest(init) {
  return { base: '', ...init };
}
export function writeNoteTagsRequest(m, w) {
  if (m.base !== '') w.uint32(10).string(m.base);
  return w;
}
export function readNoteTagsRequest(r, end) {
  const m = createNoteTagsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.base = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NoteTagsRequest = /* @__PURE__ */ messageType('shoal.v1.NoteTagsRequest', createNoteTagsRequest, writeNoteTagsRequest, readNoteTagsRequest);

export function createNoteTagsResponse(init) {
  return { ...init };
}
export function writeNoteTagsResponse(m, w) {
  return w;
}
export function readNoteTagsResponse(r, end) {
  const m = createNoteTagsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NoteTagsResponse = /* @__PURE__ */ messageType('shoal.v1.NoteTagsResponse', createNoteTagsResponse, writeNoteTagsResponse, readNoteTagsResponse);

export function createForgetTagRequest(init) {
  return { name: '', ...init };
}
export function writeForgetTagRequest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  return w;
}
export function readForgetTagRequest(r, end) {
  const m = createForgetTagRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ForgetTagRequest = /* @__PURE__ */ messageType('shoal.v1.ForgetTagRequest', createForgetTagRequest, writeForgetTagRequest, readForgetTagRequest);

export function createForgetTagResponse(init) {
  return { isForgotten: false, ...init };
}
export function writeForgetTagResponse(m, w) {
  if (m.isForgotten !== false) w.uint32(8).bool(m.isForgotten);
  return w;
}
export function readForgetTagResponse(r, end) {
  const m = createForgetTagResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.isForgotten = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ForgetTagResponse = /* @__PURE__ */ messageType('shoal.v1.ForgetTagResponse', createForgetTagResponse, writeForgetTagResponse, readForgetTagResponse);

export function createReadImageRequest(init) {
  return { reference: '', digest: '', offset: 0, ...init };
}
export function writeReadImageRequest(m, w) {
  if (m.reference !== '') w.uint32(10).string(m.reference);
  if (m.digest !== '') w.uint32(18).string(m.digest);
  if (m.offset !== 0) writeInt64(w.uint32(24), m.offset);
  return w;
}
export function readReadImageRequest(r, end) {
  const m = createReadImageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.reference = r.string();
        break;
      }
      case 2: {
        m.digest = r.string();
        break;
      }
      case 3: {
        m.offset = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadImageRequest = /* @__PURE__ */ messageType('shoal.v1.ReadImageRequest', createReadImageRequest, writeReadImageRequest, readReadImageRequest);

export function createFetchImageRequest(init) {
  return { taskId: '', reference: '', nodeId: '', digest: '', offset: 0, ...init };
}
export function writeFetchImageRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.reference !== '') w.uint32(18).string(m.reference);
  if (m.nodeId !== '') w.uint32(26).string(m.nodeId);
  if (m.digest !== '') w.uint32(34).string(m.digest);
  if (m.offset !== 0) writeInt64(w.uint32(40), m.offset);
  return w;
}
export function readFetchImageRequest(r, end) {
  const m = createFetchImageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.reference = r.string();
        break;
      }
      case 3: {
        m.nodeId = r.string();
        break;
      }
      case 4: {
        m.digest = r.string();
        break;
      }
      case 5: {
        m.offset = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const FetchImageRequest = /* @__PURE__ */ messageType('shoal.v1.FetchImageRequest', createFetchImageRequest, writeFetchImageRequest, readFetchImageRequest);

export function createImageChunk(init) {
  return { data: emptyBytes, ...init };
}
export function writeImageChunk(m, w) {
  if (m.data.length > 0) w.uint32(10).bytes(m.data);
  return w;
}
export function readImageChunk(r, end) {
  const m = createImageChunk();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.data = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ImageChunk = /* @__PURE__ */ messageType('shoal.v1.ImageChunk', createImageChunk, writeImageChunk, readImageChunk);

export function createPullTaskImagesRequest(init) {
  return { taskId: '', image: '', mountedImages: emptyList, registryAuth: '', bindSources: emptyList, stack: '', isBuilt: false, spareBytes: 0, ...init };
}
export function writePullTaskImagesRequest(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.image !== '') w.uint32(18).string(m.image);
  if (m.mountedImages !== emptyList) for (const v of m.mountedImages) w.uint32(26).string(v);
  if (m.registryAuth !== '') w.uint32(34).string(m.registryAuth);
  if (m.bindSources !== emptyList) for (const v of m.bindSources) w.uint32(42).string(v);
  if (m.stack !== '') w.uint32(50).string(m.stack);
  if (m.isBuilt !== false) w.uint32(56).bool(m.isBuilt);
  if (m.spareBytes !== 0) writeInt64(w.uint32(64), m.spareBytes);
  return w;
}
export function readPullTaskImagesRequest(r, end) {
  const m = createPullTaskImagesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.image = r.string();
        break;
      }
      case 3: {
        m.mountedImages = withElement(m.mountedImages, r.string());
        break;
      }
      case 4: {
        m.registryAuth = r.string();
        break;
      }
      case 5: {
        m.bindSources = withElement(m.bindSources, r.string());
        break;
      }
      case 6: {
        m.stack = r.string();
        break;
      }
      case 7: {
        m.isBuilt = r.bool();
        break;
      }
      case 8: {
        m.spareBytes = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PullTaskImagesRequest = /* @__PURE__ */ messageType('shoal.v1.PullTaskImagesRequest', createPullTaskImagesRequest, writePullTaskImagesRequest, readPullTaskImagesRequest);

export function createPullTaskImagesResponse(init) {
  return { ...init };
}
export function writePullTaskImagesResponse(m, w) {
  return w;
}
export function readPullTaskImagesResponse(r, end) {
  const m = createPullTaskImagesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PullTaskImagesResponse = /* @__PURE__ */ messageType('shoal.v1.PullTaskImagesResponse', createPullTaskImagesResponse, writePullTaskImagesResponse, readPullTaskImagesResponse);

export function createLogSearch(init) {
  return { text: '', isRegexp: false, ignoresCase: false, contextLines: 0, ...init };
}
export function writeLogSearch(m, w) {
  if (m.text !== '') w.uint32(10).string(m.text);
  if (m.isRegexp !== false) w.uint32(16).bool(m.isRegexp);
  if (m.ignoresCase !== false) w.uint32(24).bool(m.ignoresCase);
  if (m.contextLines !== 0) w.uint32(32).uint32(m.contextLines);
  return w;
}
export function readLogSearch(r, end) {
  const m = createLogSearch();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.text = r.string();
        break;
      }
      case 2: {
        m.isRegexp = r.bool();
        break;
      }
      case 3: {
        m.ignoresCase = r.bool();
        break;
      }
      case 4: {
        m.contextLines = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogSearch = /* @__PURE__ */ messageType('shoal.v1.LogSearch', createLogSearch, writeLogSearch, readLogSearch);

export function createListKeptLogsRequest(init) {
  return { serviceIds: emptyList, serviceName: '', stack: '', taskPrefix: '', sinceMs: 0, untilMs: 0, skippedTaskIds: emptyList, ...init };
}
export function writeListKeptLogsRequest(m, w) {
  if (m.serviceIds !== emptyList) for (const v of m.serviceIds) w.uint32(10).string(v);
  if (m.serviceName !== '') w.uint32(18).string(m.serviceName);
  if (m.stack !== '') w.uint32(26).string(m.stack);
  if (m.taskPrefix !== '') w.uint32(34).string(m.taskPrefix);
  if (m.sinceMs !== 0) writeUint64(w.uint32(40), m.sinceMs);
  if (m.untilMs !== 0) writeUint64(w.uint32(48), m.untilMs);
  if (m.skippedTaskIds !== emptyList) for (const v of m.skippedTaskIds) w.uint32(58).string(v);
  return w;
}
export function readListKeptLogsRequest(r, end) {
  const m = createListKeptLogsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceIds = withElement(m.serviceIds, r.string());
        break;
      }
      case 2: {
        m.serviceName = r.string();
        break;
      }
      case 3: {
        m.stack = r.string();
        break;
      }
      case 4: {
        m.taskPrefix = r.string();
        break;
      }
      case 5: {
        m.sinceMs = readUint64(r);
        break;
      }
      case 6: {
        m.untilMs = readUint64(r);
        break;
      }
      case 7: {
        m.skippedTaskIds = withElement(m.skippedTaskIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListKeptLogsRequest = /* @__PURE__ */ messageType('shoal.v1.ListKeptLogsRequest', createListKeptLogsRequest, writeListKeptLogsRequest, readListKeptLogsRequest);

export function createListKeptLogsResponse(init) {
  return { services: emptyList, upgradedAtMs: 0, ...init };
}
export function writeListKeptLogsResponse(m, w) {
  if (m.services !== emptyList) for (const v of m.services) writeKeptService(v, w.uint32(10).fork()).ldelim();
  if (m.upgradedAtMs !== 0) writeUint64(w.uint32(16), m.upgradedAtMs);
  return w;
}
export function readListKeptLogsResponse(r, end) {
  const m = createListKeptLogsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.services = withElement(m.services, readKeptService(r, readEnd(r)));
        break;
      }
      case 2: {
        m.upgradedAtMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListKeptLogsResponse = /* @__PURE__ */ messageType('shoal.v1.ListKeptLogsResponse', createListKeptLogsResponse, writeListKeptLogsResponse, readListKeptLogsResponse);

export function createKeptService(init) {
  return { id: '', name: '', stack: '', hasLines: false, gaps: emptyList, ...init };
}
export function writeKeptService(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.name !== '') w.uint32(18).string(m.name);
  if (m.stack !== '') w.uint32(26).string(m.stack);
  if (m.hasLines !== false) w.uint32(32).bool(m.hasLines);
  if (m.gaps !== emptyList) for (const v of m.gaps) writeLogGap(v, w.uint32(42).fork()).ldelim();
  return w;
}
export function readKeptService(r, end) {
  const m = createKeptService();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      case 3: {
        m.stack = r.string();
        break;
      }
      case 4: {
        m.hasLines = r.bool();
        break;
      }
      case 5: {
        m.gaps = withElement(m.gaps, readLogGap(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const KeptService = /* @__PURE__ */ messageType('shoal.v1.KeptService', createKeptService, writeKeptService, readKeptService);

export function createLogGap(init) {
  return { reason: 0, untilMs: 0, ...init };
}
export function writeLogGap(m, w) {
  if (m.reason !== 0) w.uint32(8).int32(m.reason);
  if (m.untilMs !== 0) writeUint64(w.uint32(16), m.untilMs);
  return w;
}
export function readLogGap(r, end) {
  const m = createLogGap();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.reason = r.int32();
        break;
      }
      case 2: {
        m.untilMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogGap = /* @__PURE__ */ messageType('shoal.v1.LogGap', createLogGap, writeLogGap, readLogGap);

export function createLogBlockHead(init) {
  return { taskId: '', slot: 0, firstMs: 0, lastMs: 0, frameBytes: 0, headsBytes: 0, textBytes: 0, packedBytes: 0, ...init };
}
export function writeLogBlockHead(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.slot !== 0) writeUint64(w.uint32(16), m.slot);
  if (m.firstMs !== 0) writeUint64(w.uint32(24), m.firstMs);
  if (m.lastMs !== 0) writeUint64(w.uint32(32), m.lastMs);
  if (m.frameBytes !== 0) w.uint32(40).uint32(m.frameBytes);
  if (m.headsBytes !== 0) w.uint32(48).uint32(m.headsBytes);
  if (m.textBytes !== 0) w.uint32(56).uint32(m.textBytes);
  if (m.packedBytes !== 0) w.uint32(64).uint32(m.packedBytes);
  return w;
}
export function readLogBlockHead(r, end) {
  const m = createLogBlockHead();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.slot = readUint64(r);
        break;
      }
      case 3: {
        m.firstMs = readUint64(r);
        break;
      }
      case 4: {
        m.lastMs = readUint64(r);
        break;
      }
      case 5: {
        m.frameBytes = r.uint32();
        break;
      }
      case 6: {
        m.headsBytes = r.uint32();
        break;
      }
      case 7: {
        m.textBytes = r.uint32();
        break;
      }
      case 8: {
        m.packedBytes = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const LogBlockHead = /* @__PURE__ */ messageType('shoal.v1.LogBlockHead', createLogBlockHead, writeLogBlockHead, readLogBlockHead);

export function createTransferRequest(init) {
  return { start: undefined, frame: undefined, ...init };
}
export function writeTransferRequest(m, w) {
  if (m.start !== undefined) writeTransferStart(m.start, w.uint32(10).fork()).ldelim();
  if (m.frame !== undefined) writeTransferFrame(m.frame, w.uint32(18).fork()).ldelim();
  return w;
}
export function readTransferRequest(r, end) {
  const m = createTransferRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.start = readTransferStart(r, readEnd(r));
        break;
      }
      case 2: {
        m.frame = readTransferFrame(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TransferRequest = /* @__PURE__ */ messageType('shoal.v1.TransferRequest', createTransferRequest, writeTransferRequest, readTransferRequest);

export function createTransferStart(init) {
  return { work: undefined, isLast: false, senderHost: '', ...init };
}
export function writeTransferStart(m, w) {
  if (m.work !== undefined) writeVolumeWork(m.work, w.uint32(10).fork()).ldelim();
  if (m.isLast !== false) w.uint32(16).bool(m.isLast);
  if (m.senderHost !== '') w.uint32(26).string(m.senderHost);
  return w;
}
export function readTransferStart(r, end) {
  const m = createTransferStart();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.work = readVolumeWork(r, readEnd(r));
        break;
      }
      case 2: {
        m.isLast = r.bool();
        break;
      }
      case 3: {
        m.senderHost = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TransferStart = /* @__PURE__ */ messageType('shoal.v1.TransferStart', createTransferStart, writeTransferStart, readTransferStart);

export function createTransferFrame(init) {
  return { offer: undefined, route: undefined, data: emptyBytes, endsData: false, ...init };
}
export function writeTransferFrame(m, w) {
  if (m.offer !== undefined) writeTransferOffer(m.offer, w.uint32(10).fork()).ldelim();
  if (m.route !== undefined) writeTransferRoute(m.route, w.uint32(18).fork()).ldelim();
  if (m.data.length > 0) w.uint32(26).bytes(m.data);
  if (m.endsData !== false) w.uint32(32).bool(m.endsData);
  return w;
}
export function readTransferFrame(r, end) {
  const m = createTransferFrame();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.offer = readTransferOffer(r, readEnd(r));
        break;
      }
      case 2: {
        m.route = readTransferRoute(r, readEnd(r));
        break;
      }
      case 3: {
        m.data = readBytes(r);
        break;
      }
      case 4: {
        m.endsData = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TransferFrame = /* @__PURE__ */ messageType('shoal.v1.TransferFrame', createTransferFrame, writeTransferFrame, readTransferFrame);

export function createTransferOffer(init) {
  return { port: 0, id: '', key: emptyBytes, ...init };
}
export function writeTransferOffer(m, w) {
  if (m.port !== 0) w.uint32(8).uint32(m.port);
  if (m.id !== '') w.uint32(18).string(m.id);
  if (m.key.length > 0) w.uint32(26).bytes(m.key);
  return w;
}
export function readTransferOffer(r, end) {
  const m = createTransferOffer();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.port = r.uint32();
        break;
      }
      case 2: {
        m.id = r.string();
        break;
      }
      case 3: {
        m.key = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TransferOffer = /* @__PURE__ */ messageType('shoal.v1.TransferOffer', createTransferOffer, writeTransferOffer, readTransferOffer);

export function createTransferRoute(init) {
  return { isDirect: false, ...init };
}
export function writeTransferRoute(m, w) {
  if (m.isDirect !== false) w.uint32(8).bool(m.isDirect);
  return w;
}
export function readTransferRoute(r, end) {
  const m = createTransferRoute();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.isDirect = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TransferRoute = /* @__PURE__ */ messageType('shoal.v1.TransferRoute', createTransferRoute, writeTransferRoute, readTransferRoute);

export function createTransferResponse(init) {
  return { frame: undefined, progress: undefined, result: undefined, ...init };
}
export function writeTransferResponse(m, w) {
  if (m.frame !== undefined) writeTransferFrame(m.frame, w.uint32(10).fork()).ldelim();
  if (m.progress !== undefined) writeVolumeProgress(m.progress, w.uint32(18).fork()).ldelim();
  if (m.result !== undefined) writeTransferResult(m.result, w.uint32(26).fork()).ldelim();
  return w;
}
export function readTransferResponse(r, end) {
  const m = createTransferResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.frame = readTransferFrame(r, readEnd(r));
        break;
      }
      case 2: {
        m.progress = readVolumeProgress(r, readEnd(r));
        break;
      }
      case 3: {
        m.result = readTransferResult(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TransferResponse = /* @__PURE__ */ messageType('shoal.v1.TransferResponse', createTransferResponse, writeTransferResponse, readTransferResponse);

export function createTransferResult(init) {
  return { sentBytes: 0, changedBytes: 0, notes: emptyList, ...init };
}
export function writeTransferResult(m, w) {
  if (m.sentBytes !== 0) writeUint64(w.uint32(8), m.sentBytes);
  if (m.changedBytes !== 0) writeUint64(w.uint32(16), m.changedBytes);
  if (m.notes !== emptyList) for (const v of m.notes) w.uint32(26).string(v);
  return w;
}
export function readTransferResult(r, end) {
  const m = createTransferResult();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.sentBytes = readUint64(r);
        break;
      }
      case 2: {
        m.changedBytes = readUint64(r);
        break;
      }
      case 3: {
        m.notes = withElement(m.notes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TransferResult = /* @__PURE__ */ messageType('shoal.v1.TransferResult', createTransferResult, writeTransferResult, readTransferResult);

export function createVolumeNames(init) {
  return { names: emptyList, ...init };
}
export function writeVolumeNames(m, w) {
  if (m.names !== emptyList) for (const v of m.names) w.uint32(10).string(v);
  return w;
}
export function readVolumeNames(r, end) {
  const m = createVolumeNames();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.names = withElement(m.names, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeNames = /* @__PURE__ */ messageType('shoal.v1.VolumeNames', createVolumeNames, writeVolumeNames, readVolumeNames);

export function createVolumeWork(init) {
  return { operationId: '', term: 0, volumes: emptyList, keepsCopies: false, ...init };
}
export function writeVolumeWork(m, w) {
  if (m.operationId !== '') w.uint32(10).string(m.operationId);
  if (m.term !== 0) writeUint64(w.uint32(16), m.term);
  if (m.volumes !== emptyList) for (const v of m.volumes) writeVolumeRef(v, w.uint32(26).fork()).ldelim();
  if (m.keepsCopies !== false) w.uint32(8800).bool(m.keepsCopies);
  return w;
}
export function readVolumeWork(r, end) {
  const m = createVolumeWork();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.operationId = r.string();
        break;
      }
      case 2: {
        m.term = readUint64(r);
        break;
      }
      case 3: {
        m.volumes = withElement(m.volumes, readVolumeRef(r, readEnd(r)));
        break;
      }
      case 1100: {
        m.keepsCopies = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeWork = /* @__PURE__ */ messageType('shoal.v1.VolumeWork', createVolumeWork, writeVolumeWork, readVolumeWork);

export function createVolumeRef(init) {
  return { name: '', id: '', generation: 0, ...init };
}
export function writeVolumeRef(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.id !== '') w.uint32(18).string(m.id);
  if (m.generation !== 0) writeUint64(w.uint32(24), m.generation);
  return w;
}
export function readVolumeRef(r, end) {
  const m = createVolumeRef();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.id = r.string();
        break;
      }
      case 3: {
        m.generation = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeRef = /* @__PURE__ */ messageType('shoal.v1.VolumeRef', createVolumeRef, writeVolumeRef, readVolumeRef);

export function createVolumeWorkResponse(init) {
  return { ...init };
}
export function writeVolumeWorkResponse(m, w) {
  return w;
}
export function readVolumeWorkResponse(r, end) {
  const m = createVolumeWorkResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeWorkResponse = /* @__PURE__ */ messageType('shoal.v1.VolumeWorkResponse', createVolumeWorkResponse, writeVolumeWorkResponse, readVolumeWorkResponse);

export function createVolumeProgress(init) {
  return { doneBytes: 0, totalBytes: 0, note: '', backupId: '', capturedAtMs: 0, backupOrder: 0, ...init };
}
export function writeVolumeProgress(m, w) {
  if (m.doneBytes !== 0) writeUint64(w.uint32(8), m.doneBytes);
  if (m.totalBytes !== 0) writeUint64(w.uint32(16), m.totalBytes);
  if (m.note !== '') w.uint32(26).string(m.note);
  if (m.backupId !== '') w.uint32(34).string(m.backupId);
  if (m.capturedAtMs !== 0) writeUint64(w.uint32(40), m.capturedAtMs);
  if (m.backupOrder !== 0) writeUint64(w.uint32(48), m.backupOrder);
  return w;
}
export function readVolumeProgress(r, end) {
  const m = createVolumeProgress();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.doneBytes = readUint64(r);
        break;
      }
      case 2: {
        m.totalBytes = readUint64(r);
        break;
      }
      case 3: {
        m.note = r.string();
        break;
      }
      case 4: {
        m.backupId = r.string();
        break;
      }
      case 5: {
        m.capturedAtMs = readUint64(r);
        break;
      }
      case 6: {
        m.backupOrder = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VolumeProgress = /* @__PURE__ */ messageType('shoal.v1.VolumeProgress', createVolumeProgress, writeVolumeProgress, readVolumeProgress);

export function createAdoptVolumesRequest(init) {
  return { work: undefined, newIds: emptyList, isExclusive: false, ...init };
}
export function writeAdoptVolumesRequest(m, w) {
  if (m.work !== undefined) writeVolumeWork(m.work, w.uint32(10).fork()).ldelim();
  if (m.newIds !== emptyList) for (const v of m.newIds) w.uint32(18).string(v);
  if (m.isExclusive !== false) w.uint32(24).bool(m.isExclusive);
  return w;
}
export function readAdoptVolumesRequest(r, end) {
  const m = createAdoptVolumesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.work = readVolumeWork(r, readEnd(r));
        break;
      }
      case 2: {
        m.newIds = withElement(m.newIds, r.string());
        break;
      }
      case 3: {
        m.isExclusive = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AdoptVolumesRequest = /* @__PURE__ */ messageType('shoal.v1.AdoptVolumesRequest', createAdoptVolumesRequest, writeAdoptVolumesRequest, readAdoptVolumesRequest);

export function createAdoptVolumesResponse(init) {
  return { volumes: emptyList, ...init };
}
export function writeAdoptVolumesResponse(m, w) {
  if (m.volumes !== emptyList) for (const v of m.volumes) writeAdoptedVolume(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readAdoptVolumesResponse(r, end) {
  const m = createAdoptVolumesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volumes = withElement(m.volumes, readAdoptedVolume(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AdoptVolumesResponse = /* @__PURE__ */ messageType('shoal.v1.AdoptVolumesResponse', createAdoptVolumesResponse, writeAdoptVolumesResponse, readAdoptVolumesResponse);

export function createAdoptedVolume(init) {
  return { labels: emptyMap, sizeBytes: 0, notes: emptyList, ...init };
}
export function writeAdoptedVolume(m, w) {
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(10).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.sizeBytes !== 0) writeUint64(w.uint32(16), m.sizeBytes);
  if (m.notes !== emptyList) for (const v of m.notes) w.uint32(8802).string(v);
  return w;
}
export function readAdoptedVolume(r, end) {
  const m = createAdoptedVolume();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 2: {
        m.sizeBytes = readUint64(r);
        break;
      }
      case 1100: {
        m.notes = withElement(m.notes, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const AdoptedVolume = /* @__PURE__ */ messageType('shoal.v1.AdoptedVolume', createAdoptedVolume, writeAdoptedVolume, readAdoptedVolume);

export function createPublishVolumesRequest(init) {
  return { work: undefined, ...init };
}
export function writePublishVolumesRequest(m, w) {
  if (m.work !== undefined) writeVolumeWork(m.work, w.uint32(10).fork()).ldelim();
  return w;
}
export function readPublishVolumesRequest(r, end) {
  const m = createPublishVolumesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.work = readVolumeWork(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PublishVolumesRequest = /* @__PURE__ */ messageType('shoal.v1.PublishVolumesRequest', createPublishVolumesRequest, writePublishVolumesRequest, readPublishVolumesRequest);

export function createStageVolumesRequest(init) {
  return { work: undefined, volumes: emptyList, mayReplace: false, ...init };
}
export function writeStageVolumesRequest(m, w) {
  if (m.work !== undefined) writeVolumeWork(m.work, w.uint32(10).fork()).ldelim();
  if (m.volumes !== emptyList) for (const v of m.volumes) writeAdoptedVolume(v, w.uint32(18).fork()).ldelim();
  if (m.mayReplace !== false) w.uint32(24).bool(m.mayReplace);
  return w;
}
export function readStageVolumesRequest(r, end) {
  const m = createStageVolumesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.work = readVolumeWork(r, readEnd(r));
        break;
      }
      case 2: {
        m.volumes = withElement(m.volumes, readAdoptedVolume(r, readEnd(r)));
        break;
      }
      case 3: {
        m.mayReplace = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StageVolumesRequest = /* @__PURE__ */ messageType('shoal.v1.StageVolumesRequest', createStageVolumesRequest, writeStageVolumesRequest, readStageVolumesRequest);

export function createMeasureRoomRequest(init) {
  return { ...init };
}
export function writeMeasureRoomRequest(m, w) {
  return w;
}
export function readMeasureRoomRequest(r, end) {
  const m = createMeasureRoomRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MeasureRoomRequest = /* @__PURE__ */ messageType('shoal.v1.MeasureRoomRequest', createMeasureRoomRequest, writeMeasureRoomRequest, readMeasureRoomRequest);

export function createMeasureRoomResponse(init) {
  return { roomBytes: 0, ...init };
}
export function writeMeasureRoomResponse(m, w) {
  if (m.roomBytes !== 0) writeUint64(w.uint32(8), m.roomBytes);
  return w;
}
export function readMeasureRoomResponse(r, end) {
  const m = createMeasureRoomResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.roomBytes = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MeasureRoomResponse = /* @__PURE__ */ messageType('shoal.v1.MeasureRoomResponse', createMeasureRoomResponse, writeMeasureRoomResponse, readMeasureRoomResponse);

export function createRemoveStackCopyRequest(init) {
  return { copyId: '', ...init };
}
export function writeRemoveStackCopyRequest(m, w) {
  if (m.copyId !== '') w.uint32(10).string(m.copyId);
  return w;
}
export function readRemoveStackCopyRequest(r, end) {
  const m = createRemoveStackCopyRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.copyId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveStackCopyRequest = /* @__PURE__ */ messageType('shoal.v1.RemoveStackCopyRequest', createRemoveStackCopyRequest, writeRemoveStackCopyRequest, readRemoveStackCopyRequest);

export function createSetAsideVolumeRequest(init) {
  return { term: 0, volume: undefined, isMoved: false, ...init };
}
export function writeSetAsideVolumeRequest(m, w) {
  if (m.term !== 0) writeUint64(w.uint32(8), m.term);
  if (m.volume !== undefined) writeVolumeRef(m.volume, w.uint32(18).fork()).ldelim();
  if (m.isMoved !== false) w.uint32(24).bool(m.isMoved);
  return w;
}
export function readSetAsideVolumeRequest(r, end) {
  const m = createSetAsideVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.term = readUint64(r);
        break;
      }
      case 2: {
        m.volume = readVolumeRef(r, readEnd(r));
        break;
      }
      case 3: {
        m.isMoved = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SetAsideVolumeRequest = /* @__PURE__ */ messageType('shoal.v1.SetAsideVolumeRequest', createSetAsideVolumeRequest, writeSetAsideVolumeRequest, readSetAsideVolumeRequest);

export function createSetAsideVolumeResponse(init) {
  return { asideName: '', ...init };
}
export function writeSetAsideVolumeResponse(m, w) {
  if (m.asideName !== '') w.uint32(10).string(m.asideName);
  return w;
}
export function readSetAsideVolumeResponse(r, end) {
  const m = createSetAsideVolumeResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.asideName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SetAsideVolumeResponse = /* @__PURE__ */ messageType('shoal.v1.SetAsideVolumeResponse', createSetAsideVolumeResponse, writeSetAsideVolumeResponse, readSetAsideVolumeResponse);

export function createRemoveMovedCopyRequest(init) {
  return { volume: undefined, asideName: '', ...init };
}
export function writeRemoveMovedCopyRequest(m, w) {
  if (m.volume !== undefined) writeVolumeRef(m.volume, w.uint32(10).fork()).ldelim();
  if (m.asideName !== '') w.uint32(18).string(m.asideName);
  return w;
}
export function readRemoveMovedCopyRequest(r, end) {
  const m = createRemoveMovedCopyRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.volume = readVolumeRef(r, readEnd(r));
        break;
      }
      case 2: {
        m.asideName = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RemoveMovedCopyRequest = /* @__PURE__ */ messageType('shoal.v1.RemoveMovedCopyRequest', createRemoveMovedCopyRequest, writeRemoveMovedCopyRequest, readRemoveMovedCopyRequest);

export function createCaptureVolumesRequest(init) {
  return { work: undefined, step: 0, before: '', taskId: '', ...init };
}
export function writeCaptureVolumesRequest(m, w) {
  if (m.work !== undefined) writeVolumeWork(m.work, w.uint32(10).fork()).ldelim();
  if (m.step !== 0) w.uint32(16).int32(m.step);
  if (m.before !== '') w.uint32(26).string(m.before);
  if (m.taskId !== '') w.uint32(34).string(m.taskId);
  return w;
}
export function readCaptureVolumesRequest(r, end) {
  const m = createCaptureVolumesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.work = readVolumeWork(r, readEnd(r));
        break;
      }
      case 2: {
        m.step = r.int32();
        break;
      }
      case 3: {
        m.before = r.string();
        break;
      }
      case 4: {
        m.taskId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CaptureVolumesRequest = /* @__PURE__ */ messageType('shoal.v1.CaptureVolumesRequest', createCaptureVolumesRequest, writeCaptureVolumesRequest, readCaptureVolumesRequest);

export function createRepositoryAccess(init) {
  return { target: '', url: '', repositoryId: '', password: emptyBytes, credentials: emptyBytes, lineage: '', keyHint: '', doubtedUntilMs: 0, ...init };
}
export function writeRepositoryAccess(m, w) {
  if (m.target !== '') w.uint32(10).string(m.target);
  if (m.url !== '') w.uint32(18).string(m.url);
  if (m.repositoryId !== '') w.uint32(26).string(m.repositoryId);
  if (m.password.length > 0) w.uint32(34).bytes(m.password);
  if (m.credentials.length > 0) w.uint32(42).bytes(m.credentials);
  if (m.lineage !== '') w.uint32(50).string(m.lineage);
  if (m.keyHint !== '') w.uint32(58).string(m.keyHint);
  if (m.doubtedUntilMs !== 0) writeUint64(w.uint32(9040), m.doubtedUntilMs);
  return w;
}
export function readRepositoryAccess(r, end) {
  const m = createRepositoryAccess();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.target = r.string();
        break;
      }
      case 2: {
        m.url = r.string();
        break;
      }
      case 3: {
        m.repositoryId = r.string();
        break;
      }
      case 4: {
        m.password = readBytes(r);
        break;
      }
      case 5: {
        m.credentials = readBytes(r);
        break;
      }
      case 6: {
        m.lineage = r.string();
        break;
      }
      case 7: {
        m.keyHint = r.string();
        break;
      }
      case 1130: {
        m.doubtedUntilMs = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RepositoryAccess = /* @__PURE__ */ messageType('shoal.v1.RepositoryAccess', createRepositoryAccess, writeRepositoryAccess, readRepositoryAccess);

export function createUploadVolumeRequest(init) {
  return { work: undefined, repository: undefined, clusterId: '', capturedAtMs: 0, afterOrder: 0, isManual: false, ...init };
}
export function writeUploadVolumeRequest(m, w) {
  if (m.work !== undefined) writeVolumeWork(m.work, w.uint32(10).fork()).ldelim();
  if (m.repository !== undefined) writeRepositoryAccess(m.repository, w.uint32(18).fork()).ldelim();
  if (m.clusterId !== '') w.uint32(26).string(m.clusterId);
  if (m.capturedAtMs !== 0) writeUint64(w.uint32(32), m.capturedAtMs);
  if (m.afterOrder !== 0) writeUint64(w.uint32(40), m.afterOrder);
  if (m.isManual !== false) w.uint32(9040).bool(m.isManual);
  return w;
}
export function readUploadVolumeRequest(r, end) {
  const m = createUploadVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.work = readVolumeWork(r, readEnd(r));
        break;
      }
      case 2: {
        m.repository = readRepositoryAccess(r, readEnd(r));
        break;
      }
      case 3: {
        m.clusterId = r.string();
        break;
      }
      case 4: {
        m.capturedAtMs = readUint64(r);
        break;
      }
      case 5: {
        m.afterOrder = readUint64(r);
        break;
      }
      case 1130: {
        m.isManual = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UploadVolumeRequest = /* @__PURE__ */ messageType('shoal.v1.UploadVolumeRequest', createUploadVolumeRequest, writeUploadVolumeRequest, readUploadVolumeRequest);

export function createDownloadVolumeRequest(init) {
  return { work: undefined, repository: undefined, backupId: '', ...init };
}
export function writeDownloadVolumeRequest(m, w) {
  if (m.work !== undefined) writeVolumeWork(m.work, w.uint32(10).fork()).ldelim();
  if (m.repository !== undefined) writeRepositoryAccess(m.repository, w.uint32(18).fork()).ldelim();
  if (m.backupId !== '') w.uint32(26).string(m.backupId);
  return w;
}
export function readDownloadVolumeRequest(r, end) {
  const m = createDownloadVolumeRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.work = readVolumeWork(r, readEnd(r));
        break;
      }
      case 2: {
        m.repository = readRepositoryAccess(r, readEnd(r));
        break;
      }
      case 3: {
        m.backupId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DownloadVolumeRequest = /* @__PURE__ */ messageType('shoal.v1.DownloadVolumeRequest', createDownloadVolumeRequest, writeDownloadVolumeRequest, readDownloadVolumeRequest);

export function createWithdrawRequest(init) {
  return { ...init };
}
export function writeWithdrawRequest(m, w) {
  return w;
}
export function readWithdrawRequest(r, end) {
  const m = createWithdrawRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WithdrawRequest = /* @__PURE__ */ messageType('shoal.v1.WithdrawRequest', createWithdrawRequest, writeWithdrawRequest, readWithdrawRequest);

export function createWithdrawResponse(init) {
  return { ...init };
}
export function writeWithdrawResponse(m, w) {
  return w;
}
export function readWithdrawResponse(r, end) {
  const m = createWithdrawResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WithdrawResponse = /* @__PURE__ */ messageType('shoal.v1.WithdrawResponse', createWithdrawResponse, writeWithdrawResponse, readWithdrawResponse);

export function createWatchTablesRequest(init) {
  return { wireguardKey: '', underlayMtu: 0, lacks: emptyList, known: emptyList, digests: emptyMap, ...init };
}
export function writeWatchTablesRequest(m, w) {
  if (m.wireguardKey !== '') w.uint32(10).string(m.wireguardKey);
  if (m.underlayMtu !== 0) w.uint32(16).uint32(m.underlayMtu);
  if (m.lacks !== emptyList) for (const v of m.lacks) w.uint32(26).string(v);
  if (m.known !== emptyList) for (const v of m.known) w.uint32(34).string(v);
  if (m.digests !== emptyMap) for (const k of globalThis.Object.keys(m.digests)) {
    w.uint32(42).fork().uint32(10).string(k);
    w.uint32(18).bytes(m.digests[k]);
    w.ldelim();
  }
  return w;
}
export function readWatchTablesRequest(r, end) {
  const m = createWatchTablesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.wireguardKey = r.string();
        break;
      }
      case 2: {
        m.underlayMtu = r.uint32();
        break;
      }
      case 3: {
        m.lacks = withElement(m.lacks, r.string());
        break;
      }
      case 4: {
        m.known = withElement(m.known, r.string());
        break;
      }
      case 5: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = emptyBytes;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readBytes(r);
          else r.skipType(entryTag & 7);
        }
        m.digests = withEntry(m.digests, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WatchTablesRequest = /* @__PURE__ */ messageType('shoal.v1.WatchTablesRequest', createWatchTablesRequest, writeWatchTablesRequest, readWatchTablesRequest);

export function createTablesMessage(init) {
  return { tables: emptyList, changes: emptyList, gone: emptyList, drained: emptyList, patches: emptyList, ...init };
}
export function writeTablesMessage(m, w) {
  if (m.tables !== emptyList) for (const v of m.tables) writeNetworkTable(v, w.uint32(10).fork()).ldelim();
  if (m.changes !== emptyList) for (const v of m.changes) writeTableChange(v, w.uint32(18).fork()).ldelim();
  if (m.gone !== emptyList) for (const v of m.gone) w.uint32(26).string(v);
  if (m.drained !== emptyList) for (const v of m.drained) w.uint32(34).string(v);
  if (m.patches !== emptyList) for (const v of m.patches) writeTablePatch(v, w.uint32(50).fork()).ldelim();
  return w;
}
export function readTablesMessage(r, end) {
  const m = createTablesMessage();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.tables = withElement(m.tables, readNetworkTable(r, readEnd(r)));
        break;
      }
      case 2: {
        m.changes = withElement(m.changes, readTableChange(r, readEnd(r)));
        break;
      }
      case 3: {
        m.gone = withElement(m.gone, r.string());
        break;
      }
      case 4: {
        m.drained = withElement(m.drained, r.string());
        break;
      }
      case 6: {
        m.patches = withElement(m.patches, readTablePatch(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TablesMessage = /* @__PURE__ */ messageType('shoal.v1.TablesMessage', createTablesMessage, writeTablesMessage, readTablesMessage);

export function createTablePatch(init) {
  return { table: undefined, buckets: emptyList, bucketCount: 0, ...init };
}
export function writeTablePatch(m, w) {
  if (m.table !== undefined) writeNetworkTable(m.table, w.uint32(10).fork()).ldelim();
  if (m.buckets.length > 0) {
    w.uint32(18).fork();
    for (const v of m.buckets) w.uint32(v);
    w.ldelim();
  }
  if (m.bucketCount !== 0) w.uint32(24).uint32(m.bucketCount);
  return w;
}
export function readTablePatch(r, end) {
  const m = createTablePatch();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.table = readNetworkTable(r, readEnd(r));
        break;
      }
      case 2: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.buckets = withElement(m.buckets, r.uint32());
        } else m.buckets = withElement(m.buckets, r.uint32());
        break;
      }
      case 3: {
        m.bucketCount = r.uint32();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TablePatch = /* @__PURE__ */ messageType('shoal.v1.TablePatch', createTablePatch, writeTablePatch, readTablePatch);

export function createNetworkTable(init) {
  return { networkId: '', name: '', version: 0, vni: 0, subnets: emptyList, internal: false, encrypted: false, mtu: 0, gateway: false, nodes: emptyList, endpoints: emptyList, services: emptyList, tunnelPort: 0, lan: false, ...init };
}
export function writeNetworkTable(m, w) {
  if (m.networkId !== '') w.uint32(10).string(m.networkId);
  if (m.name !== '') w.uint32(18).string(m.name);
  if (m.version !== 0) writeUint64(w.uint32(24), m.version);
  if (m.vni !== 0) w.uint32(32).uint32(m.vni);
  if (m.subnets !== emptyList) for (const v of m.subnets) w.uint32(42).string(v);
  if (m.internal !== false) w.uint32(48).bool(m.internal);
  if (m.encrypted !== false) w.uint32(56).bool(m.encrypted);
  if (m.mtu !== 0) w.uint32(64).uint32(m.mtu);
  if (m.gateway !== false) w.uint32(72).bool(m.gateway);
  if (m.nodes !== emptyList) for (const v of m.nodes) writeTableNode(v, w.uint32(82).fork()).ldelim();
  if (m.endpoints !== emptyList) for (const v of m.endpoints) writeTableEndpoint(v, w.uint32(90).fork()).ldelim();
  if (m.services !== emptyList) for (const v of m.services) writeTableService(v, w.uint32(98).fork()).ldelim();
  if (m.tunnelPort !== 0) w.uint32(104).uint32(m.tunnelPort);
  if (m.lan !== false) w.uint32(112).bool(m.lan);
  return w;
}
export function readNetworkTable(r, end) {
  const m = createNetworkTable();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.networkId = r.string();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      case 3: {
        m.version = readUint64(r);
        break;
      }
      case 4: {
        m.vni = r.uint32();
        break;
      }
      case 5: {
        m.subnets = withElement(m.subnets, r.string());
        break;
      }
      case 6: {
        m.internal = r.bool();
        break;
      }
      case 7: {
        m.encrypted = r.bool();
        break;
      }
      case 8: {
        m.mtu = r.uint32();
        break;
      }
      case 9: {
        m.gateway = r.bool();
        break;
      }
      case 10: {
        m.nodes = withElement(m.nodes, readTableNode(r, readEnd(r)));
        break;
      }
      case 11: {
        m.endpoints = withElement(m.endpoints, readTableEndpoint(r, readEnd(r)));
        break;
      }
      case 12: {
        m.services = withElement(m.services, readTableService(r, readEnd(r)));
        break;
      }
      case 13: {
        m.tunnelPort = r.uint32();
        break;
      }
      case 14: {
        m.lan = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NetworkTable = /* @__PURE__ */ messageType('shoal.v1.NetworkTable', createNetworkTable, writeNetworkTable, readNetworkTable);

export function createTableChange(init) {
  return { networkId: '', fromVersion: 0, toVersion: 0, setNodes: emptyList, removedNodes: emptyList, setEndpoints: emptyList, removedEndpoints: emptyList, setServices: emptyList, removedServices: emptyList, ...init };
}
export function writeTableChange(m, w) {
  if (m.networkId !== '') w.uint32(10).string(m.networkId);
  if (m.fromVersion !== 0) writeUint64(w.uint32(16), m.fromVersion);
  if (m.toVersion !== 0) writeUint64(w.uint32(24), m.toVersion);
  if (m.setNodes !== emptyList) for (const v of m.setNodes) writeTableNode(v, w.uint32(34).fork()).ldelim();
  if (m.removedNodes !== emptyList) for (const v of m.removedNodes) w.uint32(42).string(v);
  if (m.setEndpoints !== emptyList) for (const v of m.setEndpoints) writeTableEndpoint(v, w.uint32(50).fork()).ldelim();
  if (m.removedEndpoints !== emptyList) for (const v of m.removedEndpoints) w.uint32(58).string(v);
  if (m.setServices !== emptyList) for (const v of m.setServices) writeTableService(v, w.uint32(66).fork()).ldelim();
  if (m.removedServices !== emptyList) for (const v of m.removedServices) w.uint32(74).string(v);
  return w;
}
export function readTableChange(r, end) {
  const m = createTableChange();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.networkId = r.string();
        break;
      }
      case 2: {
        m.fromVersion = readUint64(r);
        break;
      }
      case 3: {
        m.toVersion = readUint64(r);
        break;
      }
      case 4: {
        m.setNodes = withElement(m.setNodes, readTableNode(r, readEnd(r)));
        break;
      }
      case 5: {
        m.removedNodes = withElement(m.removedNodes, r.string());
        break;
      }
      case 6: {
        m.setEndpoints = withElement(m.setEndpoints, readTableEndpoint(r, readEnd(r)));
        break;
      }
      case 7: {
        m.removedEndpoints = withElement(m.removedEndpoints, r.string());
        break;
      }
      case 8: {
        m.setServices = withElement(m.setServices, readTableService(r, readEnd(r)));
        break;
      }
      case 9: {
        m.removedServices = withElement(m.removedServices, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableChange = /* @__PURE__ */ messageType('shoal.v1.TableChange', createTableChange, writeTableChange, readTableChange);

export function createTableNode(init) {
  return { nodeId: '', hostname: '', address: '', number: 0, wireguardKey: '', gatewaySubnet: '', isEdge: false, floating: undefined, isDoubted: false, failsHealth: false, isEncrypted: false, ...init };
}
export function writeTableNode(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.hostname !== '') w.uint32(18).string(m.hostname);
  if (m.address !== '') w.uint32(26).string(m.address);
  if (m.number !== 0) w.uint32(32).uint32(m.number);
  if (m.wireguardKey !== '') w.uint32(42).string(m.wireguardKey);
  if (m.gatewaySubnet !== '') w.uint32(50).string(m.gatewaySubnet);
  if (m.isEdge !== false) w.uint32(56).bool(m.isEdge);
  if (m.floating !== undefined) writeTableFloating(m.floating, w.uint32(66).fork()).ldelim();
  if (m.isDoubted !== false) w.uint32(72).bool(m.isDoubted);
  if (m.failsHealth !== false) w.uint32(80).bool(m.failsHealth);
  if (m.isEncrypted !== false) w.uint32(88).bool(m.isEncrypted);
  return w;
}
export function readTableNode(r, end) {
  const m = createTableNode();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.hostname = r.string();
        break;
      }
      case 3: {
        m.address = r.string();
        break;
      }
      case 4: {
        m.number = r.uint32();
        break;
      }
      case 5: {
        m.wireguardKey = r.string();
        break;
      }
      case 6: {
        m.gatewaySubnet = r.string();
        break;
      }
      case 7: {
        m.isEdge = r.bool();
        break;
      }
      case 8: {
        m.floating = readTableFloating(r, readEnd(r));
        break;
      }
      case 9: {
        m.isDoubted = r.bool();
        break;
      }
      case 10: {
        m.failsHealth = r.bool();
        break;
      }
      case 11: {
        m.isEncrypted = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableNode = /* @__PURE__ */ messageType('shoal.v1.TableNode', createTableNode, writeTableNode, readTableNode);

export function createTableFloating(init) {
  return { addresses: emptyList, routerId: 0, source: '', isLeaving: false, handicap: 0, isPreferred: false, standsAside: false, ...init };
}
export function writeTableFloating(m, w) {
  if (m.addresses !== emptyList) for (const v of m.addresses) w.uint32(10).string(v);
  if (m.routerId !== 0) w.uint32(16).uint32(m.routerId);
  if (m.source !== '') w.uint32(26).string(m.source);
  if (m.isLeaving !== false) w.uint32(32).bool(m.isLeaving);
  if (m.handicap !== 0) w.uint32(40).uint32(m.handicap);
  if (m.isPreferred !== false) w.uint32(48).bool(m.isPreferred);
  if (m.standsAside !== false) w.uint32(56).bool(m.standsAside);
  return w;
}
export function readTableFloating(r, end) {
  const m = createTableFloating();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.addresses = withElement(m.addresses, r.string());
        break;
      }
      case 2: {
        m.routerId = r.uint32();
        break;
      }
      case 3: {
        m.source = r.string();
        break;
      }
      case 4: {
        m.isLeaving = r.bool();
        break;
      }
      case 5: {
        m.handicap = r.uint32();
        break;
      }
      case 6: {
        m.isPreferred = r.bool();
        break;
      }
      case 7: {
        m.standsAside = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableFloating = /* @__PURE__ */ messageType('shoal.v1.TableFloating', createTableFloating, writeTableFloating, readTableFloating);

export function createTableEndpoint(init) {
  return { taskId: '', serviceId: '', nodeId: '', addresses: emptyList, names: emptyList, state: 0, slot: 0, ports: emptyList, started: false, isCanary: false, routePorts: emptyMap, revision: 0, isEncrypted: false, isGivenUp: false, role: 0, isAvoided: false, ...init };
}
export function writeTableEndpoint(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.serviceId !== '') w.uint32(18).string(m.serviceId);
  if (m.nodeId !== '') w.uint32(26).string(m.nodeId);
  if (m.addresses !== emptyList) for (const v of m.addresses) w.uint32(34).string(v);
  if (m.names !== emptyList) for (const v of m.names) w.uint32(42).string(v);
  if (m.state !== 0) w.uint32(48).int32(m.state);
  if (m.slot !== 0) w.uint32(56).uint32(m.slot);
  if (m.ports !== emptyList) for (const v of m.ports) writeTablePort(v, w.uint32(66).fork()).ldelim();
  if (m.started !== false) w.uint32(72).bool(m.started);
  if (m.isCanary !== false) w.uint32(80).bool(m.isCanary);
  if (m.routePorts !== emptyMap) for (const k of globalThis.Object.keys(m.routePorts)) {
    w.uint32(90).fork().uint32(10).string(k);
    w.uint32(16).uint32(m.routePorts[k]);
    w.ldelim();
  }
  if (m.revision !== 0) writeUint64(w.uint32(96), m.revision);
  if (m.isEncrypted !== false) w.uint32(104).bool(m.isEncrypted);
  if (m.isGivenUp !== false) w.uint32(112).bool(m.isGivenUp);
  if (m.role !== 0) w.uint32(120).int32(m.role);
  if (m.isAvoided !== false) w.uint32(160).bool(m.isAvoided);
  return w;
}
export function readTableEndpoint(r, end) {
  const m = createTableEndpoint();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.serviceId = r.string();
        break;
      }
      case 3: {
        m.nodeId = r.string();
        break;
      }
      case 4: {
        m.addresses = withElement(m.addresses, r.string());
        break;
      }
      case 5: {
        m.names = withElement(m.names, r.string());
        break;
      }
      case 6: {
        m.state = r.int32();
        break;
      }
      case 7: {
        m.slot = r.uint32();
        break;
      }
      case 8: {
        m.ports = withElement(m.ports, readTablePort(r, readEnd(r)));
        break;
      }
      case 9: {
        m.started = r.bool();
        break;
      }
      case 10: {
        m.isCanary = r.bool();
        break;
      }
      case 11: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.uint32();
          else r.skipType(entryTag & 7);
        }
        m.routePorts = withEntry(m.routePorts, key, value);
        break;
      }
      case 12: {
        m.revision = readUint64(r);
        break;
      }
      case 13: {
        m.isEncrypted = r.bool();
        break;
      }
      case 14: {
        m.isGivenUp = r.bool();
        break;
      }
      case 15: {
        m.role = r.int32();
        break;
      }
      case 20: {
        m.isAvoided = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableEndpoint = /* @__PURE__ */ messageType('shoal.v1.TableEndpoint', createTableEndpoint, writeTableEndpoint, readTableEndpoint);

export function createTableService(init) {
  return { serviceId: '', name: '', virtualIps: emptyList, aliases: emptyList, affinity: false, ports: emptyList, routes: emptyList, release: undefined, drainMs: 0, routeOptions: undefined, promotedPercent: 0, compose: undefined, hold: undefined, ...init };
}
export function writeTableService(m, w) {
  if (m.serviceId !== '') w.uint32(10).string(m.serviceId);
  if (m.name !== '') w.uint32(18).string(m.name);
  if (m.virtualIps !== emptyList) for (const v of m.virtualIps) w.uint32(26).string(v);
  if (m.aliases !== emptyList) for (const v of m.aliases) w.uint32(34).string(v);
  if (m.affinity !== false) w.uint32(40).bool(m.affinity);
  if (m.ports !== emptyList) for (const v of m.ports) writeTablePort(v, w.uint32(50).fork()).ldelim();
  if (m.routes !== emptyList) for (const v of m.routes) writeTableRoute(v, w.uint32(58).fork()).ldelim();
  if (m.release !== undefined) writeTableRelease(m.release, w.uint32(66).fork()).ldelim();
  if (m.drainMs !== 0) w.uint32(72).uint32(m.drainMs);
  if (m.routeOptions !== undefined) writeRouteOptions(m.routeOptions, w.uint32(82).fork()).ldelim();
  if (m.promotedPercent !== 0) w.uint32(88).uint32(m.promotedPercent);
  if (m.compose !== undefined) writeTableComposeNames(m.compose, w.uint32(98).fork()).ldelim();
  if (m.hold !== undefined) writeTableHold(m.hold, w.uint32(106).fork()).ldelim();
  return w;
}
export function readTableService(r, end) {
  const m = createTableService();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.serviceId = r.string();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      case 3: {
        m.virtualIps = withElement(m.virtualIps, r.string());
        break;
      }
      case 4: {
        m.aliases = withElement(m.aliases, r.string());
        break;
      }
      case 5: {
        m.affinity = r.bool();
        break;
      }
      case 6: {
        m.ports = withElement(m.ports, readTablePort(r, readEnd(r)));
        break;
      }
      case 7: {
        m.routes = withElement(m.routes, readTableRoute(r, readEnd(r)));
        break;
      }
      case 8: {
        m.release = readTableRelease(r, readEnd(r));
        break;
      }
      case 9: {
        m.drainMs = r.uint32();
        break;
      }
      case 10: {
        m.routeOptions = readRouteOptions(r, readEnd(r));
        break;
      }
      case 11: {
        m.promotedPercent = r.uint32();
        break;
      }
      case 12: {
        m.compose = readTableComposeNames(r, readEnd(r));
        break;
      }
      case 13: {
        m.hold = readTableHold(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableService = /* @__PURE__ */ messageType('shoal.v1.TableService', createTableService, writeTableService, readTableService);

export function createTableHold(init) {
  return { taskId: '', waitMs: 0, awaitedIds: emptyList, ...init };
}
export function writeTableHold(m, w) {
  if (m.taskId !== '') w.uint32(10).string(m.taskId);
  if (m.waitMs !== 0) w.uint32(16).uint32(m.waitMs);
  if (m.awaitedIds !== emptyList) for (const v of m.awaitedIds) w.uint32(26).string(v);
  return w;
}
export function readTableHold(r, end) {
  const m = createTableHold();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.taskId = r.string();
        break;
      }
      case 2: {
        m.waitMs = r.uint32();
        break;
      }
      case 3: {
        m.awaitedIds = withElement(m.awaitedIds, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableHold = /* @__PURE__ */ messageType('shoal.v1.TableHold', createTableHold, writeTableHold, readTableHold);

export function createTableComposeNames(init) {
  return { stack: '', containerName: '', links: emptyList, taskNames: emptyList, ...init };
}
export function writeTableComposeNames(m, w) {
  if (m.stack !== '') w.uint32(10).string(m.stack);
  if (m.containerName !== '') w.uint32(18).string(m.containerName);
  if (m.links !== emptyList) for (const v of m.links) writeTableLink(v, w.uint32(26).fork()).ldelim();
  if (m.taskNames !== emptyList) for (const v of m.taskNames) w.uint32(34).string(v);
  return w;
}
export function readTableComposeNames(r, end) {
  const m = createTableComposeNames();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.stack = r.string();
        break;
      }
      case 2: {
        m.containerName = r.string();
        break;
      }
      case 3: {
        m.links = withElement(m.links, readTableLink(r, readEnd(r)));
        break;
      }
      case 4: {
        m.taskNames = withElement(m.taskNames, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableComposeNames = /* @__PURE__ */ messageType('shoal.v1.TableComposeNames', createTableComposeNames, writeTableComposeNames, readTableComposeNames);

export function createTableLink(init) {
  return { alias: '', name: '', ...init };
}
export function writeTableLink(m, w) {
  if (m.alias !== '') w.uint32(10).string(m.alias);
  if (m.name !== '') w.uint32(18).string(m.name);
  return w;
}
export function readTableLink(r, end) {
  const m = createTableLink();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.alias = r.string();
        break;
      }
      case 2: {
        m.name = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableLink = /* @__PURE__ */ messageType('shoal.v1.TableLink', createTableLink, writeTableLink, readTableLink);

export function createRouteOptions(init) {
  return { isClosed: false, allow: emptyList, denyPaths: emptyList, users: emptyList, authHost: '', authPath: '', authHeaders: emptyList, limit: 0, isLimitPerMinute: false, headers: emptyMap, compress: false, strip: false, canonical: '', isTls: false, log: false, ...init };
}
export function writeRouteOptions(m, w) {
  if (m.isClosed !== false) w.uint32(8).bool(m.isClosed);
  if (m.allow !== emptyList) for (const v of m.allow) w.uint32(18).string(v);
  if (m.denyPaths !== emptyList) for (const v of m.denyPaths) w.uint32(26).string(v);
  if (m.users !== emptyList) for (const v of m.users) writePasswordDigest(v, w.uint32(34).fork()).ldelim();
  if (m.authHost !== '') w.uint32(42).string(m.authHost);
  if (m.authPath !== '') w.uint32(50).string(m.authPath);
  if (m.authHeaders !== emptyList) for (const v of m.authHeaders) w.uint32(58).string(v);
  if (m.limit !== 0) w.uint32(64).uint32(m.limit);
  if (m.isLimitPerMinute !== false) w.uint32(72).bool(m.isLimitPerMinute);
  if (m.headers !== emptyMap) for (const k of globalThis.Object.keys(m.headers)) {
    w.uint32(82).fork().uint32(10).string(k);
    w.uint32(18).string(m.headers[k]);
    w.ldelim();
  }
  if (m.compress !== false) w.uint32(88).bool(m.compress);
  if (m.strip !== false) w.uint32(96).bool(m.strip);
  if (m.canonical !== '') w.uint32(106).string(m.canonical);
  if (m.isTls !== false) w.uint32(112).bool(m.isTls);
  if (m.log !== false) w.uint32(120).bool(m.log);
  return w;
}
export function readRouteOptions(r, end) {
  const m = createRouteOptions();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.isClosed = r.bool();
        break;
      }
      case 2: {
        m.allow = withElement(m.allow, r.string());
        break;
      }
      case 3: {
        m.denyPaths = withElement(m.denyPaths, r.string());
        break;
      }
      case 4: {
        m.users = withElement(m.users, readPasswordDigest(r, readEnd(r)));
        break;
      }
      case 5: {
        m.authHost = r.string();
        break;
      }
      case 6: {
        m.authPath = r.string();
        break;
      }
      case 7: {
        m.authHeaders = withElement(m.authHeaders, r.string());
        break;
      }
      case 8: {
        m.limit = r.uint32();
        break;
      }
      case 9: {
        m.isLimitPerMinute = r.bool();
        break;
      }
      case 10: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.headers = withEntry(m.headers, key, value);
        break;
      }
      case 11: {
        m.compress = r.bool();
        break;
      }
      case 12: {
        m.strip = r.bool();
        break;
      }
      case 13: {
        m.canonical = r.string();
        break;
      }
      case 14: {
        m.isTls = r.bool();
        break;
      }
      case 15: {
        m.log = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const RouteOptions = /* @__PURE__ */ messageType('shoal.v1.RouteOptions', createRouteOptions, writeRouteOptions, readRouteOptions);

export function createPasswordDigest(init) {
  return { name: '', digest: '', ...init };
}
export function writePasswordDigest(m, w) {
  if (m.name !== '') w.uint32(10).string(m.name);
  if (m.digest !== '') w.uint32(18).string(m.digest);
  return w;
}
export function readPasswordDigest(r, end) {
  const m = createPasswordDigest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.name = r.string();
        break;
      }
      case 2: {
        m.digest = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PasswordDigest = /* @__PURE__ */ messageType('shoal.v1.PasswordDigest', createPasswordDigest, writePasswordDigest, readPasswordDigest);

export function createTableRoute(init) {
  return { host: '', path: '', isH2c: false, allowsHttp: false, mayRepeat: false, ...init };
}
export function writeTableRoute(m, w) {
  if (m.host !== '') w.uint32(10).string(m.host);
  if (m.path !== '') w.uint32(18).string(m.path);
  if (m.isH2c !== false) w.uint32(24).bool(m.isH2c);
  if (m.allowsHttp !== false) w.uint32(32).bool(m.allowsHttp);
  if (m.mayRepeat !== false) w.uint32(40).bool(m.mayRepeat);
  return w;
}
export function readTableRoute(r, end) {
  const m = createTableRoute();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.host = r.string();
        break;
      }
      case 2: {
        m.path = r.string();
        break;
      }
      case 3: {
        m.isH2c = r.bool();
        break;
      }
      case 4: {
        m.allowsHttp = r.bool();
        break;
      }
      case 5: {
        m.mayRepeat = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableRoute = /* @__PURE__ */ messageType('shoal.v1.TableRoute', createTableRoute, writeTableRoute, readTableRoute);

export function createTableRelease(init) {
  return { canaryPercent: 0, previewToken: '', ...init };
}
export function writeTableRelease(m, w) {
  if (m.canaryPercent !== 0) w.uint32(8).uint32(m.canaryPercent);
  if (m.previewToken !== '') w.uint32(18).string(m.previewToken);
  return w;
}
export function readTableRelease(r, end) {
  const m = createTableRelease();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.canaryPercent = r.uint32();
        break;
      }
      case 2: {
        m.previewToken = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TableRelease = /* @__PURE__ */ messageType('shoal.v1.TableRelease', createTableRelease, writeTableRelease, readTableRelease);

export function createTablePort(init) {
  return { protocol: 0, published: 0, target: 0, hostIp: '', ...init };
}
export function writeTablePort(m, w) {
  if (m.protocol !== 0) w.uint32(8).uint32(m.protocol);
  if (m.published !== 0) w.uint32(16).uint32(m.published);
  if (m.target !== 0) w.uint32(24).uint32(m.target);
  if (m.hostIp !== '') w.uint32(34).string(m.hostIp);
  return w;
}
export function readTablePort(r, end) {
  const m = createTablePort();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.protocol = r.uint32();
        break;
      }
      case 2: {
        m.published = r.uint32();
        break;
      }
      case 3: {
        m.target = r.uint32();
        break;
      }
      case 4: {
        m.hostIp = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const TablePort = /* @__PURE__ */ messageType('shoal.v1.TablePort', createTablePort, writeTablePort, readTablePort);

export function createReportTablesRequest(init) {
  return { applied: emptyMap, gatewayAddresses: emptyMap, silentNodes: emptyList, verifications: emptyMap, unhealthyTasks: emptyList, versionsOnly: false, busyTasks: emptyList, primaryChecks: emptyMap, answeringNodes: emptyList, edgePorts: undefined, isEdgeUnfit: false, hearsVrrp: false, timedOutTasks: emptyList, ...init };
}
export function writeReportTablesRequest(m, w) {
  if (m.applied !== emptyMap) for (const k of globalThis.Object.keys(m.applied)) {
    w.uint32(10).fork().uint32(10).string(k);
    writeUint64(w.uint32(16), m.applied[k]);
    w.ldelim();
  }
  if (m.gatewayAddresses !== emptyMap) for (const k of globalThis.Object.keys(m.gatewayAddresses)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.gatewayAddresses[k]);
    w.ldelim();
  }
  if (m.silentNodes !== emptyList) for (const v of m.silentNodes) w.uint32(26).string(v);
  if (m.verifications !== emptyMap) for (const k of globalThis.Object.keys(m.verifications)) {
    w.uint32(34).fork().uint32(10).string(k);
    w.uint32(18).string(m.verifications[k]);
    w.ldelim();
  }
  if (m.unhealthyTasks !== emptyList) for (const v of m.unhealthyTasks) w.uint32(50).string(v);
  if (m.versionsOnly !== false) w.uint32(56).bool(m.versionsOnly);
  if (m.busyTasks !== emptyList) for (const v of m.busyTasks) w.uint32(66).string(v);
  if (m.primaryChecks !== emptyMap) for (const k of globalThis.Object.keys(m.primaryChecks)) {
    w.uint32(74).fork().uint32(10).string(k);
    w.uint32(16).bool(m.primaryChecks[k]);
    w.ldelim();
  }
  if (m.answeringNodes !== emptyList) for (const v of m.answeringNodes) w.uint32(162).string(v);
  if (m.edgePorts !== undefined) writeEdgePorts(m.edgePorts, w.uint32(170).fork()).ldelim();
  if (m.isEdgeUnfit !== false) w.uint32(176).bool(m.isEdgeUnfit);
  if (m.hearsVrrp !== false) w.uint32(184).bool(m.hearsVrrp);
  if (m.timedOutTasks !== emptyList) for (const v of m.timedOutTasks) w.uint32(194).string(v);
  return w;
}
export function readReportTablesRequest(r, end) {
  const m = createReportTablesRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = 0;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readUint64(r);
          else r.skipType(entryTag & 7);
        }
        m.applied = withEntry(m.applied, key, value);
        break;
      }
      case 2: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.gatewayAddresses = withEntry(m.gatewayAddresses, key, value);
        break;
      }
      case 3: {
        m.silentNodes = withElement(m.silentNodes, r.string());
        break;
      }
      case 4: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.verifications = withEntry(m.verifications, key, value);
        break;
      }
      case 6: {
        m.unhealthyTasks = withElement(m.unhealthyTasks, r.string());
        break;
      }
      case 7: {
        m.versionsOnly = r.bool();
        break;
      }
      case 8: {
        m.busyTasks = withElement(m.busyTasks, r.string());
        break;
      }
      case 9: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = false;
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.bool();
          else r.skipType(entryTag & 7);
        }
        m.primaryChecks = withEntry(m.primaryChecks, key, value);
        break;
      }
      case 20: {
        m.answeringNodes = withElement(m.answeringNodes, r.string());
        break;
      }
      case 21: {
        m.edgePorts = readEdgePorts(r, readEnd(r));
        break;
      }
      case 22: {
        m.isEdgeUnfit = r.bool();
        break;
      }
      case 23: {
        m.hearsVrrp = r.bool();
        break;
      }
      case 24: {
        m.timedOutTasks = withElement(m.timedOutTasks, r.string());
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReportTablesRequest = /* @__PURE__ */ messageType('shoal.v1.ReportTablesRequest', createReportTablesRequest, writeReportTablesRequest, readReportTablesRequest);

export function createEdgePorts(init) {
  return { closed: emptyList, restricted: emptyList, chain: '', ...init };
}
export function writeEdgePorts(m, w) {
  if (m.closed.length > 0) {
    w.uint32(10).fork();
    for (const v of m.closed) w.uint32(v);
    w.ldelim();
  }
  if (m.restricted.length > 0) {
    w.uint32(18).fork();
    for (const v of m.restricted) w.uint32(v);
    w.ldelim();
  }
  if (m.chain !== '') w.uint32(26).string(m.chain);
  return w;
}
export function readEdgePorts(r, end) {
  const m = createEdgePorts();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.closed = withElement(m.closed, r.uint32());
        } else m.closed = withElement(m.closed, r.uint32());
        break;
      }
      case 2: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.restricted = withElement(m.restricted, r.uint32());
        } else m.restricted = withElement(m.restricted, r.uint32());
        break;
      }
      case 3: {
        m.chain = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const EdgePorts = /* @__PURE__ */ messageType('shoal.v1.EdgePorts', createEdgePorts, writeEdgePorts, readEdgePorts);

export function createReportTablesResponse(init) {
  return { ...init };
}
export function writeReportTablesResponse(m, w) {
  return w;
}
export function readReportTablesResponse(r, end) {
  const m = createReportTablesResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReportTablesResponse = /* @__PURE__ */ messageType('shoal.v1.ReportTablesResponse', createReportTablesResponse, writeReportTablesResponse, readReportTablesResponse);

export function createVerificationsRequest(init) {
  return { networkId: '', ...init };
}
export function writeVerificationsRequest(m, w) {
  if (m.networkId !== '') w.uint32(10).string(m.networkId);
  return w;
}
export function readVerificationsRequest(r, end) {
  const m = createVerificationsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.networkId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VerificationsRequest = /* @__PURE__ */ messageType('shoal.v1.VerificationsRequest', createVerificationsRequest, writeVerificationsRequest, readVerificationsRequest);

export function createVerificationsResponse(init) {
  return { nodes: emptyList, ...init };
}
export function writeVerificationsResponse(m, w) {
  if (m.nodes !== emptyList) for (const v of m.nodes) writeNodeVerification(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readVerificationsResponse(r, end) {
  const m = createVerificationsResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodes = withElement(m.nodes, readNodeVerification(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VerificationsResponse = /* @__PURE__ */ messageType('shoal.v1.VerificationsResponse', createVerificationsResponse, writeVerificationsResponse, readVerificationsResponse);

export function createNodeVerification(init) {
  return { nodeId: '', hostname: '', networkId: '', networkName: '', tableVersion: 0, appliedVersion: 0, differences: '', reportedAt: 0, silentNodes: emptyList, current: false, error: '', ...init };
}
export function writeNodeVerification(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.hostname !== '') w.uint32(18).string(m.hostname);
  if (m.networkId !== '') w.uint32(26).string(m.networkId);
  if (m.networkName !== '') w.uint32(34).string(m.networkName);
  if (m.tableVersion !== 0) writeUint64(w.uint32(40), m.tableVersion);
  if (m.appliedVersion !== 0) writeUint64(w.uint32(48), m.appliedVersion);
  if (m.differences !== '') w.uint32(58).string(m.differences);
  if (m.reportedAt !== 0) writeUint64(w.uint32(64), m.reportedAt);
  if (m.silentNodes !== emptyList) for (const v of m.silentNodes) w.uint32(74).string(v);
  if (m.current !== false) w.uint32(80).bool(m.current);
  if (m.error !== '') w.uint32(90).string(m.error);
  return w;
}
export function readNodeVerification(r, end) {
  const m = createNodeVerification();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.hostname = r.string();
        break;
      }
      case 3: {
        m.networkId = r.string();
        break;
      }
      case 4: {
        m.networkName = r.string();
        break;
      }
      case 5: {
        m.tableVersion = readUint64(r);
        break;
      }
      case 6: {
        m.appliedVersion = readUint64(r);
        break;
      }
      case 7: {
        m.differences = r.string();
        break;
      }
      case 8: {
        m.reportedAt = readUint64(r);
        break;
      }
      case 9: {
        m.silentNodes = withElement(m.silentNodes, r.string());
        break;
      }
      case 10: {
        m.current = r.bool();
        break;
      }
      case 11: {
        m.error = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NodeVerification = /* @__PURE__ */ messageType('shoal.v1.NodeVerification', createNodeVerification, writeNodeVerification, readNodeVerification);

export function createMemberRecord(init) {
  return { raftId: 0, nodeId: '', address: '', learner: false, leaving: false, ...init };
}
export function writeMemberRecord(m, w) {
  if (m.raftId !== 0) writeUint64(w.uint32(8), m.raftId);
  if (m.nodeId !== '') w.uint32(18).string(m.nodeId);
  if (m.address !== '') w.uint32(26).string(m.address);
  if (m.learner !== false) w.uint32(32).bool(m.learner);
  if (m.leaving !== false) w.uint32(40).bool(m.leaving);
  return w;
}
export function readMemberRecord(r, end) {
  const m = createMemberRecord();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.raftId = readUint64(r);
        break;
      }
      case 2: {
        m.nodeId = r.string();
        break;
      }
      case 3: {
        m.address = r.string();
        break;
      }
      case 4: {
        m.learner = r.bool();
        break;
      }
      case 5: {
        m.leaving = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MemberRecord = /* @__PURE__ */ messageType('shoal.v1.MemberRecord', createMemberRecord, writeMemberRecord, readMemberRecord);

export function createMembership(init) {
  return { members: emptyList, removed: emptyList, ...init };
}
export function writeMembership(m, w) {
  if (m.members !== emptyList) for (const v of m.members) writeMemberRecord(v, w.uint32(10).fork()).ldelim();
  if (m.removed.length > 0) {
    w.uint32(18).fork();
    for (const v of m.removed) writeUint64(w, v);
    w.ldelim();
  }
  return w;
}
export function readMembership(r, end) {
  const m = createMembership();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.members = withElement(m.members, readMemberRecord(r, readEnd(r)));
        break;
      }
      case 2: {
        if ((tag & 7) === 2) {
          const packedEnd = readEnd(r);
          while (r.pos < packedEnd) m.removed = withElement(m.removed, readUint64(r));
        } else m.removed = withElement(m.removed, readUint64(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Membership = /* @__PURE__ */ messageType('shoal.v1.Membership', createMembership, writeMembership, readMembership);

export function createMembershipChange(init) {
  return { members: emptyList, ...init };
}
export function writeMembershipChange(m, w) {
  if (m.members !== emptyList) for (const v of m.members) writeMemberRecord(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readMembershipChange(r, end) {
  const m = createMembershipChange();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.members = withElement(m.members, readMemberRecord(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MembershipChange = /* @__PURE__ */ messageType('shoal.v1.MembershipChange', createMembershipChange, writeMembershipChange, readMembershipChange);

export function createWalIdentity(init) {
  return { clusterId: '', raftId: 0, nodeId: '', known: undefined, ...init };
}
export function writeWalIdentity(m, w) {
  if (m.clusterId !== '') w.uint32(10).string(m.clusterId);
  if (m.raftId !== 0) writeUint64(w.uint32(16), m.raftId);
  if (m.nodeId !== '') w.uint32(26).string(m.nodeId);
  if (m.known !== undefined) writeMembership(m.known, w.uint32(34).fork()).ldelim();
  return w;
}
export function readWalIdentity(r, end) {
  const m = createWalIdentity();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.clusterId = r.string();
        break;
      }
      case 2: {
        m.raftId = readUint64(r);
        break;
      }
      case 3: {
        m.nodeId = r.string();
        break;
      }
      case 4: {
        m.known = readMembership(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WalIdentity = /* @__PURE__ */ messageType('shoal.v1.WalIdentity', createWalIdentity, writeWalIdentity, readWalIdentity);

export function createWalSnapshotMark(init) {
  return { index: 0, term: 0, ...init };
}
export function writeWalSnapshotMark(m, w) {
  if (m.index !== 0) writeUint64(w.uint32(8), m.index);
  if (m.term !== 0) writeUint64(w.uint32(16), m.term);
  return w;
}
export function readWalSnapshotMark(r, end) {
  const m = createWalSnapshotMark();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.index = readUint64(r);
        break;
      }
      case 2: {
        m.term = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WalSnapshotMark = /* @__PURE__ */ messageType('shoal.v1.WalSnapshotMark', createWalSnapshotMark, writeWalSnapshotMark, readWalSnapshotMark);

export function createWalBatch(init) {
  return { identity: undefined, hardState: undefined, snapshot: undefined, entries: emptyList, ...init };
}
export function writeWalBatch(m, w) {
  if (m.identity !== undefined) writeWalIdentity(m.identity, w.uint32(10).fork()).ldelim();
  if (m.hardState !== undefined) writeHardState(m.hardState, w.uint32(18).fork()).ldelim();
  if (m.snapshot !== undefined) writeWalSnapshotMark(m.snapshot, w.uint32(26).fork()).ldelim();
  if (m.entries !== emptyList) for (const v of m.entries) writeEntry(v, w.uint32(34).fork()).ldelim();
  return w;
}
export function readWalBatch(r, end) {
  const m = createWalBatch();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.identity = readWalIdentity(r, readEnd(r));
        break;
      }
      case 2: {
        m.hardState = readHardState(r, readEnd(r));
        break;
      }
      case 3: {
        m.snapshot = readWalSnapshotMark(r, readEnd(r));
        break;
      }
      case 4: {
        m.entries = withElement(m.entries, readEntry(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const WalBatch = /* @__PURE__ */ messageType('shoal.v1.WalBatch', createWalBatch, writeWalBatch, readWalBatch);

export function createSnapshotMeta(init) {
  return { clusterId: '', index: 0, term: 0, confState: undefined, membership: undefined, landmarks: emptyList, ...init };
}
export function writeSnapshotMeta(m, w) {
  if (m.clusterId !== '') w.uint32(10).string(m.clusterId);
  if (m.index !== 0) writeUint64(w.uint32(16), m.index);
  if (m.term !== 0) writeUint64(w.uint32(24), m.term);
  if (m.confState !== undefined) writeConfState(m.confState, w.uint32(34).fork()).ldelim();
  if (m.membership !== undefined) writeMembership(m.membership, w.uint32(42).fork()).ldelim();
  if (m.landmarks !== emptyList) for (const v of m.landmarks) writeLandmark(v, w.uint32(50).fork()).ldelim();
  return w;
}
export function readSnapshotMeta(r, end) {
  const m = createSnapshotMeta();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.clusterId = r.string();
        break;
      }
      case 2: {
        m.index = readUint64(r);
        break;
      }
      case 3: {
        m.term = readUint64(r);
        break;
      }
      case 4: {
        m.confState = readConfState(r, readEnd(r));
        break;
      }
      case 5: {
        m.membership = readMembership(r, readEnd(r));
        break;
      }
      case 6: {
        m.landmarks = withElement(m.landmarks, readLandmark(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SnapshotMeta = /* @__PURE__ */ messageType('shoal.v1.SnapshotMeta', createSnapshotMeta, writeSnapshotMeta, readSnapshotMeta);

export function createSnapshotFooter(init) {
  return { chunkCount: 0, byteCount: 0, sha256: emptyBytes, ...init };
}
export function writeSnapshotFooter(m, w) {
  if (m.chunkCount !== 0) writeUint64(w.uint32(8), m.chunkCount);
  if (m.byteCount !== 0) writeUint64(w.uint32(16), m.byteCount);
  if (m.sha256.length > 0) w.uint32(26).bytes(m.sha256);
  return w;
}
export function readSnapshotFooter(r, end) {
  const m = createSnapshotFooter();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.chunkCount = readUint64(r);
        break;
      }
      case 2: {
        m.byteCount = readUint64(r);
        break;
      }
      case 3: {
        m.sha256 = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SnapshotFooter = /* @__PURE__ */ messageType('shoal.v1.SnapshotFooter', createSnapshotFooter, writeSnapshotFooter, readSnapshotFooter);

export function createPeerBatch(init) {
  return { clusterId: '', from: 0, to: 0, address: '', messages: emptyList, bootId: '', ...init };
}
export function writePeerBatch(m, w) {
  if (m.clusterId !== '') w.uint32(10).string(m.clusterId);
  if (m.from !== 0) writeUint64(w.uint32(16), m.from);
  if (m.to !== 0) writeUint64(w.uint32(24), m.to);
  if (m.address !== '') w.uint32(34).string(m.address);
  if (m.messages !== emptyList) for (const v of m.messages) writeMessage(v, w.uint32(42).fork()).ldelim();
  if (m.bootId !== '') w.uint32(50).string(m.bootId);
  return w;
}
export function readPeerBatch(r, end) {
  const m = createPeerBatch();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.clusterId = r.string();
        break;
      }
      case 2: {
        m.from = readUint64(r);
        break;
      }
      case 3: {
        m.to = readUint64(r);
        break;
      }
      case 4: {
        m.address = r.string();
        break;
      }
      case 5: {
        m.messages = withElement(m.messages, readMessage(r, readEnd(r)));
        break;
      }
      case 6: {
        m.bootId = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PeerBatch = /* @__PURE__ */ messageType('shoal.v1.PeerBatch', createPeerBatch, writePeerBatch, readPeerBatch);

export function createSnapshotHeader(init) {
  return { clusterId: '', from: 0, to: 0, message: undefined, chunkCount: 0, byteCount: 0, sha256: emptyBytes, firstChunk: 0, ...init };
}
export function writeSnapshotHeader(m, w) {
  if (m.clusterId !== '') w.uint32(10).string(m.clusterId);
  if (m.from !== 0) writeUint64(w.uint32(16), m.from);
  if (m.to !== 0) writeUint64(w.uint32(24), m.to);
  if (m.message !== undefined) writeMessage(m.message, w.uint32(34).fork()).ldelim();
  if (m.chunkCount !== 0) writeUint64(w.uint32(40), m.chunkCount);
  if (m.byteCount !== 0) writeUint64(w.uint32(48), m.byteCount);
  if (m.sha256.length > 0) w.uint32(58).bytes(m.sha256);
  if (m.firstChunk !== 0) writeUint64(w.uint32(64), m.firstChunk);
  return w;
}
export function readSnapshotHeader(r, end) {
  const m = createSnapshotHeader();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.clusterId = r.string();
        break;
      }
      case 2: {
        m.from = readUint64(r);
        break;
      }
      case 3: {
        m.to = readUint64(r);
        break;
      }
      case 4: {
        m.message = readMessage(r, readEnd(r));
        break;
      }
      case 5: {
        m.chunkCount = readUint64(r);
        break;
      }
      case 6: {
        m.byteCount = readUint64(r);
        break;
      }
      case 7: {
        m.sha256 = readBytes(r);
        break;
      }
      case 8: {
        m.firstChunk = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SnapshotHeader = /* @__PURE__ */ messageType('shoal.v1.SnapshotHeader', createSnapshotHeader, writeSnapshotHeader, readSnapshotHeader);

export function createSnapshotPart(init) {
  return { header: undefined, number: 0, data: emptyBytes, ...init };
}
export function writeSnapshotPart(m, w) {
  if (m.header !== undefined) writeSnapshotHeader(m.header, w.uint32(10).fork()).ldelim();
  if (m.number !== 0) writeUint64(w.uint32(16), m.number);
  if (m.data.length > 0) w.uint32(26).bytes(m.data);
  return w;
}
export function readSnapshotPart(r, end) {
  const m = createSnapshotPart();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.header = readSnapshotHeader(r, readEnd(r));
        break;
      }
      case 2: {
        m.number = readUint64(r);
        break;
      }
      case 3: {
        m.data = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SnapshotPart = /* @__PURE__ */ messageType('shoal.v1.SnapshotPart', createSnapshotPart, writeSnapshotPart, readSnapshotPart);

export function createSnapshotProgressResponse(init) {
  return { nextChunk: 0, ...init };
}
export function writeSnapshotProgressResponse(m, w) {
  if (m.nextChunk !== 0) writeUint64(w.uint32(8), m.nextChunk);
  return w;
}
export function readSnapshotProgressResponse(r, end) {
  const m = createSnapshotProgressResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nextChunk = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SnapshotProgressResponse = /* @__PURE__ */ messageType('shoal.v1.SnapshotProgressResponse', createSnapshotProgressResponse, writeSnapshotProgressResponse, readSnapshotProgressResponse);

export function createInstallSnapshotResponse(init) {
  return { ...init };
}
export function writeInstallSnapshotResponse(m, w) {
  return w;
}
export function readInstallSnapshotResponse(r, end) {
  const m = createInstallSnapshotResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const InstallSnapshotResponse = /* @__PURE__ */ messageType('shoal.v1.InstallSnapshotResponse', createInstallSnapshotResponse, writeInstallSnapshotResponse, readInstallSnapshotResponse);

export function createMembersRequest(init) {
  return { clusterId: '', from: 0, to: 0, ...init };
}
export function writeMembersRequest(m, w) {
  if (m.clusterId !== '') w.uint32(10).string(m.clusterId);
  if (m.from !== 0) writeUint64(w.uint32(16), m.from);
  if (m.to !== 0) writeUint64(w.uint32(24), m.to);
  return w;
}
export function readMembersRequest(r, end) {
  const m = createMembersRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.clusterId = r.string();
        break;
      }
      case 2: {
        m.from = readUint64(r);
        break;
      }
      case 3: {
        m.to = readUint64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const MembersRequest = /* @__PURE__ */ messageType('shoal.v1.MembersRequest', createMembersRequest, writeMembersRequest, readMembersRequest);

export function createReadEngineLogsRequest(init) {
  return { nodeId: '', read: undefined, ...init };
}
export function writeReadEngineLogsRequest(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.read !== undefined) writeReadLogsRequest(m.read, w.uint32(18).fork()).ldelim();
  return w;
}
export function readReadEngineLogsRequest(r, end) {
  const m = createReadEngineLogsRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.read = readReadLogsRequest(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ReadEngineLogsRequest = /* @__PURE__ */ messageType('shoal.v1.ReadEngineLogsRequest', createReadEngineLogsRequest, writeReadEngineLogsRequest, readReadEngineLogsRequest);

export function createListenRequest(init) {
  return { ...init };
}
export function writeListenRequest(m, w) {
  return w;
}
export function readListenRequest(r, end) {
  const m = createListenRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListenRequest = /* @__PURE__ */ messageType('shoal.v1.ListenRequest', createListenRequest, writeListenRequest, readListenRequest);

export function createCallNotice(init) {
  return { callId: '', managerId: '', managerAddress: '', useSession: false, ...init };
}
export function writeCallNotice(m, w) {
  if (m.callId !== '') w.uint32(10).string(m.callId);
  if (m.managerId !== '') w.uint32(18).string(m.managerId);
  if (m.managerAddress !== '') w.uint32(26).string(m.managerAddress);
  if (m.useSession !== false) w.uint32(32).bool(m.useSession);
  return w;
}
export function readCallNotice(r, end) {
  const m = createCallNotice();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.callId = r.string();
        break;
      }
      case 2: {
        m.managerId = r.string();
        break;
      }
      case 3: {
        m.managerAddress = r.string();
        break;
      }
      case 4: {
        m.useSession = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CallNotice = /* @__PURE__ */ messageType('shoal.v1.CallNotice', createCallNotice, writeCallNotice, readCallNotice);

export function createNotifyRequest(init) {
  return { nodeId: '', callId: '', managerAddress: '', useSession: false, ...init };
}
export function writeNotifyRequest(m, w) {
  if (m.nodeId !== '') w.uint32(10).string(m.nodeId);
  if (m.callId !== '') w.uint32(18).string(m.callId);
  if (m.managerAddress !== '') w.uint32(26).string(m.managerAddress);
  if (m.useSession !== false) w.uint32(32).bool(m.useSession);
  return w;
}
export function readNotifyRequest(r, end) {
  const m = createNotifyRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.nodeId = r.string();
        break;
      }
      case 2: {
        m.callId = r.string();
        break;
      }
      case 3: {
        m.managerAddress = r.string();
        break;
      }
      case 4: {
        m.useSession = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NotifyRequest = /* @__PURE__ */ messageType('shoal.v1.NotifyRequest', createNotifyRequest, writeNotifyRequest, readNotifyRequest);

export function createNotifyResponse(init) {
  return { ...init };
}
export function writeNotifyResponse(m, w) {
  return w;
}
export function readNotifyResponse(r, end) {
  const m = createNotifyResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const NotifyResponse = /* @__PURE__ */ messageType('shoal.v1.NotifyResponse', createNotifyResponse, writeNotifyResponse, readNotifyResponse);

export function createCallFrame(init) {
  return { callId: '', method: '', message: undefined, taken: 0, end: false, status: undefined, ping: false, ...init };
}
export function writeCallFrame(m, w) {
  if (m.callId !== '') w.uint32(10).string(m.callId);
  if (m.method !== '') w.uint32(18).string(m.method);
  if (m.message !== undefined) w.uint32(26).bytes(m.message);
  if (m.taken !== 0) w.uint32(32).uint32(m.taken);
  if (m.end !== false) w.uint32(40).bool(m.end);
  if (m.status !== undefined) writeCallStatus(m.status, w.uint32(50).fork()).ldelim();
  if (m.ping !== false) w.uint32(56).bool(m.ping);
  return w;
}
export function readCallFrame(r, end) {
  const m = createCallFrame();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.callId = r.string();
        break;
      }
      case 2: {
        m.method = r.string();
        break;
      }
      case 3: {
        m.message = readBytes(r);
        break;
      }
      case 4: {
        m.taken = r.uint32();
        break;
      }
      case 5: {
        m.end = r.bool();
        break;
      }
      case 6: {
        m.status = readCallStatus(r, readEnd(r));
        break;
      }
      case 7: {
        m.ping = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CallFrame = /* @__PURE__ */ messageType('shoal.v1.CallFrame', createCallFrame, writeCallFrame, readCallFrame);

export function createCallStatus(init) {
  return { code: 0, message: '', details: emptyMap, ...init };
}
export function writeCallStatus(m, w) {
  if (m.code !== 0) w.uint32(8).uint32(m.code);
  if (m.message !== '') w.uint32(18).string(m.message);
  if (m.details !== emptyMap) for (const k of globalThis.Object.keys(m.details)) {
    w.uint32(26).fork().uint32(10).string(k);
    w.uint32(18).string(m.details[k]);
    w.ldelim();
  }
  return w;
}
export function readCallStatus(r, end) {
  const m = createCallStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.code = r.uint32();
        break;
      }
      case 2: {
        m.message = r.string();
        break;
      }
      case 3: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.details = withEntry(m.details, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CallStatus = /* @__PURE__ */ messageType('shoal.v1.CallStatus', createCallStatus, writeCallStatus, readCallStatus);

export const AgentService = {
  name: 'shoal.v1.Agent',
  methods: {
    backupVolume: {
      path: '/shoal.v1.Agent/BackupVolume',
      request: BackupVolumeRequest,
      response: BackupVolumeResponse,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    restoreVolume: {
      path: '/shoal.v1.Agent/RestoreVolume',
      request: RestoreVolumeRequest,
      response: RestoreVolumeResponse,
      requestStream: true,
      responseStream: false,
      roles: ["manager"],
    },
    inspectVolume: {
      path: '/shoal.v1.Agent/InspectVolume',
      request: InspectNodeVolumeRequest,
      response: InspectNodeVolumeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeVolume: {
      path: '/shoal.v1.Agent/RemoveVolume',
      request: RemoveNodeVolumeRequest,
      response: RemoveNodeVolumeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    inspectMounts: {
      path: '/shoal.v1.Agent/InspectMounts',
      request: InspectMountsRequest,
      response: InspectMountsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    findWrittenPaths: {
      path: '/shoal.v1.Agent/FindWrittenPaths',
      request: FindWrittenPathsRequest,
      response: FindWrittenPathsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    releaseCopy: {
      path: '/shoal.v1.Agent/ReleaseCopy',
      request: ReleaseCopyRequest,
      response: VolumeWorkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    adoptVolumes: {
      path: '/shoal.v1.Agent/AdoptVolumes',
      request: AdoptVolumesRequest,
      response: AdoptVolumesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    stageVolumes: {
      path: '/shoal.v1.Agent/StageVolumes',
      request: StageVolumesRequest,
      response: VolumeWorkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    sendVolume: {
      path: '/shoal.v1.Agent/SendVolume',
      request: TransferRequest,
      response: TransferResponse,
      requestStream: true,
      responseStream: true,
      roles: ["manager"],
    },
    receiveVolume: {
      path: '/shoal.v1.Agent/ReceiveVolume',
      request: TransferRequest,
      response: TransferResponse,
      requestStream: true,
      responseStream: true,
      roles: ["manager"],
    },
    pullTaskImages: {
      path: '/shoal.v1.Agent/PullTaskImages',
      request: PullTaskImagesRequest,
      response: PullTaskImagesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    sealVolumes: {
      path: '/shoal.v1.Agent/SealVolumes',
      request: VolumeWork,
      response: VolumeWorkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    fenceVolumes: {
      path: '/shoal.v1.Agent/FenceVolumes',
      request: VolumeWork,
      response: VolumeWorkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    publishVolumes: {
      path: '/shoal.v1.Agent/PublishVolumes',
      request: PublishVolumesRequest,
      response: VolumeWorkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    releaseVolumes: {
      path: '/shoal.v1.Agent/ReleaseVolumes',
      request: VolumeWork,
      response: VolumeWorkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    setAsideVolume: {
      path: '/shoal.v1.Agent/SetAsideVolume',
      request: SetAsideVolumeRequest,
      response: SetAsideVolumeResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeMovedCopy: {
      path: '/shoal.v1.Agent/RemoveMovedCopy',
      request: RemoveMovedCopyRequest,
      response: VolumeWorkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    measureRoom: {
      path: '/shoal.v1.Agent/MeasureRoom',
      request: MeasureRoomRequest,
      response: MeasureRoomResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    removeStackCopy: {
      path: '/shoal.v1.Agent/RemoveStackCopy',
      request: RemoveStackCopyRequest,
      response: VolumeWorkResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    captureVolumes: {
      path: '/shoal.v1.Agent/CaptureVolumes',
      request: CaptureVolumesRequest,
      response: VolumeProgress,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    uploadVolume: {
      path: '/shoal.v1.Agent/UploadVolume',
      request: UploadVolumeRequest,
      response: VolumeProgress,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    downloadVolume: {
      path: '/shoal.v1.Agent/DownloadVolume',
      request: DownloadVolumeRequest,
      response: VolumeProgress,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    readLogs: {
      path: '/shoal.v1.Agent/ReadLogs',
      request: ReadLogsRequest,
      response: ReadLogsResponse,
      requestStream: true,
      responseStream: true,
      roles: ["manager"],
    },
    listKeptLogs: {
      path: '/shoal.v1.Agent/ListKeptLogs',
      request: ListKeptLogsRequest,
      response: ListKeptLogsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    readKeptLogs: {
      path: '/shoal.v1.Agent/ReadKeptLogs',
      request: ReadKeptLogsRequest,
      response: ReadKeptLogsResponse,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    eraseLogs: {
      path: '/shoal.v1.Agent/EraseLogs',
      request: EraseLogsRequest,
      response: EraseLogsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    readRouteLogs: {
      path: '/shoal.v1.Agent/ReadRouteLogs',
      request: ReadLogsRequest,
      response: ReadLogsResponse,
      requestStream: true,
      responseStream: true,
      roles: ["manager"],
    },
    runInTask: {
      path: '/shoal.v1.Agent/RunInTask',
      request: RunInTaskRequest,
      response: RunInTaskResponse,
      requestStream: true,
      responseStream: true,
      roles: ["manager"],
    },
    connectToTask: {
      path: '/shoal.v1.Agent/ConnectToTask',
      request: ConnectToTaskRequest,
      response: TaskBytes,
      requestStream: true,
      responseStream: true,
      roles: ["manager"],
    },
    listTaskProcesses: {
      path: '/shoal.v1.Agent/ListTaskProcesses',
      request: ListTaskProcessesRequest,
      response: ListTaskProcessesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    checkTaskPorts: {
      path: '/shoal.v1.Agent/CheckTaskPorts',
      request: CheckTaskPortsRequest,
      response: CheckTaskPortsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    watchTaskUsage: {
      path: '/shoal.v1.Agent/WatchTaskUsage',
      request: WatchTaskUsageRequest,
      response: WatchTaskUsageResponse,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    readUsageHistory: {
      path: '/shoal.v1.Agent/ReadUsageHistory',
      request: ReadUsageHistoryRequest,
      response: ReadUsageHistoryResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    statTaskFile: {
      path: '/shoal.v1.Agent/StatTaskFile',
      request: StatTaskFileRequest,
      response: StatTaskFileResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    readTaskFiles: {
      path: '/shoal.v1.Agent/ReadTaskFiles',
      request: ReadTaskFilesRequest,
      response: ReadTaskFilesResponse,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    writeTaskFiles: {
      path: '/shoal.v1.Agent/WriteTaskFiles',
      request: WriteTaskFilesRequest,
      response: WriteTaskFilesResponse,
      requestStream: true,
      responseStream: false,
      roles: ["manager"],
    },
    watchEvents: {
      path: '/shoal.v1.Agent/WatchEvents',
      request: WatchEventsRequest,
      response: WatchEventsResponse,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    findPrograms: {
      path: '/shoal.v1.Agent/FindPrograms',
      request: FindProgramsRequest,
      response: FindProgramsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    syncLogCopies: {
      path: '/shoal.v1.Agent/SyncLogCopies',
      request: SyncLogCopiesRequest,
      response: SyncLogCopiesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    readLogCopy: {
      path: '/shoal.v1.Agent/ReadLogCopy',
      request: ReadLogCopyRequest,
      response: ReadLogCopyResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    findImage: {
      path: '/shoal.v1.Agent/FindImage',
      request: FindImageRequest,
      response: NodeImage,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listImageTags: {
      path: '/shoal.v1.Agent/ListImageTags',
      request: ListImageTagsRequest,
      response: NodeTags,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    readImage: {
      path: '/shoal.v1.Agent/ReadImage',
      request: ReadImageRequest,
      response: ImageChunk,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    verifyNetworks: {
      path: '/shoal.v1.Agent/VerifyNetworks',
      request: VerifyNetworksRequest,
      response: VerifyNetworksResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    tryEncryption: {
      path: '/shoal.v1.Agent/TryEncryption',
      request: TryEncryptionRequest,
      response: TryEncryptionResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    listHostContainers: {
      path: '/shoal.v1.Agent/ListHostContainers',
      request: ListHostContainersRequest,
      response: ListHostContainersResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    runTakeoverStep: {
      path: '/shoal.v1.Agent/RunTakeoverStep',
      request: RunTakeoverStepRequest,
      response: RunTakeoverStepResponse,
      requestStream: false,
      responseStream: true,
      roles: ["manager"],
    },
    serveEdge: {
      path: '/shoal.v1.Agent/ServeEdge',
      request: EdgeUpdate,
      response: EdgeReport,
      requestStream: true,
      responseStream: true,
      roles: ["manager"],
    },
  },
};

export const ImagesService = {
  name: 'shoal.v1.Images',
  methods: {
    resolve: {
      path: '/shoal.v1.Images/Resolve',
      request: ResolveImageRequest,
      response: ImageLocation,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    locate: {
      path: '/shoal.v1.Images/Locate',
      request: LocateImageRequest,
      response: ImageLocation,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
    findUnused: {
      path: '/shoal.v1.Images/FindUnused',
      request: FindUnusedImagesRequest,
      response: UnusedImages,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
    findAdmitted: {
      path: '/shoal.v1.Images/FindAdmitted',
      request: FindAdmittedRequest,
      response: AdmittedImages,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
    noteTags: {
      path: '/shoal.v1.Images/NoteTags',
      request: NoteTagsRequest,
      response: NoteTagsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
    forgetTag: {
      path: '/shoal.v1.Images/ForgetTag',
      request: ForgetTagRequest,
      response: ForgetTagResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    fetch: {
      path: '/shoal.v1.Images/Fetch',
      request: FetchImageRequest,
      response: ImageChunk,
      requestStream: false,
      responseStream: true,
      roles: ["worker","manager"],
    },
  },
};

export const VolumesService = {
  name: 'shoal.v1.Volumes',
  methods: {
    findNeeded: {
      path: '/shoal.v1.Volumes/FindNeeded',
      request: VolumeNames,
      response: VolumeNames,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
  },
};

export const JoinsService = {
  name: 'shoal.v1.Joins',
  methods: {
    withdraw: {
      path: '/shoal.v1.Joins/Withdraw',
      request: WithdrawRequest,
      response: WithdrawResponse,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
  },
};

export const NetworkTablesService = {
  name: 'shoal.v1.NetworkTables',
  methods: {
    watch: {
      path: '/shoal.v1.NetworkTables/Watch',
      request: WatchTablesRequest,
      response: TablesMessage,
      requestStream: false,
      responseStream: true,
      roles: ["worker","manager"],
    },
    report: {
      path: '/shoal.v1.NetworkTables/Report',
      request: ReportTablesRequest,
      response: ReportTablesResponse,
      requestStream: false,
      responseStream: false,
      roles: ["worker","manager"],
    },
    reports: {
      path: '/shoal.v1.NetworkTables/Reports',
      request: ReportTablesRequest,
      response: ReportTablesResponse,
      requestStream: true,
      responseStream: true,
      roles: ["worker","manager"],
    },
    verifications: {
      path: '/shoal.v1.NetworkTables/Verifications',
      request: VerificationsRequest,
      response: VerificationsResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
  },
};

export const RaftPeerService = {
  name: 'shoal.v1.RaftPeer',
  methods: {
    exchange: {
      path: '/shoal.v1.RaftPeer/Exchange',
      request: PeerBatch,
      response: PeerBatch,
      requestStream: true,
      responseStream: true,
      roles: ["manager"],
      isDirect: true,
    },
    snapshotProgress: {
      path: '/shoal.v1.RaftPeer/SnapshotProgress',
      request: SnapshotHeader,
      response: SnapshotProgressResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    installSnapshot: {
      path: '/shoal.v1.RaftPeer/InstallSnapshot',
      request: SnapshotPart,
      response: InstallSnapshotResponse,
      requestStream: true,
      responseStream: false,
      roles: ["manager"],
    },
    members: {
      path: '/shoal.v1.RaftPeer/Members',
      request: MembersRequest,
      response: Membership,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
  },
};

export const RelayService = {
  name: 'shoal.v1.Relay',
  methods: {
    listen: {
      path: '/shoal.v1.Relay/Listen',
      request: ListenRequest,
      response: CallNotice,
      requestStream: false,
      responseStream: true,
      roles: ["worker","manager"],
    },
    notify: {
      path: '/shoal.v1.Relay/Notify',
      request: NotifyRequest,
      response: NotifyResponse,
      requestStream: false,
      responseStream: false,
      roles: ["manager"],
    },
    serve: {
      path: '/shoal.v1.Relay/Serve',
      request: CallFrame,
      response: CallFrame,
      requestStream: true,
      responseStream: true,
      roles: ["worker","manager"],
    },
    readEngineLogs: {
      path: '/shoal.v1.Relay/ReadEngineLogs',
      request: ReadEngineLogsRequest,
      response: ReadLogsResponse,
      requestStream: true,
      responseStream: true,
      roles: ["manager"],
    },
  },
};
