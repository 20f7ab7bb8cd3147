/**
 * Makes the request or the mail for a message. Pure. Causes quote the output of programs, so nothing
 * in them may mention a person, become a link with another text, or add a header.
 */
import type { HookRequest, Mail } from '#lib/alerts/network';
import { msOfTimestamp, rfc3339 } from '#model/base/time';
import { problemFields } from '#model/problems/open';
import type { AlertMessage } from '#proto/gen/swarm';
import type { Hook, HookFormat } from './address.ts';
import { fitted, type Sender, type Wording, wordingOf } from './text.ts';

/** Slack's limit for a section and Discord's for a message, which count characters. */
const slackBytesMax = 3_000;
const discordBytesMax = 2_000;
/** ntfy turns a body of 4,096 bytes into an attachment. */
const ntfyBytesMax = 4_000;
const textBytesMax = 64 * 1024;
const discordSuppressEmbeds = 4;
/** Discord may block clients that do not name themselves and a version in this form. */
const discordAgent = { 'user-agent': 'DiscordBot (shoal, 1)' };

type Content = Pick<HookRequest, 'headers'> & { readonly body: string };
type Format = (wording: Wording, message: AlertMessage, sender: Sender) => Content;

function json(value: object): Content {
  return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(value) };
}

function forSlack(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

function forDiscord(text: string): string {
  return text.replace(/[\\*_~`|<>[\]#@]|:(?=\S)/g, '\\$&');
}

/** Encodes by RFC 2047 unless the text is ASCII and cannot be taken for such an encoding. */
function forHeader(text: string): string {
  if (/^[ -~]*$/.test(text) && !text.includes('=?')) return text;
  // A word may have 75 characters, which hold 11 code points of four bytes.
  const words = text.match(/.{1,11}/gsu) ?? [];
  return words.map((word) => `=?UTF-8?B?${Buffer.from(word).toString('base64')}?=`).join(' ');
}

const formats: Readonly<Record<HookFormat, Format>> = {
  json: (wording, message, { swarmId, manager }) =>
    json({
      ...{ ID: message.id, Time: rfc3339(message.createdAt), SwarmID: swarmId, Leader: manager },
      ...{ Test: message.isTest, Title: wording.title, Text: fitted(wording, textBytesMax) },
      Begun: message.begun.map(problemFields),
      Ended: message.ended.map(problemFields),
      Lasting: message.lasting.map(problemFields),
      Open: message.open,
    }),
  slack: (wording) => {
    const text = {
      type: 'plain_text',
      text: fitted(wording, slackBytesMax, forSlack),
      emoji: false,
    };
    return json({
      // Notifications show this text in place of the blocks.
      ...{ text: forSlack(wording.title), mrkdwn: false, unfurl_links: false, unfurl_media: false },
      blocks: [{ type: 'section', text }],
    });
  },
  discord: (wording) =>
    json({
      content: fitted(wording, discordBytesMax, forDiscord),
      allowed_mentions: { parse: [] },
      flags: discordSuppressEmbeds,
    }),
  ntfy: (wording) => ({
    headers: {
      'content-type': 'text/plain; charset=utf-8',
      'x-title': forHeader(wording.title),
      'x-priority': wording.isCritical ? 'high' : 'default',
    },
    body: fitted(wording, ntfyBytesMax),
  }),
};

export function requestOf(hook: Hook, message: AlertMessage, sender: Sender): HookRequest {
  const { headers, body } = formats[hook.format](wordingOf(message, sender), message, sender);
  const url = new URL(hook.url);
  // Otherwise Discord answers before it has saved the message.
  if (hook.format === 'discord') url.searchParams.set('wait', 'true');
  // Discord also takes Slack's format.
  const isDiscord = hook.format === 'discord' || /(^|\.)discord(app)?\.com$/.test(url.hostname);
  const agent = isDiscord ? discordAgent : {};
  const all = { ...agent, ...hook.headers, ...headers, 'shoal-alert-id': message.id };
  return { url: url.href, method: 'POST', headers: all, body };
}

export function mailOf(message: AlertMessage, sender: Sender): Mail {
  const wording = wordingOf(message, sender);
  return {
    id: message.id,
    dateMs: msOfTimestamp(message.createdAt),
    subject: forHeader(`[Shoal] ${wording.title}`),
    text: `${fitted(wording, textBytesMax)}\n`,
  };
}
