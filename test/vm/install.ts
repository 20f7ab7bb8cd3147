/** From two empty machines behind ufw to a service, with the commands of the install guide and the README. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, type Host, hosts, type VmLab } from './lab.ts';
import { enableUfw, installCommands, readmeSteps, type Step } from './manual.ts';
import { serveRepository } from './repository.ts';

async function followReadme(lab: VmLab): Promise<void> {
  const steps = readmeSteps();
  const isInstall = ({ command }: Step): boolean => command.includes('apt install');
  await serveRepository(lab);
  await Promise.all(
    hosts.map(async (host) => {
      await lab.sh(host, enableUfw());
      const printed = await lab.sh(host, installCommands().join('\n'));
      assert.match(printed, /the API is at \/run\/shoal\/docker\.sock/);
      await eventually(`shoald answers on ${host}`, () => lab.get(host, '/version'));
    }),
  );
  await lab.loadImages(hosts);
  let output = '';
  for (const { host, command } of steps.filter((step) => !isInstall(step))) {
    const printed = /shoal swarm join .*/.exec(output)?.[0] ?? 'false';
    // The guests cannot reach a registry, so a loaded image stands in for nginx.
    const adapted = command
      .replace(/shoal swarm join .*/, printed)
      .replace(/nginx$/, '--no-resolve-image whoami:1');
    output = await lab.sh(host, adapted);
  }
  assert.match(output, /^hostname: \w+\nversion: 1$/m);
  await lab.awaitReady();
}

export async function doctor(lab: VmLab, host: Host): Promise<string[]> {
  const { stdout } = await lab.exec(host, 'shoal', 'doctor', '--json');
  const { findings } = JSON.parse(stdout) as { findings: Record<string, string>[] };
  return findings.filter(({ level }) => level === 'problem').map((each) => JSON.stringify(each));
}

export function install(lab: VmLab): void {
  test('the signed repository, and the commands of the README → the service answers', () =>
    followReadme(lab));
  test('a stock system → cgroup v2, AppArmor, no failed unit, no problem for doctor', async () => {
    const format = '{{.CgroupVersion}} {{.SecurityOptions}}';
    assert.match(await lab.mustDocker('w1', 'info', '--format', format), /^2 .*name=apparmor/);
    assert.equal(await lab.sh('w1', 'systemctl --failed --no-legend'), '');
    assert.deepEqual(await doctor(lab, 'm1'), []);
  });
}
