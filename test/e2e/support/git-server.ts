/** A Git repository on a lab's switch, served over HTTPS with a token, and by OpenSSH. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { proxyLogin } from '#test/support/tunnel-proxy';
import { mustRun } from './command.ts';
import type { Lab } from './lab.ts';
import { programLine } from './pipeline.ts';
import { waitFor } from './wait.ts';

export const switchAddress = '10.77.0.254';
export const sshd = '/usr/sbin/sshd';
const program = join(import.meta.dirname, '..', 'cluster', 'testdata', 'git-server.mjs');

export class GitServer {
  readonly token = 'token-3f9c2ab7';
  readonly url = `https://${switchAddress}:8443/shop`;
  readonly proxy = `http://${proxyLogin}@${switchAddress}:3128`;
  readonly #lab: Lab;
  #pid: string | undefined;

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  path(name: string): string {
    return join(this.#lab.directory, 'git', name);
  }

  /** Runs a script in the repository. */
  async shell(script: string): Promise<string> {
    return (await mustRun('sh', ['-ec', `cd "$0"; ${script}`, this.path('shop')])).trim();
  }

  /** Writes the data for `--git-secret` to `path('https')`. */
  async start(): Promise<void> {
    mkdirSync(this.path('shop'), { recursive: true });
    writeFileSync(this.path('token'), this.token);
    await this.shell(`git init -qb main; git config user.name Ann; git config user.email ann@example.com
      cd ..
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=git -days 36500 \
        -addext subjectAltName=IP:${switchAddress},DNS:git.test -keyout tls.key -out tls.pem
      cat tls.pem token >https`);
    await this.resume();
  }

  /** Serves the files that an earlier `start` has made, in place of those that it serves now. */
  async resume(): Promise<void> {
    if (this.#pid !== undefined) {
      const stop = 'kill -KILL $0; while kill -0 $0; do sleep 0.1; done';
      await this.#lab.mustExec('switch', 'sh', '-c', stop, this.#pid);
      rmSync(this.#lab.logOf('git'));
    }
    this.#pid = await this.#serve('git', process.execPath, program, this.path(''), '8443');
  }

  /** Returns a URL whose host only the proxy knows. */
  async startProxy(): Promise<string> {
    await this.#serve('proxy', ...programLine('support/git-proxy.ts').split(' '), '3128', '8443');
    return 'https://git.test/shop';
  }

  /** Returns the URL. Writes `path('ssh')`, and `path('stranger')` with another key of the host. */
  async startSsh(): Promise<string> {
    await this.shell(`cd ..
      for key in host deploy; do ssh-keygen -qt ed25519 -N '' -f $key; done
      (cat deploy; echo "[${switchAddress}]:2222 $(cat host.pub)") >ssh
      (cat deploy; echo "[${switchAddress}]:2222 $(cat deploy.pub)") >stranger`);
    const settings = [
      `ListenAddress=${switchAddress}:2222`,
      `HostKey=${this.path('host')}`,
      `AuthorizedKeysFile=${this.path('deploy.pub')}`,
      ...['StrictModes=no', 'PasswordAuthentication=no', 'PidFile=none'],
    ].flatMap((setting) => ['-o', setting]);
    await this.#lab.mustExec('switch', 'mkdir', '-p', '/run/sshd');
    await this.#serve('sshd', sshd, '-De', '-f', '/dev/null', ...settings);
    return `ssh://root@${switchAddress}:2222${this.path('shop')}`;
  }

  /** Returns the commit. */
  commit(subject: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
    for (const [name, text] of Object.entries(files))
      writeFileSync(this.path(`shop/${name}`), text);
    return this.shell(`git add -A; git commit -qm '${subject}'; git rev-parse HEAD`);
  }

  async #serve(name: string, ...command: readonly string[]): Promise<string> {
    const pid = await this.#lab.spawn('switch', name, ...command);
    await waitFor(name, 60_000, async () =>
      readFileSync(this.#lab.logOf(name), 'utf8').includes('listening'),
    );
    return pid;
  }
}
