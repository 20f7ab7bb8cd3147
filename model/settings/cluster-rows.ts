/** The rows of the table of settings for the swarm itself. */

import { permissions, rowsOf } from './row.ts';
import { acmeDirectory, acmeDns, acmeEmail, acmeProfile } from './types/acme.ts';
import { dashboardAddress, defaultDashboardPort } from './types/dashboard-address.ts';
import { addressBlock, edgeConstraint, floatingAddresses, routerIdMax } from './types/edge.ts';
import { logRetention } from './types/log-retention.ts';
import { signatureRules } from './types/signatures.ts';
import * as values from './values.ts';

const policy = rowsOf('policy', 'admin', 'cluster');
const usernsPolicy = rowsOf('user namespace', 'admin', 'cluster');
const encryption = rowsOf('encryption', 'admin', 'cluster');
const logs = rowsOf('logs', 'admin', 'cluster');
const signatures = rowsOf('signatures', 'admin', 'cluster');
const prometheus = rowsOf('prometheus', 'admin', 'cluster');
const edge = rowsOf('edge', 'admin', 'cluster');
const acme = rowsOf('acme', 'admin', 'cluster');
const dashboard = rowsOf('dashboard', 'admin', 'cluster');
const alerts = rowsOf('alerts', 'admin', 'cluster');

const { count, list, secretName, text, word } = values;
const alertFormat = values.orEmpty(word('json', 'slack', 'discord', 'ntfy'));

export const clusterSettings = {
  allow: policy('shoal.allow', list(word(...permissions)), {
    initial: '',
    flag: '--allow <list>',
    help: `Complete list of the host access that services may have: ${permissions.join(', ')}, or none`,
  }),
  defaultUserns: usernsPolicy('shoal.default-userns', word('host', 'private'), {
    initial: 'host',
    flag: '--default-userns <string>',
    help: 'User namespace of new containers: host (default), or private, in which root is not root of the node',
  }),
  publicTraffic: encryption('shoal.public-traffic', word('encrypted', 'clear'), {
    flag: '--public-traffic <string>',
    help: 'How the traffic of containers crosses public addresses of nodes: encrypted (default) or clear',
  }),
  logRetention: logs('shoal.log-retention', logRetention, {
    initial: '14d,5%',
    flag: '--log-retention <string>',
    help: 'How long nodes keep the logs of services, and in how much of their disks (default 14d,5%)',
  }),
  requireSignature: signatures('shoal.require-signature', signatureRules, {
    initial: '',
    help: 'Keys that must have signed the images below a prefix; see `--require-signature`',
  }),
  prometheusUrl: prometheus('shoal.prometheus.url', values.serverUrl, {
    initial: '',
    flag: '--prometheus-url <url>',
    help: 'Prometheus server for --scale-query of services',
  }),
  prometheusSecret: prometheus('shoal.prometheus.secret', secretName, {
    initial: '',
    flag: '--prometheus-secret <name>',
    help: 'Secret with USER:PASSWORD or a token for that server',
  }),
  edgeConstraint: edge('shoal.edge.constraint', list(edgeConstraint), {
    initial: '',
    flag: '--edge-constraint <list>',
    help: 'Only nodes that meet these constraints serve routes and hold their keys',
  }),
  trustedProxies: edge('shoal.edge.trusted-proxies', list(addressBlock), {
    initial: '',
    flag: '--edge-trusted-proxies <list>',
    help: 'Load balancers in front of the nodes, whose forwarded headers are trusted',
  }),
  edgeAddress: edge('shoal.edge.address', floatingAddresses, {
    initial: '',
    flag: '--edge-address <list>',
    help: 'Floating addresses, which move to another node when their holder is lost ("" for none)',
  }),
  edgeAddressJob: edge('shoal.edge.address-job', values.orEmpty(values.objectName('service')), {
    initial: '',
    flag: '--edge-address-job <service>',
    help: 'Job that tells a provider or DNS where to send clients, instead of VRRP on a LAN',
  }),
  edgeRouterId: edge('shoal.edge.router-id', values.orEmpty(count(routerIdMax)), {
    initial: '',
    flag: '--edge-router-id <uint>',
    help: "VRRP's router id for the floating addresses (default: derived from the swarm's id)",
  }),
  acmeEmail: acme('shoal.acme.email', acmeEmail, {
    initial: '',
    flag: '--acme-email <address>',
    help: "Order certificates for routes, and accept the authority's terms",
  }),
  acmeDirectory: acme('shoal.acme.directory', acmeDirectory, {
    initial: '',
    flag: '--acme-directory <url>',
    help: "The ACME authority, if not Let's Encrypt",
  }),
  acmeCa: acme('shoal.acme.ca', text('certificates in PEM'), {
    initial: '',
    flag: '--acme-ca <file>',
    help: "Root certificate of the authority's own address",
  }),
  acmeProfile: acme('shoal.acme.profile', acmeProfile, {
    initial: '',
    flag: '--acme-profile <name>',
    help: "The authority's profile for certificates (shortlived)",
  }),
  acmeDns: acme('shoal.acme.dns', acmeDns, {
    initial: '',
    flag: '--acme-dns <provider>',
    help: 'Where to publish DNS challenges, which wildcard routes need: cloudflare, or a URL',
  }),
  acmeDnsSecret: acme('shoal.acme.dns-secret', secretName, {
    initial: '',
    flag: '--acme-dns-secret <name>',
    help: "Secret with Cloudflare's API token, the TSIG key, or the credentials of the hook",
  }),
  dashboardHost: dashboard('shoal.dashboard.host', values.orEmpty(dashboardAddress), {
    initial: '',
    flag: '--dashboard-host <host>',
    help: `Name under which the managers serve the dashboard with "Sign in" (default port: ${defaultDashboardPort})`,
  }),
  dashboardCertificate: dashboard('shoal.dashboard.certificate', secretName, {
    initial: '',
    flag: '--dashboard-certificate <name>',
    help: 'Secret with the certificate and key of the dashboard (default: as for routes)',
  }),
  alertSecret: alerts('shoal.alert.secret', secretName, {
    initial: '',
    flag: '--alert-secret <name>',
    help: 'Secret with the URL of a webhook or mail server that gets alerts ("" for none)',
  }),
  alertFormat: alerts('shoal.alert.format', alertFormat, {
    initial: '',
    flag: '--alert-format <string>',
    help: 'Message format of the alert webhook: json, slack, discord or ntfy (default: by its URL, else json)',
  }),
  alertHeartbeatSecret: alerts('shoal.alert.heartbeat-secret', secretName, {
    initial: '',
    flag: '--alert-heartbeat-secret <name>',
    help: 'Secret with a URL that the leader calls each minute',
  }),
} as const;
