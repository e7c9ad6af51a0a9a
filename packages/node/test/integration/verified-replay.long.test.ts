/**
 * Tests that a node refuses to start if its code does not reproduce the history in its log. The
 * edits are made to closures, which stand for the packages that a release does not contain.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { ReplayMismatchError } from '@rsl/core';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { inspectLog, openDecidedLog } from '@rsl/log-file/inspect';
import { definitionOf, withCopies } from '@rsl/machine/internal';
import { replay } from '@rsl/snapshot/offline';
import { expect, onTestFinished, test } from 'vitest';
import { onFiles } from '../shop/shop-group.ts';
import { adding, type Edit, shopWith, withAdd } from '../shop/shop.ts';

const doubling = withAdd(adding(() => 10));
const countingTwice = withAdd(
  adding(
    () => 5,
    () => 2,
  ),
);
const mismatch =
  /^RSL_REPLAY_MISMATCH: replaying slot \d+ gives other results or writes.*command add/;

test.each(['inline', 'thread'] as const)(
  'a single node with %s isolation refuses edited handlers',
  (isolation) =>
    onFiles(1, isolation === 'thread' ? { isolation } : {}, async (group) => {
      await group.create();
      await group.stop(1);
      await group.expectRefusal(1, doubling, mismatch);
      await group.expectRefusal(1, countingTwice, mismatch);
      await group.start(1, {});
      await group.expectIntact();
    }),
);

test.each([
  ['returns', withAdd(adding(Math.random))],
  ['only stores', withAdd(adding(() => 5, Math.random))],
])('a restart finds a handler that %s an unguarded random number', (_, edit) =>
  onFiles(1, {}, async (group) => {
    await group.create(edit);
    await group.stop(1);
    await group.expectRefusal(1, edit, mismatch);
  }),
);

// Otherwise the next start would say that the slot may hang, and explain how to skip it.
test('a slot that fails the check is not left marked as executing', () =>
  onFiles(1, {}, async (group) => {
    let executing = { slot: 0, hasEnded: false };
    const watchdog = {
      start() {},
      beginSlot: (slot: number) => void (executing = { slot, hasEnded: false }),
      endSlot: () => void (executing.hasEnded = true),
      abandonSlot: () => void (executing.hasEnded = true),
      failSlot() {},
      onHandler() {},
      tryBeginCall: () => false,
    } as never;
    const start = (edit: Edit): Promise<void> => {
      const machine = shopWith(edit);
      const copies = {
        own: 'a',
        ids: ['a'],
        load: () => ({ definition: definitionOf(machine), kind: 'imported' as const }),
        store: async () => {},
        watchdog,
      };
      return group.start(1, edit, { machine: withCopies(machine, copies) });
    };
    await start({});
    await group.node(1).createGroup();
    await group.addEverywhere();
    await group.stop(1);
    const error = await start(doubling).catch((cause) => cause);
    expect(error).toMatchObject({ code: 'RSL_REPLAY_MISMATCH' });
    expect(executing).toEqual({ slot: error.slot, hasEnded: true });
  }));

test('snapshots without later calls get every member past a counter outside the state', () =>
  onFiles(3, {}, async (group) => {
    const counting = (count = 0) => withAdd(adding(() => (count += 1)));
    for (const id of group.ids) await group.start(id, counting());
    await group.node(1).createGroup();
    await group.addEverywhere();
    for (const id of group.ids) await group.node(id).snapshots.saveNow();
    await group.addEverywhere();
    await group.stop(1);
    await group.expectRefusal(1, counting(), /^RSL_REPLAY_MISMATCH.*Restart no other member/);
    await group.addEverywhere([2, 3]);

    for (const id of [2, 3]) await group.node(id).queries.state(undefined, patiently);
    const { location } = await group.node(2).snapshots.saveNow();
    await group.node(3).snapshots.saveNow();
    copyFileSync(location, join(group.hosts.dataDir(1), 'snapshots', basename(location)));
    await group.start(1, {});
    for (const id of [2, 3]) {
      await group.stop(id);
      await group.start(id, {});
    }
    await group.expectIntact();
  }));

test('a process that was killed refuses an edited handler', () =>
  onFiles(1, {}, async (group) => {
    const program = fileURLToPath(new URL('../shop/shop-process.ts', import.meta.url));
    const { dataDir, id, log, members } = group.hosts.nodeOptions(1);
    const argsFor = (amount: number): string[] => [
      ...process.execArgv,
      program,
      JSON.stringify({ amount, id, members, dataDir, log }),
    ];
    const child = spawn(process.execPath, argsFor(5), { stdio: 'ignore' });
    const exited = once(child, 'close');
    try {
      await group.add(group.client);
      // A record follows its slot within moments. A crash before then leaves the slot unverified.
      const { executedThrough } = await group.client.status(patiently);
      await group.until('the outcomes are recorded', async () => {
        const decided = await openDecidedLog(join(dataDir, 'log')).catch(() => undefined);
        const isRecorded = decided?.outcomes.some(({ slot }) => slot >= executedThrough) === true;
        return isRecorded && decided.decidedThrough >= executedThrough;
      });
    } finally {
      child.kill('SIGKILL');
      await exited;
    }
    const edited = promisify(execFile)(process.execPath, argsFor(10));
    await expect(edited).rejects.toThrow('RSL_REPLAY_MISMATCH');
    const original = spawn(process.execPath, argsFor(5), { stdio: 'ignore' });
    onTestFinished(() => void original.kill('SIGKILL'));
    expect(await group.client.queries.state(undefined, patiently)).toMatchObject({ total: 5 });
  }));

test('acceptMismatchAt accepts the mismatch of that slot only, and is needed only once', () =>
  onFiles(1, {}, async (group) => {
    await group.create();
    await group.stop(1);
    const { slot } = (await group.expectRefusal(1, doubling, mismatch)) as ReplayMismatchError;
    const elsewhere = group.start(1, doubling, { acceptMismatchAt: slot + 1 });
    await expect(elsewhere).rejects.toMatchObject({ code: 'RSL_REPLAY_MISMATCH', slot });
    for (const options of [{ acceptMismatchAt: slot }, {}]) {
      await group.start(1, doubling, options);
      expect(await group.node(1).queries.state(undefined, patiently)).toMatchObject({ total: 20 });
      await group.stop(1);
    }
    // The new history is protected like the old one.
    await group.expectRefusal(1, {}, mismatch);
  }));

test('an offline replay verifies the log, up to an accepted mismatch', () =>
  onFiles(1, {}, async (group) => {
    await group.create();
    await group.stop(1);
    const log = await openDecidedLog(join(group.hosts.dataDir(1), 'log'));
    const run = async (edit = {}, options = {}) => {
      const stateMachine = shopWith(edit).create();
      const { verifiedSlots } = await replay({ log, stateMachine, ...options });
      return { verifiedSlots, total: stateMachine.state.total };
    };
    expect(await run()).toEqual({ verifiedSlots: log.decidedThrough, total: 10 });
    const error = await run(doubling).catch((cause) => cause);
    expect(error).toMatchObject({ code: 'RSL_REPLAY_MISMATCH' });
    const verifiedSlots = error.slot - 1;
    expect(await run(doubling, { acceptMismatchAt: error.slot })).toEqual({
      verifiedSlots,
      total: 20,
    });
    for (const options of [{}, { acceptMismatchAt: error.slot }])
      await expect(run({}, { skip: [error.slot], ...options })).rejects.toThrow('--without');
  }));

test('the records of a member that has diverged do not keep the right code from its data', () =>
  onFiles(3, {}, async (group) => {
    await group.start(1, doubling);
    for (const id of [2, 3]) await group.start(id, {});
    await group.node(2).createGroup();
    await group.add(group.node(2));
    await group.until('node 1 stops', () => group.failures.has(1));
    await group.stop(1);
    const dataDir = group.hosts.dataDir(1);
    expect((await inspectLog(join(dataDir, 'log'))).stores).toMatchObject([
      { divergence: { isOutvoted: true } },
    ]);
    await group.start(1, {});
    const { replica } = group.node(1);
    await group.until('node 1 serves', () =>
      replica.status().alarms.every(({ kind }) => kind !== 'diverged'),
    );
    await group.expectIntact();
  }));
