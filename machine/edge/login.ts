/**
 * The action that asks a login service about a request. It runs in the proxy, so it works without
 * `shoald`. The question passes a socket in the jail, where the login's route selects a task.
 */

export const loginFile = 'login.lua';
export const loginSocket = 'login.sock';

/** A login service that takes longer counts as down. */
const waitSeconds = 10;
/** The answer must fit into one buffer. A longer page is left out. */
const answerBytesMax = 64 * 1024;
/** The headers for the task must fit into the room that HAProxy keeps in a request. */
export const passedBytesMax = 14 * 1024;

/** The source contains nothing of any route: `txn.login` has `HOST PATH HEADER,…`. */
export const loginSource: string = String.raw`local function set(names)
  local members = {}
  for name in names:gmatch("[^,]+") do members[name:gsub("%W", "-")] = name end
  return members
end

local framing = set("connection,keep-alive,content-length,transfer-encoding,upgrade,te,expect")
local private = set("host,forwarded,x-real-ip,accept-encoding,shoal-preview")
local credentials = set("authorization,cookie")
local users = set("remote-user,x-auth-request-user,x-authentik-username,x-forwarded-user")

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
    .. "\r\nconnection: close\r\nx-real-ip: " .. client .. "\r\nx-forwarded-for: " .. client
    .. "\r\nx-forwarded-proto: " .. txn.f:req_hdr("x-forwarded-proto")
    .. "\r\nx-forwarded-method: " .. txn.f:method()
    .. "\r\nx-forwarded-host: " .. txn:get_var("txn.host")
    .. "\r\nx-forwarded-uri: " .. address(txn) .. "\r\n" .. headers
end

local function ask(text)
  local socket = core.tcp()
  socket:settimeout(${waitSeconds})
  local answer = socket:connect("unix@/${loginSocket}") and socket:send(text)
    and socket:receive(${answerBytesMax})
  socket:close()
  return answer or ""
end

local function unchunked(body)
  local parts, at = {}, 1
  for _ = 1, #body do
    local size, start = body:match("^(%x+)\r\n()", at)
    if not size then break end
    at = start + tonumber(size, 16) + 2
    parts[#parts + 1] = body:sub(start, at - 3)
  end
  return table.concat(parts)
end

local function admit(txn, head, passed)
  local bytes = 0
  for name, value in head:gmatch("\n([^:]+): ([^\r]*)") do
    if users[name] then txn:set_var("txn.user", value) end
    if passed[name:gsub("%W", "-")] == name then
      bytes = bytes + #name + #value + 8
      if bytes > ${passedBytesMax} then return end
      txn.http:req_add_header(name, value)
    end
  end
  txn:set_var("txn.admitted", true)
end

local function refuse(txn, status, head, body)
  local headers = {}
  for name, value in head:gmatch("\n([^:]+): ([^\r]*)") do
    if name == "transfer-encoding" then body = unchunked(body) end
    if not framing[name] then
      headers[name] = headers[name] or {}
      table.insert(headers[name], value)
    end
  end
  txn:done({ status = status, headers = headers, body = body })
end

core.register_action("login", { "http-req" }, function(txn)
  local host, path, names = txn:get_var("txn.login"):match("^(%S+) (%S+) (%S*)$")
  local passed = set(names)
  local answer = ask(question(txn, host, path, passed))
  local status = tonumber(answer:match("^HTTP/1%.%d ([234]%d%d)"))
  local last = answer:find("\r\n\r\n", 1, true)
  if not status or not last then return end
  local head = answer:sub(1, last)
  if status < 300 then return admit(txn, head, passed) end
  refuse(txn, status, head, #answer < ${answerBytesMax} and answer:sub(last + 4) or "")
end)
`;
