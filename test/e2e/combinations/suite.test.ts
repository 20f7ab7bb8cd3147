/** Services with each pair of settings live through their story on three real nodes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import { sample } from '../../combinations/sample.ts';
import { actions } from '../../combinations/story.ts';
import { Subject } from '../../combinations/subject.ts';
import { type Combination, networkName } from '../../combinations/table.ts';
import { EdgeLab } from '../edge/edge-lab.ts';
import { LabSwarm } from './swarm.ts';

const lab = new EdgeLab(1, 2);
const { rows, tuples } = sample('pairs');
const firstPort = 9000;
/**
 * Each row gets its own folder in it, because a service waits for the data of a removed one with the
 * same folder. Folders in /tmp have no data.
 */
const folders = mkdtempSync('/var/tmp/shoal-rows-');

/** Two services of a group may need most of a node: one its processors, and one its memory. */
function groupsOf(all: readonly Combination[]): Combination[][] {
  const isLarge = ({ reservation }: Combination): boolean => reservation === 'most of a node';
  const sorted = [...all.filter(isLarge), ...all.filter((row) => !isLarge(row))];
  const length = Math.ceil(all.filter(isLarge).length / 2);
  return Array.from({ length }, (_, group) => sorted.filter((_, at) => at % length === group));
}

async function tell(group: readonly Combination[]): Promise<void> {
  const nodes = await lab.nodes('m1');
  const swarm = new LabSwarm(lab, new Map(nodes.map((it) => [it.ID, it.Description.Hostname])));
  const { NanoCPUs = 0, MemoryBytes = 0 } = nodes[0]?.Description.Resources ?? {};
  const subjects = group.map((row, at) => {
    const number = rows.indexOf(row) + 1;
    const capacity = { nanoCpus: at === 0 ? NanoCPUs : 0, memoryBytes: at === 0 ? 0 : MemoryBytes };
    const setting = {
      name: `row${number}`,
      port: firstPort + number,
      directory: mkdtempSync(join(folders, `${number}-`)),
      capacity,
    };
    return new Subject(row, setting, swarm);
  });
  for (const action of Object.values(actions)) await action(subjects, swarm);
}

describe(`all ${tuples} pairs of settings`, () => {
  before(async () => {
    await lab.start();
    // With the default heartbeat, a busy machine could make a node look down.
    await lab.mustDocker('m1', 'swarm', 'update', '--dispatcher-heartbeat', '20s');
  });
  afterEach(async () => {
    for (const host of lab.hosts)
      await lab.mustDocker('m1', 'node', 'update', '--availability', 'active', host);
    await lab.clear();
    for (const host of lab.hosts) await lab.mustDocker(host, 'volume', 'prune', '--all', '--force');
  });
  after(async () => {
    await lab.down();
    rmSync(folders, { recursive: true });
  });

  for (const group of groupsOf(rows)) {
    const numbers = group.map((row) => rows.indexOf(row) + 1).join(', ');
    test(`rows ${numbers} → each action ends as the manual says`, async () => {
      await lab.mustDocker('m1', 'network', 'create', '--driver', 'overlay', networkName);
      await tell(group);
    });
  }
});
