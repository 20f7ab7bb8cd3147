/** "Sign in" in Chromium, with three managers, pebble and oidc-provider. The tests share one page. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import { launchBrowser } from '#test/support/browser';
import { GitServer } from '../support/git-server.ts';
import { long } from '../support/long.ts';
import { startIssuer } from '../support/pipeline.ts';
import { waitFor } from '../support/wait.ts';
import { ask } from './client.ts';
import { EdgeLab, switchAddress } from './edge-lab.ts';
import { startPebble } from './pebble.ts';

const lab = new EdgeLab(3, 0);
const git = new GitServer(lab);
const [host, port] = ['shoal.example.com', 2443];
const origin = `https://${host}:${port}`;
const deadlineMs = 120_000;
const stackFile = 'services:\n  web: { image: busybox, command: sleep 3600, stop_signal: KILL }';

let browser: Browser;
let page: Page;
/** The flags of a rule that name the issuer. */
let provider = '';
/** The manager that the name leads to. */
let manager = 'm1';
const errors: string[] = [];

/** Returns a port of loopback that leads to a gate of the lab. */
async function forward(gate: () => string): Promise<number> {
  const server = createServer((client) => {
    const target = connect(gate());
    client.on('error', () => target.destroy()).pipe(target);
    target.on('error', () => client.destroy()).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return (server.address() as AddressInfo).port;
}

function see(text: string | RegExp, within = 'main'): Promise<void> {
  return page.locator(within).getByText(text).first().waitFor();
}

function press(name: string, within = 'body'): Promise<void> {
  return page.locator(within).getByRole('button', { name }).click();
}

async function confirm(name: string, ...texts: readonly (string | RegExp)[]): Promise<void> {
  await press(name);
  for (const text of texts) await see(text, 'dialog');
  await page.locator('dialog [type=submit]').click();
  await page.locator('dialog').waitFor({ state: 'detached' });
}

async function signIn(person: string): Promise<void> {
  await page.context().clearCookies();
  await press('Sign in with');
  await page.locator('[name=login]').fill(person);
  await press('Log in');
}

function trust(rule: string, role: string, stack: string): Promise<string> {
  const rights = `--claim groups=shop --role ${role} --stack ${stack}`;
  return lab.mustShoal(manager, `user trust ${rule} ${provider} ${rights}`);
}

/** Waits for a line of the audit log that names Ana. A follower gets it after the answer. */
function awaitRecord(pattern: string): Promise<boolean> {
  return waitFor(`the record ${pattern}`, deadlineMs, async () => {
    const log = await lab.mustShoal(manager, 'events --audit --until 0s');
    assert.match(log, new RegExp(`${pattern}.* by user:staff/ana@example\\.com`));
    return true;
  });
}

async function setUp(): Promise<void> {
  await lab.start();
  const issuer = await startIssuer(lab, `${origin}/dashboard/`);
  provider = issuer.flags;
  const managers = lab.hosts.map((one) => `${lab.address(one)}:${port}`);
  await lab.openGates('dashboard', [...managers, issuer.address]);
  await trust('staff', 'operator', 'shop');
  const file = join(lab.directory, 'stack.yml');
  await writeFile(file, stackFile);
  for (const stack of ['shop', 'blog']) {
    await lab.mustDocker('m1', 'stack', 'deploy', '--resolve-image', 'never', '-c', file, stack);
  }
  browser = await launchBrowser({
    [host]: await forward(() => lab.gate(manager, port)),
    [switchAddress]: await forward(() => join(lab.directory, issuer.address)),
  });
  // The first test verifies the certificate: Chromium takes no further root without its own tools.
  page = await browser.newPage({ ignoreHTTPSErrors: true, reducedMotion: 'reduce' });
  page.setDefaultTimeout(deadlineMs);
  page.on('pageerror', ({ message }) => errors.push(message));
}

function accessTests(): void {
  test('a swarm without routes → all managers serve the page with a certificate by ACME', async () => {
    const { flags, root: ca } = await startPebble(lab, 'm2');
    const output = await lab.mustShoal('m1', `swarm update --dashboard-host ${host} ${flags}`);
    assert.ok(output.includes(`${origin}/dashboard/`), output);
    const request = { host, ca, path: '/dashboard/', headers: { host: `${host}:${port}` } };
    for (const node of lab.hosts) {
      await waitFor(`the page on ${node}`, deadlineMs, async () => {
        const { status } = await ask({ ...request, gate: lab.gate(node, port) });
        return status === 200;
      });
    }
    const probe = `openssl s_client -msg -connect ${lab.address('m1')}:${port} </dev/null`;
    assert.doesNotMatch(await lab.mustExec('switch', 'sh', '-c', probe), /CertificateRequest/);
    await waitFor(
      'the end of the proxy',
      deadlineMs,
      async () => (await lab.mustExec('m2', 'ss', '-Hltn', 'sport = 80')) === '',
    );
  });

  test("an outsider → refused; a member → the linked page, with only the group's stacks", async () => {
    await page.goto(`${origin}/#/stacks`);
    await signIn('bo');
    await see(/groups/, '[role=alert]');
    await signIn('ana');
    await see('shop_web');
    assert.equal(page.url(), `${origin}/dashboard/#/stacks`);
    assert.equal(await page.getByText('blog').count(), 0);
    assert.deepEqual(await page.context().cookies(origin), []);
  });

  test('a followed stack → its commit and result; "Sync now" → the next commit', async () => {
    await git.start();
    const first = await git.commit('Open the shop', { 'compose.yml': stackFile });
    await lab.mustShoal('m1', `secret create shop_git ${git.path('https')}`);
    await lab.mustShoal(
      'm1',
      `stack follow -y --build --git ${git.url} --git-secret shop_git shop`,
    );
    await see(first.slice(0, 7), '[data-label=Follows]');
    await page.getByRole('link', { name: 'shop', exact: true }).click();
    await see('Deployed', '.facts');
    await git.commit('Break the file', { 'compose.yml': 'services: 7' });
    await confirm('Sync now');
    await see('Break the file', '.facts');
    await see('Failed', '.facts');
    // The check of each minute would have found the commit, too.
    await awaitRecord('stack sync');
  });
}

/** Pushes a second service with this setting, and a Dockerfile with this step. */
async function push(subject: string, setting: string, step = 'true'): Promise<void> {
  await git.commit(subject, {
    Dockerfile: `FROM busybox\nRUN ${step}`,
    'compose.yml': `${stackFile}
  db: { command: sleep 3600, stop_signal: KILL, ${setting} }
volumes: { data: {} }`,
  });
  await lab.mustShoal('m1', 'stack sync -d shop');
}

function pushTests(): void {
  test('bad pushes → an operator finds the cause, cancels, retries, accepts and rolls back', async () => {
    const [log, running] = ['[role=log]', '.facts > :first-child'];
    const volume = "volumes: ['data:/data']";
    await push('Keep <b>data</b>', `image: busybox, ${volume}`);
    await see('Keep <b>data</b> by Ann', running);

    const broken = 'seq 1000; echo "<i>error $((6*7))"; echo in line $((7*8)); seq 5000; false';
    await push('Break the build', `build: ., ${volume}`, broken);
    await see(/Break the build.*Failed/, '.facts');
    await see('Keep <b>data</b>', running);
    await page.locator('aside').getByText('Status').click();
    await page.getByRole('link', { name: 'Read its log' }).click();
    await see(/^5000$/, `${log} .text`);
    await page.getByLabel('Filter lines').fill('error');
    await press('Context', '.line:has-text("<i>error 42")');
    await see('in line 56', log);
    await press('Start');
    await see('FROM busybox', log);

    await push('Hang', `build: ., ${volume}`, 'echo step $((8*9)); sleep 3600');
    await page.locator('.tabs').getByText('deployments').click();
    await page.locator('li:has-text("Building")').getByRole('link', { name: 'Log' }).click();
    await see('step 72', log);
    await confirm('Cancel', 'changed nothing');
    await see('Cancelled', '.history .badge');
    await page.locator('aside').getByText('Stacks').click();
    await see(/Cancelled\s*runs \w{7}/, '[data-label=Follows]');
    await page.locator('aside').getByText('Status').click();
    await page.locator('[data-kind=commit-failed]').getByRole('link', { name: 'shop' }).click();
    await confirm('Retry', 'Hang');
    await see('Building', '.history .badge');

    await push('Drop the data', 'image: busybox');
    await confirm('Accept', 'no longer mounts');
    await see('Drop the data', running);
    await see('Succeeded', '.history .badge');
    await confirm('Roll back', /From.*Drop the data.*To.*Keep/, 'git revert');
    await see('Keep <b>data</b> by Ann', running);
  });
}

function sessionTests(): void {
  test("the page's manager dies → the session goes on at another, and the log names the person", async () => {
    manager = 'm2';
    await lab.lab('kill', 'm1');
    await waitFor('a leader', deadlineMs, async () => (await lab.leader('m2')) !== 'm1');
    await page.goto(`${origin}/dashboard/#/services/shop_web`);
    await see('Live', 'aside');
    await press('Scale');
    await page.locator('dialog input').fill('2');
    await press('Scale', 'dialog');
    await page.locator('dialog').waitFor({ state: 'detached' });
    await awaitRecord('user login');
    await awaitRecord('service update .*shop_web');
  });

  test('the rule is removed → the page asks to sign in, and the terminal closes', async () => {
    await lab.lab('start', 'm1');
    await lab.awaitRunning('m2', 'shop_web', 2);
    await page.locator('.tabs').getByText('terminal').click();
    const [socket] = await Promise.all([page.waitForEvent('websocket'), press('Connect')]);
    await see('Connected to');
    await page.keyboard.type('echo $((6*7))x\n');
    await see('42x', '.xterm');
    await Promise.all([socket.waitForEvent('close'), lab.mustShoal('m2', 'user rm staff')]);
    await see('The rule of the login was removed');
  });

  test('two rules admit a person → a switch between them; sign out → no session', async () => {
    await trust('shop', 'operator', 'shop');
    await trust('blog', 'viewer', 'blog');
    await page.reload();
    await signIn('ana');
    await see('operator of shop', 'aside');
    await page.context().clearCookies();
    await press('Account');
    await press('Switch to blog');
    await page.locator('[name=login]').fill('ana');
    await press('Log in');
    await see('viewer of blog', 'aside');
    await press('Account');
    await Promise.all([page.waitForEvent('load'), press('Sign out', 'dialog')]);
    await see('Sign in with');
    assert.equal(await page.evaluate('localStorage.getItem("shoal.session")'), null);
    assert.deepEqual(errors, []);
  });
}

describe('the dashboard with "Sign in"', long, () => {
  before(setUp);
  after(async () => {
    await browser?.close();
    await lab.down();
  });
  accessTests();
  pushTests();
  sessionTests();
});
