import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { isShoalError } from '#lib/errors';
import { type Logger, nullLogger } from '#lib/log';
import type { RunCommand } from '../command.ts';
import { NetworkExecutor } from '../executor.ts';
import { hostTable, sandboxName } from '../names.ts';
import { Reconciler } from './reconciler.ts';

const desired = { block: undefined, endpoints: [], hasIpv6: false, mesh: undefined };
const state = () => ({ desired, busy: new Set<string>() });

/** A node on which rules can be read back, while links and addresses are always missing. */
async function onNode(
  story: (bench: {
    readonly reconciler: () => Reconciler;
    readonly warnings: string[];
    readonly folder: string;
    readonly kernel: { rules: string; written: () => void; complaint: string };
    readonly lines: string[];
  }) => Promise<void>,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-netns-'));
  const kernel = { rules: 'table ip any {\n}\n', written: () => {}, complaint: '' };
  const lines: string[] = [];
  const run: RunCommand = async (_program, args, input) => {
    if (input.includes(`delete table ip ${hostTable}\n`)) kernel.written();
    const isLook = args.includes('-json') && args.includes('-netns');
    if (isLook && kernel.complaint !== '') {
      return { code: 255, stdout: '', stderr: kernel.complaint };
    }
    lines.push(...input.split('\n'));
    return { code: 0, stdout: args.includes('list') ? kernel.rules : '', stderr: '' };
  };
  const warnings: string[] = [];
  const log: Logger = { ...nullLogger, warn: (message) => void warnings.push(message) };
  const options = {
    namespacePrefix: 'shoal-',
    mtuBytes: 1500,
    netnsDirectory: folder,
    hasIpv6: false,
  };
  const reconciler = (): Reconciler => {
    const executor = new NetworkExecutor(options, { run });
    const onSandboxRemoved = async (): Promise<void> => undefined;
    return new Reconciler(options, { run, log, executor, state, onSandboxRemoved });
  };
  try {
    await story({ reconciler, warnings, folder, kernel, lines });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

test('reconciler: first round on a new node → reports no repair; later faults → reported', () =>
  onNode(async ({ reconciler, warnings, kernel }) => {
    const node = reconciler();
    assert.deepEqual(await node.round(), []);
    assert.deepEqual(warnings, []);
    kernel.rules = 'table ip any { # changed\n}\n';
    assert.deepEqual(await node.round(), ['sandbox', 'packet rules']);
    assert.deepEqual(warnings, ['gateway network repaired']);
  }));

test('reconciler: another program adds an element → rewrites the sets and reports it', () =>
  onNode(async ({ reconciler, kernel, folder }) => {
    await mkdir(join(folder, sandboxName('shoal-')));
    const withPeers = (elements: string): string =>
      `table ip ${hostTable} {\n\tset tunnel_peers {\n\t\ttype ipv4_addr${elements}\n\t}\n}\n`;
    kernel.rules = withPeers('');
    const node = reconciler();
    await node.round();
    assert.deepEqual(await node.round(), ['sandbox'], 'links are never right on this node');
    kernel.rules = withPeers('\n\t\telements = { 10.9.9.9 }');
    assert.deepEqual(await node.round(), ['sandbox', 'published ports']);
    kernel.rules = withPeers('');
    assert.deepEqual(await node.round(), ['sandbox']);
  }));

test('reconciler: restart with a broken sandbox → reports the sandbox, not the rules', () =>
  onNode(async ({ reconciler, warnings, folder }) => {
    await mkdir(join(folder, sandboxName('shoal-')));
    const repaired = await reconciler().round();
    assert.deepEqual(repaired, ['sandbox']);
    assert.deepEqual(warnings, ['gateway network repaired']);
  }));

test('reconciler: rules are flushed during a write → unavailable, then repaired', () =>
  onNode(async ({ reconciler, kernel }) => {
    const node = reconciler();
    const { rules } = kernel;
    kernel.written = () => {
      kernel.rules = '';
    };
    await assert.rejects(node.round(), (error) => isShoalError(error, 'unavailable'));
    kernel.written = () => {
      kernel.rules = rules;
    };
    assert.deepEqual(await node.round(), []);
  }));

test('reconciler: sandbox cannot be read → kept; its name refers to nothing → created again', () =>
  onNode(async ({ reconciler, kernel, folder, lines }) => {
    const sandbox = sandboxName('shoal-');
    await mkdir(join(folder, sandbox));
    for (const complaint of [
      'ip was ended by SIGKILL\n',
      'unshare failed: Cannot allocate memory\n',
    ]) {
      kernel.complaint = complaint;
      const isTrouble = (error: unknown): boolean => isShoalError(error, 'unavailable');
      await assert.rejects(reconciler().round(), isTrouble);
    }
    assert.ok(!lines.includes(`netns delete ${sandbox}`), lines.join('\n'));
    kernel.complaint = `setting the network namespace "${sandbox}" failed: Invalid argument\n`;
    await reconciler().round();
    assert.ok(lines.includes(`netns delete ${sandbox}`), lines.join('\n'));
  }));

test('reconciler: new node → limits the DNS queries of each container', () =>
  onNode(async ({ reconciler, lines }) => {
    await reconciler().round();
    const rules = lines.filter((line) => line.includes('@askers'));
    assert.equal(rules.length, 1, lines.join('\n'));
    assert.match(
      rules[0] ?? '',
      /update @askers \{ ip saddr limit rate over 5000\/second burst 5000 packets \} drop$/,
    );
  }));
