/** Shoal takes over a swarm of Debian's Docker, whose mesh works here, and the machines reboot. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { buildImages } from '../e2e/support/images.ts';
import { addresses, eventually, type Host, hosts, type VmLab } from './lab.ts';
import { currentPackage } from './packages.ts';
import { testSteps } from './steps.ts';
import { answersAt } from './web.ts';

const dockerSocket = '/run/docker.sock';
const shoalSocket = '/run/shoal/docker.sock';
/** It changes if Docker, its containerd or a container restarts. */
const dockerProcesses = `systemctl show --property MainPID docker containerd
  docker inspect --format '{{.Id}} {{.State.Pid}}' $(docker ps --quiet)`;

function onEach<T>(work: (host: Host) => Promise<T>): Promise<T[]> {
  return Promise.all(hosts.map(work));
}

/** Waits until each node answers the port with both containers that the API at `socket` lists. */
async function awaitWeb(lab: VmLab, socket: string): Promise<void> {
  await eventually(`the containers of ${socket} answer through each node`, async () => {
    const ids = await onEach((host) => lab.sh(host, `docker -H unix://${socket} ps --quiet`));
    for (const host of hosts) assert.deepEqual(await answersAt(lab, 'switch', host), ids.sort());
    return true;
  });
}

async function formDockerSwarm(lab: VmLab): Promise<void> {
  await buildImages(lab.images);
  await onEach(async (host) => {
    await lab.lab('copy', host, join(lab.images, 'whoami-1.tar'));
    await lab.sh(host, 'systemctl enable --now docker.socket docker; docker load -i whoami-1.tar');
  });
  const token = await lab.sh(
    'm1',
    `docker swarm init --advertise-addr ${addresses.m1} >&2
    docker swarm join-token --quiet worker`,
  );
  // On a slow guest the command fails after 20 s, and the Engine joins in the background.
  await lab.exec('w1', 'docker', 'swarm', 'join', '--token', token, addresses.m1);
  await lab.sh(
    'm1',
    'docker service create --detach --no-resolve-image --name web --mode global ' +
      '--publish 8080:80 --mount source=data,target=/data whoami:1',
  );
  await awaitWeb(lab, dockerSocket);
  await onEach((host) => lab.sh(host, 'echo kept >/var/lib/docker/volumes/data/_data/file'));
}

async function installAndStart(lab: VmLab): Promise<void> {
  const file = await currentPackage();
  const before = await onEach((host) => lab.sh(host, dockerProcesses));
  await onEach((host) => lab.lab('install', host, file));
  await lab.sh('m1', 'shoal takeover check');
  const printed = await lab.sh('m1', 'shoal takeover start');
  // Shoal does not know w1 yet, and must let Docker's tunnel packets from there pass.
  await awaitWeb(lab, dockerSocket);
  await lab.sh('w1', /shoal takeover join \S+/.exec(printed)?.[0] ?? assert.fail(printed));
  await lab.awaitReady();
  assert.deepEqual(await onEach((host) => lab.sh(host, dockerProcesses)), before);
}

async function move(lab: VmLab): Promise<void> {
  await lab.sh('m1', 'shoal takeover move --all --timeout 8m');
  await awaitWeb(lab, shoalSocket);
  assert.equal(await lab.sh('w1', 'docker ps --quiet'), '');
}

async function finish(lab: VmLab): Promise<void> {
  const before = await onEach((host) => lab.processes(host));
  assert.match(await lab.sh('m1', 'shoal takeover finish --yes'), /NOT DELETE \/var\/lib\/docker/);
  await awaitWeb(lab, dockerSocket);
  assert.deepEqual(await onEach((host) => lab.processes(host)), before);
  const left = await lab.sh('w1', 'ip -brief link; iptables-save');
  assert.match(left, /^:FORWARD DROP/m);
  assert.doesNotMatch(left, /docker0|docker_gwbridge|DOCKER(?!-USER)/);
}

async function purgeAndReboot(lab: VmLab): Promise<void> {
  await lab.sh('w1', 'dpkg --purge docker.io');
  await onEach((host) => lab.lab('reboot', host));
  await lab.awaitReady();
  await awaitWeb(lab, dockerSocket);
  for (const host of hosts) {
    assert.equal(await lab.sh(host, 'docker exec $(docker ps --quiet) cat /data/file'), 'kept');
    assert.equal(await lab.sh(host, `stat --format '%F %G' ${dockerSocket}`), 'socket docker');
  }
  const address = "docker node inspect --format '{{.ManagerStatus.Addr}}' self";
  assert.equal(await lab.sh('m1', address), `${addresses.m1}:2377`);
  assert.notEqual((await lab.exec('m1', 'systemctl', 'start', 'docker')).code, 0);
}

export function takeover(lab: VmLab): void {
  testSteps(lab, {
    "a swarm of Debian's Docker → its mesh answers": formDockerSwarm,
    'the package, check, start and join → nothing of Docker restarts': installAndStart,
    "move → Shoal answers the port behind Docker's firewall": move,
    "finish → Shoal has Docker's socket, and no container restarts": finish,
    'Docker is purged on one node, and both reboot → port, socket and data': purgeAndReboot,
  });
}
