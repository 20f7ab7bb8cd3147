/** `shoal dashboard` in a real browser. The tests continue on one page. */

import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, it } from 'node:test';
import type { Browser, Locator, Page } from 'playwright-core';
import { problem, serviceRow } from '#services/dashboard/testing/rows';
import { launchBrowser } from '#test/support/browser';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const cli = join(import.meta.dirname, '../../../dist/services/cli/main.js');
const deadlineMs = 60_000;
const markup = '<img src=x> größe';
const menuFits = `(({ scrollWidth, clientWidth }) => scrollWidth <= clientWidth)(
  document.querySelector('aside nav'))`;
const logIsInWindow = `
  document.querySelector('[role=log]').getBoundingClientRect().bottom <= innerHeight`;
const stackFile = `
version: "3.8"
services:
  web:
    image: whoami:1
    stop_signal: KILL
    secrets: [key]
    configs: [site]
    deploy: { restart_policy: { delay: 1ms } }
secrets: { key: { file: shop.txt } }
configs: { site: { file: shop.txt } }
`;

function setAvailability(node: string, availability: string): Promise<string> {
  return lab.mustDocker('m1', 'node', 'update', '--availability', availability, node);
}

/** The stack's only task starts on the worker, and may move to the manager. */
async function deployShop(): Promise<void> {
  const file = join(lab.directory, 'shop.yml');
  writeFileSync(file, stackFile);
  writeFileSync(join(lab.directory, 'shop.txt'), 'data');
  await setAvailability('m1', 'pause');
  try {
    await lab.mustDocker('m1', 'stack', 'deploy', '--resolve-image', 'never', '-c', file, 'shop');
    await lab.awaitRunning('m1', 'shop_web', 1);
  } finally {
    await setAvailability('m1', 'active');
  }
}

export function dashboardTests(): void {
  let command: ChildProcessWithoutNullStreams;
  let browser: Browser;
  let page: Page;
  const errors: string[] = [];

  const see = (text: string | RegExp, within = 'main'): Promise<void> =>
    page.locator(within).getByText(text).first().waitFor();
  const button = (name: string): Locator => page.getByRole('button', { name, exact: true });
  const tab = (name: string): Promise<void> => page.locator('.tabs').getByText(name).click();
  const section = (name: string): Promise<void> => page.locator('aside').getByText(name).click();
  const open = (place: string): Promise<unknown> => page.evaluate(`location.hash = '#/${place}'`);
  async function confirm(): Promise<void> {
    await page.locator('dialog [type=submit]').click();
    await page.locator('dialog').waitFor({ state: 'detached' });
  }
  async function goTo(name: string): Promise<void> {
    await page.keyboard.press('Control+k');
    await page.getByPlaceholder('Service, stack or node').fill(name);
    await page.keyboard.press('Enter');
    await see(name, 'h1');
  }

  async function search(text: string): Promise<void> {
    await page.getByLabel('Search the log').fill(text);
    await page.keyboard.press('Enter');
  }

  before(async () => {
    command = spawn(process.execPath, [
      cli,
      '-H',
      `unix://${lab.socket('m1')}`,
      'dashboard',
      '--no-open',
    ]);
    const printing = createInterface(command.stdout)[Symbol.asyncIterator]().next();
    browser = await launchBrowser();
    page = await browser.newPage({ reducedMotion: 'reduce' });
    page.setDefaultTimeout(deadlineMs);
    page.on('pageerror', ({ message }) => errors.push(message));
    page.on('console', (message) => {
      if (/Content Security Policy|Trusted/.test(message.text())) errors.push(message.text());
    });
    const { value: link } = await printing;
    assert.ok(link, String(command.stderr.read()));
    await page.goto(link);
  });
  after(async () => {
    command.kill();
    await browser?.close();
    await lab.docker('m1', 'service', 'rm', 'seen', 'loop', 'past_web');
    await lab.docker('m1', 'secret', 'rm', 'loop');
    await lab.docker('m1', 'stack', 'rm', 'shop');
    await lab.docker('m1', 'node', 'update', '--availability', 'active', 'w1');
  });

  it('a service is created → its task appears on its node', async () => {
    await see('has a single manager', '[aria-label=Advice]');
    await section('Cluster');
    await see('leader', '[aria-label=m1]');
    assert.doesNotMatch(page.url(), /token/);
    await lab.mustDocker(
      'm1',
      ...'service create -d --name seen --constraint node.hostname==w1 --entrypoint sh'.split(' '),
      ...'--no-healthcheck --stop-signal KILL --update-monitor 1ms --rollback-monitor 1ms'.split(
        ' ',
      ),
      'whoami:1',
      '-c',
      `echo '${markup}'; sleep 3600`,
    );
    await see('seen.1', '[aria-label=w1] .running');
  });

  it("a node's page → says what would stop without it", async () => {
    await goTo('w1');
    await see('stops', 'tr:has-text("seen") [data-label=Outcome]');
  });

  it('markup in a log → shown as text; usage → a chart; settings → the command', async () => {
    await goTo('seen');
    await tab('logs');
    await see(markup, '[role=log]');
    await tab('usage');
    await page.locator('figure canvas').first().waitFor();
    await tab('settings');
    await see(markup, '.settings');
    await see('node.hostname==w1', '.settings');
  });

  it('a terminal on another node → runs commands; leaving it ends them', async () => {
    await tab('terminal');
    await button('Connect').click();
    await see('Connected to seen.1 on w1');
    await page.keyboard.insertText('echo $((6*7))x; exec sleep 777');
    await page.keyboard.press('Enter');
    await see('42x', '.xterm');
    const runs = async (): Promise<boolean> =>
      JSON.stringify(await lab.get('m1', '/shoal/v1/services/seen/top')).includes('sleep 777');
    await waitFor('the command', deadlineMs, runs);
    await tab('tasks');
    await waitFor('the end of the command', deadlineMs, async () => !(await runs()));
  });

  it('update, rollback and scale → the tasks follow, and the history names each', async () => {
    const runningRow = 'tr:has(.running)';
    await button('Update').click();
    await page.getByLabel('Image').fill('whoami:2');
    await confirm();
    await see('whoami:2', runningRow);
    await button('Roll back').click();
    await see('whoami:1', 'dialog ins');
    await confirm();
    await see('whoami:1', runningRow);
    await page.keyboard.press('s');
    await page.getByLabel('Replicas').fill('2');
    await confirm();
    await see('2/2 running');
    await tab('history');
    await see(/Scaled.*Rolled back to revision 1.*Updated.*Created/);
  });

  it('fewer replicas would discard files → the dialog asks first', async () => {
    const finding = { Kind: 'files-discarded', Harm: 'data', Text: 'files are lost', Remedy: '' };
    await page.route(/\/plan$/, (route) => route.fulfill({ json: { Findings: [finding] } }));
    await button('Scale').click();
    await page.getByLabel('Replicas').fill('0');
    await page.keyboard.press('Enter');
    await see('Files are lost', 'dialog');
    await page.keyboard.press('Enter');
    await page.locator('dialog').waitFor({ state: 'detached' });
    await see('2/2 running');
    await page.unrouteAll();
  });

  it('a rollback would undo a restart, or deploy a failed revision → the dialog says so', async () => {
    const offers = async (text: string | RegExp): Promise<void> => {
      await button('Roll back').click();
      await see(text, 'dialog');
      await page.keyboard.press('Escape');
    };
    await lab.mustShoal('m1', 'service update -q --force seen');
    await offers('only undoes a restart');
    const failing = 'service update -q --update-failure-action rollback --entrypoint /none seen';
    assert.equal((await lab.shoal('m1', ...failing.split(' '))).code, 1);
    await offers(/revision 6 has failed/);
    await page.locator('.history li:has(.number:text-is("6"))').getByText('Restore').click();
    await see('Revision 6 has failed, and this deploys it again', 'dialog');
    await page.keyboard.press('Escape');
  });

  it('a stack → its secret and config name their user, and its network verifies', async () => {
    await deployShop();
    await section('Stacks');
    await page.getByRole('link', { name: 'shop', exact: true }).click();
    await see('shop_web created', '.history');
    await tab('resources');
    await see(/shop_default.*shop_key.*shop_site/, 'body');
    for (const [title, name] of Object.entries({ Secrets: 'shop_key', Configs: 'shop_site' })) {
      await section(title);
      await see(title, 'h1');
      await see('shop_web', `tr:has-text("${name}")`);
    }
    await section('Networks');
    await page.locator('tr', { hasText: 'shop_default' }).getByText('Verify').click();
    await see('Passed', 'dialog tr:has-text("w1")');
    await button('Close').click();
  });

  it('a worker is lost → its task is shown as moved, until the worker returns', long, async () => {
    await section('Cluster');
    await lab.lab('kill', 'w1');
    try {
      await see('moved to m1', '[aria-label=w1] .lost');
      await see('from w1', '[aria-label=m1] .running');
      await goTo('shop_web');
      await see('lost, moved to m1');
    } finally {
      await lab.lab('start', 'w1');
    }
    await page.getByText('moved to m1').waitFor({ state: 'detached' });
  });

  it('a stack is rolled back → the plan comes first, and history and events have the result', async () => {
    // A label of the service replaces no task.
    await lab.mustDocker('m1', ...'service update -d --label-add tier=gold shop_web'.split(' '));
    await section('Stacks');
    await page.getByRole('link', { name: 'shop', exact: true }).click();
    await button('Roll back').click();
    await see('tier', 'dialog .changes');
    await confirm();
    await see(/Rollback to deployment 1.*Succeeded/, '.history');
    await button('Roll back').click();
    await see('To go further back', 'dialog');
    await page.keyboard.press('Escape');
    await section('Events');
    await see('deployment 3, a rollback to 1, succeeded');
    await section('Cluster');
    await see(/Memory \d+%/, '[aria-label=m1]');
  });

  it('a rollback would leave a volume behind → it is named, and needs a deliberate second click', async () => {
    const update = 'service update -d --mount-add src=shop_rows,dst=/rows shop_web';
    await lab.mustDocker('m1', ...update.split(' '));
    await waitFor('the volume', deadlineMs, async () =>
      (await lab.mustShoal('m1', 'volume ls')).includes('shop_rows'),
    );
    await goTo('shop_web');
    await button('Roll back').click();
    await see('shop_rows', 'dialog .changes');
    await page.locator('dialog [type=submit]').press('Enter');
    await see('no longer mounts volume shop_rows', 'dialog');
    await see('Cancel', 'dialog footer:has([type=button]:focus)');
    await page.locator('dialog [type=submit]').dispatchEvent('click', { detail: 2 });
    assert.match(
      await lab.mustDocker('m1', 'service', 'inspect', '--pretty', 'shop_web'),
      /shop_rows/,
    );
    await see('Go on anyway', 'dialog');
    await confirm();
    await tab('history');
    await see('Rolled back to revision');
  });

  it('the only fitting node is drained → the service says why it is down', async () => {
    await goTo('w1');
    await button('Drain').click();
    await confirm();
    await see('Drained');
    await goTo('seen');
    await see(/--availability active w1/, '.problem');
  });

  it('a phone → no page is wider than the screen', async () => {
    await page.setViewportSize({ width: 360, height: 740 });
    for (const [title, text] of Object.entries({
      Status: 'Advice',
      Volumes: 'No backup target yet',
      Events: 'active → drain',
      Networks: 'ingress',
      Services: 'whoami:1',
      Cluster: 'No node yet',
    })) {
      await section(title);
      await see(text);
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 360, title);
      assert.ok(await page.evaluate(menuFits), 'the menu is cut off');
    }
  });

  it('a crash loop → its card has the last lines, masked, and leads to the log', long, async () => {
    const file = join(lab.directory, 'loop.txt');
    writeFileSync(file, 'hunter2');
    await lab.mustDocker('m1', 'secret', 'create', 'loop', file);
    await lab.mustDocker(
      'm1',
      ...'service create -d --name loop --secret loop --restart-delay 2s busybox sh -c'.split(' '),
      `seq 20; echo '${markup}' $(cat /run/secrets/loop) >&2; exit 9`,
    );
    const card = '[data-kind=crash-loop]';
    await section('Status');
    await see(`${markup} ***`, `${card} pre`);
    await see('The log shows what the program has printed', card);
    await page.locator(card).getByRole('link', { name: 'Open its log' }).click();
    await see(markup, '[role=log]');
    await waitFor('the log in the window', deadlineMs, () => page.evaluate(logIsInWindow));
    await lab.mustDocker('m1', 'service', 'rm', 'loop');
  });

  it('a search in a removed stack → marks the match, and shows the lines around it', async () => {
    await lab.mustDocker(
      'm1',
      ...'service create -d --name past_web --label com.docker.stack.namespace=past'.split(' '),
      ...'--stop-signal KILL busybox sh -c'.split(' '),
      `seq 300 | sed 's/^/row /'; echo '${markup} (A+b)'; echo next; sleep 3600`,
    );
    await open('stacks/past/logs');
    await see('next', '[role=log]');
    await lab.mustDocker('m1', 'service', 'rm', 'past_web');
    await open('stacks/past/logs?last=1h');
    await see('There is no stack');
    await search('ROW');
    await see(/newest 200 matching lines.*There are more/, '[role=status]');
    await page.getByRole('link', { name: 'Show earlier ones' }).click();
    await see(/^row 1$/, '[role=log]');
    await search('(a+b)');
    await page.reload();
    await see('1 matching line in the last hour', '[role=status]');
    await see('(A+b)', '.line:has-text("past_web.1") mark');
    await page.getByRole('link', { name: 'Context' }).click();
    await see(markup, '.line[aria-current=true]');
    await see(/row 300.*größe.*next/, 'body');
    await search('x'.repeat(1_001));
    await see('The search has failed', '[role=status]');
  });

  it('a line of 44 KB has two words far apart → one match, with both in sight, that opens', async () => {
    await lab.mustDocker(
      'm1',
      ...'service create -d --name past_web --label com.docker.stack.namespace=past'.split(' '),
      ...'--stop-signal KILL busybox sh -c'.split(' '),
      `printf 'begin %05000d id-42 %39000d (late) end\\n' 0 0 | tr ' ' .; sleep 3600`,
    );
    await open('stacks/past/logs');
    await see('(late)', '[role=log]');
    await open('stacks/past/logs?last=1h');
    await search(' (LATE)\tid-42 ');
    await see('1 matching line in the last hour', '[role=status]');
    assert.deepEqual(await page.locator('.line mark').allTextContents(), ['id-42', '(late)']);
    await page.getByRole('button', { name: /Show all 44,0\d\d characters/ }).click();
    await see(/0{5000}/, '[role=log]');
    await lab.mustDocker('m1', 'service', 'rm', 'past_web');
  });

  it('a drill has failed, and a copy crashes → the result has its lines, and the copy a mark', async () => {
    const service = {
      check: serviceRow('check', { IsDrill: true, Mode: 'replicated-job' }),
      web: serviceRow('web', { InCopy: true, Stack: 'pr', Volumes: ['pr_db'] }),
    };
    const Managers = { Leader: 'n', Unreachable: [], Problem: '' };
    const body = `${JSON.stringify({ Rows: { service }, Synced: true, Managers })}\n`;
    const Drills = [{ Service: 'check', Warning: 'it failed', Output: ['one', 'two'] }];
    const Problems = [problem('crash-loop', 'service web', { ServiceID: 'web', Stack: 'pr' })];
    const Volumes = [
      { Name: 'pr_db', NodeID: 'n', Hostname: 'n', NodeState: 'ready', Driver: 'local' },
    ];
    const copy = { Stack: 'pr', Source: 'shop', Phase: 'ready', ExpiresAt: '2099-06-15T12:00:00Z' };
    const json = { Targets: [], Volumes: [], Drills };
    await page.route(/v1\/overview/, (route) => route.fulfill({ body }));
    await page.route(/backups\/status/, (route) => route.fulfill({ json }));
    await page.route(/only=problems/, (route) => route.fulfill({ json: { Problems } }));
    await page.route(/v1\/volumes$/, (route) => route.fulfill({ json: { Volumes } }));
    await page.route(/v1\/copies/, (route) => route.fulfill({ json: [copy] }));
    await open('services/check');
    await page.reload();
    await see('a drill, which runs in a copy');
    assert.equal(await page.locator('pre').textContent(), 'one\ntwo');
    await section('Services');
    await see('copy', 'tr:has-text("web") .copy-mark');
    await section('Volumes');
    await see('copy', 'tr:has-text("pr_db") .copy-mark');
    await open('services/web');
    await see(/expires in .* Jun 2099/);
    await see('copy', '[data-kind=crash-loop] .copy-mark');
    await page.unrouteAll();
    await open('stacks/past/logs?last=1h');
    await page.reload();
  });

  it('a search hangs → the next cancels it; a note → shown although nothing matches', async () => {
    const hanging = Promise.withResolvers<void>();
    const details = 'com.docker.swarm.task.id=,com.docker.swarm.note=1';
    const body = `1970-01-01T00:00:00Z ${details} node w9 is down\n`;
    await page.route(/grep=hang/, () => hanging.resolve());
    await page.route(/grep=none/, (route) => route.fulfill({ body }));
    await search('hang');
    await Promise.all([hanging.promise, see('Searching…', '[role=status]')]);
    await Promise.all([
      page.waitForEvent('requestfailed', (request) => request.url().includes('grep=hang')),
      search('none'),
    ]);
    await see('No matching line in the last hour, as far as it is covered', '[role=status]');
    await see('Node w9 is down', '[role=alert]');
    await page.unrouteAll();
  });

  it("a route's requests fail → its card leads to the log of its service", async () => {
    const { ID } = await lab.get<{ ID: string }>('m1', '/services/seen');
    const Problems = [problem('route-errors', 'route shop.test', { ServiceID: ID })];
    await page.route(/only=problems/, (route) => route.fulfill({ json: { Problems } }));
    await section('Status');
    await page.locator('[data-kind=route-errors]').getByText('Open its log').click();
    await see('seen', 'h1');
    await page.locator('[role=log]').waitFor();
    await page.unrouteAll();
  });

  it('a followed stack has no services yet → none of the routes of others', async () => {
    const texts = { URL: '', Commit: '', RunningCommit: '', NextCommit: '' };
    const Stacks = [{ ...texts, Stack: 'new', State: 'waiting', Warnings: [] }];
    await page.route(/followed-stacks/, (route) => route.fulfill({ json: { Stacks } }));
    await page.route(/v1\/routes/, (route) => route.fulfill({ json: { Routes: [{ Host: 'a' }] } }));
    await open('stacks/new/routes');
    await see('No routes to show');
    await page.unrouteAll();
  });

  it('the service stays down → the first page lists it, and its badge names the problem', async () => {
    await section('Status');
    const listed = page.locator('[aria-label=Problems] [data-kind=missing-replicas]');
    await listed.getByRole('link', { name: 'seen' }).click();
    await see('Missing replicas', '.page-head .bad');
  });

  it('Ctrl-C → the command ends, and the page marks its picture as outdated', async () => {
    command.kill('SIGINT');
    assert.deepEqual(await once(command, 'exit'), [0, null]);
    await see('This is the last known state.', 'body');
    assert.deepEqual(errors, []);
  });
}
