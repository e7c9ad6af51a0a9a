/**
 * Decides what a replica does when its own log or those of other members run out of space: which
 * commands and values it refuses, and which alarm it raises. A *turn* is one event loop pass.
 */
import type { Alarm } from '../../api.ts';
import { logFullAdvice } from '../../errors/log-full.ts';
import type { Message } from '../../paxos/messages.ts';
import type { LogUsage } from '../../ports/layer.ts';
import type { EngineContext } from '../engine-context.ts';
import type { LocalEngineOptions } from '../engine-options.ts';
import type { MemberMonitor } from '../members/member-monitor.ts';
import { AppendQueue } from './append-queue.ts';
import { DiskSpaceMonitor } from './disk-space-monitor.ts';
import { LogGrowthMonitor } from './log-growth-monitor.ts';

/** How long the alarm stays raised after space is freed. This limits how often it is logged. */
const alarmHoldMs = 2_000;

type Context = Pick<EngineContext, 'log' | 'logger' | 'protocol' | 'pushInput' | 'self' | 'wake'>;
type Members = Pick<MemberMonitor, 'isLogFullOn' | 'isQuorumOutOfSpace' | 'setSpaceAlarm'>;

export class LogSpace {
  readonly appends: AppendQueue;
  /** As of the last tick. */
  usage: LogUsage;
  readonly #context: Context;
  readonly #members: Members;
  readonly #reserveBytes: number;
  readonly #disk: DiskSpaceMonitor;
  /** Undefined if a layer truncates the log. */
  readonly #growth: LogGrowthMonitor | undefined;
  /** When space was last low. Undefined unless the alarm is raised. */
  #lowAtMs: number | undefined;

  constructor(context: Context, options: LocalEngineOptions, members: Members) {
    this.#context = context;
    this.#members = members;
    this.#reserveBytes = options.limits.logReserveBytes;
    this.#disk = new DiskSpaceMonitor(this.#reserveBytes);
    const isTruncated = options.support.truncatesLog === true;
    this.#growth = isTruncated ? undefined : new LogGrowthMonitor(context.logger);
    this.usage = options.recovered.info;
    this.appends = new AppendQueue(context.log, () => context.wake());
  }

  /** True if less than the reserve is free in this replica's log. */
  get isLow(): boolean {
    return this.#disk.isLow;
  }

  get isIdle(): boolean {
    return this.#lowAtMs === undefined && !this.isLow && this.appends.rejection === undefined;
  }

  /** True if this replica must neither propose nor forward commands. */
  get blocksCommands(): boolean {
    return this.#disk.isExhausted || this.#members.isQuorumOutOfSpace(this.isLow);
  }

  /** True if new commands should be rejected, because a full log would make them time out. */
  get refusesCommands(): boolean {
    if (this.blocksCommands) return true;
    if (!this.isLow && !this.#members.isLogFullOn()) return false;
    const view = this.#context.protocol()?.view;
    if (view?.role === 'phase2') return this.isLow;
    return view?.leader !== undefined && this.#members.isLogFullOn(view.leader.id);
  }

  /** Returns false if there is no space for the values in `message`. `bytes` is its frame size. */
  admitValues({ kind }: Message, bytes: number): boolean {
    if (this.#disk.isExhausted) {
      // While a quorum has space, the group does not need this replica. Otherwise the group accepts
      // no commands, and this replica uses its remaining reserved space to help elect a leader and
      // decide the slots that were already proposed.
      if (!this.#members.isQuorumOutOfSpace(true)) return false;
      if (kind !== '1b' && !this.#disk.fitsInReserve(bytes)) return false;
    }
    if (kind !== '1b' && this.#disk.consume(bytes)) this.#report();
    return true;
  }

  /** Subtracts a proposed value's size from the free space. Returns true if space became low. */
  onProposed(bytes: number): boolean {
    return this.#disk.consume(bytes) && this.isLow;
  }

  /** Call once the records of a turn have been appended. */
  onAppended(): void {
    this.#disk.onAppended();
  }

  onTick(nowMs: number): void {
    const info = this.#context.log.info();
    this.usage = info;
    this.#growth?.check(info);
    if (this.#disk.update(this.appends.rejection === undefined ? info.bytesFree : 0))
      this.#report();
    if (this.isLow) {
      if (this.#lowAtMs === undefined) this.#members.setSpaceAlarm(this.#createAlarm());
      this.#lowAtMs = nowMs;
    } else if (this.#lowAtMs !== undefined && nowMs - this.#lowAtMs >= alarmHoldMs) {
      this.#lowAtMs = undefined;
      this.#members.setSpaceAlarm(undefined);
    }
  }

  #report(): void {
    this.#context.pushInput({ kind: 'storage', isDiskFull: this.isLow });
  }

  #createAlarm(): Alarm {
    const { bytesFree, bytesUsed } = this.usage;
    const problem =
      this.appends.rejection === undefined
        ? `the log is full: it uses ${bytesUsed} bytes and has ${bytesFree} free, ` +
          `but ${this.#reserveBytes} are reserved for elections`
        : `the log is full, and a write is waiting for space (${this.appends.rejection.message})`;
    const message = `${problem}; ${logFullAdvice(this.#growth === undefined)}`;
    return { kind: 'log-full', member: this.#context.self.id, message };
  }
}
