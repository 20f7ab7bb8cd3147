/** A node with two networks that are not Shoal's, and with a bridge of the operator. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

/** The machines `a` and `c` share the bridge; `b` is on the other network. */
const setUp = `
  ip link add lan type bridge nf_call_iptables 1 nf_call_ip6tables 1
  attach() {
    ip netns add "$1"
    ip link add "to-$1" type veth peer name eth0 netns "$1"
    ip netns exec "$1" sh -c 'echo 0 >/proc/sys/net/ipv6/conf/eth0/accept_dad'
    echo 0 >"/proc/sys/net/ipv6/conf/to-$1/accept_dad"
    ip link set "to-$1" up $4
    printf '%s\\n' 'link set eth0 up' "address add 192.168.$2.$3/24 dev eth0" \\
      "address add fd00:$2::$3/64 dev eth0" "route add default via 192.168.$2.1" \\
      "route add default via fd00:$2::1" | ip -netns "$1" -batch -
  }
  echo 0 >/proc/sys/net/ipv6/conf/lan/accept_dad
  attach a 71 2 'master lan'; attach c 71 3 'master lan'; attach b 72 2
  ip link set lan up
  ip address add 192.168.71.1/24 dev lan; ip address add fd00:71::1/64 dev lan
  ip address add 192.168.72.1/24 dev to-b; ip address add fd00:72::1/64 dev to-b`;
const tearDown = `
  for name in a b c; do ip link delete to-$name; ip netns delete $name; done
  ip link delete lan; nft delete table inet vpn`;
const masquerade = `table inet vpn {
  chain out { type nat hook postrouting priority srcnat; iifname lan oifname to-b masquerade; }
}`;

/** `restart` starts the daemon of the host again with more flags. */
export function forwarding(host: string, restart: (flags: string) => Promise<void>): void {
  /** Whether a ping gets an answer, by IPv4 and by IPv6. */
  const reaches = (from: string, network: number, number: number, seconds: number) =>
    Promise.all(
      [`192.168.${network}.${number}`, `fd00:${network}::${number}`].map(async (address) => {
        const ping = ['busybox', 'ping', '-c', '1', '-W', `${seconds}`, address];
        return (await lab.exec(host, 'ip', 'netns', 'exec', from, ...ping)).code === 0;
      }),
    );
  const assertReaches = async (from: string, network: number, number: number): Promise<void> =>
    assert.deepEqual(await reaches(from, network, number, 20), [true, true]);

  before(() => lab.mustExec(host, 'sh', '-ec', setUp));
  after(() => lab.exec(host, 'sh', '-c', tearDown));

  test('other networks → the node and its bridge answer, and only NAT routes between them', async () => {
    await assertReaches('a', 71, 1);
    await assertReaches('b', 72, 1);
    await assertReaches('a', 71, 3);
    assert.deepEqual(await reaches('a', 72, 2, 1), [false, false]);
    await lab.mustExec(host, 'nft', masquerade);
    await assertReaches('a', 72, 2);
    assert.deepEqual(await reaches('b', 71, 2, 1), [false, false]);
  });

  test('--ip-forward-no-drop → the node routes between them', async () => {
    await restart('--ip-forward-no-drop');
    await waitFor('answers', 60_000, async () => !(await reaches('b', 71, 2, 1)).includes(false));
  });
}
