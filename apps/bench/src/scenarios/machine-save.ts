/**
 * `rsl-bench machine-save`: measures how long the event loop stalls while a machine from
 * `defineMachine` saves a large `SnapshotMap`. Commands modify its entries during the save.
 * One replica with a file log runs in this process. It then restarts from the snapshot.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startReplica } from '@rsl/core';
import { defineMachine, SnapshotMap } from '@rsl/machine';
import { MemoryNetwork, memoryTransport } from '@rsl/testing';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { roundTo } from '../math.ts';
import type { Verdict } from '../verdict.ts';

interface Options {
  readonly small?: boolean;
  readonly entries?: number;
  readonly inFlight: number;
}

const entriesPerFill = 1_000;
const warmUpMs = 500;
/** The length of the `quiet` phase, which measures the same load without a save. */
const quietPhaseMs = 1_000;
const openingBalance = 1_000;
const callOptions = { timeoutMs: 120_000 };

class Account {
  balance = openingBalance;
  readonly owner: { readonly name: string; transferCount: number };
  /** The sequence numbers of this account's latest transfers. */
  readonly recent: number[] = [];

  constructor(name: string) {
    this.owner = { name, transferCount: 0 };
  }
}

const idOf = (n: number): string => `account-${n}`;

/** Each transfer is derived from its sequence number, so the expected state can be recomputed. */
const bank = defineMachine({
  state: () => ({ transferCount: 0, accounts: new SnapshotMap<string, Account>() }),
  classes: { Account },
  commands: {
    fill({ accounts }, count: number) {
      for (let i = 0; i < count; i += 1)
        accounts.set(idOf(accounts.size), new Account(`owner ${accounts.size}`));
    },
    transfer(state) {
      state.transferCount += 1;
      for (const [n, amount] of balanceChangesOf(state.transferCount, state.accounts.size)) {
        const account = state.accounts.get(idOf(n)) as Account;
        account.balance += amount;
        account.owner.transferCount += 1;
        if (account.recent.push(state.transferCount) > 2) account.recent.shift();
      }
    },
  },
});

/**
 * Returns the debit and the credit of a transfer, each as `[account number, amount]`. The prime
 * multipliers spread the transfers over the accounts.
 */
const balanceChangesOf = (transfer: number, entries: number): [number, number][] => [
  [(transfer * 7_919) % entries, -1],
  [(transfer * 104_729 + 1) % entries, 1],
];

async function start(folder: string) {
  const machine = bank.create();
  const stats = { loadStartMs: 0, loadMs: 0, loadedTransfers: 0 };
  const layer = snapshots({
    store: fileSnapshots(join(folder, 'snapshots')),
    // Turn off the periodic saves.
    everySlots: 0,
    everyBytes: 0,
    everyExecutionMs: 0,
    onProgress({ kind }) {
      if (kind === 'loading') stats.loadStartMs ||= performance.now();
      if (kind !== 'loaded') return;
      stats.loadMs = Math.round(performance.now() - stats.loadStartMs);
      stats.loadedTransfers = machine.state.transferCount;
    },
  });
  const replica = await startReplica({
    group: 'measured',
    self: 1,
    stateMachine: machine,
    log: fileLog(join(folder, 'log')),
    transport: memoryTransport(new MemoryNetwork(), 'memory:1'),
    layers: [layer],
  });
  return { machine, replica, layer, stats, commands: machine.commands(replica) };
}

/** Runs `work`, and measures the longest event loop stall with a 1 ms timer. */
async function measureStall<T>(work: () => Promise<T>) {
  const startMs = performance.now();
  let lastMs = startMs;
  let longestMs = 0;
  const onTick = (): void => {
    const nowMs = performance.now();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  };
  const timer = setInterval(onTick, 1);
  try {
    const result = await work();
    onTick();
    return { result, stallMs: roundTo(longestMs, 1), ms: Math.round(lastMs - startMs) };
  } finally {
    clearInterval(timer);
  }
}

/** Keeps `inFlight` calls pending until `stop` is called. */
function startLoad(call: () => Promise<unknown>, inFlight: number) {
  const counts = { acknowledged: 0, errors: 0 };
  let isStopped = false;
  const callers = Array.from({ length: inFlight }, async () => {
    try {
      for (; !isStopped; counts.acknowledged += 1) await call();
    } catch (error) {
      if ((counts.errors += 1) === 1) console.error(error);
    }
  });
  const stop = async (): Promise<void> => {
    isStopped = true;
    await Promise.all(callers);
  };
  return { counts, stop };
}

async function saveUnderLoad(folder: string, entries: number, inFlight: number) {
  const { commands, layer, replica } = await start(folder);
  try {
    await replica.bootstrap([{ id: 1, addresses: { memory: 'memory:1' } }]);
    for (let count = 0; count < entries; count += entriesPerFill)
      await commands.fill(Math.min(entriesPerFill, entries - count), callOptions);
    const { counts, stop } = startLoad(() => commands.transfer(undefined, callOptions), inFlight);
    const measurePhase = async <T>(work: () => Promise<T>) => {
      const before = counts.acknowledged;
      const { result, ms, stallMs } = await measureStall(work);
      const commandCount = counts.acknowledged - before;
      return {
        result,
        ms,
        stallMs,
        commandCount,
        perSecond: Math.round((1e3 * commandCount) / ms),
      };
    };
    await sleep(warmUpMs);
    const quiet = await measurePhase(() => sleep(quietPhaseMs));
    const { result, ...saving } = await measurePhase(() => layer.saveNow());
    await stop();
    return { quiet, saving, snapshotBytes: result.meta.bytes, ...counts };
  } finally {
    await replica.close();
  }
}

/** Counts the accounts that differ from the result of exactly `transferCount` transfers. */
function countWrongAccounts(
  accounts: SnapshotMap<string, Account>,
  entries: number,
  transferCount: number,
): number {
  const balances = new Int32Array(entries).fill(openingBalance);
  const counts = new Int32Array(entries);
  const latest = new Int32Array(entries);
  for (let transfer = 1; transfer <= transferCount; transfer += 1) {
    for (const [n, amount] of balanceChangesOf(transfer, entries)) {
      balances[n] = (balances[n] as number) + amount;
      counts[n] = (counts[n] as number) + 1;
      latest[n] = transfer;
    }
  }
  let wrongCount = Math.abs(accounts.size - entries);
  for (let n = 0; n < entries; n += 1) {
    const account = accounts.get(idOf(n));
    const isAsExpected =
      account instanceof Account &&
      account.balance === balances[n] &&
      account.owner.name === `owner ${n}` &&
      account.owner.transferCount === counts[n] &&
      (account.recent.at(-1) ?? 0) === latest[n];
    if (!isAsExpected) wrongCount += 1;
  }
  return wrongCount;
}

/**
 * Restarts from the snapshot and checks the state. If the snapshot wrongly includes changes made
 * after its slot, log replay applies them a second time and the check fails.
 */
async function restore(folder: string, entries: number, transferCount: number) {
  const { result, stallMs } = await measureStall(() => start(folder));
  const { machine, replica, stats } = result;
  try {
    await replica.barrier('linearizable', callOptions);
    const { accounts, transferCount: actual } = machine.state;
    const wrongAccounts = countWrongAccounts(accounts, entries, transferCount);
    const isRestored = stats.loadedTransfers > 0 && actual === transferCount && wrongAccounts === 0;
    return { loadMs: stats.loadMs, restartStallMs: stallMs, wrongAccounts, isRestored };
  } finally {
    await replica.close();
  }
}

export async function run({ small = false, inFlight, ...options }: Options): Promise<Verdict> {
  const entries = options.entries ?? (small ? 100_000 : 1_000_000);
  // The limit is loose with --small, which only checks that the scenario works.
  const stallMsMax = small ? 1_000 : 50;
  const folder = mkdtempSync(join(tmpdir(), 'rsl-machine-save-'));
  try {
    const saved = await saveUnderLoad(folder, entries, inFlight);
    const { acknowledged, errors, quiet, saving } = saved;
    console.table({ quiet, saving }, ['ms', 'stallMs', 'perSecond']);
    const restored = await restore(folder, entries, acknowledged);
    const isCorrect = errors === 0 && restored.isRestored;
    const verdict = { isCorrect, isFast: saving.stallMs <= stallMsMax };
    console.log(
      JSON.stringify({ entries, inFlight, ...saved, stallMsMax, ...restored, ...verdict }),
    );
    return verdict;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
