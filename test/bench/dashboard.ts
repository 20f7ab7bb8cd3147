/**
 * The dashboard in Chromium with 1,000 nodes and 10,000 tasks, of which 500 change each second. Page,
 * proxy, API and store are real; this process plays the rest of the cluster.
 */
import { execFileSync } from 'node:child_process';
import { connect } from 'node:net';
import type { Page } from 'playwright-core';
import { must } from '#lib/assert';
import { sleep, systemClock } from '#lib/clock';
import { newId } from '#lib/ids';
import { seededRandom, systemRandom } from '#lib/random';
import type { Store } from '#manager/state/store/types';
import { NodeRole, TaskState, TaskStatus } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { makeNode, makeTask } from '#services/daemon/api/testing/objects';
import { DashboardProxy } from '#services/dashboard/proxy/proxy';
import { launchBrowser } from '#test/support/browser';
import type { BenchOptions } from '../measure/options.ts';

const nodeCount = 1_000;
const serviceCount = 10;
const changesPerStep = 25;
const stepMs = 100;
const startingTasks = 100;

async function fill(api: Harness): Promise<void> {
  const { store } = api.backend;
  const random = seededRandom(2);
  for (let index = 0; index < serviceCount; index++) {
    const body = {
      Name: `app${index}`,
      TaskTemplate: { ContainerSpec: { Image: 'app:1' } },
      Mode: { Replicated: { Replicas: nodeCount } },
    };
    await api.call('POST', '/services/create', { body });
  }
  for (let slot = 1; slot <= nodeCount; slot++) {
    await store.update((tx) => {
      const { id: nodeId } = tx.create(
        'node',
        makeNode(newId(random), `node-${slot}`, NodeRole.WORKER),
      );
      for (const service of tx.service.all()) {
        tx.create('task', {
          ...makeTask(service, slot, TaskState.RUNNING, systemClock.now()),
          id: newId(random),
          nodeId,
        });
      }
    });
  }
}

/** Lets one group of tasks after the other start again. */
async function churn(store: Store, signal: AbortSignal): Promise<void> {
  const ids = store.view.task.all().map(({ id }) => id);
  for (let at = 0; !signal.aborted; at = (at + changesPerStep) % ids.length) {
    await store.update((tx) => {
      const set = (from: number, state: TaskState): void => {
        for (const id of ids.slice(from, from + changesPerStep)) {
          const task = must(tx.task.get(id), 'tasks are never removed');
          tx.update('task', { ...task, status: TaskStatus.create({ ...task.status, state }) });
        }
      };
      set(at, TaskState.RUNNING);
      set((at + startingTasks) % ids.length, TaskState.STARTING);
    });
    await sleep(systemClock, stepMs);
  }
}

function print(what: string, value: number, unit: string): void {
  process.stdout.write(`${what.padEnd(36)}${value.toFixed(0).padStart(6)} ${unit}\n`);
}

async function measure(page: Page, link: string, watchMs: number): Promise<void> {
  const timed = async (
    what: string,
    act: () => Promise<unknown>,
    selector: string,
  ): Promise<void> => {
    const startMs = performance.now();
    await act();
    await page.waitForFunction(`document.querySelector('${selector}') !== null`);
    await page.evaluate('new Promise(requestAnimationFrame)');
    print(what, performance.now() - startMs, 'ms');
  };
  await timed(
    'link → picture',
    () => page.goto(link).then(() => page.click('aside [href="#/cluster"]')),
    '.dense',
  );
  const gaps: number[] = await page.evaluate(`(async () => {
    const times = [performance.now()];
    const end = times[0] + ${watchMs};
    while (times.at(-1) < end) times.push(await new Promise(requestAnimationFrame));
    return times.slice(1).map((time, at) => time - times[at]).sort((a, b) => a - b);
  })()`);
  print('frames', (gaps.length * 1000) / watchMs, 'per second');
  print('time between frames, p99', gaps[Math.floor(gaps.length * 0.99)] ?? 0, 'ms');
  await page.keyboard.press('/');
  await timed('filter → one node', () => page.keyboard.insertText('node-777'), '.task');
  await timed(
    'open a service of 1,000 tasks',
    () => page.evaluate('location.hash = "#/services/app1"'),
    'tbody',
  );
  await timed('back to the picture', () => page.evaluate('history.back()'), '.dense');
}

export async function runDashboard({ quick }: BenchOptions): Promise<boolean> {
  execFileSync('npm', ['run', '--silent', 'build'], { stdio: 'inherit' });
  const browser = await launchBrowser();
  const api = await Harness.start(systemClock);
  const proxy = new DashboardProxy({
    random: systemRandom,
    connect: () => connect(api.socketPath),
    onSignIn: () => {},
  });
  const done = new AbortController();
  try {
    await proxy.listen(0);
    await fill(api);
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, bypassCSP: true });
    await Promise.race([
      churn(api.backend.store, done.signal),
      measure(page, proxy.newLink(), quick ? 2_000 : 10_000),
    ]);
    return true;
  } finally {
    done.abort();
    await Promise.all([browser.close(), proxy.close(), api.stop()]);
  }
}
