/** The child processes of `bench scaling`: the nodes, and a client that loads them. */
import { subscribe } from 'node:diagnostics_channel';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { connect, startNode } from '@rsl/node';
import type { SnapshotProgress } from '@rsl/snapshot';
import { startFixedRate } from '../../load/fixed-rate.ts';
import { LoadStats } from '../../load/load-generator.ts';
import type { MemberSetup, Members } from '../../process-group.ts';
import { waitFor } from '../../wait-for.ts';
import type { Measurement } from '../../workload.ts';
import { shop } from './customers.ts';

const customersPerCall = 1_000;
const patient = { timeoutMs: 600_000 };

export function nodeFunctions({ dataDir, id, members }: MemberSetup) {
  const delay = monitorEventLoopDelay({ resolution: 5 });
  delay.enable();
  const terms: number[] = [];
  // Timing `saveNow` would include the wait for an automatic save that is in progress.
  const saveMsBySlot = new Map<number, number>();
  let copiedBytes = 0;
  subscribe('rsl:snapshot', (message) => {
    const progress = message as SnapshotProgress;
    if (progress.kind === 'saved') saveMsBySlot.set(progress.meta.slot, progress.ms);
    if (progress.kind === 'copied') copiedBytes = progress.meta.bytes;
  });
  const started = startNode({ machine: shop, id, members, dataDir }).then((node) =>
    node.on('leading', ({ ballot }) => void terms.push(ballot.configuration)),
  );
  return {
    createGroup: async () => (await started).createGroup(),
    leader: async () => (await started).status().leader,
    /** The configuration number of each term that this process has had as leader. */
    terms: async () => terms,
    /** Returns the longest delay of the event loop since the previous call. */
    async takePauseMs(): Promise<number> {
      const ms = Math.round(delay.max / 1e6);
      delay.reset();
      return ms;
    },
    heapBytes: async () => process.memoryUsage().heapUsed,
    /** Returns the size of the snapshot, and how long its save took. */
    async save(): Promise<{ readonly bytes: number; readonly ms: number }> {
      const { bytes, slot } = (await (await started).snapshots.saveNow()).meta;
      return {
        bytes,
        ms: await waitFor('the report of a save', async () => saveMsBySlot.get(slot)),
      };
    },
    /** The size of the last snapshot that this process has copied from a peer. */
    copiedBytes: async () => copiedBytes,
    async add(added: Members): Promise<void> {
      await (await started).members.add(added, patient);
    },
    /** Resolves once this node has executed every acknowledged command. */
    counts: async () => (await started).queries.counts(undefined, patient),
    async countWrongCustomers(count: number): Promise<number> {
      const { queries } = await started;
      let wrongCount = 0;
      for (let from = 0; from < count; from += customersPerCall) {
        const range = { from, before: Math.min(count, from + customersPerCall) };
        wrongCount += await queries.countWrong(range, { consistency: 'local' });
        await yieldToEventLoop();
      }
      return wrongCount;
    },
  };
}

export function clientFunctions({ members }: Pick<MemberSetup, 'members'>) {
  // The load continues while the nodes collect garbage. Its calls wait instead of failing, so that
  // the latencies include the slowest ones, and the expected state is known exactly.
  const limits = { pendingCommandsMax: 2 ** 20, pendingBytesMax: 2 ** 28 };
  const { commands } = connect({ machine: shop, addresses: Object.values(members), limits });
  const stats = new LoadStats();
  const pending = new Set<Promise<unknown>>();
  let stopSending = (): void => {};
  return {
    async addCustomers(count: number, isSmall: boolean): Promise<void> {
      for (let added = 0; added < count; added += customersPerCall)
        await commands.addCustomers({ count: Math.min(customersPerCall, count - added), isSmall });
    },
    async startLoad(perSecond: number, callsPerBurst: number): Promise<void> {
      const schedule = startFixedRate(perSecond / callsPerBurst, (bursts, dueMs) => {
        for (let i = 0; i < bursts * callsPerBurst; i += 1) {
          const call: Promise<unknown> = commands
            .purchase(undefined, patient)
            .then(
              () => stats.recordSuccess(dueMs),
              (error: unknown) => stats.recordError(String(error)),
            )
            .finally(() => pending.delete(call));
          pending.add(call);
        }
      });
      stopSending = () => schedule.stop();
    },
    async stopLoad(): Promise<Measurement> {
      stopSending();
      await Promise.all(pending);
      return stats.measurement;
    },
  };
}

export type ShopNode = ReturnType<typeof nodeFunctions>;
export type ShopClient = ReturnType<typeof clientFunctions>;
