/** Checks that a plan which omits quiet slots equals the plan for all slots. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Change, Plan } from '../plan.ts';
import { ServicePlanner } from '../service-planner.ts';

/** Leaves out the ids of new tasks, which are random. */
function describeChange(change: Change): string {
  if (change.kind === 'patch-service') return JSON.stringify(change);
  const { id, meta, slot, nodeId, desiredState } = change.task;
  return JSON.stringify({ ...change, task: [meta && id, slot, nodeId, desiredState] });
}

function describeSteps({ steps }: Plan): string[] {
  return steps.map((step) => step.map(describeChange).join()).sort();
}

/** Compares each plan until the test ends. Returns the number of tasks that plans have looked at. */
export function comparePlans(t: TestContext): () => number {
  const { plan } = ServicePlanner.prototype;
  const differences: unknown[] = [];
  let cost = 0;
  ServicePlanner.prototype.plan = function compared(this: ServicePlanner, view, service) {
    const planned = plan.call(this, view, service);
    const whole = this.planFromScratch(view, service).plan;
    const [actual, expected] = [describeSteps(planned.plan), describeSteps(whole)];
    const isLate = planned.plan.wakeAtMs > whole.wakeAtMs;
    if (isLate || actual.join() !== expected.join()) differences.push({ isLate, actual, expected });
    cost += planned.cost + 1;
    return planned;
  };
  t.after(() => {
    ServicePlanner.prototype.plan = plan;
    assert.deepEqual(differences.slice(0, 1), []);
  });
  return () => cost;
}
