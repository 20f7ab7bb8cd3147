/** WordPress with PHP-FPM behind nginx, from `../blog`, loses no request to planned work. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { Checkout } from '../checkout.ts';
import { Author } from '../clients/author.ts';
import { Census } from '../clients/census.ts';
import { startVisitors, type Visitors } from '../clients/curl.ts';
import { assertEachOnce } from '../clients/writers.ts';
import { AppsLab, deadlineMs, password } from '../lab.ts';

const lab = new AppsLab(2);
const author = new Author(lab);
let blog: Checkout;
let visitors: Visitors;
let census: Census;

async function losesNothing(work: () => Promise<unknown>): Promise<void> {
  assert.deepEqual(await visitors.failuresIn(work), []);
  // The visitors go on posting, so the query must come after this list.
  const acknowledged = visitors.acknowledged();
  const found = await lab.cli(
    `service exec blog_db mariadb -u wordpress -p${password} -Ne`,
    'select comment_content from wordpress.wp_comments',
  );
  assertEachOnce(acknowledged, found.match(/post-\d+/g) ?? []);
  assert.deepEqual(census.most, { blog_db: 1, blog_wordpress: 1 });
}

describe('WordPress with PHP-FPM behind nginx, without settings', () => {
  before(async () => {
    await lab.startWith('nginx', 'wordpress-fpm', 'mariadb');
    await lab.createPassword('blog_password');
    blog = new Checkout(lab, { project: 'blog', stack: 'blog', flags: '-c compose.yml' });
    await blog.deploy();
    await lab.trustRoutes();
    await waitFor('the installer', deadlineMs, () => author.browse('/wp-admin/install.php'));
    await author.install();
    census = new Census(lab, ['blog_db', 'blog_wordpress']);
    visitors = await startVisitors(lab, author.commentForm(), '/?rest_route=/wp/v2/types');
  });
  after(async () => {
    visitors?.stop();
    await census?.stop();
    await lab.down();
  });

  test('ten deployments of PHP-FPM', async () => {
    for (let round = 1; round <= 10; round++) {
      blog.edit('compose.yml', `ROUND: "${round - 1}"`, `ROUND: "${round}"`);
      await losesNothing(() => blog.deploy());
    }
  });

  test('new images of all three services at once, and their rollback', async () => {
    for (const image of ['nginx', 'wordpress:7-fpm', 'mariadb:11.4']) await lab.changeImage(image);
    await losesNothing(() => lab.planned(() => blog.deploy()));
    await losesNothing(() => lab.planned(() => lab.cli('stack rollback blog')));
  });

  test('each worker is drained in turn', async () => {
    for (const host of ['w1', 'w2']) {
      await losesNothing(() => lab.cli(`node drain --yes ${host}`));
      await lab.cli(`node update --availability active ${host}`);
    }
  });
});
