/** Builds the manual's site below a path, as it is published, and reads it in Chromium. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import { launchBrowser } from '../../support/browser.ts';
import { mustRun } from '../support/command.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const site = join(root, 'dist', 'site');
const base = new URL('http://manual.test/shoal/');
const buildMs = 20 * 60_000;
const pageMs = 120_000;

/** What a user types, and the page that answers it. */
const searches: Readonly<Record<string, string>> = {
  staging: 'guides/environments',
  502: 'guides/https',
  restore: 'guides/backups',
  rollback: 'guides/history',
  "let's encrypt": 'guides/certificates',
  'disk full': 'guides/full-disk',
  maintenance: 'guides/maintenance',
  cron: 'guides/jobs',
  firewall: 'guides/install',
  'lost quorum': 'guides/managers',
  sso: 'guides/login',
  gitops: 'guides/git',
  'zero downtime': 'guides/https',
  'basic auth': 'guides/route-options',
  uninstall: 'reference/installation',
  failover: 'guides/high-availability',
  'private registy': 'guides/remote',
};

let browser: Browser | undefined;
let page: Page;
const errors: string[] = [];

function filesBelow(folder: string, suffix: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith(suffix));
}

function fileOf({ pathname }: URL): string {
  return join(site, pathname.replace(/\/$/, '/index.html').slice(base.pathname.length));
}

async function open(name: string, width = 1_400): Promise<void> {
  await page.setViewportSize({ width, height: 800 });
  await page.goto(`${base}${name}.html`);
  await page.waitForFunction('document.querySelector("#app").__vue_app__ !== undefined');
}

function linksOf(selector: string): Promise<string[]> {
  return page.evaluate(`[...document.querySelectorAll('${selector}')].map(({ href }) => href)`);
}

before(async () => {
  const options = { env: { ...process.env, SITE_BASE: base.pathname }, timeoutMs: buildMs };
  await mustRun('npm', ['--prefix', root, 'run', 'docs:site'], options);
  browser = await launchBrowser();
  page = await browser.newPage();
  page.setDefaultTimeout(pageMs);
  page.on('pageerror', ({ message }) => errors.push(message));
  await page.route('**', (route) => {
    const url = new URL(route.request().url());
    if (url.href.startsWith(base.href)) return route.fulfill({ path: fileOf(url) });
    errors.push(`the site has requested ${url}`);
    return route.abort();
  });
});

after(() => browser?.close());

test('site: each link → a page, and a heading on it', () => {
  const links = filesBelow(site, '.html').flatMap((name) => {
    const targets = readFileSync(join(site, name), 'utf8').match(/(?<=href=")[^"]+/g) ?? [];
    return targets.map((target) => new URL(target, base + name).href);
  });
  const urls = [...new Set(links)].map((link) => new URL(link));
  const exists = (url: URL): boolean =>
    existsSync(fileOf(url)) &&
    (url.hash === '' || readFileSync(fileOf(url), 'utf8').includes(`id="${url.hash.slice(1)}"`));
  assert.ok(links.includes(`${base}guides/backups.html#1-create-a-target`));
  assert.deepEqual(urls.filter((url) => url.host === base.host && !exists(url)).map(String), []);
});

test('site: the navigation → has each page of the manual', async () => {
  await open('index');
  const links = await linksOf('.VPSidebar a');
  const isListed = (name: string): boolean => links.includes(base + name.replace(/md$/, 'html'));
  const others = filesBelow(join(root, 'docs'), '.md').filter((name) => !isListed(name));
  assert.deepEqual(others, ['README.md']);
});

test('site: a link to an example → shows the file, with its templates as text', async () => {
  await open('repository/examples/index');
  await page.getByRole('link', { name: 'galera' }).click();
  const file = readFileSync(join(root, 'examples', 'galera', 'compose.yml'), 'utf8');
  assert.match(file, /\{\{/);
  assert.equal(await page.locator('main pre').textContent(), file.trimEnd());
});

for (const [words, name] of Object.entries(searches)) {
  test(`site: a search for "${words}" → ${name} is among the first three`, async () => {
    await page.evaluate('sessionStorage.clear()');
    await open('index');
    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('searchbox').fill(words);
    await page.locator('a.result').first().waitFor();
    const first = (await linksOf('a.result')).slice(0, 3).join(' ');
    assert.ok(first.includes(`${base}${name}.html`), first);
  });
}

test('site: wide tables and code on a phone → the page itself does not scroll sideways', async () => {
  for (const name of ['index', 'guides/from-compose', 'reference/labels', 'comparison']) {
    await open(name, 360);
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 360, name);
  }
});

test('site: all of the above → no error, and no request to another site', () => {
  assert.deepEqual(errors, []);
});
