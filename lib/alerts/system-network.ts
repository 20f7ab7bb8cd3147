/** The real network for alerts. It loads its libraries on first use and keeps no connection. */

import { once } from 'node:events';
import { connect } from 'node:net';
import type { NodemailerError } from 'nodemailer/lib/errors';
import { messageOf } from '#lib/errors';
import { HttpClient } from '#lib/http/client';
import { SystemWeb, type SystemWebOptions } from '#lib/http/system-web';
import { unavailable } from '#lib/http/web';
import { abortable } from '#lib/signal';
import { metPlainText } from '#lib/tls/plain-text';
import type { AlertNetwork, HookAnswer, HookRequest, Mail, Mailbox } from './network.ts';

/** Tried on the code and the message of an error. Neither is quoted: they may name the host. */
const reasons: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'the connection is refused'],
  [/ENOTFOUND|ENODATA/, 'its host name does not exist'],
  [/EAI_AGAIN/, 'its host name cannot be looked up'],
  [/EHOSTUNREACH|ENETUNREACH/, 'there is no route to its host'],
  [/ETIMEDOUT|CONNECT_TIMEOUT/, 'the connection times out'],
  [
    /self.signed|unable.to.(get.+issuer|verify)/i,
    'the managers do not trust the authority of its certificate',
  ],
  [/altname/i, 'its certificate is for another name'],
  [/cert\w*.(has.expired|(is )?not.yet.valid)/i, 'its certificate is not valid at this time'],
  [/^EAUTH/, 'the mail server refuses the login'],
  [/^ETLS.*STARTTLS/, 'the mail server offers no STARTTLS, and a login needs TLS'],
  [/^EENVELOPE/, 'the mail server refuses the sender or all recipients'],
  [/^EMESSAGE/, 'the mail server refuses the message'],
  [/ECONNRESET|EPIPE|UND_ERR_SOCKET|^ECONNECTION/, 'it closes the connection'],
];

function failureOf(error: unknown, signal: AbortSignal): unknown {
  if (signal.aborted) return signal.reason;
  const inner: unknown = error instanceof AggregateError ? error.errors[0] : error;
  const { code = '', responseCode, command = '' } = (inner ?? {}) as NodemailerError;
  const text = `${code} ${messageOf(inner)}`;
  if (metPlainText(text)) return unavailable('it does not speak TLS on that port');
  const [, reason = `the connection fails${code && ` with ${code}`}`] =
    reasons.find(([pattern]) => pattern.test(text)) ?? [];
  // Only the verb, so that no address or login is quoted.
  const verb = /^(EHLO|HELO|STARTTLS|AUTH|MAIL FROM|RCPT TO|DATA)\b/.exec(command)?.[0];
  const step = verb === undefined ? '' : ` to ${verb}`;
  return unavailable(responseCode ? `${reason} (reply ${responseCode}${step})` : reason);
}

function domainOf(address: string): string {
  return address.slice(address.lastIndexOf('@') + 1);
}

async function compose({ from, to }: Mailbox, mail: Mail): Promise<Buffer> {
  const { default: MimeNode } = await import('nodemailer/lib/mime-node');
  return new MimeNode('text/plain; charset=utf-8')
    .setHeader({
      From: from,
      To: to.join(', '),
      Subject: mail.subject,
      Date: new Date(mail.dateMs),
      'Message-ID': `<${mail.id}@${domainOf(from)}>`,
      'Auto-Submitted': 'auto-generated',
    })
    .setContent(mail.text)
    .build();
}

export class SystemAlertNetwork implements AlertNetwork {
  readonly #options: SystemWebOptions;
  readonly #web: SystemWeb;

  constructor(options: SystemWebOptions) {
    this.#options = options;
    this.#web = new SystemWeb(options);
  }

  /** Reads no body: it may never end, or repeat the URL. */
  async call(request: HookRequest, signal: AbortSignal): Promise<HookAnswer> {
    const url = new URL(request.url);
    try {
      const { status, headers } = await HttpClient.once(
        await this.#web.connectionTo(url, ''),
        (client) => client.send(url, request, signal),
      );
      return { status, retryAfter: headers['retry-after'] };
    } catch (error) {
      throw failureOf(error, signal);
    }
  }

  mail(mailbox: Mailbox, mail: Mail, signal: AbortSignal): Promise<void> {
    return this.#mail(mailbox, mail, signal).catch((error: unknown) => {
      throw failureOf(error, signal);
    });
  }

  async #mail(mailbox: Mailbox, mail: Mail, signal: AbortSignal): Promise<void> {
    const { host, port, tls, login, from, to } = mailbox;
    const { default: SmtpConnection } = await import('nodemailer/lib/smtp-connection');
    const [message, secureContext] = [await compose(mailbox, mail), await this.#web.trust('')];
    const connection = connect({ host, port, lookup: this.#options.lookup });
    const smtp = new SmtpConnection({
      ...{ connection, host, port, secure: tls === 'implicit', requireTLS: tls === 'required' },
      // The default on a host without a domain is `[127.0.0.1]`, which some relays refuse.
      name: domainOf(from),
      // Where plain text would do, so does any certificate. Mail servers treat one another alike.
      tls: { secureContext, rejectUnauthorized: tls !== 'optional' },
    });
    const talk = (resolve: () => void, reject: (error: unknown) => void): void => {
      const then =
        (next: () => void) =>
        (error?: Error | null): void =>
          error ? reject(error) : next();
      const send = (): void => smtp.send({ from, to: [...to] }, message, then(resolve));
      smtp.on('error', reject);
      smtp.connect(then(() => (login ? smtp.login({ ...login }, then(send)) : send())));
    };
    try {
      await once(connection, 'connect', { signal });
      await abortable(new Promise<void>(talk), signal);
      smtp.quit();
    } finally {
      smtp.close();
      connection.on('error', () => undefined).destroy();
    }
  }
}
