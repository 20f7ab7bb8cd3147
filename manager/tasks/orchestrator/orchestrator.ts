/** Runs all orchestrators on the leader. They communicate only through the store. */
import { LeaderLoop, type Loop, type RandomLoopDeps } from '#manager/state/loop/leader-loop';
import { ConstraintEnforcer } from './constraint-enforcer/constraint-enforcer.ts';
import { TaskReaper } from './reaper/reaper.ts';
import { VersionReaper } from './reaper/version-reaper.ts';
import { ServiceLoop } from './service-loop.ts';
import { StoredTimes } from './stored-times.ts';
import { UpstreamKeeper } from './upstreams/keeper.ts';
import { VolumeStops } from './volume-stops.ts';

/** Lets `times` see every stored time. It must start before the loops that read them. */
function timeKeeper(times: StoredTimes, { store }: RandomLoopDeps): Loop {
  let unwatch = (): void => {};
  return {
    start: () => {
      const { proposals } = store;
      times.load(proposals.view);
      unwatch = proposals.watch({
        onProposed: (proposal) => times.follow(proposal),
        onReset: () => times.runTimes.load(proposals.view),
        beforeEntry: () => {},
      });
    },
    stop: async () => unwatch(),
  };
}

/** Cannot be restarted after `stop`: each term creates a new one. */
export class Orchestrator {
  readonly #parts: readonly Loop[];

  constructor(deps: RandomLoopDeps) {
    const times = new StoredTimes(deps.clock);
    this.#parts = [
      timeKeeper(times, deps),
      new LeaderLoop(new UpstreamKeeper(deps), deps),
      new ServiceLoop('replicated', deps, times),
      new ServiceLoop('global', deps, times),
      new ServiceLoop('replicated-job', deps, times),
      new ServiceLoop('global-job', deps, times),
      new LeaderLoop(new TaskReaper(deps), deps),
      new VersionReaper(deps),
      new LeaderLoop(new ConstraintEnforcer(deps), deps),
      new LeaderLoop(new VolumeStops(deps), deps),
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
