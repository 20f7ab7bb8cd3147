/** Finds the files and the values that undo the kernel settings of containers' networks. Pure. */
import { shellWord } from '#lib/text/shell-quote';
import {
  describeSysctl,
  forwardingKeys,
  isWrong,
  nodeSysctls,
} from '#machine/network/sandbox/sysctls';
import { sysctlPeriodMs } from '#machine/network/verify/change-monitor';
import { adviceOn, problemIn } from '../finding.ts';
import type { Facts, Finding, SysctlFile } from '../types.ts';

const topic = 'Kernel';
const restoring = `shoald restores it within ${sysctlPeriodMs / 1_000} seconds`;

interface Assignment {
  readonly path: string;
  /** From 1. */
  readonly line: number;
  /** With dots, and possibly with `*`. */
  readonly name: string;
  readonly value: string;
}

function assignmentsIn({ path, text }: SysctlFile): Assignment[] {
  return text.split('\n').flatMap((each, index) => {
    const [, name, value = ''] = /^\s*-?\s*([\w./*-]+)\s*=\s*(\S+)/.exec(each) ?? [];
    if (name === undefined) return [];
    return [{ path, line: index + 1, name: name.replace(/^\//, '').replaceAll('/', '.'), value }];
  });
}

function sets({ name }: Assignment, key: string): boolean {
  if (name === 'net.ipv4.conf.all.forwarding') return key === forwardingKeys.ip;
  return new RegExp(`^${name.replaceAll('.', '\\.').replaceAll('*', '[^.]*')}$`).test(key);
}

function effectOf(key: string): string {
  if (key.includes('conntrack')) return 'late answers on half-closed connections are lost';
  if (key.includes('route_localnet')) return 'published ports do not answer on localhost';
  const family = key.includes('ipv6') ? ' over IPv6' : '';
  return `published ports do not answer${family}, and containers do not reach the outside`;
}

function checkFiles(files: readonly SysctlFile[], hasIpv6: boolean): Finding[] {
  const all = files.flatMap(assignmentsIn);
  // Reverse-path filters are left out: most systems set them for all links, which does no harm.
  const needed = Object.entries(nodeSysctls(hasIpv6)).filter(([key]) => !key.endsWith('rp_filter'));
  return needed.flatMap(([key, wanted]) => {
    const own = all.filter((each) => sets(each, key));
    const lastRight = own.findLastIndex(({ value: found }) => !isWrong({ key, found, wanted }));
    return own.slice(lastRight + 1).map(({ path, line, name, value }) => {
      const message =
        `line ${line} of ${path} sets ${name} to ${value}. Whenever the system applies that file ` +
        `again, ${effectOf(key)}; ${restoring}`;
      return adviceOn(topic, message, `sed -i '${line}s/^/# /' ${shellWord(path)}`);
    });
  });
}

export function checkSysctls({ machine }: Pick<Facts, 'machine'>): Finding[] {
  const { sysctlFiles: files, wrongSysctls, networkLacks } = machine;
  const hasIpv6 = !networkLacks.some(({ code }) => code === 'no-ipv6');
  return [
    ...wrongSysctls.map((wrong) =>
      problemIn(topic, `${describeSysctl(wrong)}: ${effectOf(wrong.key)}; a running ${restoring}`),
    ),
    ...(typeof files === 'string'
      ? [adviceOn(topic, `could not check the files in sysctl.d: ${files}`)]
      : checkFiles(files, hasIpv6)),
  ];
}
