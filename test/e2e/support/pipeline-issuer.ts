/** A program for the lab's switch: an issuer that writes its root and three tokens into a folder. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestIssuer } from '#test/support/issuer';

const [folder = '', ...redirectUris] = process.argv.slice(2);
const issuer = await TestIssuer.start({ host: '10.77.0.254', redirectUris });
const claims = { ref: 'main', run_id: 7, exp: Math.floor(Date.now() / 1000) + 3_600 };
for (const name of ['first', 'second', 'third']) {
  writeFileSync(join(folder, `${name}.jwt`), await issuer.token(claims));
}
writeFileSync(join(folder, 'issuer.pem'), issuer.caPem);
writeFileSync(join(folder, 'issuer.url'), issuer.url);
