/** The daemon's part in a takeover of a Docker Swarm. Its code is loaded at the first use. */
import type { CallOptions } from '#lib/rpc/types';
import type { RefuseDockerUsers } from '#machine/containers/mounts';
import type { RunTakeoverStepRequest, RunTakeoverStepResponse } from '#proto/gen/shoal';
import type { GuardDeps } from './takeover/guard.ts';
import type { LocalDeps } from './takeover/local.ts';
import type { StepServer } from './takeover/step-server.ts';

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
    this.#server ??= import('./takeover/local.ts').then(({ localStepServer }) =>
      localStepServer(this.#deps),
    );
    yield* (await this.#server).run(request, signal);
  }
}

export function dockerGuard(deps: GuardDeps): RefuseDockerUsers {
  return async (volumes, ownNames) => {
    const { refuseDockerUsers } = await import('./takeover/guard.ts');
    await refuseDockerUsers(volumes, ownNames, deps);
  };
}
