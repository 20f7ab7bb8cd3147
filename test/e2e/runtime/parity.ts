/** Compares what a container can see and do under runc and under crun. */
import assert from 'node:assert/strict';
import type { CommandResult } from '../support/command.ts';

type Docker = (...args: string[]) => Promise<CommandResult>;

const status = 'grep -E "^(Umask|[UG]id|Groups|Cap|NoNew|Seccomp:|Sig(Ign|Blk))" /proc/self/status';
const confinement = `${status}; cat /proc/self/attr/current /proc/self/oom_score_adj`;
const identity = `id; pwd; env | sort; ls /proc/self/fd; cat /proc/self/limits; ${confinement}`;
const limitFiles = [
  ...['memory.max', 'memory.low', 'memory.swap.max', 'memory.oom.group', 'pids.max'],
  ...['cpu.max', 'cpu.weight', 'cpuset.cpus', 'io.max'],
];
const limits = `cat /proc/self/cgroup; cd /sys/fs/cgroup; grep . ${limitFiles.join(' ')}`;
/** Only runc links /dev/core to /proc/kcore, which is masked. */
const devices = 'stat -c "%n %A %u:%g %t:%T" /dev/* /dev/pts/* | grep -v ^/dev/core';
const mountsOf = (paths: string): string =>
  `stat -c "%n %A %u:%g" ${paths}; for at in ${paths}; do grep " $at " /proc/mounts; done`;
const each = (commands: readonly string[]): string =>
  commands.map((command) => `(${command}) 2>&1; echo "$?"`).join('; ');
const refused = each([
  'mount -t tmpfs none /tmp',
  'echo x >/proc/sys/kernel/hostname',
  'mkdir /sys/fs/cgroup/x',
  'mknod /tmp/disk b 7 0 && head -c 1 /tmp/disk',
  'mknod /tmp/zero c 1 5 && head -c 1 /tmp/zero | wc -c',
  'mknod /tmp/tun c 10 200 && : </tmp/tun',
  'cat /proc/kcore /proc/keys /proc/timer_list; ls /sys/firmware',
  'unshare -U true',
]);

/** By what they show: the flags of `docker run`, and a script. */
const cases: Readonly<Record<string, readonly [flags: string, script: string]>> = {
  defaults: [
    '',
    [identity, limits, devices, mountsOf('/dev /dev/shm /dev/mqueue /sys'), refused].join('; '),
  ],
  'a user and a directory': [
    '--user 1000:1001 --group-add 7 --workdir /new/folder --ulimit nofile=100:200 --init ' +
      '--oom-score-adj 300 --sysctl net.core.somaxconn=77',
    `${identity}; stat -c "%A %u" .; cat /proc/sys/net/core/somaxconn; echo out >/dev/stdout`,
  ],
  limits: [
    '--memory 64m --memory-reservation 32m --memory-swap 96m --cpus 0.5 --cpuset-cpus 0 ' +
      '--pids-limit 50',
    limits,
  ],
  mounts: [
    '--read-only --tmpfs /tmp --tmpfs /bin/a:size=1m,exec,mode=700 --shm-size 8m ' +
      '--volume /usr/share:/share:ro',
    `${mountsOf('/tmp /bin/a /dev/shm')}; ${each(['touch /x', 'touch /share/x'])}`,
  ],
  devices: [
    '--device /dev/kmsg:/dev/log-of-node:w --device /dev/zero:/dev/sub/zero',
    `${devices}; ${each(['head -c 1 /dev/log-of-node', 'head -c 1 /dev/sub/zero | wc -c'])}`,
  ],
  capabilities: ['--cap-drop ALL --cap-add SYS_ADMIN', `${confinement}; ${refused}`],
};

/** The numbers of x86-64, with the errno that each call must get. */
const calls = {
  keyctl: ['250, 0, 0, 0', 'EPERM'],
  io_uring_setup: ['425, 0, 0', 'EPERM'],
  'socket of AF_ALG': ['41, 38, 5, 0', 'EPERM'],
  'clone with a namespace': ['56, 0x10000000, 0, 0, 0, 0', 'EPERM'],
  'personality without randomization': ['135, 0x40000', 'EPERM'],
  clone3: ['435, 0, 0', 'ENOSYS'],
  file_getattr: ['468, 0, 0, 0, 0, 0', 'ENOSYS'],
  'a future call': ['999', 'ENOSYS'],
} as const;
const errnos = { EPERM: 1, ENOSYS: 38 };

function run(docker: Docker, runtime: string, flags: string, ...command: string[]) {
  const words = `run --rm --network none --hostname h --runtime ${runtime} ${flags}`.trim();
  return docker(...words.split(' '), 'busybox', ...command);
}

/** The node's own Perl makes the calls. */
async function assertErrnos(docker: Docker, runtime: string): Promise<void> {
  const flags = ['/usr', '/lib', '/lib64'].map((path) => `--volume ${path}:${path}:ro`).join(' ');
  const rows = Object.entries(calls);
  const script = rows.map(([name, [args]]) => `syscall(${args}); printf "${name} %d\\n", $!;`);
  const { stdout, stderr } = await run(docker, runtime, flags, 'perl', '-e', script.join(''));
  const expected = rows.map(([name, [, errno]]) => `${name} ${errnos[errno]}\n`).join('');
  assert.equal(stdout, expected, `${runtime}: ${stderr}`);
}

/** What commands of `exec` see, also after `docker update`. */
async function seenByExec(docker: Docker, runtime: string): Promise<string[]> {
  const flags =
    '--detach --oom-score-adj 300 --ulimit nofile=100:200 --cpu-quota 50000 --memory 64m';
  const id = (await run(docker, runtime, flags, 'sleep', '1d')).stdout.trim();
  // A check that takes too long is killed by its process group.
  // The command gets its OOM score a moment after its start, and so must a child from before that.
  const scored = `(cd /proc; for _ in $(seq 600); do
    cmp -s 1/oom_score_adj self/oom_score_adj && break; sleep 0.1
  done; cat self/oom_score_adj)`;
  const script = `${scored}; ${identity}; ${limits}; [ "$(cut -d ' ' -f 5 /proc/$$/stat)" = $$ ] && echo leader`;
  const seen: string[] = [];
  try {
    for (const user of ['0', '1000:1001']) {
      const { stdout } = await docker('exec', '--user', user, id, 'sh', '-c', script);
      assert.ok(stdout.endsWith('leader\n'), `exec under ${runtime}: ${stdout}`);
      seen.push(...stdout.split('\n').map((line) => `exec as ${user}: ${line}`));
      const changes = ['--cpu-quota', '-1', '--memory', '96m', '--memory-swap', '-1'];
      seen.push(`update: ${(await docker('update', ...changes, id)).code}`);
    }
    return [...seen, `exec missing: ${(await docker('exec', id, 'missing')).code}`];
  } finally {
    await docker('rm', '--force', id);
  }
}

/** `docker` reaches a node on which both runtimes work, and which has the image `busybox`. */
export async function assertSameUnderBothRuntimes(docker: Docker): Promise<void> {
  const seen = { runc: [] as string[], crun: [] as string[] };
  for (const [runtime, lines] of Object.entries(seen)) {
    for (const [name, [flags, script]] of Object.entries(cases)) {
      const { stdout, stderr } = await run(
        docker,
        runtime,
        flags,
        'sh',
        '-c',
        `exec 2>&1; ${script}; echo end`,
      );
      assert.ok(stdout.endsWith('end\n'), `${name} under ${runtime}: ${stdout}${stderr}`);
      lines.push(...stdout.split('\n').map((line) => `${name}: ${line}`));
    }
    for (const command of ['missing', '/etc', '/etc/hostname']) {
      lines.push(`${command}: ${(await run(docker, runtime, '', command)).code}`);
    }
    lines.push(...(await seenByExec(docker, runtime)));
    if (process.arch === 'x64') await assertErrnos(docker, runtime);
  }
  assert.deepEqual(seen.crun, seen.runc);
}
