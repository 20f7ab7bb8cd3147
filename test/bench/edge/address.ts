/** `npm run bench -- address`: how long a floating address is silent when its holder loses power. */
import { spawnSync } from 'node:child_process';
import { FloatingLab, lanAddresses, site } from '../../e2e/edge/floating-lab.ts';
import { labScript } from '../../e2e/support/lab-folder.ts';
import { valueAtMost } from '../../measure/goal.ts';
import type { BenchOptions } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { say } from '../output.ts';
import { downAtExit } from '../shutdown.ts';

const goal = valueAtMost(3);
const metrics: readonly Metric[] = [
  { id: 'ipv4', what: 'power cut → next HTTPS answer at the address', unit: 's', goal },
  { id: 'ipv6', what: '  by IPv6', unit: 's', goal },
];

export async function runAddress({ rounds }: BenchOptions): Promise<boolean> {
  const results = new SampleCollector();
  const report = (): void =>
    say(renderReport({ metrics, own: { title: 'Shoal', samples: results.samples } }));
  const lab = new FloatingLab();
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    await lab.start();
    await lab.createApp('web', `--mode global --route ${site}:8080`);
    await lab.mustShoal('m1', `swarm update --edge-address ${lanAddresses.join(',')}`);
    for (let round = 0; round < rounds; round++) {
      await lab.allFit();
      await lab.awaitRunning('m1', 'web', lab.hosts.length);
      const holder = await lab.settled();
      const silencesMs = await lab.silencesMs(lanAddresses, () => lab.lab('power-off', holder));
      const [ipv4 = Number.NaN, ipv6 = Number.NaN] = silencesMs.map((ms) => ms / 1000);
      results.add({ ipv4, ipv6 });
      await lab.lab('power-on', holder);
    }
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
