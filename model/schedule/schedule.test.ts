import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Annotations,
  ContainerSpec,
  GlobalJob,
  GlobalService,
  ServiceSpec,
  TaskSpec,
} from '#proto/gen/swarm';
import { validateServiceSpec } from '../checks/service.ts';

function spec(labels: Readonly<Record<string, string>>, isJob = true): ServiceSpec {
  const mode = isJob ? { globalJob: GlobalJob.create() } : { global: GlobalService.create() };
  const task = TaskSpec.create({ container: ContainerSpec.create({ image: 'busybox' }) });
  const annotations = Annotations.create({ name: 'job', labels });
  return ServiceSpec.create({ annotations, task, ...mode });
}

test('schedule labels: valid ones, or none → accepted', () => {
  validateServiceSpec(spec({}));
  validateServiceSpec(spec({ 'shoal.schedule': '@daily' }));
  validateServiceSpec(
    spec({
      'shoal.schedule': '*/5 8-18 * * MON-FRI',
      'shoal.schedule.timezone': 'Europe/Berlin',
      'shoal.schedule.overlap': 'queue',
      'shoal.schedule.deadline': '1h30m',
    }),
  );
});

test('schedule labels: wrong or without effect → refused with the label and the reason', () => {
  const schedule = 'shoal.schedule';
  const daily = { [schedule]: '@daily' };
  const cases: readonly (readonly [Record<string, string>, string, RegExp])[] = [
    [{ [schedule]: 'soon' }, schedule, /"soon" is not a cron expression: write minute/],
    [{ [schedule]: '0 0 31 2 *' }, schedule, /"0 0 31 2 \*" is never due/],
    [{ [`${schedule}.overlap`]: 'skip' }, `${schedule}.overlap`, /no effect without the label/],
    [{ ...daily, [`${schedule}.zone`]: 'UTC' }, `${schedule}.zone`, /unknown label: did you mean/],
    [{ ...daily, [`${schedule}.timezone`]: 'Mars' }, `${schedule}.timezone`, /"Mars" is not a ti/],
    [
      { ...daily, [`${schedule}.overlap`]: 'kill' },
      `${schedule}.overlap`,
      /is not skip, queue or r/,
    ],
    [{ ...daily, [`${schedule}.deadline`]: 'x' }, `${schedule}.deadline`, /invalid duration "x"/],
    [
      { ...daily, [`${schedule}.deadline`]: '9s' },
      `${schedule}.deadline`,
      /not a duration from 1m to 168h/,
    ],
  ];
  for (const [labels, label, reason] of cases) {
    assert.throws(
      () => validateServiceSpec(spec(labels)),
      (error: Error) => reason.test(error.message) && error.message.endsWith(`(Labels.${label})`),
      JSON.stringify(labels),
    );
  }
  assert.throws(() => validateServiceSpec(spec(daily, false)), /only jobs have a schedule/);
});
