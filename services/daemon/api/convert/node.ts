/** Nodes as the API shows them, and the part of a node that users may change. */

import { nodeStateText } from '#model/events/state-texts';
import {
  NodeSpecAvailability as Availability,
  EngineDescription,
  type ManagerStatus,
  type Node,
  type NodeCondition,
  NodeDescription,
  NodeRole,
  NodeRuntime,
  NodeSpec,
  NodeSpecMembership,
  NodeTLSInfo,
  Platform,
  PluginDescription,
  RaftMemberStatusReachability as Reachability,
  Resources,
} from '#proto/gen/swarm';
import { type Codec, type Creatable, encodeOrEmpty } from './codec.ts';
import { ifSet, metaJson } from './meta.ts';
import { fieldsOf, record } from './record.ts';
import { annotationFields, platform, resources } from './spec/common.ts';
import { bytes, flag, list, optional, text, textBytes, textMap, word } from './values.ts';

export const roleWords = { worker: NodeRole.WORKER, manager: NodeRole.MANAGER } as const;
export const availabilityWords = {
  active: Availability.ACTIVE,
  pause: Availability.PAUSE,
  drain: Availability.DRAIN,
} as const;
export const membershipWords = {
  pending: NodeSpecMembership.PENDING,
  accepted: NodeSpecMembership.ACCEPTED,
} as const;

const of = fieldsOf<NodeSpec>();
/** Role and availability are required: leaving one out must not demote or activate a node. */
const specFields = record(NodeSpec, [
  annotationFields<NodeSpec>(),
  of.field('Role', 'desiredRole', word(roleWords), 'required'),
  of.field('Availability', 'availability', word(availabilityWords), 'required'),
]);

/** The JSON has no membership: a node whose spec users may change is accepted. */
export const nodeSpec: typeof specFields = {
  ...specFields,
  decode: (value, path) => ({
    ...specFields.decode(value, path),
    membership: NodeSpecMembership.ACCEPTED,
  }),
};

const ofPlugin = fieldsOf<PluginDescription>();
const plugin = record(PluginDescription, [
  ofPlugin.field('Type', 'type', text),
  ofPlugin.field('Name', 'name', text),
]);

const ofEngine = fieldsOf<EngineDescription>();
const engine = record(EngineDescription, [
  ofEngine.field('EngineVersion', 'engineVersion', text),
  ofEngine.field('Labels', 'labels', textMap),
  ofEngine.field('Plugins', 'plugins', list(plugin)),
]);

const ofTls = fieldsOf<NodeTLSInfo>();
export const tlsInfo = record(NodeTLSInfo, [
  ofTls.field('TrustRoot', 'trustRoot', textBytes),
  ofTls.field('CertIssuerSubject', 'certIssuerSubject', bytes),
  ofTls.field('CertIssuerPublicKey', 'certIssuerPublicKey', bytes),
]);

const ofRuntime = fieldsOf<NodeRuntime>();
const runtime = record(NodeRuntime, [
  ofRuntime.field('Name', 'name', text),
  ofRuntime.field('Default', 'isDefault', flag),
  ofRuntime.field('Wasm', 'runsWasm', flag),
  ofRuntime.field('Problem', 'problem', text),
  ofRuntime.field('UsernsProblem', 'usernsProblem', text),
]);

const ofDescription = fieldsOf<NodeDescription>();
const description = record(NodeDescription, [
  ofDescription.field('Hostname', 'hostname', text),
  ofDescription.field('Platform', 'platform', present(Platform, platform), 'always'),
  ofDescription.field('Resources', 'resources', present(Resources, resources), 'always'),
  ofDescription.field('Engine', 'engine', present(EngineDescription, engine), 'always'),
  ofDescription.field('TLSInfo', 'tlsInfo', present(NodeTLSInfo, tlsInfo), 'always'),
  ofDescription.field('Runtimes', 'runtimes', list(runtime)),
  ofDescription.field('Lacks', 'lacks', list(text)),
  ofDescription.field('DataPathAddr', 'dataPathAddress', text),
]);

/** Shows absent parts as empty objects, because clients read their fields without a check. */
function present<M, J>(type: Creatable<M>, codec: Codec<M, J>): Codec<M | undefined, J> {
  return { ...optional(codec), encode: (message) => encodeOrEmpty(type, codec, message) };
}

const reachabilityTexts: Readonly<Record<Reachability, string>> = {
  [Reachability.UNKNOWN]: 'unknown',
  [Reachability.UNREACHABLE]: 'unreachable',
  [Reachability.REACHABLE]: 'reachable',
};

export function reachabilityText(status: ManagerStatus | undefined): string {
  return reachabilityTexts[status?.reachability ?? Reachability.UNKNOWN] ?? 'unknown';
}

function managerStatusJson(status: ManagerStatus) {
  return {
    ...ifSet('Leader', status.leader),
    Reachability: reachabilityText(status),
    ...ifSet('Addr', status.addr),
    ...ifSet('CatchingUp', status.isCatchingUp),
  };
}

function conditionJson({ type, summary, message, refusesTasks }: NodeCondition) {
  return { Type: type, Summary: summary, Message: message, RefusesTasks: refusesTasks };
}

export function nodeJson(node: Node, conditions: readonly NodeCondition[] = []) {
  const { managerStatus, status } = node;
  return {
    ID: node.id,
    ...metaJson(node.meta),
    Spec: encodeOrEmpty(NodeSpec, nodeSpec, node.spec),
    Description: encodeOrEmpty(NodeDescription, description, node.description),
    Status: {
      State: nodeStateText(status),
      // Docker's clients show only the message.
      ...ifSet('Message', status?.message || node.description?.lacks.join('; ')),
      ...ifSet('Addr', status?.addr),
      ...(conditions.length === 0 ? {} : { Conditions: conditions.map(conditionJson) }),
    },
    ...(managerStatus === undefined ? {} : { ManagerStatus: managerStatusJson(managerStatus) }),
  };
}
