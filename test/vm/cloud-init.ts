/** A new machine installs Shoal and joins by itself, with the install guide's file for cloud-init. */
import assert from 'node:assert/strict';
import { eventually, type VmLab } from './lab.ts';
import { cloudConfig } from './manual.ts';
import { currentPackage } from './packages.ts';
import { serveRepository } from './repository.ts';
import { testSteps } from './steps.ts';

const output = '/var/log/cloud-init-output.log';
const script = '/var/lib/cloud/scripts/per-boot/shoal-join';
const seed = '/var/lib/cloud/seed/nocloud';

/** Holds dpkg's lock from the boot on, as automatic upgrades do on a new machine. */
const lockUnit = `[Unit]
Before=cloud-final.service
[Service]
ExecStart=python3 -c "import fcntl, signal; lock = open('/var/lib/dpkg/lock-frontend', 'w'); \
fcntl.lockf(lock, fcntl.LOCK_EX); signal.pause()"
[Install]
WantedBy=multi-user.target
`;

async function write(lab: VmLab, path: string, text: string): Promise<void> {
  await lab.mustExec('w1', 'sh', '-ec', 'printf %s "$1" >"$0"', path, text);
}

async function workerToken(lab: VmLab): Promise<string> {
  return lab.mustDocker('m1', 'swarm', 'join-token', '--quiet', 'worker');
}

function awaitOutput(lab: VmLab, pattern: RegExp): Promise<boolean> {
  return eventually(`cloud-init prints ${pattern}`, async () => {
    assert.match(await lab.sh('w1', `cat ${output}`), pattern);
    return true;
  });
}

async function assertSucceeded(lab: VmLab): Promise<void> {
  const result = await eventually('cloud-init has ended', () =>
    lab.sh('w1', 'cat /run/cloud-init/result.json'),
  );
  const { datasource, errors } = JSON.parse(result).v1;
  assert.deepEqual(errors, [], await lab.sh('w1', `cat ${output}`));
  assert.match(datasource, /^DataSourceNoCloud/);
  await lab.sh('w1', `test ! -e ${script}`);
  await lab.awaitReady();
}

async function bootWithLock(lab: VmLab): Promise<void> {
  await serveRepository(lab);
  await lab.lab('install', 'm1', await currentPackage());
  await lab.sh('m1', 'shoal swarm init');
  await lab.sh(
    'w1',
    `mkdir -p ${seed}; rm -rf /etc/cloud/cloud-init.disabled /var/lib/apt/lists/*`,
  );
  await write(lab, `${seed}/meta-data`, 'instance-id: first\nlocal-hostname: w1\n');
  await write(lab, `${seed}/user-data`, cloudConfig(await workerToken(lab)));
  await write(lab, '/etc/systemd/system/dpkg-lock.service', lockUnit);
  await lab.sh('w1', 'systemctl enable dpkg-lock');
  await lab.lab('stop', 'm1');
  await lab.lab('reboot', 'w1');
  await awaitOutput(lab, /lock.*install_shoal failed/s);
}

async function releaseLock(lab: VmLab): Promise<void> {
  await lab.sh('w1', 'systemctl disable --now dpkg-lock');
  await awaitOutput(lab, /the API is at .*join_swarm failed/s);
}

async function startManager(lab: VmLab): Promise<void> {
  await lab.lab('start', 'm1');
  await assertSucceeded(lab);
  await awaitOutput(lab, /This node joined a swarm as a worker/);
}

async function searchLogs(lab: VmLab): Promise<void> {
  const secret = (await workerToken(lab)).split('-').at(-1);
  const search = `journalctl >/var/log/journal.txt; grep -rlF ${secret} /var/log || test $? = 1`;
  assert.equal(await lab.sh('w1', search), '');
}

async function runAgain(lab: VmLab): Promise<void> {
  const nodeIds = async (): Promise<string[]> => (await lab.nodes('m1')).map(({ ID }) => ID).sort();
  const before = await nodeIds();
  await write(lab, `${seed}/meta-data`, 'instance-id: second\nlocal-hostname: w1\n');
  await lab.lab('reboot', 'w1');
  await assertSucceeded(lab);
  await awaitOutput(lab, /This node is in a swarm/);
  assert.deepEqual(await nodeIds(), before);
}

export function cloudInit(lab: VmLab): void {
  testSteps(lab, {
    "another program holds dpkg's lock → the script waits": bootWithLock,
    'no package lists, and no manager answers → installed, and the script waits': releaseLock,
    'the manager answers → the machine is a worker': startManager,
    'after failed attempts and the join → the token is in no log': searchLogs,
    'cloud-init runs the file again → the same node, and no error': runAgain,
  });
}
