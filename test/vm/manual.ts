/** Reads commands from the manual, so that the tests run what users are told to run. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { scriptForNodes } from '../e2e/support/manual.ts';
import { addresses, type Host, root } from './lab.ts';
import { repositoryUrl } from './repository.ts';

export interface Step {
  readonly host: Host;
  readonly command: string;
}

/** The lines of the README that begin with the prompt `first$` or `second$`. */
export function readmeSteps(): Step[] {
  const text = readFileSync(join(root, 'README.md'), 'utf8');
  return [...text.matchAll(/^(first|second)\$ +([^#\n]+)/gm)].map(([, prompt, command = '']) => ({
    host: prompt === 'first' ? 'm1' : 'w1',
    command: command.trim(),
  }));
}

function installGuide(): string {
  return readFileSync(join(root, 'docs', 'guides', 'install.md'), 'utf8');
}

/** The guests of all suites. */
const nodes = [addresses.m1, '10.77.0.12', '10.77.0.13', addresses.w1];

/** The install guide's script that turns ufw on. The lab relies on its rule for ssh. */
export function enableUfw(admitted = nodes): string {
  return scriptForNodes('install.md', 'ufw', admitted);
}

export function admitVrrp(): string {
  return scriptForNodes('../reference/floating-address.md', 'ufw', nodes);
}

/** The install guide's file for cloud-init, with the lab's values in its variables. */
export function cloudConfig(token: string): string {
  const file = /^```yaml\n(#cloud-config\n[^`]+)```$/m.exec(installGuide())?.[1];
  assert.ok(file !== undefined, 'the install guide has a file for cloud-init');
  return file
    .replace(/repository=\S+/, `repository=${repositoryUrl}`)
    .replace(/managers='.+'/, `managers='${addresses.m1}:2377'`)
    .replace(/token=\S+/, `token=${token}`);
}

/** The install guide's commands that add the apt repository and install from it, with the lab's URL. */
export function installCommands(): string[] {
  const block = installGuide()
    .split('```')
    .find((text) => text.includes('/shoal.sources'));
  assert.ok(block !== undefined, 'the install guide has commands for the apt repository');
  const [, ...lines] = block.trimEnd().split('\n');
  return lines.map((line) => line.replace('https://apt.example.com', repositoryUrl));
}
