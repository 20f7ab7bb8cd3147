/**
 * The action that asks a login service about a request. It runs in the proxy, so it works without
 * `shoald`. The question passes a socket in the jail, where the login's route selects a task.
 */
import { namesHeader } from './own-requests.ts';

export const loginFile = 'login.lua';
export const loginSocket = 'login.sock';

/** Versions of HAProxy count a socket's timeout differently, so none is used when that is near. */
const reuseSeconds = 30;
/** The answer must fit into one buffer. A longer page is left out. */
const bodyBytesMax = 60 * 1024;
/** The headers for the task must fit into the room that HAProxy keeps in a request. */
export const passedBytesMax = 14 * 1024;
/** A large session is split into several cookies. */
export const cookiesMax = 8;

/** The source contains nothing of any route: `txn.login` has `HOST PATH HEADER,…`. */
export const loginSource: string = String.raw`local function set(names)
  local members = {}
  for name in names:gmatch("[^,]+") do members[name:gsub("%W", "-")] = name end
  return members
end

local framing = set("connection,keep-alive,content-length,transfer-encoding,upgrade,te,expect")
local private = set("host,forwarded,x-real-ip,accept-encoding,shoal-preview")
local credentials = set("authorization,cookie")
local users = { "x-forwarded-user", "x-authentik-username", "x-auth-request-user", "remote-user" }

local function unescaped(hex)
  return string.char(tonumber(hex, 16)):match("[%w._~-]")
end

-- A login service has rules for paths, so it gets them in their plain spelling.
local function address(txn)
  local path, query = txn.f:pathq():match("^([^?]*)(.*)")
  path = path:gsub("%%(%x%x)", unescaped):gsub("/%.%f[/]", "/"):gsub("//+", "/")
  return path .. query
end

-- Also removes the client's versions of the headers that the login service sets.
local function question(txn, host, path, passed)
  local headers = txn.f:req_hdrs():gsub("([^:\r\n]+):[^\n]*\n", function(name)
    local plain = name:gsub("%W", "-")
    if passed[plain] then txn.http:req_del_header(name) end
    if passed[plain] and not credentials[name] then return "" end
    if framing[plain] or private[plain] or plain:find("^x%-forwarded%-") then return "" end
  end)
  local client = txn:get_var("txn.client")
  return "GET " .. path .. " HTTP/1.1\r\nhost: " .. host
    .. "\r\nx-real-ip: " .. client .. "\r\nx-forwarded-for: " .. client
    .. "\r\nx-forwarded-proto: " .. txn.f:req_hdr("x-forwarded-proto")
    .. "\r\n${namesHeader}: " .. (txn:get_var("txn.connection") or "")
    .. "\r\nx-forwarded-method: " .. txn.f:method()
    .. "\r\nx-forwarded-host: " .. txn:get_var("txn.host") .. txn:get_var("txn.port")
    .. "\r\nx-forwarded-uri: " .. address(txn) .. "\r\n" .. headers
end

-- Returns nil if the body is too long or incomplete.
local function readBody(socket, status, fields)
  if not fields["transfer-encoding"] then
    local length = tonumber((fields["content-length"] or {})[1])
    if length == 0 or status == 204 or status == 304 then return "" end
    local body = length and length <= ${bodyBytesMax} and socket:receive(length)
    return body and #body == length and body or nil
  end
  local body = ""
  repeat
    local size = tonumber(socket:receive("*l") or "", 16)
    local chunk = size and #body + size <= ${bodyBytesMax} and socket:receive(size + 2)
    if not chunk or chunk:sub(size + 1) ~= "\r\n" then return nil end
    body = body .. chunk:sub(1, size)
  until size == 0
  return body
end

-- A connection goes back here only after a whole answer, so no answer meets another question.
local idle = {}

local function connection()
  local now = core.now().sec
  while #idle > 0 do
    local kept = table.remove(idle)
    if now - kept.opened < ${reuseSeconds} then return kept end
    kept.socket:close()
  end
  local socket = core.tcp()
  socket:settimeout(${2 * reuseSeconds})
  return socket:connect("unix@/${loginSocket}") and { socket = socket, opened = now }
end

local function ask(text)
  local used = connection()
  if not used then return end
  local socket = used.socket
  local line = socket:send(text) and socket:receive("*l") or ""
  local status, fields = tonumber(line:match("^HTTP/1%.1 ([2-5]%d%d)")), {}
  while status do
    line = socket:receive("*l")
    local name, value = (line or ""):match("^([^:]+): ?(.*)")
    if not name then break end
    fields[name] = fields[name] or {}
    table.insert(fields[name], value)
  end
  local isWhole = status and line == ""
  local body = isWhole and readBody(socket, status, fields)
  if body and not fields.connection then idle[#idle + 1] = used else socket:close() end
  if isWhole then return status, fields, body or "" end
end

-- Passes all cookies or none, because a part of a session is invalid.
local function renew(txn, cookies)
  local bytes = #table.concat(cookies) + #(txn:get_var("txn.headers") or "")
  if #cookies > ${cookiesMax} or bytes > ${passedBytesMax} then return end
  for at, cookie in ipairs(cookies) do txn:set_var("txn.cookie" .. at, cookie) end
end

local function admit(txn, fields, passed)
  local bytes = 0
  for _, name in pairs(passed) do
    for _, value in ipairs(fields[name] or {}) do
      bytes = bytes + #name + #value + 8
      if bytes > ${passedBytesMax} then return end
      txn.http:req_add_header(name, value)
    end
  end
  for _, name in ipairs(users) do
    if fields[name] then txn:set_var("txn.user", fields[name][1]) end
  end
  if fields["set-cookie"] then renew(txn, fields["set-cookie"]) end
  txn:set_var("txn.admitted", true)
end

core.register_action("login", { "http-req" }, function(txn)
  local host, path, names = txn:get_var("txn.login"):match("^(%S+) (%S+) (%S*)$")
  local passed = set(names)
  local status, fields, body = ask(question(txn, host, path, passed))
  if not status or status >= 500 then return end
  if status < 300 then return admit(txn, fields, passed) end
  for name in pairs(framing) do fields[name] = nil end
  txn:done({ status = status, headers = fields, body = body })
end)
`;
