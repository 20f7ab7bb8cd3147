/** Keeps a condition while a certificate from the daemon's flags is near its end, or past it. */
import type { Clock } from '#lib/clock';
import { unlessInvalid } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { certificateInfo, type Validity } from '#lib/tls/certificate';
import { dersOf, pemOf } from '#lib/tls/pem';
import { nodeCondition } from '#model/node/conditions';
import type { NodeCondition } from '#proto/gen/swarm';
import type { Backend } from '../../backend.ts';
import { dayMs, type GivenFiles } from './credentials.ts';

/** Tools such as certbot renew a file 30 days before its end, so the new one is there by then. */
const noticeMs = 28 * dayMs;
/** The clock may be set, so no timer waits for the date itself. */
const periodMs = 600_000;

export interface ExpiryWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly backend: Pick<Backend, 'conditions'>;
}

function conditionOf(flag: string, validity: Validity, nowMs: number): NodeCondition | undefined {
  const { notBeforeMs, notAfterMs } = validity;
  if (notAfterMs - nowMs > Math.min(noticeMs, (notAfterMs - notBeforeMs) / 3)) return undefined;
  const verb = nowMs > notAfterMs ? 'expired' : 'expires';
  const date = new Date(notAfterMs).toISOString();
  return nodeCondition({
    type: 'api-certificate',
    summary: `API certificate ${verb}`,
    message: `The certificate of --${flag} ${verb} at ${date}: renew the file, and restart shoald`,
  });
}

/** The file may keep a former authority beside its successor, so the one that ends last counts. */
function lastAuthorityOf(caPem: string): Validity | undefined {
  return dersOf('CERTIFICATE', caPem)
    .flatMap((der) => unlessInvalid(() => certificateInfo(pemOf('CERTIFICATE', der))) ?? [])
    .sort((a, b) => a.notAfterMs - b.notAfterMs)
    .at(-1);
}

export function expiryWatch({ caPem, pair }: GivenFiles, deps: ExpiryWatchDeps): ReconcileLoop {
  const { clock, log, backend } = deps;
  const byFlag = {
    tlscert: pair && certificateInfo(pair.certPem),
    tlscacert: lastAuthorityOf(caPem),
  };
  const round = async (): Promise<number> => {
    for (const [flag, validity] of Object.entries(byFlag)) {
      backend.conditions?.set(flag, validity && conditionOf(flag, validity, clock.now()));
    }
    return clock.now() + periodMs;
  };
  return new ReconcileLoop({ clock, log, timing: 'rough', round });
}
