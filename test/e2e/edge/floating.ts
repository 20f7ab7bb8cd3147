/** The short trial of a floating address. The files `floating-*.test.ts` have the faults. */
import { test } from 'node:test';
import { waitFor } from '../support/wait.ts';
import { deadlineMs, lab, shown } from './lab.ts';

const address = '10.77.0.250';

export function floatingTests(): void {
  test('set → keepalived holds it on the node that status names; removed → it is gone', async () => {
    const isOn = async (host: string): Promise<boolean> =>
      (await lab.mustExec(host, 'ip', 'address')).includes(` ${address}/32`);
    await lab.mustShoal('m1', `swarm update --edge-address ${address}`);
    const holder = await waitFor('a holder', deadlineMs, async () => {
      const pattern = /Address \S+ is on (\w+);/;
      const [, host = ''] = pattern.exec(await shown('status', pattern)) ?? [];
      return (await isOn(host)) && host;
    });
    await lab.mustShoal('m1', 'swarm update --edge-address', '');
    await waitFor('the removal', deadlineMs, async () => !(await isOn(holder)));
  });
}
