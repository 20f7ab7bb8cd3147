/** What the stock kernel does for containers: AppArmor, the memory controller and NFS. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertSameUnderBothRuntimes } from '../e2e/runtime/parity.ts';
import { runtimesCommand } from '../e2e/support/runtimes.ts';
import { addresses, eventually, type VmLab } from './lab.ts';

const run = ['run', '--network', 'none'];
const killed = 137;

export async function assertConfined(lab: VmLab, service: string): Promise<void> {
  const id = await lab.containerOf('w1', service);
  const files = ['/proc/1/attr/current', '/proc/self/attr/current'];
  const profiles = await lab.mustDocker('w1', 'exec', id, 'cat', ...files);
  assert.equal(profiles, 'docker-default (enforce)\ndocker-default (enforce)');
}

async function deniedMount(lab: VmLab): Promise<void> {
  const flags = [...run, '--rm', '--cap-add', 'SYS_ADMIN'];
  const mount = ['busybox', 'mount', '-t', 'tmpfs', 'none', '/tmp'];
  const confined = await lab.docker('w1', ...flags, ...mount);
  assert.notEqual(confined.code, 0);
  assert.match(confined.stderr, /mounting none on \/tmp failed: Permission denied/);
  await lab.mustDocker('w1', ...flags, '--security-opt', 'apparmor=unconfined', ...mount);
}

/** crun would stack the profile on its own. */
async function withoutNewPrivileges(lab: VmLab): Promise<void> {
  const flags = [...run, '--rm', '--security-opt', 'no-new-privileges'];
  const profile = await lab.mustDocker('w1', ...flags, 'busybox', 'cat', '/proc/self/attr/current');
  assert.equal(profile, 'docker-default (enforce)');
}

async function stopSignal(lab: VmLab): Promise<void> {
  await lab.mustDocker('w1', ...run, '--detach', '--name', 'stopped', 'whoami:1');
  await eventually('the server has started', async () =>
    (await lab.mustDocker('w1', 'top', 'stopped')).includes('httpd'),
  );
  await lab.mustDocker('w1', 'stop', '-t', '60', 'stopped');
  assert.equal(await lab.mustDocker('w1', 'wait', 'stopped'), '0');
}

/** A command that fills a buffer of that size. */
function allocate(size: string): string[] {
  return ['busybox', 'dd', 'if=/dev/zero', 'of=/dev/null', `bs=${size}`, 'count=1'];
}

async function limitOfContainer(lab: VmLab): Promise<void> {
  const limited = [...run, '--memory', '32m'];
  await lab.mustDocker('w1', ...limited, '--rm', ...allocate('8M'));
  const { code } = await lab.docker('w1', ...limited, '--name', 'greedy', ...allocate('64M'));
  assert.equal(code, killed);
  assert.equal(
    await lab.mustDocker('w1', 'inspect', '-f', '{{.State.OOMKilled}}', 'greedy'),
    'true',
  );
}

async function limitOfTask(lab: VmLab): Promise<void> {
  const before = await lab.processes('w1');
  const flags = ['--limit-memory', '32m', '--restart-condition', 'none'];
  await lab.createService('greedy', ...flags, ...onWorker, ...allocate('64M'));
  const { Status } = await eventually('the task has failed', async () =>
    (await lab.tasks('m1', 'greedy')).find((task) => task.Status.State === 'failed'),
  );
  assert.equal(Status.ContainerStatus?.ExitCode, killed);
  assert.match(Status.Err ?? '', /memory/);
  assert.deepEqual(await lab.processes('w1'), before);
}

export const onWorker = ['--constraint', 'node.role==worker'];

/** The service `share` stays: it notes each start and stop on m1's disk, for the reboot. */
async function nfsVolume(lab: VmLab): Promise<void> {
  await lab.sh(
    'm1',
    `mkdir /export; echo served >/export/file
    echo '/export ${addresses.w1}(rw,no_root_squash,no_subtree_check)' >/etc/exports
    ufw allow from ${addresses.w1} to any port 111,2049,20048 proto tcp
    ufw allow from ${addresses.w1} to any port 111,20048 proto udp
    systemctl enable --now nfs-server`,
  );
  const options = ['--opt', 'type=nfs', '--opt', 'device=:/export', '--opt', 'o=addr=m1,nolock'];
  await lab.mustDocker('w1', 'volume', 'create', ...options, 'share');
  const read = [...run, '--rm', '--volume', 'share:/share', 'busybox', 'cat', '/share/file'];
  assert.equal(await lab.mustDocker('w1', ...read), 'served');
  await eventually('the share is unmounted', async () => {
    return !(await lab.sh('w1', 'cat /proc/mounts')).includes(':/export');
  });
  await lab.mustDocker('w1', 'volume', 'rm', 'share');
  assert.equal(await lab.sh('m1', 'cat /export/file'), 'served');

  const mount = `type=volume,source=share,target=/share,volume-opt=type=nfs,\
volume-opt=device=:/export,"volume-opt=o=addr=m1,nolock"`;
  const script = `trap 'echo stop >>/share/log; exit' TERM; echo start >>/share/log
    sleep 100000 & wait`;
  const flags = ['--mount', mount, '--stop-grace-period', '60s', ...onWorker];
  await lab.createService('share', ...flags, 'busybox', 'sh', '-c', script);
  await awaitShareLog(lab, 'start');
}

export async function awaitShareLog(lab: VmLab, ...lines: readonly string[]): Promise<void> {
  await eventually('the log on the share', async () => {
    assert.equal(await lab.sh('m1', 'cat /export/log'), lines.join('\n'));
    return true;
  });
}

async function defaultRuntime(lab: VmLab): Promise<void> {
  const id = await lab.containerOf('w1', 'web');
  assert.equal((await lab.exec('w1', ...runtimesCommand(id))).stdout, 'crun\n');
}

async function userNamespace(lab: VmLab): Promise<void> {
  const script = 'touch /data/own; chown 7:8 /data/own; httpd -f';
  const flags = [
    '--container-label',
    'shoal.userns=private',
    '--mount',
    'src=mapped,dst=/data',
    '--stop-grace-period',
    '0s',
  ];
  await lab.createService('mapped', ...flags, ...onWorker, 'busybox', 'sh', '-c', script);
  await assertConfined(lab, 'mapped');
  const id = await lab.containerOf('w1', 'mapped');
  const check = 'ping -c 1 127.0.0.1 >/dev/null && stat -c %u / /data/own && cat /proc/1/uid_map';
  assert.match(
    await lab.mustDocker('w1', 'exec', id, 'sh', '-c', check),
    /^0\n7\n +0 +\d{10} +65536$/,
  );
  assert.equal(
    await lab.sh('w1', 'stat -c %u /var/lib/shoal/volumes/mapped/_data/own /dev/null'),
    '7\n0',
  );
  await lab.mustDocker('m1', 'service', 'rm', 'mapped');
}

export function containers(lab: VmLab): void {
  test('runtimes: nothing is set → crun runs the tasks', () => defaultRuntime(lab));
  test('runtimes: limits, AppArmor and devices → the same under runc and crun', () =>
    assertSameUnderBothRuntimes((...args) => lab.docker('w1', ...args)));
  test('AppArmor: a task and its exec → confined', () => assertConfined(lab, 'web'));
  test('AppArmor: a mount with SYS_ADMIN → denied, unless unconfined', () => deniedMount(lab));
  test('AppArmor: no new privileges → the same profile', () => withoutNewPrivileges(lab));
  test('AppArmor: docker stop → the signal arrives', () => stopSignal(lab));
  test('AppArmor: a task with a user namespace → confined, and its files keep their owners', () =>
    userNamespace(lab));
  test('memory: a container above its limit → killed, and marked so', () => limitOfContainer(lab));
  test('memory: a task above its limit → fails with the reason, alone', () => limitOfTask(lab));
  test('NFS: a volume on the other node → read, written, kept when removed', () => nfsVolume(lab));
}
