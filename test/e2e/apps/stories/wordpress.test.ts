/** `examples/wordpress` with an author who uploads a file and writes comments. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Author } from '../clients/author.ts';
import { postingWriter, protocols } from '../clients/curl.ts';
import { mariadb, query } from '../clients/session.ts';
import { assertEachOnce, Writers } from '../clients/writers.ts';
import { AppsLab } from '../lab.ts';

const lab = new AppsLab(3);
const comments = new Writers('comment');
const author = new Author(lab);
const upload = { text: [...Array(150_000).keys()].join(' '), path: '' };
let client: string[] = [];
let database: string[] = [];
/** The comments between the last backup and the loss of the database's node. */
let unsaved = new Set<string>();

async function installAndUpload(): Promise<void> {
  await author.install();
  const nonce = await author.browse('/wp-admin/admin-ajax.php?action=rest-nonce');
  const file = join(lab.directory, 'notes.txt');
  writeFileSync(file, upload.text);
  const media = await author.browse(
    `/?rest_route=/wp/v2/media&_wpnonce=${nonce}`,
    '-F',
    `file=@${file}`,
  );
  const url = new URL(JSON.parse(media).source_url);
  assert.equal(url.protocol, 'https:');
  upload.path = url.pathname;
}

/** Does the work. Afterwards the author is still logged in, and has the file and all comments. */
async function survives(work: () => Promise<unknown>): Promise<void> {
  await comments.failuresIn(work);
  const expected = comments.acknowledged().filter((item) => !unsaved.has(item));
  assertEachOnce(expected, await query(database, 'select comment_content from wp_comments'));
  assert.ok((await author.browse(upload.path)) === upload.text, 'the upload has changed');
}

describe('WordPress with MariaDB', () => {
  before(async () => {
    await lab.startWith('mariadb', 'wordpress');
    await lab.createBackupTarget();
    await lab.createPassword('blog_db-password');
    await lab.createPassword('blog_root-password');
    await lab.deploy('wordpress', 'blog');
    await lab.trustRoutes();
    client = await lab.startClient('mariadb:11.4', 'blog_default');
    database = [...client, ...mariadb('db', 'wordpress')];
    await installAndUpload();
    const form = author.commentForm();
    await comments.start(...protocols.map((protocol) => postingWriter(lab, protocol, form, 3)));
  });
  after(() => {
    comments.stop();
    return lab.down();
  });

  test('root → its password is not in the log, and does not work from the network', async () => {
    assert.doesNotMatch(await lab.cli('service logs blog_db'), /ROOT PASSWORD/);
    await assert.rejects(
      query([...client, ...mariadb('db', 'root')], 'do 1'),
      /user 'root'.*password/,
    );
  });

  test('new images → Apache and MariaDB stop cleanly', async () => {
    for (const image of ['wordpress:7-apache', 'mariadb:11.4']) await lab.changeImage(image);
    await survives(() => lab.planned(() => lab.deploy('wordpress', 'blog')));
  });

  test('a short cut of the web server → it stays', async () => {
    const place = await lab.placeOf('blog_wordpress');
    await survives(() => lab.cutShortly(place.host));
    assert.deepEqual(await lab.placeOf('blog_wordpress'), place);
  });

  test('the files move to the node of the database', async () => {
    const { host } = await lab.placeOf('blog_db');
    await survives(() => lab.planned(() => lab.cli(`volume move blog_files --to ${host}`)));
  });

  test('that node is lost → a recovery brings back the site of the backups', async () => {
    const saved = new Set(comments.acknowledged());
    for (const volume of ['blog_db', 'blog_files']) await lab.cli(`backup run ${volume}`);
    await survives(async () => {
      await lab.powerOff((await lab.placeOf('blog_db')).host);
      unsaved = new Set(comments.begun().filter((item) => !saved.has(item)));
      await lab.cli('volume recover --all --yes');
    });
  });
});
