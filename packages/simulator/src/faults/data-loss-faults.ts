/** Destroys data that was synced. The context's `lossBudget` limits how many members lose data. */
import type { SeededRandom } from '@rsl/testing';
import { eraseStore } from '../application/store-file.ts';
import type { DataCopy, SegmentWrite } from '../nodes/data-directory.ts';
import { contentsOf, coversTruncatedSlots } from '../nodes/data-directory.ts';
import { logDirectory, slotOfSnapshot } from '../nodes/data-directory.ts';
import type { SimProcess } from '../nodes/process.ts';
import { RegularFile } from '../system/inodes.ts';
import type { FaultContext } from './fault-context.ts';
import type { FaultKind } from './fault-profile.ts';

export class DataLossFaults {
  readonly #context: FaultContext;
  readonly #random: SeededRandom;
  readonly #copies = new Map<SimProcess, DataCopy>();

  constructor(context: FaultContext) {
    this.#context = context;
    this.#random = context.random.fork('data loss');
  }

  tick(): void {
    const context = this.#context;
    const faults: readonly [FaultKind, (victim: SimProcess) => void][] = [
      ['logCorruption', (victim) => this.#corruptLog(victim)],
      ['lostTail', (victim) => this.#afterClose(victim, () => this.#loseTail(victim))],
      ['wipe', (victim) => this.wipe(victim)],
      ['storeRollback', (victim) => this.#copyForRollback(victim)],
      ['snapshotCorruption', (victim) => this.#corruptSnapshot(victim)],
      ['snapshotLoss', (victim) => this.#loseAllSnapshots(victim)],
    ];
    for (const [kind, inject] of faults)
      if (context.shouldInject(kind, this.#random)) inject(context.pickVictim());
  }

  /** As the errors advise, removes a state that cannot be replaced, or a log beyond repair. */
  handleFailedStart({ data, host, id, log }: SimProcess, { code }: { code?: string }): void {
    if (code === 'RSL_WRONG_STATE') eraseStore(host.disk);
    if (code !== 'RSL_LOG_CORRUPT' || !log.mayBeBeyondRepair) return;
    this.#context.lossBudget.recordWipe(id);
    data.wipe();
  }

  #mayDamageLog({ id, log }: SimProcess): boolean {
    const { lossBudget } = this.#context;
    return lossBudget.mayLoseData(id) && !lossBudget.isWiped(id) && !log.hasNewDamage;
  }

  #recordLoss(kind: FaultKind, { id, log }: SimProcess): void {
    const { lossBudget } = this.#context;
    lossBudget.recordLoss(id);
    // No peer need have what the only voter of a configuration has lost.
    log.mayBeBeyondRepair ||= lossBudget.wasEverOnlyVoter(id);
    this.#context.recordFault(kind, id);
  }

  /** Closes the node before `damage`, so that the log's end marker accounts for every write. */
  #afterClose(victim: SimProcess, damage: () => void): void {
    if (victim.node === undefined || !this.#mayDamageLog(victim)) return;
    victim.exitListeners.add((wasClosed) => {
      const mayHaveFailed =
        victim.expectedErrorCodes.size + victim.expectedStartErrorCodes.size > 0;
      if (wasClosed && !mayHaveFailed && this.#context.isFaultPhase && this.#mayDamageLog(victim))
        damage();
    });
    // A planned stop often follows a snapshot, which makes the next start faster.
    const close = (): Promise<void> => victim.close();
    if (this.#random.chance(50)) void close();
    else void victim.call(({ snapshots }) => snapshots.saveNow()).then(close, close);
  }

  #corruptLog(victim: SimProcess): void {
    const random = this.#random;
    if (random.chance(50))
      return this.#afterClose(victim, () => this.#flipBits(victim, victim.data.writes));
    if (!this.#mayDamageLog(victim)) return;
    this.#flipBits(victim, victim.data.markedWrites);
    if (random.chance(50)) this.#context.crash(victim, 20 + random.nextInt(2_000));
  }

  /** Flips bits in several values, or one bit anywhere in the log's files. */
  #flipBits(victim: SimProcess, writes: readonly SegmentWrite[]): void {
    const random = this.#random;
    const { data, host, log } = victim;
    if (writes.length === 0) return;
    this.#recordLoss('logCorruption', victim);
    data.recordLogDamage();
    const target = random.pick(['values', 'values', 'write', 'write', 'other file']);
    log.mayBeBeyondRepair ||= target !== 'values';
    if (target === 'values') {
      for (const { slot, value } of [...log.values.values()].slice(-random.pick([1, 60])))
        if (random.chance(slot > log.decidedThrough ? 50 : 15))
          data.damageBytes(value.bytes, writes);
    } else if (target === 'write') {
      const write = random.pick(writes.slice(-random.pick([3, writes.length])));
      const usedBytes = contentsOf(write).findLastIndex((byte) => byte !== 0) + 1;
      write.file.flipBit(8 * write.position + random.nextInt(8 * usedBytes));
    } else {
      const files = [...host.disk.walk(logDirectory)].map(([, inode]) => inode);
      const file = random.pick(files.filter((inode) => inode instanceof RegularFile));
      file.flipBit(random.nextInt(8 * Math.min(file.size, 256)));
    }
  }

  #loseTail(victim: SimProcess): void {
    const { length } = victim.data.writes;
    if (length === 0) return;
    this.#recordLoss('lostTail', victim);
    victim.data.loseWrites(1 + this.#random.nextInt(this.#random.pick([2, 3, 10, length])));
  }

  wipe(victim: SimProcess): void {
    const { lossBudget } = this.#context;
    if (!lossBudget.mayLoseData(victim.id)) return;
    this.#recordLoss('wipe', victim);
    lossBudget.recordWipe(victim.id);
    victim.kill();
    victim.data.wipe();
    if (victim.host.random.chance(50)) eraseStore(victim.host.disk);
    this.#context.scheduleRestart(victim, 20 + this.#random.nextInt(2_000));
  }

  #copyForRollback(victim: SimProcess): void {
    if (this.#mayDamageLog(victim)) this.#copies.set(victim, victim.data.copy());
  }

  /** Returns a function that checks whether all appends pending at this call have completed. */
  trackPendingWrites(): () => boolean {
    const last = this.#context.processes.map(
      ({ log }) => [log, log.pendingAppends.at(-1)] as const,
    );
    return () => last.every(([log, append]) => !append || !log.pendingAppends.includes(append));
  }

  /**
   * Restores one node's directory from a copy. Call this only after a fault-free period: to detect
   * the rollback, peers must have learned that the node's log grew after the copy was taken.
   */
  rollBackStore(): SimProcess | undefined {
    const { lossBudget, processes } = this.#context;
    for (const [victim, copy] of this.#copies) {
      const { id, log } = victim;
      this.#copies.delete(victim);
      // Skip non-voters. Rolling one back is harmless, so it would test nothing.
      if (!processes.includes(victim) || !lossBudget.mayLoseData(id) || !lossBudget.isVoter(id))
        continue;
      // The files of the copy may have one write more than the log had confirmed.
      if (copy.log.store !== log.store || copy.log.position + 1 >= log.position) continue;
      this.#recordLoss('storeRollback', victim);
      victim.expectedErrorCodes.add('RSL_STORE_ROLLBACK');
      victim.kill();
      victim.data.restore(copy, 'revert');
      lossBudget.recordWipe(id);
      this.#context.scheduleRestart(victim, 20 + this.#random.nextInt(2_000));
      return victim;
    }
    return undefined;
  }

  /** Corrupts one snapshot, but only if the node can still rebuild its state without peers. */
  #corruptSnapshot(victim: SimProcess): void {
    const random = this.#random;
    const { data, id, log, openPaths } = victim;
    const slots = data.snapshotSlots.sort((a, b) => b - a);
    if (slots.length === 0) return;
    // A snapshot is usually open because it is being sent to a peer.
    const open = slots.find((slot) => openPaths.some((path) => slotOfSnapshot(path) === slot));
    const slot = open ?? random.pick(slots.slice(0, random.pick([1, slots.length])));
    const durable = data.durableSnapshotSlots;
    const others = data.intactSnapshotSlots.filter((s) => s !== slot && durable.includes(s));
    // A restored node's log is not truncated before its group exists, but it has no slot 1.
    if (!coversTruncatedSlots(others, log.firstSlot) || !(others.length > 0 || log.values.has(1)))
      return;
    this.#context.recordFault('snapshotCorruption', id);
    data.damageSnapshot(slot, random);
    if (open === undefined && random.chance(50))
      this.#context.crash(victim, 20 + random.nextInt(1_000));
  }

  /**
   * Corrupts all snapshots and ends the node, which must then fetch one from a peer. Or deletes
   * them while it runs, so that it must save another.
   */
  #loseAllSnapshots(victim: SimProcess): void {
    const { data, id, log } = victim;
    if (log.firstSlot === 1 || !this.#context.lossBudget.mayLoseData(id)) return;
    this.#recordLoss('snapshotLoss', victim);
    data.isSnapshotLossExpected = true;
    if (victim.node !== undefined && this.#random.chance(30)) return data.deleteSnapshots();
    for (const slot of data.snapshotSlots) data.damageSnapshot(slot, this.#random);
    this.#context.crash(victim, 20 + this.#random.nextInt(1_000));
  }
}
