/**
 * Removes keys and credentials from objects before they leave the manager. Clients cannot send back
 * what they never got, so updates keep the stored values.
 */

import { isSecretKind } from '#model/stored/kinds';
import type {
  Cluster,
  ClusterSpec,
  Config,
  Resource,
  Secret,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
} from '#proto/gen/swarm';

const nothing = new Uint8Array(0);

function withoutAuth(spec: TaskSpec | undefined): TaskSpec | undefined {
  if (spec?.container?.pullOptions === undefined) return spec;
  return { ...spec, container: { ...spec.container, pullOptions: undefined } };
}

function redactServiceSpec(spec: ServiceSpec | undefined): ServiceSpec | undefined {
  return spec && { ...spec, task: withoutAuth(spec.task) };
}

export function redactService(service: Service): Service {
  const earlier = service.earlierRevision;
  return {
    ...service,
    earlierRevision: earlier && { ...earlier, spec: redactServiceSpec(earlier.spec) },
    spec: redactServiceSpec(service.spec),
    previousSpec: redactServiceSpec(service.previousSpec),
  };
}

export function redactTask(task: Task): Task {
  const spec = withoutAuth(task.spec);
  return spec === task.spec ? task : { ...task, spec };
}

export function redactSecret(secret: Secret): Secret {
  return { ...secret, spec: secret.spec && { ...secret.spec, data: nothing } };
}

/** For callers that do not need the data, which may be a megabyte. */
export function redactConfig(config: Config): Config {
  return { ...config, spec: config.spec && { ...config.spec, data: nothing } };
}

export function redactResource(resource: Resource): Resource {
  return isSecretKind(resource.kind) ? { ...resource, payload: undefined } : resource;
}

function redactClusterSpec(spec: ClusterSpec | undefined): ClusterSpec | undefined {
  if (spec === undefined) return undefined;
  const { caConfig } = spec;
  return {
    ...spec,
    // Contains only secrets for admitting nodes, which Swarm used before it had join tokens.
    acceptancePolicy: undefined,
    caConfig: caConfig && { ...caConfig, signingCaKey: nothing },
  };
}

/** Keeps the join tokens: a caller that may read the cluster may also add nodes to it. */
export function redactCluster(cluster: Cluster): Cluster {
  const { rootCa } = cluster;
  const rotation = rootCa?.rootRotation;
  return {
    ...cluster,
    spec: redactClusterSpec(cluster.spec),
    rootCa: rootCa && {
      ...rootCa,
      caKey: nothing,
      rootRotation: rotation && { ...rotation, caKey: nothing },
    },
    networkBootstrapKeys: [],
    unlockKeys: [],
  };
}
