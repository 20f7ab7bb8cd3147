#!/usr/bin/env node
// The command line as npm installs it, which needs only Node.js. The Debian package and
// infra/install.sh use the script `shoal` instead, because they choose which Node.js runs.
const program = new URL('../../dist/services/cli/main.js', import.meta.url);

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

if (Number.parseInt(process.versions.node, 10) < 26) {
  fail(`shoal needs Node.js 26 or newer, but ${process.execPath} is ${process.version}.`);
}
if (!process.getBuiltinModule('node:fs').existsSync(program)) {
  fail(
    `${program.pathname} is missing. In a checkout, run 'npm run build'. ` +
      'An installation from git must run scripts: install again without --ignore-scripts.',
  );
}
await import(program);
