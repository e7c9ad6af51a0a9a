/** Tests the Prometheus metrics. `npm run e2e -- prometheus` checks them with Prometheus itself. */
import { readFileSync } from 'node:fs';
import { adminHandler } from '@rsl/admin';
import { documentPath } from '@rsl/fixtures/paths.ts';
import { defineMachine, effect } from '@rsl/machine';
import { Gauge, Registry } from 'prom-client';
import { expect, test, vi } from 'vitest';
import { memoryStore, serve, startSingleNode } from '../fixture.ts';

const labels = 'group="default",replica="1"';

test('counts each call of a multicall, and the snapshots', async () => {
  const node = await startSingleNode();
  const { get } = await serve(adminHandler(node));
  await Promise.all(Array.from({ length: 500 }, () => node.commands.increment()));
  await node.snapshots.saveNow();
  const lines = (await get('/metrics')).body.split('\n');
  expect(lines).toContain(`rsl_commands_executed_total{${labels}} 501`);
  expect(lines).toContain(`rsl_snapshots_total{${labels},result="saved"} 1`);
  expect(lines).toContain('# TYPE process_cpu_seconds_total counter');
});

test('exports the verdict, except while a quiescent group gathers no evidence', async () => {
  const { replica } = await startSingleNode();
  const { registry } = adminHandler({ replica });
  const status = replica.status();
  const members = [
    { id: 1, isVoting: false, canStop: false, problem: 'has a full log', alarms: [] },
  ];
  const health = { kind: 'unavailable', failuresTolerated: 0, message: '', members } as const;
  const timeouts = { ...status.timeouts, writeMs: 7_000 };
  const spy = vi.spyOn(replica, 'status').mockReturnValue({ ...status, health, timeouts });
  const lines = (await registry.metrics()).split('\n');
  expect(lines).toContain(`rsl_health{${labels},kind="unavailable"} 1`);
  expect(lines).toContain(`rsl_member_voting{${labels},member="1"} 0`);
  expect(lines).toContain(`rsl_log_write_seconds{${labels}} 7`);
  spy.mockReturnValue({ ...status, health, isQuiescent: true });
  expect(await registry.metrics()).not.toMatch(/^rsl_(health|member_voting|failures)/m);
});

test('exports the refused calls, and the alarm about them', async () => {
  const { replica } = await startSingleNode();
  const alarms = [{ kind: 'overloaded', message: '' }] as const;
  const counters = { callsRefused: 7 };
  vi.spyOn(replica, 'status').mockReturnValue({ ...replica.status(), alarms, counters });
  const lines = (await adminHandler({ replica }).registry.metrics()).split('\n');
  expect(lines).toContain(`rsl_calls_refused_total{${labels}} 7`);
  expect(lines).toContain(`rsl_alarms{${labels},kind="overloaded"} 1`);
});

test('the metrics and the status show the backlog of each effect', async () => {
  const machine = defineMachine({
    state: () => ({}),
    effects: { send: effect({ backlogMax: 7, timeoutMs: 3_600_000 }), idle: effect() },
    commands: { increment: (_, __: undefined, { effects }) => effects.send() },
  });
  let attempts = 0;
  const send = () => new Promise((_, reject) => attempts++ === 0 && reject(new Error('down')));
  const node = await startSingleNode({ machine, effects: { send, idle() {} } } as never);
  await expect.poll(() => node.status().effects[0]?.failing).toBe(1);
  const oldestAtMs = node.status().effects[0]?.oldestTimeMs ?? Number.NaN;
  const handler = adminHandler(node);
  const now = vi.spyOn(Date, 'now').mockReturnValue(oldestAtMs + 90_000);
  const text = handler.registry.metrics(); // Reads the metrics synchronously.
  now.mockRestore();
  const lines = (await text).split('\n').filter((line) => line.startsWith('rsl_effects_'));
  expect(lines.map((line) => line.replace(`${labels},`, ''))).toEqual([
    'rsl_effects_pending{effect="send"} 1',
    'rsl_effects_pending{effect="idle"} 0',
    'rsl_effects_pending_max{effect="send"} 7',
    'rsl_effects_pending_max{effect="idle"} 10000',
    'rsl_effects_oldest_age_seconds{effect="send"} 90',
    'rsl_effects_oldest_age_seconds{effect="idle"} 0',
    'rsl_effects_failures_total{effect="send"} 1',
    'rsl_effects_failures_total{effect="idle"} 0',
    'rsl_effects_set_aside{effect="send"} 0',
    'rsl_effects_set_aside{effect="idle"} 0',
  ]);
  const { body } = await (await serve(handler)).get('/status');
  expect(JSON.parse(body).effects).toEqual([
    { name: 'send', pending: 1, failing: 1, setAside: 0, backlogMax: 7, oldestAtMs },
    { name: 'idle', pending: 0, failing: 0, setAside: 0, backlogMax: 10_000 },
  ]);
});

test('the metrics and the status show timers, and work that is set aside', async () => {
  const { replica } = await startSingleNode();
  const handler = adminHandler({ replica });
  const timers = [
    { name: 'late', pending: 3, setAside: 2, dueAtMs: 10_000 },
    { name: 'early', pending: 1, setAside: 0, dueAtMs: 200_000 },
    { name: 'idle', pending: 0, setAside: 0, dueAtMs: undefined },
  ];
  const send = { name: 'send', pending: 0, failing: 0, setAside: 4, backlogMax: 7, failures: 0 };
  const effects = [{ ...send, oldestTimeMs: undefined }];
  vi.spyOn(replica, 'status').mockReturnValue({ ...replica.status(), effects, timers });
  const now = vi.spyOn(Date, 'now').mockReturnValue(100_000);
  const text = handler.registry.metrics(); // Reads the metrics synchronously.
  now.mockRestore();
  const lines = (await text).split('\n').filter((line) => /^rsl_(timers|effects_set)/.test(line));
  expect(lines.map((line) => line.replace(`${labels},`, ''))).toEqual([
    'rsl_effects_set_aside{effect="send"} 4',
    'rsl_timers_pending{command="late"} 3',
    'rsl_timers_pending{command="early"} 1',
    'rsl_timers_pending{command="idle"} 0',
    'rsl_timers_overdue_seconds{command="late"} 90',
    'rsl_timers_overdue_seconds{command="early"} 0',
    'rsl_timers_overdue_seconds{command="idle"} 0',
    'rsl_timers_set_aside{command="late"} 2',
    'rsl_timers_set_aside{command="early"} 0',
    'rsl_timers_set_aside{command="idle"} 0',
  ]);
  const overview = JSON.parse((await (await serve(handler)).get('/status')).body);
  expect(overview.timers).toEqual(timers);
  expect(overview.effects).toMatchObject([{ setAside: 4 }]);
});

test('the metrics and the status show the releases, and what a deploy waits for', async () => {
  const { replica } = await startSingleNode();
  const handler = adminHandler({ replica });
  const { get } = await serve(handler);
  const readLines = async () =>
    (await handler.registry.metrics())
      .split('\n')
      .filter((line) => /^rsl_(release|deploy)/.test(line))
      .map((line) => line.replace(`${labels},`, ''));
  const status = replica.status();
  const own = status.release?.own;
  expect(await readLines()).toEqual([
    `rsl_release_own{release="${own}"} 1`,
    `rsl_release_active{release="${own}"} 1`,
    'rsl_deploy_waiting{member="1"} 0',
  ]);

  const deploy = { active: 'a', failed: 'b', next: 'c', waitsFor: [1] };
  const release = { ...deploy, own: 'b', missing: undefined };
  const spy = vi.spyOn(replica, 'status').mockReturnValue({ ...status, release });
  expect(await readLines()).toEqual([
    'rsl_release_own{release="b"} 1',
    'rsl_release_active{release="a"} 1',
    'rsl_release_failed{release="b"} 1',
    'rsl_deploy_waiting{member="1"} 1',
  ]);
  const overview = JSON.parse((await get('/status')).body);
  expect(overview.release).toEqual(deploy);
  expect(overview.members).toMatchObject([{ release: own }]);

  spy.mockReturnValue({ ...status, release: undefined });
  expect(await readLines()).toEqual([]);
});

test('an alarm degrades the verdict everywhere, but fails no probe', async () => {
  const node = await startSingleNode({ snapshots: { store: memoryStore(), alarmBytes: 1 } });
  const { get } = await serve(adminHandler(node));
  await node.snapshots.saveNow();
  const { health } = node.status();
  expect(health.message).toContain('Member 1 has the alarm snapshot-large.');
  expect(JSON.parse((await get('/status')).body).health).toEqual(health);
  expect(JSON.parse((await get('/api/dashboard')).body).overview.health).toEqual(health);
  expect(JSON.parse((await get('/can-stop')).body).message).toContain(health.message);
  const { body } = await get('/metrics');
  expect(body).toContain(`rsl_alarms{${labels},kind="snapshot-large"} 1`);
  expect(body).toContain(`rsl_health{${labels},kind="degraded"} 1`);
  for (const path of ['/livez', '/readyz']) expect((await get(path)).status).toBe(200);
});

test('histograms are cumulative and in seconds', async () => {
  const node = await startSingleNode();
  const appendUs = {
    count: 6,
    sum: 6e7,
    buckets: [
      [64, 1],
      [80, 2],
      [2 ** 25, 3],
    ],
  } as const;
  const histograms = { ...node.replica.histograms(), appendUs };
  vi.spyOn(node.replica, 'histograms').mockReturnValue(histograms);
  const name = 'rsl_log_fsync_duration_seconds';
  const lines = (await adminHandler(node).registry.getSingleMetricAsString(name)).split('\n');
  const expected = { 0.000032: 0, 0.000064: 1, 0.000128: 3, 16.777216: 3, '+Inf': 6 };
  for (const [bound, count] of Object.entries(expected))
    expect(lines).toContain(`${name}_bucket{${labels},le="${bound}"} ${count}`);
  expect(lines.slice(-2)).toEqual([`${name}_sum{${labels}} 60`, `${name}_count{${labels}} 6`]);
});

test("the registry takes an application's metrics, and merges into another", async () => {
  const handler = adminHandler(await startSingleNode());
  const name = 'process_start_time_seconds';
  new Gauge({ name, help: 'Replaces a default metric.', registers: [handler.registry] }).set(7);
  const { body } = await (await serve(handler)).get('/metrics');
  expect(body.split('\n').filter((line) => line.startsWith(name))).toEqual([`${name} 7`]);
  const merged = Registry.merge([new Registry(), handler.registry]);
  expect(await merged.metrics()).toContain(`rsl_is_leader{${labels}} 1`);
});

test('the reference lists every metric with its type and description', async () => {
  const { registry } = adminHandler(await startSingleNode());
  const text = readFileSync(documentPath('reference/metrics.md'), 'utf8');
  const rows = [...text.matchAll(/^\| `(rsl_(?!server)\w+)\S*` \| (\w+) \| (.*) \|$/gm)];
  expect(rows.map((row) => row.slice(1))).toEqual(
    registry.getMetricsAsArray().map(({ help, name, type }) => [name, type, help]),
  );
});
