/** Sets up a RequestDispatcher with fake replicas and a manually advanced clock. */
import { type Clock, type Outcome, silentLogger } from '@rsl/core';
import { checkSubBatch, encodeSubBatch, iterateCommands } from '../../core/src/codec/sub-batch.ts';
import { encodeSessionKey } from '../../core/src/sessions/control.ts';
import { SeededRandom } from '@rsl/testing';
import { type FakeReplica, FakeConnector } from './fake-replica.ts';
import {
  defaultClientLimits,
  defaultClientTimings,
  fixedClientLimits,
} from '../src/client/client-options.ts';
import { RequestDispatcher } from '../src/client/request-dispatcher.ts';

export const ttlMs = 4_500;
export const sessionKey = { slot: 5, offset: 2 };
export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (result: Uint8Array): string => new TextDecoder().decode(result);

/** `turn` runs all deferred callbacks. `wait` advances the clock and ticks first. */
export function createFixture(addresses: readonly string[] = ['a'], timeoutMs = 5_000) {
  const replicas = new FakeConnector();
  const deferred: (() => void)[] = [];
  const confirmedAgesMs: number[] = [];
  let nowMs = 1_000;
  const clock = { nowMs: () => nowMs, defer: (run) => void deferred.push(run) } as Clock;
  const dispatcher = new RequestDispatcher({
    group: 'tested',
    addresses,
    connector: replicas,
    connectTo: 'leader',
    limits: { ...defaultClientLimits, ...fixedClientLimits },
    timings: defaultClientTimings,
    ttlMs,
    clock,
    random: new SeededRandom(1),
    logger: silentLogger,
    onWatchesConfirmed: (ageMs) => void confirmedAgesMs.push(ageMs),
  });
  const outcomes: string[] = [];
  const turn = async (): Promise<void> => {
    for (;;) {
      for (let i = 0; i < 5; i += 1) await Promise.resolve();
      const callbacks = deferred.splice(0);
      if (callbacks.length === 0) return;
      for (const run of callbacks) run();
    }
  };
  const wait = async (ms: number): Promise<void> => {
    nowMs += ms;
    dispatcher.onTick();
    await turn();
  };
  const propose = (...commands: string[]): void => {
    const listener = {
      result: (i: number, result: Uint8Array) =>
        void outcomes.push(`${commands[i]}: ${text(result)}`),
      error: (i: number, { code }: { code: string }) =>
        void outcomes.push(`${commands[i]}: ${code}`),
    };
    dispatcher.calls.proposeMany(commands.map(bytes), listener, { timeoutMs });
  };
  return { confirmedAgesMs, dispatcher, outcomes, propose, replicas, turn, wait };
}

/** Takes the received sub-batches, as `<session> after <acknowledged>, <sequence>: <commands>`. */
export function takeCommands(replica: FakeReplica): string[] {
  return replica.takeReceived('commands').map(({ subBatch }) => {
    const header = checkSubBatch(subBatch);
    const { session } = header;
    const commands = [...iterateCommands(subBatch, header)].map(text).join();
    const sessionId = `${session?.slot}.${session?.offset}`;
    return `${sessionId} after ${session?.acknowledged}, ${session?.firstSequence}: ${commands}`;
  });
}

export const sendResults = (
  replica: FakeReplica,
  firstSequence: number,
  ...results: string[]
): void => {
  const session = { ...sessionKey, firstSequence, acknowledged: 0 };
  const subBatch = encodeSubBatch(
    { origin: 0, runId: 0, firstSequence, session },
    results.map(bytes),
  );
  replica.send({ kind: 'results', subBatch });
};

export const sendFailure = (
  replica: FakeReplica,
  sequence: number,
  code: string,
  outcome: Outcome = 'unknown',
): void => {
  const error = { code, outcome, message: 'no' };
  replica.send({ kind: 'failed', ...sessionKey, sequence, error });
};

/** Connects a fixture. If there are commands, also opens a session and sends them. */
export const createConnectedFixture = (...commands: string[]) =>
  createConnectedFixtureAt(['a'], ...commands);

export async function createConnectedFixtureAt(
  addresses: readonly string[],
  ...commands: string[]
) {
  const fixture = createFixture(addresses);
  await fixture.turn();
  fixture.replicas.last.acceptConnection();
  if (commands.length > 0) fixture.propose(...commands);
  await fixture.turn();
  if (commands.length > 0) await openSession(fixture.replicas.last, fixture.turn);
  return fixture;
}

/** Responds to the client's pending request to open a session. */
export async function openSession(
  replica: FakeReplica,
  turn: () => Promise<void>,
  key = sessionKey,
): Promise<void> {
  const [request] = replica.takeReceived('request');
  if (request?.body.what !== 'open') throw new Error('the client has not requested a session');
  replica.send({ kind: 'response', number: request.number, slot: 0, bytes: encodeSessionKey(key) });
  await turn();
}
