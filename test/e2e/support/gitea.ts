/** Gitea on the lab's switch: a Git server with HTTPS and ssh, and an issuer of OpenID Connect. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gitToolsPath } from '../../support/git-tools.ts';
import { mustRun } from './command.ts';
import type { Lab } from './lab.ts';
import { waitFor } from './wait.ts';

const address = '10.77.0.254';

export class Gitea {
  readonly url = `https://${address}:3443`;
  readonly sshUrl = `ssh://git@${address}:3022`;
  /** An admin. */
  readonly user = 'ada';
  readonly password = 'open-sesame';
  readonly directory: string;
  /** The server's certificate, which it has signed itself. */
  readonly caFile: string;
  readonly #lab: Lab;

  constructor(lab: Lab) {
    this.#lab = lab;
    this.directory = join(lab.directory, 'gitea');
    this.caFile = join(this.directory, 'cert.pem');
  }

  /** Returns the server's pid on the switch. It ends with the lab. */
  async start(): Promise<string> {
    const { directory, user, password } = this;
    mkdirSync(directory);
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=gitea';
    const files = `-keyout ${directory}/key.pem -out ${this.caFile}`;
    await mustRun('openssl', `${request} -addext subjectAltName=IP:${address} ${files}`.split(' '));
    await mustRun('ssh-keygen', [
      '-q',
      '-t',
      'ed25519',
      '-N',
      '',
      '-f',
      join(directory, 'host-key'),
    ]);
    writeFileSync(join(directory, 'app.ini'), this.#settings());
    const gitea = [
      join(gitToolsPath, 'gitea'),
      '--work-path',
      directory,
      '--config',
      join(directory, 'app.ini'),
    ];
    const account = `--admin --username ${user} --password ${password} --email ${user}@example.com`;
    for (const line of ['migrate', `admin user create ${account}`]) {
      await this.#lab.mustExec('switch', ...gitea, ...line.split(' '));
    }
    const pid = await this.#lab.spawn('switch', 'gitea', ...gitea, 'web');
    await waitFor('Gitea answers', 120_000, () => this.api('GET', '/version'));
    return pid;
  }

  /** Calls a route below /api/v1 as the admin. */
  async api<T>(method: string, path: string, body?: object): Promise<T> {
    const curl = `curl -sS --fail-with-body --cacert ${this.caFile} -u ${this.user}:${this.password} -X ${method}`;
    const data = body ? ['--json', JSON.stringify(body)] : [];
    const text = await this.#lab.mustExec(
      'switch',
      ...curl.split(' '),
      ...data,
      `${this.url}/api/v1${path}`,
    );
    return JSON.parse(text || 'null');
  }

  /** Every process of the lab runs as root. */
  #settings(): string {
    return `RUN_USER = root
I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
[server]
PROTOCOL = https
HTTP_ADDR = ${address}
HTTP_PORT = ${new URL(this.url).port}
ROOT_URL = ${this.url}/
CERT_FILE = ${this.caFile}
KEY_FILE = ${this.directory}/key.pem
START_SSH_SERVER = true
BUILTIN_SSH_SERVER_USER = git
SSH_PORT = ${new URL(this.sshUrl).port}
SSH_ROOT_PATH = ${this.directory}/ssh
SSH_SERVER_HOST_KEYS = ${this.directory}/host-key
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
`;
  }
}
