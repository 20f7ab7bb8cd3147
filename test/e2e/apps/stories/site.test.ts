/** A Compose file of nginx and PostgreSQL with relative paths, deployed as it is from other machines. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Checkout } from '../../support/other-machine.ts';
import { AppsLab } from '../lab.ts';

const lab = new AppsLab(2);
const [laptop, pipeline] = [new Checkout(lab, 'laptop'), new Checkout(lab, 'pipeline')];

const composeFile = `services:
  web:
    image: nginx
    ports: ["8080:80"]
    volumes:
      - ./nginx.conf:/etc/nginx/nginx.conf
      - ./html:/usr/share/nginx/html
  db:
    image: postgres:19
    environment: {POSTGRES_PASSWORD: open-sesame}
    healthcheck: {test: pg_isready -h localhost, interval: 1s, start_period: 2m}
    volumes:
      - ./data:/var/lib/postgresql
`;

function filesOf(version: number): Record<string, string> {
  const server = `listen 80; root /usr/share/nginx/html; location /v { return 200 ${version}00; }`;
  return {
    'compose.yml': composeFile,
    'nginx.conf': `user nginx; events {} http { server { ${server} } }`,
    'html/index.html': `page ${version}`,
  };
}

const sql = (text: string): Promise<string> =>
  lab.cli('service exec site_db psql -qAt -U postgres -c', text);
let rows = 0;

/** Also adds a row, which the next call must find. */
async function assertServes(version: number): Promise<void> {
  const urls = ['/', '/v'].map((path) => `http://127.0.0.1:8080${path}`);
  const pages = await lab.mustExec('m1', 'curl', '-sS', '--noproxy', '*', ...urls);
  assert.equal(pages, `page ${version}${version}00`);
  assert.equal(await sql('insert into t values (1); select count(*) from t'), `${++rows}\n`);
}

describe('a site with relative paths', () => {
  before(async () => {
    await lab.startWith('nginx', 'postgres');
    laptop.write(filesOf(1));
  });
  after(() => lab.down());

  test('without the switch → the plan names the three paths; with it → the site runs', async (t) => {
    const plan = await laptop.must('stack deploy --dry-run --strict site', 1);
    assert.equal(plan.match(/Add --carry-paths/g)?.length, 3, plan);
    t.diagnostic(await laptop.must('stack deploy --carry-paths --strict site'));
    await sql('create table t (n int)');
    await assertServes(1);
  });

  test('an edit → nginx serves it, and the database is not restarted', async () => {
    const before = await lab.placeOf('site_db');
    laptop.write(filesOf(2));
    await laptop.must('stack deploy --strict site');
    await assertServes(2);
    assert.deepEqual(await lab.placeOf('site_db'), before);
  });

  test('a second checkout → nothing changes, until it has an edit', async () => {
    pipeline.write({ ...filesOf(2), 'data/.gitkeep': '' });
    assert.doesNotMatch(await pipeline.must('stack deploy --strict site'), /Updating/);
    pipeline.write(filesOf(3));
    await pipeline.must('stack deploy --strict site');
    await assertServes(3);
  });

  test('each worker is drained → the rows and the pages move', async () => {
    for (const host of ['w1', 'w2']) {
      await lab.cli(`node drain ${host}`);
      assert.notEqual((await lab.placeOf('site_db')).host, host);
      await assertServes(3);
      await lab.cli(`node update --availability active ${host}`);
    }
  });

  test('a rollback → the earlier files, with all rows', async () => {
    assert.doesNotMatch(await laptop.must('stack rollback --strict site'), /warning/);
    await assertServes(2);
  });

  test('a backup, a mistake and a restore → the rows of the backup', async () => {
    await lab.createBackupTarget();
    await lab.cli('backup run site_path.data');
    await sql('delete from t');
    await lab.cli('backup restore --yes site_path.data');
    await assertServes(2);
  });
});
