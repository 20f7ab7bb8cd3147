/** The archive, with a nats-server on the lab's switch that crashes while a task writes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

export const natsFlags = '--nats-url nats://10.77.0.254 --nats-stats-interval 1s';

const deadlineMs = 60_000;
const name = 'archived';

async function onSwitch(script: string): Promise<void> {
  const { code, stderr } = await lab.exec('switch', 'sh', '-c', script, lab.path('switch', 'nats'));
  assert.equal(code, 0, stderr);
}

/** The server ends with the lab. Its limit is explicit, so that a small disk does not matter. */
export function startNats(): Promise<void> {
  return onSwitch(`command -v nats-server || exit
    echo "jetstream { store_dir: '$0', max_file_store: 10G }" >"$0.conf"
    setsid nats-server -c "$0.conf" -P "$0.pid" >>"$0.log" 2>&1 </dev/null &`);
}

function shown(host: string, command: string, pattern: RegExp): Promise<string> {
  return waitFor(`${pattern} from shoal ${command}`, deadlineMs, async () => {
    const { stdout, stderr } = await lab.shoal(host, ...command.split(' '));
    assert.match(stdout + stderr, pattern);
    return stdout;
  });
}

export function natsTests(): void {
  test('NATS restarts, then a node is lost → its log, stats and events are there once', async (t) => {
    const script = 'trap exit TERM; i=0; while :; do echo $((i += 1)); sleep 0.05; done';
    const create = `service create -d --no-resolve-image --name ${name} --restart-condition none`;
    const place = '--constraint node.hostname==w1 busybox sh -c';
    await lab.mustDocker('m1', ...`${create} ${place}`.split(' '), script);
    t.after(() => lab.docker('m1', 'service', 'rm', name));
    await shown('m1', `service stats --since 1h ${name}`, /Z +archived\.1 +w1 +[\d.]+%/);

    await onSwitch('kill -KILL "$(cat "$0.pid")"');
    await shown('w1', 'info', /WARNING: no connection to NATS since .*connection refused/);
    await lab.mustDocker('m1', 'service', 'update', '-d', '--label-add', 'a=b', name);
    await startNats();
    await shown('w1', 'info', /NATS: connected/);
    const { SystemTime } = await lab.get<{ SystemTime: string }>('w1', '/info');
    await shown('m1', `service stats --since ${SystemTime} ${name}`, /archived\.1/);

    await lab.lab('kill', 'w1');
    t.after(async () => {
      await lab.lab('start', 'w1');
      await shown('m1', 'node inspect w1', /"State": "ready"/);
    });
    const log = await shown('m1', `service logs --raw ${name}`, /^1\n.*sent to NATS are shown/s);
    const lines = log.trimEnd().split('\n');
    assert.deepEqual(
      lines,
      lines.map((_, index) => String(index + 1)),
    );
    await shown('m1', 'events --archive -f event=start', /name=archived\.1.*node\.name=w1/);
    const audit = `events --archive --audit -f service=${name} --format {{.Action}}`;
    await shown('m1', audit, /^create\nupdate\n$/);
  });
}
