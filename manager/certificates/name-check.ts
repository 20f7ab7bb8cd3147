/**
 * Fetches a token by the host's name, as the authority would. Authorities limit failed
 * validations, so a name that leads elsewhere must cause no order.
 */
import { type AcmeNetwork, withDeadline } from '#lib/acme/network';
import type { Clock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { parseSubnet } from '#lib/ip/ip-address';
import type { HttpChallenge } from '#proto/gen/swarm';

const lookupMsMax = 15_000;
const answerMsMax = 5_000;
const addressesMax = 8;
/** Never a node. Clouds serve the credentials of a machine at such addresses. */
const unusable = [
  '0.0.0.0/8',
  '169.254.0.0/16',
  '::',
  'fe80::/10',
  '::ffff:0:0/96',
  'fd00:ec2::/32',
];
const notPublic = [
  ...['10.0.0.0/8', '100.64.0.0/10', '127.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'],
  ...['::1', 'fc00::/7'],
];

export interface NameProblem {
  readonly message: string;
  /**
   * The authority may reach the name all the same: many routers do not forward connections to
   * their public address if these come from inside.
   */
  readonly isInconclusive: boolean;
}

export interface NameCheck {
  readonly host: string;
  readonly challenge: HttpChallenge;
  /** Whether the authority reaches only public addresses. */
  readonly isPublic: boolean;
}

export interface NameCheckDeps {
  readonly network: Pick<AcmeNetwork, 'addressesOf' | 'getFrom'>;
  readonly clock: Clock;
}

interface Outcome {
  readonly address: string;
  readonly kind: 'ours' | 'other' | 'silent';
  readonly detail: string;
}

function isIn(blocks: readonly string[], address: string): boolean {
  return blocks.some((block) => parseSubnet(block)?.contains(address));
}

async function tryAddress(
  address: string,
  { host, challenge }: NameCheck,
  { network, clock }: NameCheckDeps,
  signal: AbortSignal,
): Promise<Outcome> {
  if (isIn(unusable, address)) return { address, kind: 'other', detail: 'which cannot be a node' };
  const target = `${host}/.well-known/acme-challenge/${challenge.token}`;
  try {
    const limit = { clock, limitMs: answerMsMax, peer: address };
    const { status, body } = await withDeadline(limit, signal, async (limited) => {
      const first = await network.getFrom(address, `http://${target}`, limited);
      // A balancer in front of the nodes may redirect everything to HTTPS.
      const isRedirect = first.headers.location?.replace(':443/', '/') === `https://${target}`;
      return isRedirect ? network.getFrom(address, `https://${target}`, limited) : first;
    });
    const isOurs = status === 200 && body.trim() === challenge.answer;
    const detail = `where another server answers (HTTP ${status})`;
    return { address, kind: isOurs ? 'ours' : 'other', detail };
  } catch (error) {
    if (signal.aborted || !isShoalError(error)) throw error;
    return { address, kind: 'silent', detail: error.message };
  }
}

/** Undefined if the name leads to this swarm. An address that is silent may be a node that is down. */
export async function checkName(
  check: NameCheck,
  deps: NameCheckDeps,
  signal: AbortSignal,
): Promise<NameProblem | undefined> {
  const { host } = check;
  const advice = 'point its A and AAAA records to nodes of this swarm';
  const limit = { clock: deps.clock, limitMs: lookupMsMax, peer: "the leader's DNS server" };
  const found = await withDeadline(limit, signal, (limited) =>
    deps.network.addressesOf(host, limited),
  );
  const addresses = [...new Set(found)].sort().slice(0, addressesMax);
  if (addresses.length === 0) {
    return { message: `${host} has no address in DNS: ${advice}`, isInconclusive: false };
  }
  const outcomes = await Promise.all(addresses.map((one) => tryAddress(one, check, deps, signal)));
  const other = outcomes.find(({ kind }) => kind === 'other');
  if (other !== undefined) {
    const message = `${host} points to ${other.address}, ${other.detail}: ${advice}`;
    return { message, isInconclusive: false };
  }
  if (outcomes.some(({ kind }) => kind === 'ours')) return undefined;
  return {
    message:
      `${host} points to ${addresses.join(', ')}, where port 80 does not answer the leader ` +
      `(${outcomes[0]?.detail}): ${advice}, and open the port`,
    isInconclusive: !check.isPublic || addresses.some((one) => !isIn(notPublic, one)),
  };
}
