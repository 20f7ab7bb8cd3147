// Serves the repositories of a directory with `git http-backend`. It never answers for silent.git.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';

const [directory, port] = process.argv.slice(2);
const read = (name) => readFileSync(`${directory}/${name}`, 'utf8');

createServer({ key: read('tls.key'), cert: read('tls.pem') }, async (request, response) => {
  const { url, method, headers } = request;
  const [path, query = ''] = url.split('?');
  if (path.startsWith('/silent.git')) return;
  if (!atob(headers.authorization?.slice(6) ?? '').endsWith(`:${read('token')}`)) {
    response.writeHead(401, { 'www-authenticate': 'Basic realm="git"' }).end();
    return;
  }
  const env = {
    PATH: process.env.PATH,
    GIT_PROJECT_ROOT: directory,
    GIT_HTTP_EXPORT_ALL: '1',
    GIT_PROTOCOL: headers['git-protocol'],
    PATH_INFO: path,
    QUERY_STRING: query,
    REQUEST_METHOD: method,
    CONTENT_TYPE: headers['content-type'],
  };
  const backend = spawn('git', ['http-backend'], { env });
  request.pipe(backend.stdin.on('error', () => {}));
  let answer = Buffer.alloc(0);
  for await (const chunk of backend.stdout.iterator({ destroyOnReturn: false })) {
    answer = Buffer.concat([answer, chunk]);
    if (answer.includes('\r\n\r\n')) break;
  }
  const end = answer.indexOf('\r\n\r\n');
  const lines = answer.subarray(0, end).toString().split('\r\n');
  const { Status = '200', ...others } = Object.fromEntries(lines.map((line) => line.split(': ')));
  response.writeHead(Number.parseInt(Status, 10), others).write(answer.subarray(end + 4));
  backend.stdout.pipe(response).on('close', () => backend.stdout.destroy());
}).listen(Number(port), () => console.log('listening'));
