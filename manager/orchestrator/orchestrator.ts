/** Runs all orchestrators on the leader. They communicate only through the store. */
import { LeaderLoop } from '#manager/loop/leader-loop';
import { ConstraintEnforcer } from './constraint-enforcer/constraint-enforcer.ts';
import { TaskReaper } from './reaper/reaper.ts';
import { VersionReaper } from './reaper/version-reaper.ts';
import { type OrchestratorDeps, ServiceLoop } from './service-loop.ts';

export type { OrchestratorDeps } from './service-loop.ts';

interface Part {
  start(): void;
  stop(): Promise<void>;
}

/** Cannot be restarted after `stop`: each term creates a new one. */
export class Orchestrator {
  readonly #parts: readonly Part[];

  constructor(deps: OrchestratorDeps) {
    this.#parts = [
      new ServiceLoop('replicated', deps),
      new ServiceLoop('global', deps),
      new ServiceLoop('replicated-job', deps),
      new ServiceLoop('global-job', deps),
      new LeaderLoop(new TaskReaper(deps), deps),
      new VersionReaper(deps),
      new LeaderLoop(new ConstraintEnforcer(deps), deps),
    ];
  }

  start(): void {
    for (const part of this.#parts) part.start();
  }

  /** Resolves once no orchestrator writes any more. */
  async stop(): Promise<void> {
    await Promise.all(this.#parts.map((part) => part.stop()));
  }
}
