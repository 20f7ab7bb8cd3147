/** Explains why a host's name does not lead to the swarm, also behind Cloudflare's proxy. */
import type { WebResponse } from '#lib/http/web';

export interface NameProblem {
  readonly message: string;
  /**
   * The authority may reach the name all the same: many routers do not forward connections to
   * their public address if these come from inside, and a firewall may refuse only the leader.
   */
  readonly isInconclusive: boolean;
}

export const challengePath = '/.well-known/acme-challenge/';
export const recordsAdvice = 'point its A and AAAA records to nodes of this swarm';
export const exemptAdvice = `exempt ${challengePath} from the redirect, or use --acme-dns`;

const originAdvice = 'check that the records at Cloudflare name nodes of this swarm';

/** The statuses with which Cloudflare reports its own connection to the origin. */
function originProblemOf(status: number, port: string): string | undefined {
  switch (status) {
    case 520:
    case 524:
      return `Cloudflare gets no valid answer from the origin (HTTP ${status}): ${originAdvice}`;
    case 521:
    case 522:
    case 523:
      return `Cloudflare cannot connect to the origin (HTTP ${status}): ${originAdvice}, and open port ${port} to Cloudflare`;
    case 525:
      return `Cloudflare's TLS handshake with the origin fails (HTTP 525): ${originAdvice}, and that port 443 leads to them`;
    case 526:
      return (
        "Cloudflare's strict mode refuses the host's present certificate (HTTP 526): use " +
        `--acme-dns cloudflare, or let ${challengePath} reach the nodes by plain HTTP, without a redirect to HTTPS`
      );
    case 530:
      return 'Cloudflare cannot find the origin (HTTP 530): check the record or the tunnel at Cloudflare';
    default:
      return undefined;
  }
}

/** Explains a wrong answer to the request for `url`. Undefined if it is not from Cloudflare. */
export function cloudflareProblemOf(
  { status, headers }: WebResponse,
  url: URL,
): NameProblem | undefined {
  const ofOrigin = originProblemOf(status, url.port || (url.protocol === 'https:' ? '443' : '80'));
  if (ofOrigin !== undefined) return { message: ofOrigin, isInconclusive: false };
  if (headers['cf-ray'] === undefined && headers.server !== 'cloudflare') return undefined;
  if (headers['cf-mitigated'] !== undefined || status === 403 || status === 429) {
    const advice = `let ${challengePath} skip its security rules, or use --acme-dns cloudflare`;
    const message = `Cloudflare refuses the leader's request (HTTP ${status}): ${advice}`;
    return { message, isInconclusive: true };
  }
  const advice = `${originAdvice}, and that no rule there redirects or answers ${challengePath}`;
  const message = `another server answers through Cloudflare (HTTP ${status}): ${advice}`;
  return { message, isInconclusive: false };
}
