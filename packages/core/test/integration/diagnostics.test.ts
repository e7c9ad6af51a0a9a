/** Tests the messages on the diagnostics channels, with the engine inline and on a worker. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { bytesOf, Cluster, clusterMode, peerAddressOf, until } from '@rsl/fixtures/core/cluster.ts';
import { expect, onTestFinished, test } from 'vitest';
import { MemoryClientNetwork } from '@rsl/testing';
import { ReplicaDiagnostics } from '../../src/api/diagnostics.ts';
import type { SpanMessage } from '../../src/api/spans.ts';

function record(name: string): object[] {
  const messages: object[] = [];
  const onMessage = (message: unknown): void => void messages.push({ ...(message as object) });
  subscribe(name, onMessage);
  onTestFinished(() => void unsubscribe(name, onMessage));
  return messages;
}

const source = { group: 'tested', replica: 1 };

test.each([false, true])('publishes the life of a replica (worker: %s)', async (useWorker) => {
  clusterMode.useWorker = useWorker;
  const commands = record('tracing:rsl:command:asyncEnd');
  const reads = record('tracing:rsl:read:asyncEnd');
  const slots = record('rsl:slot');
  const leadership = record('rsl:leadership');
  const memberships = record('rsl:membership');
  const stops = record('rsl:stop');
  const replica = (await new Cluster({ replicas: 1 }).createGroup()).replica(1);
  const command = Object.assign(bytesOf('a'), { name: 'deposit' });
  const result = await replica.propose(command);
  const slot = await replica.barrier('linearizable');
  await replica[Symbol.asyncDispose]();
  await until('the stop', () => stops.length > 0);
  expect(commands).toEqual([{ ...source, name: 'deposit', command, result }]);
  expect(reads).toEqual([{ ...source, level: 'linearizable', result: slot }]);
  expect(slots).toContainEqual(expect.objectContaining({ ...source, commands: 1 }));
  expect(leadership.slice(-2)).toMatchObject([{ state: 'leading' }, { state: 'recovered' }]);
  expect(memberships).toMatchObject([{ ...source, membership: { number: 1 } }]);
  expect(stops).toEqual([{ ...source, error: undefined }]);
});

test.each([false, true])('publishes the spans of a slot once (worker: %s)', async (useWorker) => {
  clusterMode.useWorker = useWorker;
  const cluster = await new Cluster({ replicas: 1 }).createGroup();
  onTestFinished(() => cluster.close());
  const spans = record('rsl:span') as SpanMessage[];
  await cluster.replica(1).propose(bytesOf('a'));
  const slot = cluster.replica(1).executedThrough;
  const isOfSlot = (span: SpanMessage): boolean =>
    'slots' in span ? span.slots.includes(slot) : 'slot' in span && span.slot === slot;
  expect(spans.filter(isOfSlot)).toMatchObject([
    { ...source, step: 'append' },
    { ...source, step: 'decide' },
    { ...source, step: 'execute', calls: 1, runs: [] },
  ]);
});

test('publishes an alarm when the first side raises it and when the last side ends it', () => {
  const messages = record('rsl:alarm');
  const diagnostics = new ReplicaDiagnostics(source);
  const alarm = { kind: 'diverged', member: 2, message: 'differs' } as const;
  for (const alarms of [[alarm], []])
    for (const side of ['engine', 'application'] as const)
      diagnostics.prepare({ kind: 'alarms', payload: { side, alarms } })?.();
  expect(messages).toEqual([true, false].map((isActive) => ({ ...source, alarm, isActive })));
});

test('traces the calls of a client once, in the client', async () => {
  clusterMode.useWorker = false;
  const cluster = await new Cluster({ clientNetwork: new MemoryClientNetwork() }).createGroup();
  onTestFinished(() => cluster.close());
  const commands = record('tracing:rsl:command:asyncEnd');
  const reads = record('tracing:rsl:read:asyncEnd');
  const client = cluster.client();
  const command = bytesOf('a');
  const result = await client.propose(command);
  await client.close();
  const error = await client.query(command).catch((reason: unknown) => reason);
  expect(error).toMatchObject({ code: 'RSL_CLOSED' });
  expect(commands).toEqual([{ group: 'tested', command, result }]);
  expect(reads).toEqual([{ group: 'tested', level: 'linearizable', error }]);
});

test.each([false, true])(
  'two groups of the same name raise an alarm where a member is affected (worker: %s)',
  async (useWorker) => {
    clusterMode.useWorker = useWorker;
    const messages = record('rsl:alarm');
    const cluster = await new Cluster({ replicas: 2 }).createGroup();
    onTestFinished(() => cluster.close());
    await Promise.all([cluster.stop(1), cluster.stop(2)]);
    cluster.disks.delete(1);
    await (await cluster.start(1, /* peers */ [])).createGroup([peerAddressOf(1)]);
    await cluster.start(2);
    await until('the alarm', () => messages.length === 1);
    // To the group that replica 1 has created, replica 2 is a stranger, which cannot raise alarms.
    const alarm = expect.objectContaining({ kind: 'other-group', member: 1 });
    expect(messages).toEqual([{ group: 'tested', replica: 2, alarm, isActive: true }]);
    await cluster.stop(1);
    await until('the end of the alarm', () => messages.length === 2);
    expect(messages[1]).toMatchObject({ replica: 2, isActive: false });
  },
);

test('two groups with the same name and member IDs raise an alarm on both sides', async () => {
  // Each replica takes the other for a member with a new disk, so neither sends a refusal.
  clusterMode.useWorker = false;
  const other = await new Cluster({ replicas: 2 }).createGroup();
  await other.close();
  const cluster = await new Cluster({ replicas: 2 }).createGroup();
  onTestFinished(() => cluster.close());
  await cluster.stop(2);
  cluster.disks.set(2, other.disks.get(2) ?? expect.unreachable());
  await cluster.start(2);
  const alarmsOf = (id: number) => cluster.replica(id).status().alarms;
  await until('both alarms', () => cluster.ids.every((id) => alarmsOf(id).length > 0));
  expect(alarmsOf(1)).toMatchObject([{ kind: 'other-group', member: 2 }]);
  expect(alarmsOf(2)).toMatchObject([{ kind: 'other-group', member: 1 }]);
  await cluster.stop(2);
  await until('the end of the alarm', () => alarmsOf(1).length === 0);
});
