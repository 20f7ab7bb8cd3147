/** Compares the list of problems and the alerts with what the clients of the cafe have seen. */
import type { Change } from '#manager/state/store/types';
import { alertLedgers } from '#model/alerts/records';
import { observedState } from '#model/base/task-state';
import { problemRecords } from '#model/problems/open';
import { type Problem, ProblemSeverity, TaskState } from '#proto/gen/swarm';
import type { SwarmProblemJson } from '#services/shared/api-types/status';
import type { SimCluster } from '../cluster.ts';
import { type Second, siteHost, stack } from './cafe.ts';
import { Leadership } from './leadership.ts';
import { taskLog } from './task-log.ts';

/** Failures are listed and sent within this time, if they have this share in each third of it. */
const toldWithinSeconds = 120;
const failingShare = 0.25;
/** Longer than a node's report and a round of the leader. */
const knownAfterSeconds = 15;
/** After this time without a failure or a fault, the leader knows that all is well. */
const wellAfterSeconds = 30;
/** A problem ends this long after its calm at the latest. */
const endsWithinSeconds = 50;

function isOfSite({ objectType, objectName, kind }: Problem): boolean {
  return objectType === 'route' && objectName === siteHost && kind !== 'certificate';
}

export class OnCall {
  readonly #cluster: SimCluster;
  readonly #leadership: Leadership;
  readonly #seconds: Second[] = [];
  #servedSeconds = 0;
  /** Whether the receiver has heard of a critical problem of the stack since it last had none. */
  #isTold = false;
  /** Set when the failures have lasted so long that they had to be told. */
  hasRequired = false;
  isMended = false;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#leadership = new Leadership(cluster);
    cluster.on('alert', (body) => {
      const { Begun, Lasting }: Record<'Begun' | 'Lasting', SwarmProblemJson[]> = JSON.parse(body);
      const own = [...Begun, ...Lasting].filter(({ Stack }) => Stack === stack);
      this.#isTold ||= own.some(({ Severity }) => Severity === 'critical');
    });
    cluster.on('commit', ({ changes }) => {
      for (const change of changes) if (change.table === 'resource') this.#judgeChange(change);
    });
  }

  /** Call this once a second. */
  see(second: Second): void {
    const cluster = this.#cluster;
    this.#leadership.sample();
    this.#seconds.push(second);
    const isWell = second.isServed && cluster.faultsSince(cluster.nowMs - 1_000).length === 0;
    this.#servedSeconds = isWell ? this.#servedSeconds + 1 : 0;
    if (this.#servedSeconds === 2 * wellAfterSeconds) cluster.count('minutes of normal work');
    const announced = alertLedgers.all(cluster.view).flatMap((ledger) => ledger.announced);
    this.#isTold &&= announced.length > 0;
    const listed = problemRecords.all(cluster.view).find(isOfSite);
    const steadySeconds = (cluster.nowMs - this.#leadership.steadySinceMs) / 1_000;
    const wellSeconds = Math.min(steadySeconds, this.#servedSeconds);
    if (listed && wellSeconds > listed.calmMs / 1_000 + endsWithinSeconds) {
      cluster.fail('a problem ends when its clients are served', listed.cause);
    }
    if (steadySeconds < toldWithinSeconds || !second.heardShare || !this.#hasKeptFailing()) return;
    const facts = `those of ${siteHost} have failed for ${toldWithinSeconds} s`;
    if (listed === undefined) cluster.fail('failing requests are listed in time', facts);
    else if (!this.#isTold) cluster.fail('failing requests are sent in time', facts);
    this.hasRequired = true;
  }

  #hasKeptFailing(): boolean {
    const third = toldWithinSeconds / 3;
    const shares = this.#seconds.map(({ heardShare }) => heardShare);
    const hadBegun = shares.slice(-toldWithinSeconds - third, -toldWithinSeconds).some(Boolean);
    const recent = shares.slice(-toldWithinSeconds);
    const failedIn = (at: number): number =>
      recent.slice(at * third, (at + 1) * third).reduce((sum, share) => sum + share, 0);
    return hadBegun && [0, 1, 2].every((at) => failedIn(at) >= failingShare * third);
  }

  #judgeChange({ kind, object, previous }: Extract<Change, { table: 'resource' }>): void {
    if (object.kind === problemRecords.kind && kind === 'remove') {
      this.#judgeEnd(problemRecords.of(object));
    }
    if (object.kind !== alertLedgers.kind || kind === 'remove') return;
    const { id, begun = [], lasting = [] } = alertLedgers.of(object).pending ?? {};
    if (previous && alertLedgers.of(previous).pending?.id === id) return;
    for (const problem of [...begun, ...lasting]) this.#judgeAlert(problem);
  }

  #judgeEnd(problem: Problem): void {
    const cluster = this.#cluster;
    if (!isOfSite(problem) || cluster.view.service.get(problem.serviceId) === undefined) return;
    cluster.count('problems of clients that ended');
    const recent = this.#seconds.slice(-knownAfterSeconds);
    if (
      (this.hasRequired && !this.isMended) ||
      recent.every(({ heardShare }) => heardShare >= failingShare)
    ) {
      cluster.fail('no problem ends while requests still fail', problem.cause);
    }
  }

  #judgeAlert(problem: Problem): void {
    const cluster = this.#cluster;
    const { severity, serviceId, objectName, cause } = problem;
    if (problem.stack !== stack || severity !== ProblemSeverity.CRITICAL) return;
    if (this.#servedSeconds < wellAfterSeconds) return;
    // Other features kill containers, and a crash loop stays listed for a while.
    const tasks = taskLog(cluster).slotsOf(serviceId).flat();
    const hasCrashed = tasks.some(({ task }) => observedState(task) === TaskState.FAILED);
    if (hasCrashed && problem.kind === 'crash-loop') return;
    cluster.fail(
      'a swarm that serves its clients sends no critical alert',
      `${objectName}: ${cause}`,
    );
  }
}
