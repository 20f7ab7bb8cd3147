/** Runs the resolver as a separate process, so that a test can start it in a network namespace. */

import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { ListeningResolver } from '#machine/network/resolver/testing/listening-resolver';
import {
  makeClient,
  makeTable,
  makeTables,
  webTask,
} from '#machine/network/resolver/testing/tables';

const [, , containerAddress = '', taskCount = '0'] = process.argv;
const tasks = Array.from({ length: Number(taskCount) }, (_, slot) => webTask(slot));
const [web] = makeTable().services;
const table = makeTable({ endpoints: tasks, services: web === undefined ? [] : [web] });
const resolver = new ListeningResolver(
  {},
  {
    clock: systemClock,
    random: systemRandom,
    log: nullLogger,
    lookupContainer: (address) => (address === containerAddress ? makeClient() : undefined),
    tables: makeTables(table),
  },
);
await resolver.start();
process.stdout.write('up\n');
