/** A state machine can raise alarms, describe its pending work, and refuse new sessions. */
import { type Alarm, RslError, silentLogger } from '@rsl/core';
import {
  bytesOf,
  Cluster,
  clusterMode,
  type ClusterOptions,
  until,
} from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine } from '@rsl/testing';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';

async function startCluster(options: ClusterOptions): Promise<Cluster> {
  const cluster = new Cluster({ replicas: 1, ...options });
  onTestFinished(() => cluster.close());
  return cluster.createGroup();
}

/** The command `kind:message` replaces the alarms with that one, and `clear` with none. */
function alarmingMachine(): DigestMachine {
  const digestMachine = new DigestMachine(({ commands }) => {
    for (const command of commands) {
      const [kind, message] = command.split(':') as [Alarm['kind'], string?];
      machine.alarms = message === undefined ? [] : [{ kind, message }];
    }
  });
  const machine = Object.assign(digestMachine, { alarms: [] as Alarm[] });
  return machine;
}

async function startAlarming() {
  const lines: string[] = [];
  const log = ({ alarm }: { alarm?: string }, message: string): void => {
    if (alarm !== undefined) lines.push(`${alarm}: ${message}`);
  };
  const logger = { ...silentLogger, info: log, warn: log };
  const cluster = await startCluster({ machine: alarmingMachine, logger });
  const leader = await cluster.leader();
  const run = async (...commands: string[]): Promise<void> => {
    for (const command of commands) await leader.propose(bytesOf(command));
  };
  return { cluster, leader, lines, run };
}

afterEach(() => {
  clusterMode.useWorker = false;
});

describe.each([false, true])('with a worker: %s', (useWorker) => {
  test('reports the latest message of an alarm, and logs only its beginning and end', async () => {
    clusterMode.useWorker = useWorker;
    const { leader, lines, run } = await startAlarming();
    await run('work-set-aside:one', 'work-set-aside:two');
    expect(leader.status().alarms).toEqual([{ kind: 'work-set-aside', member: 1, message: 'two' }]);
    await run('backlog-full:full', 'clear');
    expect(leader.status().alarms).toEqual([]);
    expect(lines).toEqual([
      'work-set-aside: one',
      'backlog-full: full',
      'work-set-aside: alarm ended',
      'backlog-full: alarm ended',
    ]);
  });

  test("one member's alarm is in the verdict of every member, until it ends", async () => {
    clusterMode.useWorker = useWorker;
    const machines: DigestMachine[] = [];
    const machine = () => machines[machines.push(new DigestMachine()) - 1] as DigestMachine;
    const cluster = await startCluster({ replicas: 3, machine });
    const leader = await cluster.leader();
    const setAlarms = async (alarms: Alarm[], kind: string): Promise<void> => {
      Object.assign(machines[0] as object, { alarms });
      await leader.propose(bytesOf('x'));
      for (const replica of cluster.replicas.values()) {
        await until(kind, () => replica.status().health.kind === kind);
        expect(await replica.checkHealth()).toMatchObject({ kind, failuresTolerated: 1 });
      }
    };
    await setAlarms([], 'healthy');
    await setAlarms([{ kind: 'backlog-full', message: 'full' }], 'degraded');
    expect(leader.status().health.message).toMatch(/\. Member \d has the alarm backlog-full\.$/);
    await setAlarms([], 'healthy');
  });

  test('after a replay, logs only the alarms that are still active', async () => {
    clusterMode.useWorker = useWorker;
    const { cluster, lines, run } = await startAlarming();
    await run('backlog-full:full', 'timers-behind:late');
    await cluster.replica(1).close();
    lines.length = 0;
    const replica = await cluster.start(1);
    expect(replica.status().alarms).toMatchObject([{ kind: 'timers-behind' }]);
    expect(lines).toEqual(['timers-behind: late']);
  });
});

// A deploy may be the cure for either alarm.
test.for(['work-set-aside', 'overloaded'])('the alarm %s does not block a stop', async (kind) => {
  const leader = await (await startCluster({ replicas: 3, machine: alarmingMachine })).leader();
  await leader.propose(bytesOf(`${kind}:one`));
  expect(leader.status().alarms).toHaveLength(1);
  expect(await leader.canStop()).toMatchObject({ canStop: true });
});

test("the status has the machine's backlogs", async () => {
  const timers = [{ name: 'release', pending: 2, setAside: 1, dueAtMs: 5 }];
  const backlogs = () => ({ effects: [], timers });
  const machine = () => Object.assign(new DigestMachine(), { backlogs });
  expect((await startCluster({ machine })).replica(1).status()).toMatchObject(backlogs());
});

test('sessionRefusal refuses new sessions before the log, and leaves open ones alone', async () => {
  let refusal: RslError | undefined;
  const machine = () => Object.assign(new DigestMachine(), { sessionRefusal: () => refusal });
  const leader = await (await startCluster({ machine })).leader();
  const session = await leader.openSession();
  const slot = leader.executedThrough;
  refusal = new RslError('RSL_TIMER_BACKLOG_FULL', 'too many calls are set aside');
  await expect(leader.openSession()).rejects.toBe(refusal);
  // The relay opens the sessions of remote clients.
  await expect(leader.relay.open(10_000)).rejects.toBe(refusal);
  expect(leader.executedThrough).toBe(slot);
  await session.propose(bytesOf('x'));
  await session.close();
  refusal = undefined;
  await (await leader.openSession()).close();
});
