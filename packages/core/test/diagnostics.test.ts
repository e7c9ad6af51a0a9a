/** Tests the messages on the diagnostics channels, with the engine inline and on a worker. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, onTestFinished, test } from 'vitest';
import { ReplicaDiagnostics } from '../src/diagnostics.ts';
import { bytesOf, Cluster, clusterMode, until } from './cluster.ts';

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
  const replica = (await new Cluster({ replicas: 1 }).bootstrap()).replica(1);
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

test('publishes an alarm when the first side raises it and when the last side ends it', () => {
  const messages = record('rsl:alarm');
  const diagnostics = new ReplicaDiagnostics(source);
  const alarm = { kind: 'diverged', member: 2, message: 'differs' } as const;
  for (const alarms of [[alarm], []])
    for (const side of ['engine', 'application'] as const)
      diagnostics.prepare({ kind: 'alarms', payload: { side, alarms } })?.();
  expect(messages).toEqual([true, false].map((isActive) => ({ ...source, alarm, isActive })));
});
