/** Makes git's settings and credentials, as files of the sandbox's home directory. Pure. */
import type { Remote } from '#lib/git/remote';
import { sshOptions } from '#lib/restic/connection';
import { gitLimits } from '#model/git/limits';
import { sandbox } from '#model/git/order';

const { home } = sandbox;

const sshCommand = [
  `ssh -F /dev/null -i ${home}/key`,
  ...[...sshOptions, `UserKnownHostsFile=${home}/hosts`].map((option) => `-o ${option}`),
].join(' ');

export function gitFiles(remote: Remote, proxy: string): Record<string, string> {
  const { url, username, token, certificates, privateKey, knownHosts } = remote;
  const settings = [
    '[protocol] allow = never',
    '[protocol "https"] allow = always',
    '[protocol "ssh"] allow = always',
    '[core] hooksPath = /dev/null',
    `[core] sshCommand = ${sshCommand}`,
    // One pack takes less space than single objects, and each thread takes memory.
    '[fetch] unpackLimit = 1',
    '[pack] threads = 1',
    '[core] preloadIndex = false',
    '[maintenance] auto = false',
    '[http] lowSpeedLimit = 1',
    `[http] lowSpeedTime = ${gitLimits.lookMs / 1000}`,
    `[http] proxy = ${JSON.stringify(proxy)}`,
    certificates && `[http] sslCAInfo = ${home}/authorities`,
    // Only for this server, so that a redirection takes the token nowhere else.
    token && `[credential "${new URL(url).origin}"] helper = "!cat ${home}/login; :"`,
  ];
  return {
    '.gitconfig': settings.join('\n'),
    login: `username=${username}\npassword=${token}`,
    authorities: certificates,
    key: privateKey,
    hosts: knownHosts,
  };
}
