/** A site with an issuer, and clients that log in there. */
import type { TestContext } from 'node:test';
import { authorizationUrl, codeOf, nonceOfKey } from '#lib/oidc/code-flow';
import { createCsr, publicKeyOfCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { ownLevel } from '#model/levels/table';
import { type IssuerOptions, TestIssuer } from '#test/support/issuer';
import type { Loose } from '../../testing/harness.ts';
import { Site, Visitor } from './site.ts';

const key = generateKey();
const CSR = createCsr(key, { commonName: 'ignored' });

export class LoginSite {
  readonly site: Site;
  readonly issuer: TestIssuer;
  readonly admin: Visitor;
  readonly stranger: Visitor;

  private constructor(site: Site, issuer: TestIssuer, admin: Visitor) {
    this.site = site;
    this.issuer = issuer;
    this.admin = admin;
    this.stranger = new Visitor({ ca: admin.options.ca, port: admin.options.port });
  }

  static async start(t: TestContext, options?: IssuerOptions): Promise<LoginSite> {
    const [site, issuer] = [await Site.start(), await TestIssuer.start(options)];
    t.after(() => Promise.all([site.stop(), issuer.stop()]));
    await site.setLevel(ownLevel);
    return new LoginSite(site, issuer, await site.user('root', 'admin'));
  }

  /** A rule for the group and the stack `shop`, unless the arguments say otherwise. */
  trust(Name: string, trust = {}, provider = {}): Promise<Loose> {
    return this.site.post('/shoal/v1/users/trust', {
      ...{ Name, Role: 'operator', Stacks: ['shop'] },
      Trust: { Issuer: this.issuer.url, ClientID: 'shoal', Claims: ['groups=shop'], ...trust },
      Provider: { CA: this.issuer.caPem, ...provider },
    });
  }

  async update(name: string, fields: object): Promise<void> {
    const path = `/shoal/v1/users/${name}`;
    const { Version, Role, Stacks } = await this.admin.ok(`GET ${path}`);
    await this.site.post(`${path}/update?version=${Version.Index}`, { Role, Stacks, ...fields });
  }

  async finish(fields: object): Promise<Visitor> {
    const body = { CSR, Context: 'prod', ...fields };
    const { Certificate: cert } = await this.stranger.ok('POST /shoal/v1/login', body, {
      connection: 'close',
    });
    return new Visitor({ ...this.stranger.options, cert, key });
  }

  async person(name: string, fields = {}): Promise<Visitor> {
    const [{ ID }] = (await this.stranger.ok('GET /shoal/v1/login')).Providers;
    const page = await this.stranger.ok(`GET /shoal/v1/login/${ID}`);
    const [redirectUri, verifier] = ['http://127.0.0.1/callback', 'v'.repeat(43)];
    const nonce = nonceOfKey(publicKeyOfCsr(CSR));
    const link = authorizationUrl(page.URL, { redirectUri, verifier, nonce, state: 's' });
    const Code = codeOf(
      new URL(await this.issuer.signIn(link, name)).searchParams,
      this.issuer.url,
    );
    return this.finish({
      Provider: ID,
      Code,
      Verifier: verifier,
      RedirectURI: redirectUri,
      ...fields,
    });
  }

  async pipeline(claims = {}, issuer = this.issuer): Promise<Visitor> {
    const Token = await issuer.token({ ref: 'main', ...claims }, this.site.clock.now());
    return this.finish({ Token });
  }
}
