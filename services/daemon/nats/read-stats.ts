/** Reads the samples of tasks from the stream `stats`, in the order of their arrival. */
import type { StatsSample, TaskSelector, TimeRange } from '#services/daemon/api/archive/types';
import type { Broker } from './broker.ts';
import { fieldsOf, isRecordOf, isTaskOf, isWithin, startAt, taskSubject } from './messages.ts';

export async function* readStats(
  broker: Broker,
  selector: TaskSelector,
  range: TimeRange,
  signal: AbortSignal,
): AsyncGenerator<StatsSample> {
  const start = startAt(range.sinceMs);
  for await (const page of broker.read('stats', taskSubject(selector), start, signal)) {
    for (const message of page) {
      const { Time, Task, Usage } = fieldsOf(message);
      if (typeof Time !== 'string' || !isWithin(Date.parse(Time), range)) continue;
      if (!isTaskOf(message, Task) || !isRecordOf('number', Usage)) continue;
      yield { Time, Task, Usage } as StatsSample;
    }
  }
}
