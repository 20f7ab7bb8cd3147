/**
 * A filter that answers 502 where HAProxy would end a request without an answer. HAProxy closes the
 * client's connection or resets the stream with REFUSED_STREAM if a task drops a request. Both tell
 * clients to send the request again, although it may have run. No option turns that off.
 */
import { unshareSource } from './sharing.ts';

export const filterFile = 'answer.lua';

/** `text` is the body of the answer. */
export function filterSource(text: string): string {
  return String.raw`local Answer = { id = "answer", flags = filter.FLT_CFG_FL_HTX }
Answer.__index = Answer

function Answer:new()
  return setmetatable({}, Answer)
end

${unshareSource}

function Answer:end_analyze(txn, channel)
  local status = txn:get_var("txn.answered")
  if status then
    if status == 502 then unshare(txn) end
    -- HAProxy builds several objects for each call, so this saves the call for the other channel.
    self.end_analyze = false
  elseif channel:is_resp() then
    -- If the task could still answer, it is the client that has left.
    if channel:may_recv() then txn:unset_var("txn.sharer") else unshare(txn) end
    txn:done({
      status = 502,
      headers = { ["content-type"] = { "text/plain" } },
      body = "${text}\n",
    })
  end
end

core.register_filter("answer", Answer, function(class) return class end)
`;
}

/** For a backend. */
export const useFilter = 'filter lua.answer';
/** For a frontend. An interim answer, such as 103, does not count. */
export const noteAnswer = 'http-after-response set-var(txn.answered) status if { status 101 200: }';

export const noFilterWarning =
  'this HAProxy has no Lua filters, so requests fail while an update has stopped the last task of ' +
  'their route, and clients may repeat a request that a task has dropped: ' +
  'install HAProxy 2.6 or newer, built with Lua';
