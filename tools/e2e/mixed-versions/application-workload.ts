/**
 * The writers of a small application. A round makes a single call, a burst of calls that the
 * client bundles, and a query. It then watches for the outcome of a side effect.
 */
import assert from 'node:assert/strict';
import { connect } from '@rsl/node';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { burstCalls, entryOf, type journal } from './application-machine.ts';
import type { Writer, WriterOptions, WriterState } from './subject.ts';

export function expectedApplicationState(rounds: number): WriterState {
  const entries = Array.from({ length: rounds }, (_, i) => entryOf(i + 1));
  return { entries, burstsStarted: rounds, burstsFinished: rounds, confirmed: rounds };
}

export function createApplicationWriter({ name: writer, ...options }: WriterOptions): Writer {
  const client = connect<typeof journal>(options);
  const { commands, queries } = client;
  const callOptions = { timeoutMs: hangTimeoutMs };
  // One watch lasts through all restarts.
  const confirmations = client.watch.confirmed(writer, callOptions);
  let hasBundled = false;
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
      await client.close();
    },
  };
}
