/** The details of one image, for `docker image inspect` and `docker history`. */
import type { ImageInfo } from '#machine/images/types';
import { parseRfc3339, zeroTimeText } from '#model/base/time';
import type { NamedImage } from './image.ts';
import { healthcheckJson, keySet, listOrNull } from './run/inspect-config.ts';

/** Leaves out the same unset fields as Docker. */
function configJson({ config, healthcheck, labels, volumes }: ImageInfo) {
  const { exposedPorts, shell, stopSignal } = config;
  return {
    User: config.user,
    ...(exposedPorts.length === 0 ? {} : { ExposedPorts: keySet(exposedPorts) }),
    Env: listOrNull(config.env),
    Cmd: listOrNull(config.cmd),
    ...(healthcheck === undefined ? {} : { Healthcheck: healthcheckJson(healthcheck) }),
    Volumes: volumes.length === 0 ? null : keySet(volumes),
    WorkingDir: config.workingDirectory,
    Entrypoint: listOrNull(config.entrypoint),
    OnBuild: listOrNull(config.onBuild),
    Labels: Object.keys(labels).length === 0 ? null : labels,
    ...(stopSignal === '' ? {} : { StopSignal: stopSignal }),
    ...(shell.length === 0 ? {} : { Shell: shell }),
  };
}

export function imageJson({ info, tags, digests, parent }: NamedImage) {
  const { config } = info;
  const { variant } = config.platform;
  return {
    Id: info.configDigest,
    RepoTags: tags,
    RepoDigests: digests,
    Parent: parent?.info.configDigest ?? '',
    Comment: config.comment,
    Created: info.createdAt === '' ? zeroTimeText : info.createdAt,
    DockerVersion: '',
    Author: config.author,
    Config: configJson(info),
    // Docker has dropped this field, but docker-compose 1.x needs it to recreate a container.
    ContainerConfig: configJson(info),
    Architecture: info.architecture,
    ...(variant === '' ? {} : { Variant: variant }),
    Os: info.os,
    Size: info.sizeBytes,
    GraphDriver: { Name: 'overlayfs', Data: null },
    RootFS: { Type: 'layers', Layers: config.diffIds },
    Metadata: { LastTagTime: zeroTimeText },
  };
}

/**
 * The steps that built the image, newest first, as `docker history` prints them. A step has an id
 * if it is the last one of the image or of an ancestor on this node.
 */
export function historyJson(image: NamedImage) {
  const { info } = image;
  const { history, diffIds } = info.config;
  const sizes = [...info.layerBytes];
  // Some builders do not record the steps.
  const blank = { createdAt: info.createdAt, createdBy: '', comment: '', isEmpty: false };
  const steps = history.length === 0 ? diffIds.map(() => blank) : history;
  const bySteps = new Map<number, NamedImage>();
  for (let at = image.parent; at !== undefined; at = at.parent) {
    bySteps.set(at.info.config.history.length, at);
  }
  bySteps.set(steps.length, image);
  const oldestFirst = steps.map((step, index) => {
    const result = bySteps.get(index + 1);
    return {
      Id: result?.info.configDigest ?? '<missing>',
      Created: parseRfc3339(step.createdAt)?.seconds ?? 0,
      CreatedBy: step.createdBy,
      Tags: listOrNull(result?.tags ?? []),
      Size: step.isEmpty ? 0 : (sizes.shift() ?? 0),
      Comment: step.comment,
    };
  });
  return oldestFirst.reverse();
}
