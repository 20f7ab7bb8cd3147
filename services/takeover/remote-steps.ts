/** The steps of any node, as a command reaches them through the shoald on its own machine. */

import { type ErrorCode, httpStatusOf } from '#lib/errors';
import { findingOf } from '#services/daemon/takeover/finding';
import type {
  Inventory,
  InventoryJson,
  NodeSteps,
  Progress,
} from '#services/daemon/takeover/steps';
import { ApiError, linesOf, path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';

interface Line<Result> {
  readonly progress?: string;
  readonly result?: Result;
  readonly error?: string;
  readonly code?: ErrorCode;
}

function inventoryOf({ findings, coversHost: _, ...rest }: InventoryJson): Inventory {
  return { ...rest, findings: findings.map(findingOf) };
}

/**
 * `nodeId` is a full id, or empty for the node of `client`. A worker reaches only itself. A step
 * that fails, or whose node does not answer, rejects with an `ApiError`.
 */
export function remoteSteps(client: Client, nodeId: string): NodeSteps {
  async function run<Result>(
    step: keyof NodeSteps,
    body: object,
    progress?: Progress,
  ): Promise<Result> {
    const options = { query: { node: nodeId }, body };
    const answer = await client.open('POST', path`/shoal/v1/takeover/steps/${step}`, options);
    let last: Line<Result> = {};
    for await (const text of linesOf(answer)) {
      last = JSON.parse(text);
      if (last.progress !== undefined) progress?.(last.progress);
    }
    if (last.result !== undefined) return (last.result ?? undefined) as Result;
    const message = last.error ?? `shoald stopped before the end of the step ${step}: try again`;
    throw new ApiError(httpStatusOf(last.code ?? 'unavailable'), message);
  }
  /** Commands act on the node that an inventory names, so a node may speak only for itself. */
  async function inventory(): Promise<Inventory> {
    const found = await run<InventoryJson>('inventory', {});
    if (nodeId === '' || found.nodeId === nodeId) return inventoryOf(found);
    const message = `its Docker Engine is locked, or is no longer node ${nodeId}: see "docker info" there`;
    throw new ApiError(httpStatusOf('failed_precondition'), message);
  }
  return {
    inventory,
    prepare: (request, progress) => run('prepare', request, progress),
    running: (request) => run('running', request),
    dockerTasks: () => run('dockerTasks', {}),
    keepReplicas: (request, progress) => run('keepReplicas', request, progress),
    unkeepVolumes: (request) => run('unkeepVolumes', request),
    shoalTasks: (request) => run('shoalTasks', request),
    ownVolumes: (request) => run('ownVolumes', request),
    keepOwnVolumes: (request) => run('keepOwnVolumes', request),
    describeContainers: (request) => run('describeContainers', request),
    parkContainers: (request) => run('parkContainers', request),
    startContainers: (request) => run('startContainers', request),
    removeContainers: (request) => run('removeContainers', request),
    resumeContainers: (request) => run('resumeContainers', request),
    examine: (request) => run('examine', request),
    retire: (request, progress) => run('retire', request, progress),
    takePort: (request) => run('takePort', request),
  };
}
