/** The Prometheus server that answers the queries of autoscaled services. */
import { firstLabel, invalidLabel, type Labels, prometheusLabels } from './labels.ts';

export interface PrometheusSettings {
  /** Without a slash at the end. */
  readonly url: string;
  /** The name of the secret with the credentials; empty if the server needs none. */
  readonly secret: string;
}

/** Reads the labels of the cluster. Throws `invalid_argument` with the label. */
export function parsePrometheus(labels: Labels = {}): PrometheusSettings | undefined {
  firstLabel(labels, 'shoal.prometheus', prometheusLabels);
  const text = labels[prometheusLabels.url] ?? '';
  if (text === '') return undefined;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (
    url === undefined ||
    !/^https?:$/.test(url.protocol) ||
    url.port === '0' ||
    /[?#]/.test(text)
  ) {
    throw invalidLabel(
      prometheusLabels.url,
      'write http://HOST:PORT or https://HOST[:PORT][/PATH]',
    );
  }
  if (url.username !== '' || url.password !== '') {
    const reason =
      'every user can read the URL: put credentials into a secret (--prometheus-secret)';
    throw invalidLabel(prometheusLabels.url, reason);
  }
  return { url: url.href.replace(/\/$/, ''), secret: labels[prometheusLabels.secret] ?? '' };
}
