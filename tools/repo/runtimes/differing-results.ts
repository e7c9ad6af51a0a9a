/**
 * Follows "Changing the runtime or the processor" in docs/guide/operations.md, with a group of
 * three whose results differ between two runtimes.
 */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { freePortRange } from '../../cluster/ports.ts';
import { run } from '../packages/tarballs.ts';
import { ids, ProcessGroup } from './process-group.ts';

interface Deposit {
  readonly index: number;
  readonly balance: number;
}

interface SavedSnapshot {
  readonly meta: { readonly slot: number };
  readonly location: string;
}

/** Three processes of programs/interest.mjs. */
class Group extends ProcessGroup {
  readonly #acknowledged: Deposit[] = [];

  async deposit(id: number, count: number): Promise<void> {
    for (let amount = 1; amount <= count; amount += 1)
      this.#acknowledged.push(await this.call(id, 'deposit', amount));
  }

  async checkBalances(): Promise<void> {
    const [first = [], ...others] = await Promise.all(
      ids.map((id) => this.call<number[]>(id, 'balances')),
    );
    assert.deepEqual(others, [first, first]);
    for (const { balance, index } of this.#acknowledged) assert.equal(first[index], balance);
  }
}

async function withGroup(cwd: string, work: (group: Group) => Promise<void>): Promise<void> {
  await new Group('interest.mjs', cwd, await freePortRange(ids.length)).run(work);
}

/** The steps of the guide, from the point at which all members are closed. */
async function move(group: Group, from: string, to: string): Promise<void> {
  const snapshots = new Map<number, SavedSnapshot>();
  for (const id of ids) {
    await group.start(id, from);
    snapshots.set(id, await group.call(id, 'saveNow'));
    await group.call(id, 'close');
  }
  const newest = [...snapshots.values()].reduce((a, b) => (b.meta.slot > a.meta.slot ? b : a));
  const lagging = [...snapshots].filter(([, { meta }]) => meta.slot < newest.meta.slot);
  assert.ok(lagging.length > 0, 'no member lags, so the copying of the snapshot is not tested');
  for (const [id] of lagging)
    copyFileSync(
      newest.location,
      join(group.dataDirOf(id), 'snapshots', basename(newest.location)),
    );
  await Promise.all(ids.map((id) => group.start(id, to)));
}

/** Closes member 3 early, so that it lags, and the others while they execute commands. */
async function closeUnderLoad(group: Group): Promise<void> {
  await group.deposit(3, 10);
  await group.call(3, 'close');
  await group.deposit(2, 10);
  const load = assert.rejects(group.deposit(1, Infinity), /RSL_(CLOSED|OUTCOME_UNKNOWN)/);
  await group.deposit(2, 10);
  await Promise.all([group.call(1, 'close'), group.call(2, 'close'), load]);
}

/** `oldPath` and `newPath` are the paths of the executables. */
export async function checkDifferingResults(cwd: string, oldPath: string, newPath: string) {
  const evaluate = (code: string): string[] =>
    [oldPath, newPath].map((executable) => run(executable, ['-p', code], cwd).trim());
  assert.notEqual(...(evaluate('1.05 ** 10') as [string, string]));
  const [oldName, newName] = evaluate(
    'process.isBun ? `Bun ${Bun.version}` : `Node ${process.versions.node}`',
  );
  const advice = 'Changing the runtime or the processor';

  await withGroup(cwd, async (group) => {
    await group.create((id) => (id === 3 ? newPath : oldPath));
    // Member 3 computes a balance that the others outvote, so it must not acknowledge that.
    await assert.rejects(group.deposit(3, 1), /RSL_(DIVERGED|OUTCOME_UNKNOWN)/);
    const reason = `^RSL_DIVERGED.* runs on ${newName}.* replica 1 on ${oldName}.*${advice}`;
    assert.match(await group.call(3, 'stopped'), new RegExp(reason));
  });

  await withGroup(cwd, async (group) => {
    await group.create(() => oldPath);
    // The second round is the rollback.
    for (const [from, to, fromName, toName] of [
      [oldPath, newPath, oldName, newName],
      [newPath, oldPath, newName, oldName],
    ] as const) {
      await closeUnderLoad(group);
      const reason = `RSL_REPLAY_MISMATCH.* ran on ${fromName}.* now runs on ${toName}.*${advice}`;
      await assert.rejects(group.start(1, to), new RegExp(reason));
      await move(group, from, to);
      await group.checkBalances();
      for (const id of ids) await group.deposit(id, 10);
      await Promise.all(ids.map((id) => group.kill(id)));
      await Promise.all(ids.map((id) => group.start(id, to)));
      await group.checkBalances();
    }
  });
}
