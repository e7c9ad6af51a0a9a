import { checkSegment, iterateCommands, encodeSegment } from '../src/codec/segment.ts';
import type { Clock } from '../src/ports/clock.ts';
import { silentLogger } from '../src/ports/logger.ts';
import { encodeSessionKey } from '../src/sessions/control.ts';
import { SeededRandom } from '../src/testing/seeded-random.ts';
import { type FakeReplica, FakeConnector } from './fake-replica.ts';
import type { Outcome } from '../src/errors/errors.ts';
import { defaultClientLimits, defaultClientTimings } from '../src/client/client-options.ts';
import { RequestDispatcher } from '../src/client/request-dispatcher.ts';

export const ttlMs = 3_000;
export const sessionName = { slot: 5, offset: 2 };
export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (result: Uint8Array): string => new TextDecoder().decode(result);

/** A courier whose time and replicas the test plays. */
export function createFixture(addresses: readonly string[] = ['a'], timeoutMs = 5_000) {
  const replicas = new FakeConnector();
  const soon: (() => void)[] = [];
  let nowMs = 1_000;
  const clock = { nowMs: () => nowMs, defer: (run) => void soon.push(run) } as Clock;
  const courier = new RequestDispatcher({
    group: 'tested',
    addresses,
    connector: replicas,
    connectTo: 'leader',
    limits: defaultClientLimits,
    timings: defaultClientTimings,
    ttlMs,
    clock,
    random: new SeededRandom(1),
    logger: silentLogger,
    onStatus: (status) => void outcomes.push(`status ${text(status)}`),
  });
  const outcomes: string[] = [];
  const turn = async (): Promise<void> => {
    for (;;) {
      for (let i = 0; i < 5; i += 1) await Promise.resolve();
      const runs = soon.splice(0);
      if (runs.length === 0) return;
      for (const run of runs) run();
    }
  };
  const wait = async (ms: number): Promise<void> => {
    nowMs += ms;
    courier.onTick();
    await turn();
  };
  const propose = (...commands: string[]): number => {
    const sink = {
      result: (i: number, result: Uint8Array) =>
        void outcomes.push(`${commands[i]}: ${text(result)}`),
      error: (i: number, { code }: { code: string }) =>
        void outcomes.push(`${commands[i]}: ${code}`),
    };
    return courier.propose(commands.map(bytes), sink, nowMs + timeoutMs);
  };
  return { courier, outcomes, propose, replicas, turn, wait };
}

/** What it was given to do: session, acknowledged, first sequence, commands. */
export function takeCommands(replica: FakeReplica): string[] {
  return replica.takeReceived('commands').map(({ segment }) => {
    const header = checkSegment(segment);
    const { session } = header;
    const commands = [...iterateCommands(segment, header)].map(text).join();
    const of = `${session?.slot}.${session?.offset}`;
    return `${of} after ${session?.acknowledged}, ${session?.firstSequence}: ${commands}`;
  });
}

export const sendResults = (
  replica: FakeReplica,
  firstSequence: number,
  ...results: string[]
): void => {
  const session = { ...sessionName, firstSequence, acknowledged: 0 };
  const segment = encodeSegment(
    { origin: 0, epoch: 0, firstSequence, session },
    results.map(bytes),
  );
  replica.send({ kind: 'results', segment });
};

export const sendFailure = (
  replica: FakeReplica,
  sequence: number,
  code: string,
  outcome: Outcome = 'unknown',
): void => {
  const error = { code, outcome, message: 'no' };
  replica.send({ kind: 'failed', ...sessionName, sequence, error });
};

/** Connected, with a session, and these commands given to the replica. */
export const createConnectedFixture = (...commands: string[]) =>
  createConnectedFixtureAt(['a'], ...commands);

export async function createConnectedFixtureAt(
  addresses: readonly string[],
  ...commands: string[]
) {
  const all = createFixture(addresses);
  await all.turn();
  all.replicas.last.acceptConnection();
  if (commands.length > 0) all.propose(...commands);
  await all.turn();
  if (commands.length > 0) await openSession(all.replicas.last, all.turn);
  return all;
}

export async function openSession(
  replica: FakeReplica,
  turn: () => Promise<void>,
  as = sessionName,
): Promise<void> {
  const [ask] = replica.takeReceived('request');
  if (ask?.body.what !== 'open') throw new Error('it asks for no session');
  replica.send({ kind: 'response', number: ask.number, slot: 0, bytes: encodeSessionKey(as) });
  await turn();
}
