/**
 * Checks the monitoring files in deploy/ against a real Prometheus, which scrapes three servers
 * over TLS. The alert rules are unchanged. The scrape configuration gets local addresses and a
 * shorter interval.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { DeployedGroup, deployPath, memberIds, readDeployFile } from '../../cluster/deployments.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { describeMissingPrograms, printCounts, skipSuite } from '../suite.ts';
import { PrometheusProcess } from './prometheus-process.ts';

parseArgs({});
const missing = describeMissingPrograms({ prometheus: 'prometheus', promtool: 'prometheus' });
if (missing !== undefined) skipSuite('prometheus', missing);

const checks = {
  'every alert has a passing unit test and a runbook entry': checkRules,
  'Prometheus scrapes three servers over TLS': checkScrapes,
  'promtool accepts the metrics and the configurations': checkFormats,
  'every series that an alert or a panel selects exists': checkSelectors,
  'every panel has data': checkPanels,
  'no availability alert is active while the group is healthy': checkHealthy,
  'RslUnavailable fires after two servers are killed': checkUnavailable,
};

const group = await DeployedGroup.create();
group.runCerts('client', 'prometheus', '--role', 'read-only');
writeConfig('prometheus/prometheus.yaml', 'prometheus.yaml');
writeConfig('docker/prometheus.yaml', 'compose-prometheus.yaml');
copyFileSync(deployPath('prometheus/alerts.yaml'), join(group.directory, 'alerts.yaml'));
const prometheus = new PrometheusProcess(group.directory, await freePortRange(1));

let passed = 0;
try {
  await Promise.all([group.start(), prometheus.waitUntilReady()]);
  for (const [title, check] of Object.entries(checks)) {
    await check();
    console.log(`ok: ${title}`);
    passed += 1;
  }
  printCounts({ passed });
} catch (error) {
  console.error(group.output, error);
  printCounts({ passed, failed: 1 });
  process.exitCode = 1;
} finally {
  await prometheus.kill();
  await group.close();
}

function writeConfig(source: string, target: string): void {
  const text = readDeployFile(source).replace(/scrape_interval: \w+/, 'scrape_interval: 2s');
  writeFileSync(join(group.directory, target), group.localizeAddresses(text));
}

function promtool(args: readonly string[], input = ''): void {
  execFileSync('promtool', args, { cwd: group.directory, input, encoding: 'utf8' });
}

/**
 * Writes until Prometheus has scraped each server twice, and has seen every histogram of the
 * dashboard grow. Some grow only on the leader, whose scrapes may be the last to come.
 */
async function checkScrapes(): Promise<void> {
  const histograms = new Set(
    readPanelQueries().flatMap((query) => query.match(/\w+(?=_bucket)/g) ?? []),
  );
  const hasGrown = async (name: string): Promise<boolean> => {
    const rates = await prometheus.query(`rate(${name}_count[5m])`);
    return rates.length === memberIds.length && rates.some((rate) => rate > 0);
  };
  const hasMeasuredAll = async (): Promise<boolean> => {
    await group.call(1, 'INCR', 'count');
    return (await Promise.all([...histograms].map(hasGrown))).every(Boolean);
  };
  await pWaitFor(hasMeasuredAll, waitOptions('two scrapes of each server')).catch(
    async (error: unknown) => {
      console.error(await prometheus.get('targets'));
      throw error;
    },
  );
}

async function checkFormats(): Promise<void> {
  for (const id of memberIds) {
    const { body, status } = await group.get(id, '/metrics', 'prometheus');
    assert.equal(status, 200);
    promtool(['check', 'metrics'], body);
  }
  promtool(['check', 'config', 'prometheus.yaml', 'compose-prometheus.yaml']);
}

async function checkRules(): Promise<void> {
  const tests = 'prometheus/alerts.test.yaml';
  promtool(['test', 'rules', deployPath(tests)]);
  const guide = readDeployFile('../docs/guide/deployment.md');
  for (const { name } of await prometheus.rules()) {
    assert.ok(readDeployFile(tests).includes(`alertname: ${name}\n`), `${name} has no unit test`);
    assert.ok(guide.includes(`| \`${name}\` |`), `${name} has no runbook entry`);
  }
}

/** Returns the queries of the Grafana dashboard, with values for its variables. */
function readPanelQueries(): string[] {
  const { panels } = JSON.parse(readDeployFile('grafana/dashboard.json')) as {
    panels: { targets?: { expr: string }[] }[];
  };
  return panels
    .flatMap(({ targets = [] }) => targets)
    .map(({ expr }) => expr.replaceAll('$job', 'rsl').replaceAll('$__rate_interval', '5m'));
}

async function checkSelectors(): Promise<void> {
  const { templating } = JSON.parse(readDeployFile('grafana/dashboard.json'));
  const rulesAndVariables: { query: string }[] = [
    ...(await prometheus.rules()),
    ...templating.list,
  ];
  const queries = [...rulesAndVariables.map(({ query }) => query), ...readPanelQueries()];
  // A query is rejected if the real labels make a match ambiguous.
  for (const { query } of await prometheus.rules()) await prometheus.query(query);
  const selectors = queries.join('\n').match(/\b(up\b|(rsl|process|nodejs)_\w+)(\{.*?\})?/g);
  assert.ok(selectors !== null);
  const reference = readDeployFile('../docs/reference/metrics.md');
  for (const selector of new Set(selectors)) {
    // The server has no side effects. A test of @rsl/admin compares the reference with the code.
    if (selector.startsWith('rsl_effects_') && reference.includes(`\`${selector}{`)) continue;
    // No archiver runs here. The suite `archive` reads its metric.
    if (selector.includes('rsl_archive')) continue;
    const values = await prometheus.query(`last_over_time(${selector}[5m])`);
    assert.ok(values.length > 0, `no series matches ${selector}`);
  }
}

/** Looks back in time, because on a busy machine the latest scrape may have hit an election. */
async function checkPanels(): Promise<void> {
  for (const query of readPanelQueries()) {
    const values = await prometheus.query(`max_over_time((${query})[1m:500ms])`);
    assert.ok(values.some(Number.isFinite), `no data for ${query}`);
  }
}

/** Alerts from before the servers were ready last until the next evaluation of the rules. */
async function checkHealthy(): Promise<void> {
  const startedAtMs = Date.now();
  const areInactive = async (): Promise<boolean> => {
    const rules = await prometheus.rules('rsl-availability');
    assert.ok(rules.length > 0);
    return rules.every(
      ({ lastEvaluation, state }) =>
        Date.parse(lastEvaluation) > startedAtMs && state === 'inactive',
    );
  };
  await pWaitFor(areInactive, waitOptions('every availability alert to be inactive', 200));
}

/** The leader survives, because it must notice by itself that it has lost its quorum. */
async function checkUnavailable(): Promise<void> {
  const { leader = 1 } = JSON.parse((await group.get(1, '/status', 'prometheus')).body);
  await group.kill(memberIds.filter((id) => id !== leader));
  const isFiring = async (): Promise<boolean> =>
    (await prometheus.query('ALERTS{alertname="RslUnavailable",alertstate="firing"}')).length === 1;
  await pWaitFor(isFiring, waitOptions('RslUnavailable to fire', 200));
  assert.equal((await group.get(leader, '/livez')).status, 200);
  assert.equal((await group.get(leader, '/readyz')).status, 503);
}
