/**
 * What alerts need of the network. A receiver's URL is a password, so each method rejects with
 * `unavailable` and a reason that has no part of it, or with the reason of its signal.
 */

export interface HookRequest {
  /** Without a login. */
  readonly url: string;
  readonly method: 'GET' | 'POST';
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
}

export interface HookAnswer {
  readonly status: number;
  /** The header `Retry-After`. */
  readonly retryAfter?: string | undefined;
}

export interface Mailbox {
  readonly host: string;
  readonly port: number;
  /** TLS from the first byte; STARTTLS or no delivery; STARTTLS if the server offers it. */
  readonly tls: 'implicit' | 'required' | 'optional';
  readonly login: { readonly user: string; readonly pass: string } | undefined;
  readonly from: string;
  readonly to: readonly string[];
}

export interface Mail {
  readonly id: string;
  readonly dateMs: number;
  readonly subject: string;
  readonly text: string;
}

export interface AlertNetwork {
  /** Uses the daemon's proxies, and follows no redirect. */
  call(request: HookRequest, signal: AbortSignal): Promise<HookAnswer>;
  /** Resolves when the server has accepted the mail for at least one recipient. */
  mail(mailbox: Mailbox, mail: Mail, signal: AbortSignal): Promise<void>;
}
