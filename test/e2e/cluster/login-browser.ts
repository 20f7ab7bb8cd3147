/**
 * A program for the lab's switch, which opens a link in Chromium. With a name and a password it logs
 * in at Gitea. Without them, it prints the dashboard's list of stacks.
 */
import { launchBrowser } from '#test/support/browser';

const [link = '', name, password = ''] = process.argv.slice(2);
const browser = await launchBrowser(undefined, '10.77.0.254');
try {
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  page.setDefaultTimeout(120_000);
  await page.goto(link);
  if (name === undefined) {
    await page.locator('aside').getByText('Stacks').click();
    await page.locator('h1').getByText('Stacks').waitFor();
    await page.locator('main').getByText('shop').first().waitFor();
    process.stdout.write((await page.locator('main').textContent()) ?? '');
  } else {
    await page.locator('#user_name').fill(name);
    await page.locator('#password').fill(password);
    await page.keyboard.press('Enter');
    await page.locator('#authorize-app').click();
    await page.getByText('You can close this page').waitFor();
  }
} finally {
  await browser.close();
}
