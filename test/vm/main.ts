/**
 * `npm run e2e:vm [-- SUITE...]`: tests on virtual machines what namespaces cannot show. Each suite
 * boots its own guests, and its tests build on one another. Needs root.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { after, before, describe } from 'node:test';
import { removeLeftovers } from '../e2e/runner/leftovers.ts';
import { environmentOf, logFolder } from '../e2e/support/daemon-logs.ts';
import { availability } from './availability.ts';
import { cloudInit } from './cloud-init.ts';
import { containers } from './containers.ts';
import { install } from './install.ts';
import { VmLab } from './lab.ts';
import { network } from './network.ts';
import { currentPackage, releasedPackage } from './packages.ts';
import { publicAddresses } from './public.ts';
import { restarts } from './restarts.ts';
import { takeover } from './takeover.ts';
import { upgrade } from './upgrade.ts';
import { userns } from './userns.ts';

const suites: Readonly<Record<string, (lab: VmLab) => void>> = {
  fresh(lab: VmLab): void {
    before(() => lab.up('--package', 'none'));
    describe('install', () => install(lab));
    describe('network', () => network(lab));
    describe('containers', () => containers(lab));
    describe('restarts', () => restarts(lab));
  },
  'cloud-init'(lab: VmLab): void {
    before(() => lab.up('--package', 'none'));
    cloudInit(lab);
  },
  public(lab: VmLab): void {
    before(() => lab.up('--bare'));
    publicAddresses(lab);
  },
  upgrade(lab: VmLab): void {
    before(async () => {
      await lab.buildCheckout();
      await lab.up('--package', await releasedPackage());
    });
    upgrade(lab);
  },
  takeover(lab: VmLab): void {
    before(() => lab.up('--package', 'none'));
    takeover(lab);
  },
  userns(lab: VmLab): void {
    before(async () => {
      await lab.buildCheckout();
      await lab.up('--managers', '1', '--workers', '0', '--package', await currentPackage());
    });
    describe('examples', () => userns(lab));
  },
  availability(lab: VmLab): void {
    before(async () => {
      await lab.buildCheckout();
      await lab.up('--managers', '3', '--workers', '0', '--package', await currentPackage());
    });
    availability(lab);
  },
};

function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(suites);
for (const name of names) {
  if (!Object.hasOwn(suites, name)) fail(`no suite ${name}: use ${Object.keys(suites).join(', ')}`);
}
if (process.getuid?.() !== 0) fail('the lab of virtual machines makes namespaces: run it as root');

await removeLeftovers();
const logs = logFolder('vm');
rmSync(logs, { recursive: true, force: true });
mkdirSync(logs, { recursive: true });
Object.assign(process.env, environmentOf(logs));
process.stdout.write(`The journals of the guests will be in ${logs}\n`);

for (const name of names) {
  describe(name, () => {
    const lab = new VmLab();
    after(() => lab.down());
    suites[name]?.(lab);
  });
}
