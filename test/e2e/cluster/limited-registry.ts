/**
 * A program: a registry on loopback that limits pulls as Docker Hub does. It has the image of the lab's
 * registry under the tags `free` and `limited`, each with a digest of its own. Without a login, a GET
 * of the second gets status 429, and a line in the output.
 */
import { createServer } from 'node:http';
import { sha256Hex } from '#lib/sha256';

const [port = '', upstream = ''] = process.argv.slice(2);
const accept =
  'application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json';
const original = await fetch(`${upstream}/manifests/1`, { headers: { accept } });
const type = original.headers.get('content-type') ?? '';
const text = await original.text();
const manifests = ['free', 'limited'].map((tag) => {
  const body = JSON.stringify({ ...JSON.parse(text), annotations: { tag } });
  return { tag, body, digest: `sha256:${sha256Hex(body)}` };
});

createServer(async ({ method, url = '', headers: { authorization, host } }, response) => {
  const target = url.split('/').at(-1);
  const manifest = manifests.find(({ tag, digest }) => target === tag || target === digest);
  if (url.startsWith('/token')) {
    response.end(JSON.stringify({ token: authorization === undefined ? 'anonymous' : 'user' }));
  } else if (authorization === undefined) {
    response.writeHead(401, { 'www-authenticate': `Bearer realm="http://${host}/token"` }).end();
  } else if (manifest === undefined) {
    const blob = await fetch(`${upstream}/blobs/${target}`);
    response.writeHead(blob.status).end(Buffer.from(await blob.arrayBuffer()));
  } else if (manifest.tag === 'limited' && method === 'GET' && authorization !== 'Bearer user') {
    process.stdout.write('refused\n');
    response.writeHead(429, { 'retry-after': '21600' }).end('You have reached your limit');
  } else {
    const headers = { 'content-type': type, 'docker-content-digest': manifest.digest };
    response.writeHead(200, headers).end(manifest.body);
  }
}).listen(Number(port), '127.0.0.1', () => process.stdout.write('listening\n'));
