/** `shoal swarm ca`: shows or replaces the root certificate of the swarm. */

import type { Command } from 'commander';
import { readTextFile } from '#lib/files/read-text';
import { withInterrupt } from '#lib/process/exit';
import { parseDuration } from '#lib/text/duration';
import type { NodeJson, SwarmJson } from '#services/shared/api-types/cluster';
import { untilClear } from '#services/shared/client/wait';
import { Display } from '#services/workflows/deploy/wait/display';
import { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';

interface CaFlags {
  readonly rotate?: boolean;
  readonly caCert?: string;
  readonly caKey?: string;
  readonly certExpiry?: string;
  readonly detach?: boolean;
  readonly quiet?: boolean;
}

function isSame(one: SwarmJson['TLSInfo'] = {}, other: SwarmJson['TLSInfo'] = {}): boolean {
  return (
    one.TrustRoot === other.TrustRoot &&
    one.CertIssuerSubject === other.CertIssuerSubject &&
    one.CertIssuerPublicKey === other.CertIssuerPublicKey
  );
}

/** Throws for flags that would have no effect. */
function checkFlags({ rotate, caCert, caKey, certExpiry }: CaFlags): void {
  const change = { '--ca-cert': caCert, '--ca-key': caKey, '--cert-expiry': certExpiry };
  const [flag] = Object.entries(change).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined && rotate !== true) {
    throw new Error(`${flag} changes the root certificate: it needs --rotate`);
  }
  if ((caCert === undefined) !== (caKey === undefined)) {
    throw new Error('--ca-cert and --ca-key belong together: give both or neither');
  }
}

async function caConfigOf(flags: CaFlags, before: Readonly<Record<string, unknown>> = {}) {
  const { caCert, caKey, certExpiry } = flags;
  const expiry = certExpiry === undefined ? {} : { NodeCertExpiry: parseDuration(certExpiry) };
  if (caCert === undefined || caKey === undefined) {
    return { ...before, ...expiry, ForceRotate: Number(before.ForceRotate ?? 0) + 1 };
  }
  const [SigningCACert, SigningCAKey] = await Promise.all([
    readTextFile(caCert),
    readTextFile(caKey),
  ]);
  return { ...before, ...expiry, SigningCACert, SigningCAKey };
}

/** Reads the progress of the rotation; `isOver` once the old root is no longer trusted. */
async function readProgress(
  context: Context,
): Promise<{ readonly line: string; readonly isOver: boolean }> {
  const client = context.client();
  const { TLSInfo, RootRotationInProgress } = await client.get<SwarmJson>('/swarm');
  const nodes = await client.get<NodeJson[]>('/nodes');
  const behind = nodes.filter(({ Description }) => !isSame(Description.TLSInfo, TLSInfo));
  const down = behind.filter(({ Status }) => Status.State === 'down');
  const names = down.map(({ ID, Description }) => Description.Hostname || ID).join(', ');
  const count = `${nodes.length - behind.length} of ${nodes.length} nodes have the new certificates`;
  const line = names === '' ? count : `${count} (down: ${names}; start or remove them)`;
  return { line, isOver: RootRotationInProgress !== true && behind.length === down.length };
}

async function follow(context: Context, quiet: boolean, interrupted: AbortSignal): Promise<void> {
  const display = new Display(context, quiet);
  const goesOn = 'The nodes go on renewing their certificates in the background.\n';
  const atInterrupt = (): void => {
    display.leave();
    context.note(goesOn);
  };
  const onWait = (line: string): void => display.show(line);
  const wait = { limitMs: Infinity, pace: 'quick', interrupted, atInterrupt, onWait } as const;
  await untilClear(context, wait, async () => {
    const { line, isOver } = await readProgress(context);
    if (isOver) display.end(line);
    return isOver ? undefined : line;
  }).finally(() => display.leave());
}

async function ca(context: Context, flags: CaFlags): Promise<void> {
  checkFlags(flags);
  const client = context.client();
  if (flags.rotate === true) {
    const { Version, Spec } = await client.get<SwarmJson>('/swarm');
    const body = { ...Spec, CAConfig: await caConfigOf(flags, Spec.CAConfig) };
    await client.post('/swarm/update', { query: { version: String(Version.Index) }, body });
    if (flags.detach === true) return;
    await withInterrupt(context, (signal) => follow(context, flags.quiet === true, signal));
  }
  const { TLSInfo } = await client.get<SwarmJson>('/swarm');
  context.print(`${(TLSInfo?.TrustRoot ?? '').trimEnd()}\n`);
}

export function caCommand(context: Context): Command {
  return new ShoalCommand('ca')
    .description("Show the swarm's root certificate, or replace it")
    .option('--rotate', 'Rotate the root CA: nodes get new certificates, join tokens change')
    .option('--ca-cert <pem-file>', 'Path to your own root CA certificate')
    .option('--ca-key <pem-file>', 'Path to the key of your own root CA')
    .option('--cert-expiry <duration>', 'How long the certificate of a node is valid')
    .option('-d, --detach', 'Do not wait until all nodes have new certificates')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal swarm ca > ca.pem', 'shoal swarm ca --rotate')
    .action((flags: CaFlags) => ca(context, flags));
}
