/** Events, history, metrics, scaling, access and the dashboard, in one lab. */

import { after, before, describe } from 'node:test';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { accessFlags, accessTests } from './access.ts';
import { alertTests } from './alerts.ts';
import { autoscaleTests } from './autoscale.ts';
import { bugReportTests } from './bug-report.ts';
import { dashboardTests } from './dashboard.ts';
import { eventTests } from './events.ts';
import { historyTests } from './history.ts';
import { logTests } from './logs.ts';
import { metricsFlags, metricsTests } from './metrics.ts';
import { natsFlags, natsTests, startNats } from './nats.ts';

describe('one manager and one worker', () => {
  before(async () => {
    lab.environment.SHOALD_ARGS = [accessFlags, metricsFlags, natsFlags].join(' ');
    lab.environment.NODE_OPTIONS = '--max-old-space-size=256';
    await lab.up('--managers', '1', '--workers', '1');
    await startNats();
    await lab.loadImages(['m1', 'w1']);
  });
  after(() => lab.down());
  describe('autoscaling and rebalancing', autoscaleTests);
  describe('events', eventTests);
  describe('history', historyTests);
  describe('logs', logTests);
  describe('alerts', alertTests);
  describe('bug report', bugReportTests);
  describe('metrics', metricsTests);
  describe('nats', long, natsTests);
  describe('dashboard', dashboardTests);
  describe('access', accessTests);
});
