/** Finds the operator's firewall rules that depend on the Docker Engine. Changes nothing. */
import { messageOf } from '#lib/errors';
import { counted } from '#lib/text/human';
import { userChain } from '#machine/network/firewall/docker-rules';
import {
  allIptables,
  type IptablesDeps,
  mayHaveChain,
  readTable,
} from '#machine/network/firewall/iptables';
import type { Finding } from '../finding.ts';
import { differs } from '../findings.ts';
import { userRules } from '../retire/leftover-rules.ts';

/** At a boot, only the Engine creates the chain for these rules and leads packets through it. */
export async function firewallFindings(hostname: string, deps: IptablesDeps): Promise<Finding[]> {
  const subject = { kind: 'node', name: hostname } as const;
  const findings: Finding[] = [];
  for (const iptables of allIptables) {
    const program = `${iptables.family}tables${iptables.variant === 'legacy' ? '-legacy' : ''}`;
    const chain = `the chain ${userChain} of ${program}`;
    const remedy = `Move the rules that you need to the chain FORWARD, also where a boot loads them, and then run \`${program} -F ${userChain}\``;
    try {
      if (!(await mayHaveChain(iptables, 'filter', userChain, deps))) continue;
      const { length } = userRules(await readTable(iptables, 'filter', deps.runCommand));
      if (length === 0) continue;
      const problem = `After \`shoal takeover finish\`, the next reboot ends the protection of published ports by ${counted(length, 'rule')} in ${chain}`;
      findings.push(differs(subject, problem, remedy, 'access'));
    } catch (error) {
      const problem = `Rules in ${chain} end at the first reboot after the takeover, and it cannot be read: ${messageOf(error)}`;
      findings.push(differs(subject, problem, remedy, 'unknown'));
    }
  }
  return findings.map((finding) => ({ ...finding, Node: hostname, AtFinish: true }));
}
