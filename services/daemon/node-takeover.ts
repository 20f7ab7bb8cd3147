/** The daemon's part in a takeover of a Docker Swarm. Its code is loaded at the first use. */
import type { CallOptions } from '#lib/rpc/types';
import type { RefuseDockerUsers } from '#machine/containers/mounts';
import type { RunTakeoverStepRequest, RunTakeoverStepResponse } from '#proto/gen/shoal';
import type { GuardDeps } from '#services/takeover/node/guard';
import type { LocalDeps } from '#services/takeover/node/local';
import type { StepServer } from '#services/takeover/node/step-server';

export class NodeTakeover {
  readonly #deps: LocalDeps;
  #server: Promise<StepServer> | undefined;

  constructor(deps: LocalDeps) {
    this.#deps = deps;
  }

  async *runTakeoverStep(
    request: RunTakeoverStepRequest,
    { signal = new AbortController().signal }: CallOptions = {},
  ): AsyncGenerator<RunTakeoverStepResponse> {
    this.#server ??= import('#services/takeover/node/local').then(({ localStepServer }) =>
      localStepServer(this.#deps),
    );
    yield* (await this.#server).run(request, signal);
  }
}

export function dockerGuard(deps: GuardDeps): RefuseDockerUsers {
  return async (volumes, ownNames) => {
    const { refuseDockerUsers } = await import('#services/takeover/node/guard');
    await refuseDockerUsers(volumes, ownNames, deps);
  };
}
