/** Finds out how this node can encrypt: in the kernel, with a program, or not at all and why. */
import type { Disk } from '#lib/disk/disk';
import { type RunCommand, requireFinished } from '#lib/process/command';
import type { ProgramName } from '#lib/process/programs';
import type { Operation } from '../kernel/operations.ts';
import { type Answer, answerOf } from '../probe/answer.ts';

export type WireguardMode =
  | { readonly kind: 'kernel' }
  /** A process encrypts the packets, at about a twentieth of the unencrypted speed. */
  | { readonly kind: 'program' }
  | { readonly kind: 'none'; readonly reason: string };

export interface WireguardProbeDeps {
  readonly run: RunCommand;
  readonly disk: Disk;
  /** Applies operations in a scratch namespace, with which their links vanish. */
  attempt(operations: readonly Operation[]): Promise<Answer>;
}

const tunDevice = '/dev/net/tun';

/** Undefined if a step that decides the mode has timed out. */
export async function probeWireguard(deps: WireguardProbeDeps): Promise<WireguardMode | undefined> {
  const findProgram = (program: ProgramName): Promise<Answer> =>
    answerOf(async () => {
      const { code, stderr } = requireFinished(program, await deps.run(program, ['--version'], ''));
      return code === 0 ? undefined : stderr.trim().split('\n')[0] || `exit code ${code}`;
    });
  const tool = await findProgram('wg');
  if (tool.kind !== 'present')
    return none('the program wg (package wireguard-tools) is missing', tool);
  const link = await deps.attempt([{ kind: 'add-link', name: 'w0', type: { kind: 'wireguard' } }]);
  if (link.kind !== 'missing') return link.kind === 'present' ? { kind: 'kernel' } : undefined;
  const missing = 'the kernel has no module wireguard, and ';
  const program = await findProgram('wireguard-go');
  if (program.kind !== 'present')
    return none(`${missing}the program wireguard-go is missing`, program);
  const tun = await answerOf(async () => (await deps.disk.open(tunDevice, 'read')).close());
  if (tun.kind !== 'present') return none(`${missing}${tunDevice} cannot be used`, tun);
  return { kind: 'program' };
}

function none(what: string, answer: Answer): WireguardMode | undefined {
  return answer.kind === 'missing'
    ? { kind: 'none', reason: `${what}: ${answer.reason}` }
    : undefined;
}
