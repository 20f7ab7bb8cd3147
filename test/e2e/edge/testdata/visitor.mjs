// Opens a new HTTPS connection every 50 ms. For each status 200, prints when it began and ended.
// Arguments: ADDRESS HOST ROOT_CERTIFICATE
import { get } from 'node:https';
import { createSecureContext } from 'node:tls';

const [host, servername, ca] = process.argv.slice(2);
const options = { host, servername, headers: { host: servername }, agent: false, timeout: 5_000 };
const secureContext = createSecureContext({ ca });

setInterval(() => {
  const beganMs = Date.now();
  const request = get({ ...options, secureContext }, (response) => {
    if (response.resume().statusCode === 200) process.stdout.write(`${beganMs} ${Date.now()}\n`);
  });
  request.on('timeout', () => request.destroy()).on('error', () => undefined);
}, 50);
