import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ReportTablesRequest } from '#proto/gen/shoal';
import { runs } from '#test/support/runs';
import { ReportSender } from './report-sender.ts';

const report = ReportTablesRequest.create;

async function requestsFor(...reports: ReportTablesRequest[]): Promise<ReportTablesRequest[]> {
  const requests: ReportTablesRequest[] = [];
  const sender = new ReportSender({
    report: async (request) => {
      requests.push(request);
      return {};
    },
  });
  for (const each of reports) await sender.send(each, {});
  return requests;
}

test('report sender: a new version → only that is sent', async () => {
  const first = report({ applied: { a: 1, b: 1 }, silentNodes: ['n3'] });
  const second = { ...first, applied: { a: 1, b: 2 } };
  assert.deepEqual(await requestsFor(first, first, second), [
    first,
    report({ applied: { b: 2 }, versionsOnly: true }),
  ]);
});

test('report sender: any reports, lost requests and answers → after a success the leader has it all', async () => {
  const step = fc.record({
    applied: fc.dictionary(fc.constantFrom('a', 'b'), fc.nat(2), { noNullPrototype: true }),
    silentNodes: fc.subarray(['n3']),
    lost: fc.constantFrom('nothing', 'nothing', 'request', 'answer'),
  });
  const property = fc.property(fc.array(step, { minLength: 8 }), async (steps) => {
    let known = report();
    let lost = '';
    const sender = new ReportSender({
      report: async (request) => {
        const merged = { ...known, applied: { ...known.applied, ...request.applied } };
        if (lost !== 'request') known = request.versionsOnly ? merged : request;
        if (lost !== 'nothing') throw new Error('lost');
        return {};
      },
    });
    for (const { applied, silentNodes, ...rest } of steps) {
      lost = rest.lost;
      const wanted = report({ applied, silentNodes });
      await sender.send(wanted, {}).then(
        () => assert.deepEqual(known, wanted),
        () => {},
      );
    }
  });
  await fc.assert(property, { numRuns: runs(300), seed: 1 });
});
