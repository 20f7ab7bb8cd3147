/**
 * A kernel that runs each operation as a command of `ip`, `bridge` or `nft`. With the real programs,
 * it is the reference for our netlink messages.
 */
import { ShoalError } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';
import { anyProgram } from '#lib/process/testing/any-program';
import { describeOperation } from '../describe.ts';
import type { Kernel } from '../kernel.ts';
import type { NamespaceName } from '../objects.ts';
import type { Operation, TableChange } from '../operations.ts';

export function commandKernel(run: RunCommand, netnsDirectory: string): Pick<Kernel, 'apply'> {
  const runIn = (namespace: NamespaceName, [name = '', ...args]: string[], input: string) => {
    const program = anyProgram(name);
    if (namespace === undefined) return run(program, args, input);
    if (args.includes('-batch')) return run(program, ['-netns', namespace, ...args], input);
    return run('nsenter', [`--net=${netnsDirectory}/${namespace}`, program, ...args], input);
  };
  return {
    async apply(namespace, operations) {
      for (const operation of operations) {
        const [command, input] = commandOf(operation);
        const { code, stderr } = await runIn(namespace, command, `${input}\n`);
        if (code !== 0) throw new ShoalError('internal', `${input}: ${stderr}`);
      }
    },
  };
}

/** The command line, and its input. */
function commandOf(operation: Operation): [command: string[], input: string] {
  const { kind } = operation;
  if (kind === 'set-sysctls') {
    const lines = Object.entries(operation.settings).map(
      ([key, value]) => `echo ${value} >/proc/sys/${key.replaceAll('.', '/')}`,
    );
    return [['sh', '-e'], lines.join('\n')];
  }
  if (kind === 'change-tables')
    return [['nft', '-f', '-'], operation.changes.map(renderChange).join('\n')];
  const text = describeOperation(operation);
  if (kind === 'write-tables') return [['nft', '-f', '-'], text];
  if (text.startsWith('-6 ')) return [['ip', '-6', '-batch', '-'], text.slice('-6 '.length)];
  return [[kind.endsWith('-tunnel-entry') ? 'bridge' : 'ip', '-batch', '-'], text];
}

function renderChange(change: TableChange): string {
  if (change.kind === 'redirect-refused') {
    const { table, addresses, target } = change;
    return `table ip ${table.name}
delete table ip ${table.name}
table ip ${table.name} {
  chain prerouting {
    type nat hook prerouting priority 200; policy accept;
    ip daddr ${target} accept
    meta l4proto != tcp accept
    socket transparent 0 accept
    socket transparent 1 accept
    ${addresses.map((address) => `ip daddr ${address} dnat to ${target}`).join('\n')}
  }
}`;
  }
  if (change.kind !== 'redirect-dns')
    return describeOperation({ kind: 'change-tables', changes: [change] });
  const { table, nameserver, resolver, resolverPort } = change;
  return `table ip ${table.name}
delete table ip ${table.name}
table ip ${table.name} {
  chain output {
    type nat hook output priority -100; policy accept;
    ip daddr ${nameserver} meta l4proto { tcp, udp } th dport 53 dnat to ${resolver}:${resolverPort}
  }
  chain postrouting {
    type nat hook postrouting priority srcnat; policy accept;
    ip saddr 127.0.0.0/8 ip daddr ${resolver} masquerade
  }
}`;
}
