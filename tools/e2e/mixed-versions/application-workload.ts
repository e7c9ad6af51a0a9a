/**
 * The writers of a small application. A round makes a single call, a burst of calls that the
 * client bundles, and a query. It then watches for the outcome of a side effect. Each round also
 * leaves a timer, which a second watch must report before the writer closes.
 */
import assert from 'node:assert/strict';
import { connect } from '@rsl/node';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { burstCalls, entryOf, type Journal } from './application-machine.ts';
import type { Writer, WriterOptions, WriterState } from './subject.ts';

export function expectedApplicationState(rounds: number): WriterState {
  const expired = Array.from({ length: rounds }, (_, i) => i + 1);
  const entries = expired.map(entryOf);
  return { entries, burstsStarted: rounds, burstsFinished: rounds, confirmed: rounds, expired };
}

export function createApplicationWriter({ name: writer, ...options }: WriterOptions): Writer {
  const client = connect<Journal>(options);
  const { commands, queries } = client;
  const callOptions = { timeoutMs: hangTimeoutMs };
  // Both watches last through all restarts.
  const confirmations = client.watch.confirmed(writer, callOptions);
  const expirations = client.watch.expiredCount(writer, callOptions);
  let [roundsStarted, expiredCount, hasBundled] = [0, 0, false];
  // A failure is an unhandled rejection, which ends the process.
  const watching = (async (): Promise<void> => {
    for await (const count of expirations) {
      const isPlausible = count >= expiredCount && count <= roundsStarted;
      assert(isPlausible, `${writer} saw ${count} of ${roundsStarted} timers run.`);
      expiredCount = count;
    }
  })();
  const runBurst = async (round: number): Promise<void> => {
    const before = await client.status(callOptions);
    const counts = Array.from({ length: burstCalls }, (_, i) => (round - 1) * burstCalls + i + 1);
    assert.deepEqual(await Promise.all(counts.map(() => commands.increment(writer))), counts);
    const { counters, self } = await client.status(callOptions);
    const logged = Number(counters['commands']) - Number(before.counters['commands']);
    hasBundled ||= self === before.self && logged > 0 && logged < burstCalls;
  };
  return {
    async runRound(round) {
      roundsStarted = round;
      const entry = entryOf(round);
      assert.equal(await commands.append({ writer, entry }, callOptions), round);
      await runBurst(round);
      assert.deepEqual(await queries.lastEntry(writer, callOptions), entry);
      let { value } = await confirmations.next();
      if (value === round - 1) ({ value } = await confirmations.next());
      assert.equal(value, round);
    },
    connectedMember: async () => (await client.status(callOptions)).self,
    async close() {
      assert(hasBundled, `Each call of ${writer} was a command of its own.`);
      const description = `the watch of ${writer} to report ${roundsStarted} timers`;
      await pWaitFor(() => expiredCount === roundsStarted, waitOptions(description));
      await expirations.return?.();
      await watching;
      await client.close();
    },
  };
}
