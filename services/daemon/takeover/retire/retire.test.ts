import assert from 'node:assert/strict';
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { parseTable } from '#machine/network/firewall/iptables';
import type { EngineProcess, Host } from './host.ts';
import { encryptedTunnels, firewallNotes, leftoverLinks, planRemoval } from './leftover-rules.ts';
import { retire } from './retire.ts';
import { endDeadlineMs } from './stop-engine.ts';
import { systemHost } from './system-host.ts';

const options = {
  dockerHost: 'unix:///var/run/docker.sock',
  dockerRoot: '/var/lib/docker',
  apiSocket: '/run/shoal/docker.sock',
};
const dockerd: EngineProcess = { pid: 7, paths: ['/run/docker.sock'] };
const script = '/usr/share/docker.io/contrib/nuke-graph-directory.sh';

function bridge(ifname: string, local: string): object {
  const addresses = [
    { local, scope: 'global' },
    { local: 'fe80::1', scope: 'link' },
  ];
  return { ifname, linkinfo: { info_kind: 'bridge' }, addr_info: addresses };
}

/** A machine with an Engine. `changes` lists what was done to it. */
function machine(paths: readonly string[], dockerRoot = options.dockerRoot) {
  const clock = new FakeClock();
  const changes: string[] = [];
  const state = {
    engines: [dockerd],
    endsOn: 'SIGTERM',
    unit: 'loaded',
    server: undefined as string | undefined,
    failing: '-',
    links: [
      { ifname: 'docker0', linkinfo: { info_kind: 'bridge' } },
      { ifname: 'eth0' },
    ] as object[],
    kept: [] as readonly string[],
  };
  const host: Host = {
    clock,
    engines: async () => state.engines,
    signal: (pid, signal) => {
      changes.push(`${signal} ${pid}`);
      if (signal === state.endsOn) state.engines = state.engines.filter((each) => each.pid !== pid);
    },
    realPath: async (path) => ([options.dockerRoot, ...paths].includes(path) ? path : undefined),
    isExecutable: async (path) => paths.includes(path),
    filesIn: async (directory) => ['a1', 'overlay/b2'].map((name) => `${directory}/${name}`),
    deleteNamespace: async (path) => {
      changes.push(`unmount ${path}`);
      if (`unmount ${path}` === state.failing) throw new Error('no');
    },
    serverAt: async () => state.server,
    link: async (target, path) => void changes.push(`link ${path} to ${target}`),
    keepAddresses: async (addresses) => {
      state.kept = [...new Set([...state.kept, ...addresses])];
      return state.kept;
    },
    hasChain: async () => false,
    readProcNet: async () => undefined,
    runCommand: async (program, args) => {
      const line = [program, ...args].join(' ');
      const answers: Readonly<Record<string, string>> = {
        LoadState: state.unit,
        RequiredBy: 'docker.service\n\nbackup.service',
        'ip -json': JSON.stringify(state.links),
        'nft list': 'table ip shoal\ntable ip docker-bridges',
      };
      const stdout = Object.entries(answers).find(([key]) => line.includes(key))?.[1];
      if (stdout === undefined) changes.push(line);
      if (/^(systemctl|snap) stop/.test(line)) state.engines = [];
      return { code: line.startsWith(state.failing) ? 1 : 0, stdout: stdout ?? '', stderr: 'no' };
    },
  };
  const run = async (): Promise<string> =>
    (await retire({ ...options, dockerRoot }, host, () => undefined)).join('\n');
  return { clock, changes, state, run };
}

describe('retire', () => {
  test('Debian with systemd → purge disarmed, units masked, socket taken, leftovers gone', async () => {
    const { changes, run } = machine(['/run/systemd/system', script]);
    const notes = await run();
    assert.deepEqual(changes, [
      `dpkg-statoverride --force-all --update --add root root 644 ${script}`,
      ...['disable', 'stop', 'mask'].map(
        (verb) => `systemctl ${verb} docker.socket docker.service`,
      ),
      'link /run/docker.sock to shoal/docker.sock',
      'unmount /run/docker/netns/a1',
      'unmount /run/docker/netns/overlay/b2',
      'ip link delete docker0',
      'nft delete table ip docker-bridges',
    ]);
    assert.match(
      notes,
      /^DO NOT DELETE \/var\/lib\/docker: .*\n.*no longer run: backup.service\. [^\n]*$/,
    );
  });

  test('repeated when Shoal has the socket → no process or link is touched', async () => {
    const { changes, state, run } = machine(['/run/systemd/system']);
    Object.assign(state, { unit: 'masked', engines: [], server: 'Shoal/0.3.0 (linux)' });
    await run();
    assert.doesNotMatch(changes.join('\n'), /^(?:link|SIG|systemctl (?!stop))/m);
  });

  test('systemd cannot stop the Engine → an error, and its networks stay', async () => {
    const { changes, state, run } = machine(['/run/systemd/system']);
    state.failing = 'systemctl stop';
    await assert.rejects(run(), /systemctl stop docker.socket docker.service failed: no/);
    assert.match(changes.at(-1) ?? '', /^systemctl stop/);
  });

  for (const [failing, what] of Object.entries({
    'unmount /run/docker/netns/a1': 'namespace /run/docker/netns/a1',
    'ip link delete': 'link docker0',
    'nft delete': 'table ip docker-bridges',
  })) {
    test(`the ${what} cannot be removed → named in a note, and the others go`, async () => {
      const sound = machine([]);
      await sound.run();
      const { changes, state, run } = machine([]);
      state.failing = failing;
      assert.match(await run(), new RegExp(`could not remove Docker's ${what}: .*no\\. Remove`));
      assert.deepEqual(changes, sound.changes);
    });
  }

  test('interrupted, and repeated without the bridges → their addresses are kept and named', async () => {
    const { state, run } = machine(['/run/systemd/system']);
    state.links = [bridge('docker0', '10.9.0.5'), bridge('docker_gwbridge', '172.18.0.1')];
    state.failing = 'systemctl stop';
    await assert.rejects(run());
    Object.assign(state, { failing: '-', links: [] });
    assert.match(await run(), /keeps the addresses of Docker's bridges: 10.9.0.5, 172.18.0.1\./);
  });

  test('a bridge with an uplink, or of another network → its address is not kept', async () => {
    const { state, run } = machine([]);
    const uplink = { ifname: 'eth0', master: 'docker0' };
    state.links = [bridge('docker0', '192.0.2.7'), uplink, bridge('br-0123456789ab', '10.8.0.1')];
    assert.doesNotMatch(await run(), /keeps the addresses/);
  });

  test('the purge cannot be disarmed → a warning', async () => {
    const { state, run } = machine([script, '/var/lib/dpkg/info/docker.io.md5sums']);
    state.failing = 'dpkg-statoverride';
    const notes = await run();
    assert.match(notes, /DO NOT PURGE the package docker.io/);
    assert.doesNotMatch(notes, /apt purge/);
  });

  test('an Engine from a package → the command that removes it, and not containerd', async () => {
    for (const name of ['docker-ce', 'docker.io']) {
      const notes = await machine([`/var/lib/dpkg/info/${name}.md5sums`]).run();
      assert.ok(notes.includes(`only "apt purge ${name}". Keep the package of containerd`), notes);
    }
  });

  test('an Engine from the snap → disabled through snapd, with a warning against its removal', async () => {
    const root = '/var/snap/docker/common/var-lib-docker';
    const { changes, run } = machine(['/run/systemd/system'], root);
    assert.match(await run(), /^DO NOT DELETE .*\nDO NOT REMOVE the snap docker[^\n]*$/);
    assert.equal(changes[0], 'snap stop --disable docker.dockerd');
  });

  test('no systemd, and the Engine hangs → killed at the deadline, with a note', async () => {
    const { clock, changes, state, run } = machine([]);
    state.engines = [{ pid: 8, paths: ['/var/lib/docker/volumes/metadata.db'] }];
    state.endsOn = 'SIGKILL';
    const notes = run();
    await clock.advanceAsync(0);
    clock.advance(endDeadlineMs.SIGTERM);
    assert.match(await notes, /Keep it from starting again/);
    assert.deepEqual(changes.slice(0, 2), ['SIGTERM 8', 'SIGKILL 8']);
  });

  test('a second Engine → it keeps running, with its socket and networks', async () => {
    const { changes, state, run } = machine([]);
    state.engines = [dockerd, { pid: 9, paths: ['/var/lib/docker-2/volumes/metadata.db'] }];
    state.server = 'Docker/29.0.0 (linux)';
    assert.match(await run(), /Another program serves .*\n.*another Engine runs \(process 9\)/);
    assert.deepEqual(changes, ['SIGTERM 7']);
  });
});

describe("Docker's leftovers", () => {
  test('namespaces in a subdirectory, as in Engine 29.10 → their files are found', async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'shoal-netns-'));
    const files = ['ingress_sbox', 'overlay/1-abcdef'].map((name) => join(folder.path, name));
    await mkdir(join(folder.path, 'overlay'));
    for (const file of files) await writeFile(file, '');
    const host = systemHost(new FakeClock(), async () => []);
    assert.deepEqual((await host.filesIn(folder.path)).sort(), files);
    assert.deepEqual(await host.filesIn(join(folder.path, 'missing')), []);
  });

  test("links → not Shoal's, not the operator's, and no bridge with an uplink", () => {
    const links = [
      'docker0 bridge',
      'veth1 veth docker0',
      'br-0123456789ab bridge',
      'vx-001001-abcde vxlan',
      'br-ba9876543210 veth',
      'br-lan bridge',
      'docker_gwbridge bridge',
      'eth1  docker_gwbridge',
    ].map((line) => {
      const [name = '', kind = '', master] = line.split(' ');
      return { name, kind, master };
    });
    assert.deepEqual(leftoverLinks(links), ['docker0', 'br-0123456789ab', 'vx-001001-abcde']);
  });

  const tunnel = '-p udp -m udp --dport 4789 -m u32 --u32 "0x0>>0x16&0x3c@0xc&0xffffff00=0x100100"';
  const marking = `-A OUTPUT ${tunnel} -j MARK --set-xmark 0xd0c4e3/0xffffffff`;
  const leftovers = {
    links: new Set(['br-ba9876543210']),
    encryptedTunnels: encryptedTunnels(parseTable(marking)),
  };
  const cases = {
    filter: {
      removed: [
        '-A FORWARD -j DOCKER-FORWARD',
        '-A FORWARD -i docker0 ! -o docker0 -j ACCEPT',
        `-A INPUT ${tunnel} -j DROP`,
      ],
      kept: [
        '-A FORWARD -j DOCKER-USER',
        '-A FORWARD ! -i docker0 -p tcp -j DROP',
        '-A FORWARD -i br-ba9876543210 -j DROP',
        '-A FORWARD -j SHOAL-FORWARD',
        '-A DOCKER-USER -i docker0 -j DROP',
      ],
    },
    nat: {
      removed: ['-A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE'],
      kept: ['-A POSTROUTING -o eth0 -j MASQUERADE', '-A POSTROUTING ! -o docker0 -j MASQUERADE'],
    },
    raw: {
      removed: ['-A PREROUTING -d 172.17.0.2/32 ! -i docker0 -j DROP'],
      kept: ['-A PREROUTING ! -i docker0 -p tcp -j DROP'],
    },
    mangle: { removed: [marking], kept: ['-A OUTPUT -j MARK --set-xmark 0x1/0xffffffff'] },
  };
  for (const [name, { removed, kept }] of Object.entries(cases)) {
    test(`table ${name} → Docker's rules and chains go, all others stay`, () => {
      const chains = ['-N DOCKER-USER', '-N DOCKER-FORWARD', '-A DOCKER-FORWARD -j DOCKER-FORWARD'];
      const table = parseTable(['-P FORWARD DROP', ...chains, ...kept, ...removed].join('\n'));
      assert.deepEqual(planRemoval(name, table, leftovers), [
        ...removed.map((line) => line.replace('-A', '-D')),
        '-F DOCKER-FORWARD',
        '-X DOCKER-FORWARD',
      ]);
    });
  }

  test("the operator's rules → notes about the next boot", () => {
    const plain = '-N DOCKER-USER\n-A DOCKER-USER -j RETURN\n-A FORWARD -j DOCKER-USER\n';
    const notes = (rule: string): string => firewallNotes(parseTable(plain + rule)).join();
    assert.equal(notes('-A FORWARD -j SHOAL-FORWARD'), '');
    assert.match(notes('-A DOCKER-USER -i eth0 -j DROP'), /only until the next reboot/);
    assert.match(notes('-A FORWARD -j ufw-before-forward'), /ufw route allow in on up0/);
  });
});
