/**
 * Decides what a replica does when its own log or another member's log runs out of space: which
 * commands and values it refuses, and which alarm it raises. The *reserve* is the log space that is
 * kept free for elections.
 */
import type { Alarm } from '../../api/api.ts';
import { logFullAdvice } from '../../errors/log-full.ts';
import type { Message } from '../../paxos/messages.ts';
import type { LogUsage } from '../../ports/layer.ts';
import type { EngineContext } from '../engine-context.ts';
import type { LocalEngineOptions } from '../engine-options.ts';
import type { MemberMonitor } from '../members/member-monitor.ts';
import { AppendQueue } from './append-queue.ts';
import { DiskSpaceMonitor } from './disk-space-monitor.ts';
import { LogGrowthMonitor } from './log-growth-monitor.ts';

/** How long the alarm stays raised after space is freed, so that it is not logged too often. */
const alarmHoldMs = 2_000;

type Context = Pick<EngineContext, 'log' | 'logger' | 'protocol' | 'pushInput' | 'self' | 'wake'>;
type Members = Pick<MemberMonitor, 'hasReportedFullLog' | 'isQuorumOutOfSpace' | 'setSpaceAlarm'>;

export class LogSpace {
  readonly appends: AppendQueue;
  /** The log's used and free space, as of the last tick. */
  usage: LogUsage;
  readonly #context: Context;
  readonly #members: Members;
  readonly #reserveBytes: number;
  readonly #disk: DiskSpaceMonitor;
  /** Warns about unbounded growth. Undefined if a plug-in, such as snapshots, truncates the log. */
  readonly #growth: LogGrowthMonitor | undefined;
  /** When space was last low. Undefined unless the alarm is raised. */
  #lowAtMs: number | undefined;

  constructor(context: Context, options: LocalEngineOptions, members: Members) {
    this.#context = context;
    this.#members = members;
    this.#reserveBytes = options.limits.logReserveBytes;
    this.#disk = new DiskSpaceMonitor(this.#reserveBytes);
    const hasTruncation = options.support.truncatesLog === true;
    this.#growth = hasTruncation ? undefined : new LogGrowthMonitor(context.logger);
    this.usage = options.recovered.info;
    this.appends = new AppendQueue(context.log, () => context.wake());
  }

  /** True if less than the reserve is free in this replica's log. */
  get isLow(): boolean {
    return this.#disk.isLow;
  }

  /** True if space is not low, no alarm is raised, and no write is waiting for space. */
  get isHealthy(): boolean {
    return this.#lowAtMs === undefined && !this.isLow && this.appends.rejection === undefined;
  }

  /** True if commands that are already queued must be neither proposed nor forwarded. */
  get pausesProposals(): boolean {
    return this.#disk.isExhausted || this.#members.isQuorumOutOfSpace(this.isLow);
  }

  /** True if new commands should be rejected, because a full log would make them time out. */
  get isBlockedByFullLog(): boolean {
    if (this.pausesProposals) return true;
    if (!this.isLow && !this.#members.hasReportedFullLog()) return false;
    const view = this.#context.protocol()?.view;
    if (view?.role === 'phase2') return this.isLow; // This replica is the leader.
    return view?.leader !== undefined && this.#members.hasReportedFullLog(view.leader.id);
  }

  /**
   * Reserves log space for the values in a message of size `bytes`. Returns false if the values
   * must be refused.
   */
  tryReserveForValues({ kind }: Message, bytes: number): boolean {
    if (this.#disk.isExhausted) {
      // Less than half of the reserve is left. If a quorum has space, refuse the values, because
      // the group does not need this replica. Otherwise use the remaining reserve to help elect a
      // leader and decide the slots already proposed. The group accepts no new commands meanwhile.
      if (!this.#members.isQuorumOutOfSpace(/* isOwnLogFull */ true)) return false;
      if (kind !== '1b' && !this.#disk.leavesRoomForPromises(bytes)) return false;
    }
    // The values in a 1b use no space yet. They are written only if this replica becomes leader.
    if (kind === '1b') return true;
    const hasLowStatusChanged = this.#disk.consume(bytes);
    if (hasLowStatusChanged) this.#notifyProtocol();
    return true;
  }

  /** Subtracts a proposed value's size from the free space. Returns true if space became low. */
  onProposed(bytes: number): boolean {
    return this.#disk.consume(bytes) && this.isLow;
  }

  /** Call after each pass of the event loop, once its records have been appended. */
  onAppended(): void {
    this.#disk.onAppended();
  }

  onTick(nowMs: number): void {
    const info = this.#context.log.info();
    this.usage = info;
    this.#growth?.check(info);
    const isWriteWaitingForSpace = this.appends.rejection !== undefined;
    const hasLowStatusChanged = this.#disk.update(isWriteWaitingForSpace ? 0 : info.bytesFree);
    if (hasLowStatusChanged) this.#notifyProtocol();
    if (this.isLow) {
      if (this.#lowAtMs === undefined) this.#members.setSpaceAlarm(this.#createAlarm());
      this.#lowAtMs = nowMs;
    } else if (this.#lowAtMs !== undefined && nowMs - this.#lowAtMs >= alarmHoldMs) {
      this.#lowAtMs = undefined;
      this.#members.setSpaceAlarm(undefined);
    }
  }

  #notifyProtocol(): void {
    this.#context.pushInput({ kind: 'storage', isDiskFull: this.isLow });
  }

  #createAlarm(): Alarm {
    const { bytesFree, bytesUsed } = this.usage;
    const problem =
      this.appends.rejection === undefined
        ? `the log is full: it uses ${bytesUsed} bytes and has ${bytesFree} free, ` +
          `but ${this.#reserveBytes} are reserved for elections`
        : `the log is full, and a write is waiting for space (${this.appends.rejection.message})`;
    const hasTruncation = this.#growth === undefined;
    const message = `${problem}; ${logFullAdvice(hasTruncation)}`;
    return { kind: 'log-full', member: this.#context.self.id, message };
  }
}
