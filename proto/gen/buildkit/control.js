// Generated from the .proto files by `npm run gen`. Do not edit.

import { emptyBytes, emptyList, emptyMap, messageType, readBytes, readEnd, readInt64, withElement, withEntry, writeInt64 } from '#proto/codec/runtime';
import { BytesMessage, createBytesMessage, readBytesMessage, writeBytesMessage } from './filesync.js';
import { Definition, createDefinition, readDefinition, writeDefinition, Platform, createPlatform, readPlatform, writePlatform } from './llb.js';
import { Empty, createEmpty, readEmpty, writeEmpty, Timestamp, createTimestamp, readTimestamp, writeTimestamp } from '../google.js';

export function createInfoResponse(init) {
  return { version: undefined, ...init };
}
export function writeInfoResponse(m, w) {
  if (m.version !== undefined) writeVersion(m.version, w.uint32(10).fork()).ldelim();
  return w;
}
export function readInfoResponse(r, end) {
  const m = createInfoResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.version = readVersion(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const InfoResponse = /* @__PURE__ */ messageType('moby.buildkit.v1.InfoResponse', createInfoResponse, writeInfoResponse, readInfoResponse);

export function createVersion(init) {
  return { package: '', version: '', ...init };
}
export function writeVersion(m, w) {
  if (m.package !== '') w.uint32(10).string(m.package);
  if (m.version !== '') w.uint32(18).string(m.version);
  return w;
}
export function readVersion(r, end) {
  const m = createVersion();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.package = r.string();
        break;
      }
      case 2: {
        m.version = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Version = /* @__PURE__ */ messageType('moby.buildkit.v1.Version', createVersion, writeVersion, readVersion);

export function createListWorkersResponse(init) {
  return { workers: emptyList, ...init };
}
export function writeListWorkersResponse(m, w) {
  if (m.workers !== emptyList) for (const v of m.workers) writeWorker(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readListWorkersResponse(r, end) {
  const m = createListWorkersResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.workers = withElement(m.workers, readWorker(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const ListWorkersResponse = /* @__PURE__ */ messageType('moby.buildkit.v1.ListWorkersResponse', createListWorkersResponse, writeListWorkersResponse, readListWorkersResponse);

export function createWorker(init) {
  return { id: '', labels: emptyMap, platforms: emptyList, version: undefined, ...init };
}
export function writeWorker(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.labels !== emptyMap) for (const k of globalThis.Object.keys(m.labels)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.labels[k]);
    w.ldelim();
  }
  if (m.platforms !== emptyList) for (const v of m.platforms) writePlatform(v, w.uint32(26).fork()).ldelim();
  if (m.version !== undefined) writeVersion(m.version, w.uint32(42).fork()).ldelim();
  return w;
}
export function readWorker(r, end) {
  const m = createWorker();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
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
        m.labels = withEntry(m.labels, key, value);
        break;
      }
      case 3: {
        m.platforms = withElement(m.platforms, readPlatform(r, readEnd(r)));
        break;
      }
      case 5: {
        m.version = readVersion(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Worker = /* @__PURE__ */ messageType('moby.buildkit.v1.Worker', createWorker, writeWorker, readWorker);

export function createSolveRequest(init) {
  return { ref: '', definition: undefined, exporter: '', exporterOptions: emptyMap, session: '', frontend: '', frontendOptions: emptyMap, cache: undefined, entitlements: emptyList, frontendInputs: emptyMap, sourcePolicy: undefined, exporters: emptyList, hasSessionExporter: false, policySession: '', proxiesNetwork: false, ...init };
}
export function writeSolveRequest(m, w) {
  if (m.ref !== '') w.uint32(10).string(m.ref);
  if (m.definition !== undefined) writeDefinition(m.definition, w.uint32(18).fork()).ldelim();
  if (m.exporter !== '') w.uint32(26).string(m.exporter);
  if (m.exporterOptions !== emptyMap) for (const k of globalThis.Object.keys(m.exporterOptions)) {
    w.uint32(34).fork().uint32(10).string(k);
    w.uint32(18).string(m.exporterOptions[k]);
    w.ldelim();
  }
  if (m.session !== '') w.uint32(42).string(m.session);
  if (m.frontend !== '') w.uint32(50).string(m.frontend);
  if (m.frontendOptions !== emptyMap) for (const k of globalThis.Object.keys(m.frontendOptions)) {
    w.uint32(58).fork().uint32(10).string(k);
    w.uint32(18).string(m.frontendOptions[k]);
    w.ldelim();
  }
  if (m.cache !== undefined) writeCacheOptions(m.cache, w.uint32(66).fork()).ldelim();
  if (m.entitlements !== emptyList) for (const v of m.entitlements) w.uint32(74).string(v);
  if (m.frontendInputs !== emptyMap) for (const k of globalThis.Object.keys(m.frontendInputs)) {
    w.uint32(82).fork().uint32(10).string(k);
    writeDefinition(m.frontendInputs[k], w.uint32(18).fork()).ldelim();
    w.ldelim();
  }
  if (m.sourcePolicy !== undefined) writeSourcePolicy(m.sourcePolicy, w.uint32(98).fork()).ldelim();
  if (m.exporters !== emptyList) for (const v of m.exporters) writeExporter(v, w.uint32(106).fork()).ldelim();
  if (m.hasSessionExporter !== false) w.uint32(112).bool(m.hasSessionExporter);
  if (m.policySession !== '') w.uint32(122).string(m.policySession);
  if (m.proxiesNetwork !== false) w.uint32(136).bool(m.proxiesNetwork);
  return w;
}
export function readSolveRequest(r, end) {
  const m = createSolveRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.ref = r.string();
        break;
      }
      case 2: {
        m.definition = readDefinition(r, readEnd(r));
        break;
      }
      case 3: {
        m.exporter = r.string();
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
        m.exporterOptions = withEntry(m.exporterOptions, key, value);
        break;
      }
      case 5: {
        m.session = r.string();
        break;
      }
      case 6: {
        m.frontend = r.string();
        break;
      }
      case 7: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = '';
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = r.string();
          else r.skipType(entryTag & 7);
        }
        m.frontendOptions = withEntry(m.frontendOptions, key, value);
        break;
      }
      case 8: {
        m.cache = readCacheOptions(r, readEnd(r));
        break;
      }
      case 9: {
        m.entitlements = withElement(m.entitlements, r.string());
        break;
      }
      case 10: {
        const entryEnd = readEnd(r);
        let key = '';
        let value = createDefinition();
        while (r.pos < entryEnd) {
          const entryTag = r.uint32();
          if (entryTag >>> 3 === 1) key = r.string();
          else if (entryTag >>> 3 === 2) value = readDefinition(r, readEnd(r));
          else r.skipType(entryTag & 7);
        }
        m.frontendInputs = withEntry(m.frontendInputs, key, value);
        break;
      }
      case 12: {
        m.sourcePolicy = readSourcePolicy(r, readEnd(r));
        break;
      }
      case 13: {
        m.exporters = withElement(m.exporters, readExporter(r, readEnd(r)));
        break;
      }
      case 14: {
        m.hasSessionExporter = r.bool();
        break;
      }
      case 15: {
        m.policySession = r.string();
        break;
      }
      case 17: {
        m.proxiesNetwork = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SolveRequest = /* @__PURE__ */ messageType('moby.buildkit.v1.SolveRequest', createSolveRequest, writeSolveRequest, readSolveRequest);

export function createSourcePolicy(init) {
  return { rules: emptyList, ...init };
}
export function writeSourcePolicy(m, w) {
  if (m.rules !== emptyList) for (const v of m.rules) writeEmpty(v, w.uint32(18).fork()).ldelim();
  return w;
}
export function readSourcePolicy(r, end) {
  const m = createSourcePolicy();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 2: {
        m.rules = withElement(m.rules, readEmpty(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SourcePolicy = /* @__PURE__ */ messageType('moby.buildkit.v1.SourcePolicy', createSourcePolicy, writeSourcePolicy, readSourcePolicy);

export function createCacheOptions(init) {
  return { exports: emptyList, ...init };
}
export function writeCacheOptions(m, w) {
  if (m.exports !== emptyList) for (const v of m.exports) writeExporter(v, w.uint32(34).fork()).ldelim();
  return w;
}
export function readCacheOptions(r, end) {
  const m = createCacheOptions();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 4: {
        m.exports = withElement(m.exports, readExporter(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const CacheOptions = /* @__PURE__ */ messageType('moby.buildkit.v1.CacheOptions', createCacheOptions, writeCacheOptions, readCacheOptions);

export function createExporter(init) {
  return { type: '', options: emptyMap, ...init };
}
export function writeExporter(m, w) {
  if (m.type !== '') w.uint32(10).string(m.type);
  if (m.options !== emptyMap) for (const k of globalThis.Object.keys(m.options)) {
    w.uint32(18).fork().uint32(10).string(k);
    w.uint32(18).string(m.options[k]);
    w.ldelim();
  }
  return w;
}
export function readExporter(r, end) {
  const m = createExporter();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.type = r.string();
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
        m.options = withEntry(m.options, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Exporter = /* @__PURE__ */ messageType('moby.buildkit.v1.Exporter', createExporter, writeExporter, readExporter);

export function createSolveResponse(init) {
  return { exported: emptyMap, ...init };
}
export function writeSolveResponse(m, w) {
  if (m.exported !== emptyMap) for (const k of globalThis.Object.keys(m.exported)) {
    w.uint32(10).fork().uint32(10).string(k);
    w.uint32(18).string(m.exported[k]);
    w.ldelim();
  }
  return w;
}
export function readSolveResponse(r, end) {
  const m = createSolveResponse();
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
        m.exported = withEntry(m.exported, key, value);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const SolveResponse = /* @__PURE__ */ messageType('moby.buildkit.v1.SolveResponse', createSolveResponse, writeSolveResponse, readSolveResponse);

export function createStatusRequest(init) {
  return { ref: '', ...init };
}
export function writeStatusRequest(m, w) {
  if (m.ref !== '') w.uint32(10).string(m.ref);
  return w;
}
export function readStatusRequest(r, end) {
  const m = createStatusRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.ref = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StatusRequest = /* @__PURE__ */ messageType('moby.buildkit.v1.StatusRequest', createStatusRequest, writeStatusRequest, readStatusRequest);

export function createStatusResponse(init) {
  return { vertexes: emptyList, statuses: emptyList, logs: emptyList, warnings: emptyList, ...init };
}
export function writeStatusResponse(m, w) {
  if (m.vertexes !== emptyList) for (const v of m.vertexes) writeVertex(v, w.uint32(10).fork()).ldelim();
  if (m.statuses !== emptyList) for (const v of m.statuses) writeVertexStatus(v, w.uint32(18).fork()).ldelim();
  if (m.logs !== emptyList) for (const v of m.logs) writeVertexLog(v, w.uint32(26).fork()).ldelim();
  if (m.warnings !== emptyList) for (const v of m.warnings) writeVertexWarning(v, w.uint32(34).fork()).ldelim();
  return w;
}
export function readStatusResponse(r, end) {
  const m = createStatusResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.vertexes = withElement(m.vertexes, readVertex(r, readEnd(r)));
        break;
      }
      case 2: {
        m.statuses = withElement(m.statuses, readVertexStatus(r, readEnd(r)));
        break;
      }
      case 3: {
        m.logs = withElement(m.logs, readVertexLog(r, readEnd(r)));
        break;
      }
      case 4: {
        m.warnings = withElement(m.warnings, readVertexWarning(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const StatusResponse = /* @__PURE__ */ messageType('moby.buildkit.v1.StatusResponse', createStatusResponse, writeStatusResponse, readStatusResponse);

export function createVertex(init) {
  return { digest: '', name: '', cached: false, started: undefined, completed: undefined, error: '', ...init };
}
export function writeVertex(m, w) {
  if (m.digest !== '') w.uint32(10).string(m.digest);
  if (m.name !== '') w.uint32(26).string(m.name);
  if (m.cached !== false) w.uint32(32).bool(m.cached);
  if (m.started !== undefined) writeTimestamp(m.started, w.uint32(42).fork()).ldelim();
  if (m.completed !== undefined) writeTimestamp(m.completed, w.uint32(50).fork()).ldelim();
  if (m.error !== '') w.uint32(58).string(m.error);
  return w;
}
export function readVertex(r, end) {
  const m = createVertex();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.digest = r.string();
        break;
      }
      case 3: {
        m.name = r.string();
        break;
      }
      case 4: {
        m.cached = r.bool();
        break;
      }
      case 5: {
        m.started = readTimestamp(r, readEnd(r));
        break;
      }
      case 6: {
        m.completed = readTimestamp(r, readEnd(r));
        break;
      }
      case 7: {
        m.error = r.string();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const Vertex = /* @__PURE__ */ messageType('moby.buildkit.v1.Vertex', createVertex, writeVertex, readVertex);

export function createVertexStatus(init) {
  return { id: '', vertex: '', current: 0, total: 0, timestamp: undefined, started: undefined, completed: undefined, ...init };
}
export function writeVertexStatus(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.vertex !== '') w.uint32(18).string(m.vertex);
  if (m.current !== 0) writeInt64(w.uint32(32), m.current);
  if (m.total !== 0) writeInt64(w.uint32(40), m.total);
  if (m.timestamp !== undefined) writeTimestamp(m.timestamp, w.uint32(50).fork()).ldelim();
  if (m.started !== undefined) writeTimestamp(m.started, w.uint32(58).fork()).ldelim();
  if (m.completed !== undefined) writeTimestamp(m.completed, w.uint32(66).fork()).ldelim();
  return w;
}
export function readVertexStatus(r, end) {
  const m = createVertexStatus();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.vertex = r.string();
        break;
      }
      case 4: {
        m.current = readInt64(r);
        break;
      }
      case 5: {
        m.total = readInt64(r);
        break;
      }
      case 6: {
        m.timestamp = readTimestamp(r, readEnd(r));
        break;
      }
      case 7: {
        m.started = readTimestamp(r, readEnd(r));
        break;
      }
      case 8: {
        m.completed = readTimestamp(r, readEnd(r));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VertexStatus = /* @__PURE__ */ messageType('moby.buildkit.v1.VertexStatus', createVertexStatus, writeVertexStatus, readVertexStatus);

export function createVertexLog(init) {
  return { vertex: '', timestamp: undefined, stream: 0, text: emptyBytes, ...init };
}
export function writeVertexLog(m, w) {
  if (m.vertex !== '') w.uint32(10).string(m.vertex);
  if (m.timestamp !== undefined) writeTimestamp(m.timestamp, w.uint32(18).fork()).ldelim();
  if (m.stream !== 0) writeInt64(w.uint32(24), m.stream);
  if (m.text.length > 0) w.uint32(34).bytes(m.text);
  return w;
}
export function readVertexLog(r, end) {
  const m = createVertexLog();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.vertex = r.string();
        break;
      }
      case 2: {
        m.timestamp = readTimestamp(r, readEnd(r));
        break;
      }
      case 3: {
        m.stream = readInt64(r);
        break;
      }
      case 4: {
        m.text = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VertexLog = /* @__PURE__ */ messageType('moby.buildkit.v1.VertexLog', createVertexLog, writeVertexLog, readVertexLog);

export function createVertexWarning(init) {
  return { vertex: '', level: 0, text: emptyBytes, ...init };
}
export function writeVertexWarning(m, w) {
  if (m.vertex !== '') w.uint32(10).string(m.vertex);
  if (m.level !== 0) writeInt64(w.uint32(16), m.level);
  if (m.text.length > 0) w.uint32(26).bytes(m.text);
  return w;
}
export function readVertexWarning(r, end) {
  const m = createVertexWarning();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.vertex = r.string();
        break;
      }
      case 2: {
        m.level = readInt64(r);
        break;
      }
      case 3: {
        m.text = readBytes(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const VertexWarning = /* @__PURE__ */ messageType('moby.buildkit.v1.VertexWarning', createVertexWarning, writeVertexWarning, readVertexWarning);

export function createDiskUsageRequest(init) {
  return { filters: emptyList, ageNs: 0, ...init };
}
export function writeDiskUsageRequest(m, w) {
  if (m.filters !== emptyList) for (const v of m.filters) w.uint32(10).string(v);
  if (m.ageNs !== 0) writeInt64(w.uint32(16), m.ageNs);
  return w;
}
export function readDiskUsageRequest(r, end) {
  const m = createDiskUsageRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = withElement(m.filters, r.string());
        break;
      }
      case 2: {
        m.ageNs = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DiskUsageRequest = /* @__PURE__ */ messageType('moby.buildkit.v1.DiskUsageRequest', createDiskUsageRequest, writeDiskUsageRequest, readDiskUsageRequest);

export function createDiskUsageResponse(init) {
  return { records: emptyList, ...init };
}
export function writeDiskUsageResponse(m, w) {
  if (m.records !== emptyList) for (const v of m.records) writeUsageRecord(v, w.uint32(10).fork()).ldelim();
  return w;
}
export function readDiskUsageResponse(r, end) {
  const m = createDiskUsageResponse();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.records = withElement(m.records, readUsageRecord(r, readEnd(r)));
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const DiskUsageResponse = /* @__PURE__ */ messageType('moby.buildkit.v1.DiskUsageResponse', createDiskUsageResponse, writeDiskUsageResponse, readDiskUsageResponse);

export function createPruneRequest(init) {
  return { filters: emptyList, all: false, ageNs: 0, reservedBytes: 0, usedBytesMax: 0, freeBytesMin: 0, ...init };
}
export function writePruneRequest(m, w) {
  if (m.filters !== emptyList) for (const v of m.filters) w.uint32(10).string(v);
  if (m.all !== false) w.uint32(16).bool(m.all);
  if (m.ageNs !== 0) writeInt64(w.uint32(24), m.ageNs);
  if (m.reservedBytes !== 0) writeInt64(w.uint32(32), m.reservedBytes);
  if (m.usedBytesMax !== 0) writeInt64(w.uint32(40), m.usedBytesMax);
  if (m.freeBytesMin !== 0) writeInt64(w.uint32(48), m.freeBytesMin);
  return w;
}
export function readPruneRequest(r, end) {
  const m = createPruneRequest();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.filters = withElement(m.filters, r.string());
        break;
      }
      case 2: {
        m.all = r.bool();
        break;
      }
      case 3: {
        m.ageNs = readInt64(r);
        break;
      }
      case 4: {
        m.reservedBytes = readInt64(r);
        break;
      }
      case 5: {
        m.usedBytesMax = readInt64(r);
        break;
      }
      case 6: {
        m.freeBytesMin = readInt64(r);
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const PruneRequest = /* @__PURE__ */ messageType('moby.buildkit.v1.PruneRequest', createPruneRequest, writePruneRequest, readPruneRequest);

export function createUsageRecord(init) {
  return { id: '', mutable: false, inUse: false, size: 0, createdAt: undefined, lastUsedAt: undefined, usageCount: 0, description: '', type: '', shared: false, ...init };
}
export function writeUsageRecord(m, w) {
  if (m.id !== '') w.uint32(10).string(m.id);
  if (m.mutable !== false) w.uint32(16).bool(m.mutable);
  if (m.inUse !== false) w.uint32(24).bool(m.inUse);
  if (m.size !== 0) writeInt64(w.uint32(32), m.size);
  if (m.createdAt !== undefined) writeTimestamp(m.createdAt, w.uint32(50).fork()).ldelim();
  if (m.lastUsedAt !== undefined) writeTimestamp(m.lastUsedAt, w.uint32(58).fork()).ldelim();
  if (m.usageCount !== 0) writeInt64(w.uint32(64), m.usageCount);
  if (m.description !== '') w.uint32(74).string(m.description);
  if (m.type !== '') w.uint32(82).string(m.type);
  if (m.shared !== false) w.uint32(88).bool(m.shared);
  return w;
}
export function readUsageRecord(r, end) {
  const m = createUsageRecord();
  while (r.pos < end) {
    const tag = r.uint32();
    switch (tag >>> 3) {
      case 1: {
        m.id = r.string();
        break;
      }
      case 2: {
        m.mutable = r.bool();
        break;
      }
      case 3: {
        m.inUse = r.bool();
        break;
      }
      case 4: {
        m.size = readInt64(r);
        break;
      }
      case 6: {
        m.createdAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 7: {
        m.lastUsedAt = readTimestamp(r, readEnd(r));
        break;
      }
      case 8: {
        m.usageCount = readInt64(r);
        break;
      }
      case 9: {
        m.description = r.string();
        break;
      }
      case 10: {
        m.type = r.string();
        break;
      }
      case 11: {
        m.shared = r.bool();
        break;
      }
      default:
        r.skipType(tag & 7);
    }
  }
  return m;
}
export const UsageRecord = /* @__PURE__ */ messageType('moby.buildkit.v1.UsageRecord', createUsageRecord, writeUsageRecord, readUsageRecord);

export const ControlService = {
  name: 'moby.buildkit.v1.Control',
  methods: {
    info: {
      path: '/moby.buildkit.v1.Control/Info',
      request: Empty,
      response: InfoResponse,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    listWorkers: {
      path: '/moby.buildkit.v1.Control/ListWorkers',
      request: Empty,
      response: ListWorkersResponse,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    solve: {
      path: '/moby.buildkit.v1.Control/Solve',
      request: SolveRequest,
      response: SolveResponse,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    status: {
      path: '/moby.buildkit.v1.Control/Status',
      request: StatusRequest,
      response: StatusResponse,
      requestStream: false,
      responseStream: true,
      roles: [],
    },
    session: {
      path: '/moby.buildkit.v1.Control/Session',
      request: BytesMessage,
      response: BytesMessage,
      requestStream: true,
      responseStream: true,
      roles: [],
    },
    diskUsage: {
      path: '/moby.buildkit.v1.Control/DiskUsage',
      request: DiskUsageRequest,
      response: DiskUsageResponse,
      requestStream: false,
      responseStream: false,
      roles: [],
    },
    prune: {
      path: '/moby.buildkit.v1.Control/Prune',
      request: PruneRequest,
      response: UsageRecord,
      requestStream: false,
      responseStream: true,
      roles: [],
    },
    listenBuildHistory: {
      path: '/moby.buildkit.v1.Control/ListenBuildHistory',
      request: Empty,
      response: Empty,
      requestStream: false,
      responseStream: true,
      roles: [],
    },
  },
};
