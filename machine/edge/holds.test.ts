import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { holdSource } from './holds.ts';
import { programPaths } from './program.ts';

const haproxy = programPaths().find((path) => existsSync(path)) ?? 'haproxy';
const hasLua = spawnSync(haproxy, ['-vv'], { encoding: 'utf8' }).stdout?.includes('+LUA');

/** Runs `wait` in HAProxy's own interpreter, for a hold that ends at the first look after a sleep. */
const trial = `
local function outcomeWith(stopping)
  local looks = 0
  entries = { lookup = function(_, key)
    if key:find("^web:t:") then return nil end
    looks = looks + 1
    return looks == 1
  end }
  local function giving(value) return function() return value end end
  local f = { date = giving(0), sc2_conn_cur = giving(1), stopping = giving(stopping),
    fc_pp_unique_id = giving(""), req_body_len = giving(0) }
  return wait({ f = f, get_var = giving("1000:1000:web:t") })
end
core.msleep = function() end
print(outcomeWith(1), outcomeWith(true), outcomeWith(0), outcomeWith(false))
`;

test('holds: HAProxy reports its stop as a number or a boolean → the request ends at once', {
  skip: !hasLua && 'HAProxy with Lua is not installed',
}, (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'shoal-holds-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'node.map'), '');
  writeFileSync(join(cwd, 'hold.lua'), holdSource + trial);
  writeFileSync(join(cwd, 'config'), 'global\n  lua-load hold.lua\n');
  const options = { cwd, encoding: 'utf8' } as const;
  const { stdout, stderr } = spawnSync(haproxy, ['-c', '-f', 'config'], options);
  assert.match(stdout, /^refused\trefused\treleased\treleased$/m, stderr);
});
