/** Checks names, registries, proxies, other nodes and the leftovers of a Docker Engine. Pure. */
import { adviceOn, problemIn } from '../finding.ts';
import { encryptedPort, neededPorts } from '../ports.ts';
import type { EntranceFacts, Facts, Finding } from '../types.ts';

export function checkNames({ machine, info, registries }: Facts): Finding[] {
  const topic = 'Names and registries';
  const findings: Finding[] = [];
  if (!/^\s*nameserver\s+\S/m.test(machine.resolvConf)) {
    const message =
      'no name server is in /etc/resolv.conf: containers and image pulls cannot resolve names';
    findings.push(problemIn(topic, message));
  }
  for (const { address, problem } of registries) {
    if (problem === undefined) continue;
    const message = `the registry ${address} does not answer: ${problem}`;
    findings.push(problemIn(topic, message));
  }
  if (machine.shellProxy !== '' && info !== undefined && info.HttpsProxy === '') {
    const message =
      `this shell uses the proxy ${machine.shellProxy}, but shoald uses none to pull images: ` +
      'pass it --https-proxy, or set HTTPS_PROXY in its unit';
    findings.push(adviceOn(topic, message, 'systemctl edit shoald && systemctl restart shoald'));
  }
  return findings;
}

export function checkPeers({ peers, info }: EntranceFacts): Finding[] {
  const own = info?.Swarm.RemoteManagers?.find(({ NodeID }) => NodeID === info.Swarm.NodeID);
  const adviceFor = (address: string): string =>
    address === own?.Addr
      ? 'it is this node, so check that the machine still has that address'
      : 'add the address of this machine to its firewall. If it is there already, run "shoal doctor" on that manager';
  return peers.flatMap(({ address, problem }) => {
    if (problem === undefined) return [];
    const message = `the manager ${address} cannot be reached: ${problem}; ${adviceFor(address)}`;
    return problemIn('Network', message);
  });
}

/** A member whose paths are all private needs the port only for encrypted networks. */
export function checkWireguardPort({ machine, info }: EntranceFacts): Finding[] {
  const { takenWireguardPort: message, encryptedPeers = [] } = machine;
  if (message === undefined) return [];
  const isSpare = (info?.Swarm.NodeID ?? '') !== '' && encryptedPeers.length === 0;
  return [(isSpare ? adviceOn : problemIn)('Network', message)];
}

export function checkDocker({ machine, info }: EntranceFacts): Finding[] {
  const topic = 'Docker Engine';
  const isMember = (info?.Swarm.NodeID ?? '') !== '';
  const taken = isMember
    ? []
    : neededPorts(info).filter(
        ({ protocol, port, senders }) =>
          senders !== 'wireguard' &&
          port !== encryptedPort &&
          machine.listeners.some((each) => each.protocol === protocol && each.port === port),
      );
  const findings: Finding[] = taken.map(({ protocol, port }) => {
    const message =
      `port ${port}/${protocol} is in use, probably by the swarm of a Docker Engine: this node ` +
      'cannot join another swarm. To keep that swarm, take it over from its leader; to give it ' +
      'up, run `docker swarm leave`, which stops its tasks on this node';
    return problemIn(topic, message, 'shoal takeover check');
  });
  if (machine.isDockerRunning && machine.isInTakeover === true) {
    const message =
      'Shoal is taking over the swarm of the Docker Engine, which still runs the services that ' +
      'have not moved: keep it running until "shoal takeover finish"';
    findings.push(adviceOn(topic, message, 'shoal takeover status'));
  } else if (machine.isDockerRunning) {
    const message =
      'a Docker Engine runs and keeps /run/docker.sock: use shoal, or the docker client with ' +
      'DOCKER_HOST=unix:///run/shoal/docker.sock. Both can run side by side. Stopping the ' +
      'engine stops its containers, so keep it while you need them. Without it, shoald serves ' +
      'both sockets after a restart. In a takeover, leave it to `shoal takeover finish`';
    findings.push(adviceOn(topic, message));
  }
  return findings;
}
