/**
 * Decides what a replica does when its own log or another member's log runs out of space: which
 * commands and values it refuses, and which alarm it raises. The *reserve* is the log space that is
 * kept free for elections.
 */
import type { Alarm } from '../../ports/alarm.ts';
import type { StatusReply } from '../../codec/status-codec.ts';
import { logFullAdvice } from '../../errors/log-full.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { MessageKind } from '../../paxos/messages.ts';
import type { LogUsage } from '../../ports/optional-parts.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { StatusPoller } from '../members/status-poller.ts';
import type { DiskSpaceMonitor } from './disk-space-monitor.ts';
import { LogGrowthMonitor } from './log-growth-monitor.ts';

/** How long the alarm stays raised after space is freed, so that it is not logged too often. */
const alarmHoldMs = 2_000;

interface LogSpaceDeps extends EngineContext {
  readonly poller: StatusPoller;
}

export class LogSpace implements Component {
  /** The log's used and free space, as of the last tick. */
  usage: LogUsage;
  readonly #deps: LogSpaceDeps;
  readonly #disk: DiskSpaceMonitor;
  /** Warns about unbounded growth. Undefined if the log is truncated. */
  readonly #growth: LogGrowthMonitor | undefined;
  /** The connected members whose last status reported a full log. */
  readonly #membersWithFullLog = new Set<ReplicaId>();
  /** When space was last low. Undefined unless the alarm is raised. */
  #lowAtMs: number | undefined;

  constructor(deps: LogSpaceDeps) {
    this.#deps = deps;
    this.#disk = deps.disk;
    this.#growth = deps.installed.hasSnapshots ? undefined : new LogGrowthMonitor(deps.logger);
    this.usage = deps.recovered.info;
  }

  /** True if space is not low, no alarm is raised, and no write is waiting for space. */
  get isIdle(): boolean {
    return (
      this.#lowAtMs === undefined && !this.#disk.isLow && this.#deps.appends.rejection === undefined
    );
  }

  /** True if commands that are already queued must be neither proposed nor forwarded. */
  get pausesProposals(): boolean {
    return this.#disk.isExhausted || this.#isQuorumOutOfSpace;
  }

  /** True if new commands should be rejected, because a full log would make them time out. */
  get isBlockedByFullLog(): boolean {
    if (this.pausesProposals) return true;
    if (!this.#disk.isLow && this.#membersWithFullLog.size === 0) return false;
    const view = this.#deps.lifecycle.protocol?.view;
    if (view?.role === 'phase2') return this.#disk.isLow; // This replica is the leader.
    return view?.leader !== undefined && this.hasReportedFullLog(view.leader.id);
  }

  hasReportedFullLog(id: ReplicaId): boolean {
    return this.#membersWithFullLog.has(id);
  }

  /** True if some voter's log is full, and the other reachable voters do not form a quorum. */
  get #isQuorumOutOfSpace(): boolean {
    if (!this.#disk.isLow && this.#membersWithFullLog.size === 0) return false;
    const { poller, self, tracker } = this.#deps;
    const isFull = (id: ReplicaId): boolean =>
      id === self ? this.#disk.isLow : this.hasReportedFullLog(id);
    const { size, voters } = tracker.quorum;
    const hasSpace = (id: ReplicaId) => !isFull(id) && (id === self || poller.isConnected(id));
    return voters.filter(hasSpace).length < size && voters.some(isFull);
  }

  onMemberReply(from: ReplicaId, { isLogFull }: StatusReply): void {
    if (isLogFull) this.#membersWithFullLog.add(from);
    else this.#membersWithFullLog.delete(from);
  }

  onPeer({ id }: PeerIdentity): void {
    this.#membersWithFullLog.delete(id);
  }

  /**
   * Reserves log space for the values in a message of size `bytes`. Returns false if the values
   * must be refused.
   */
  tryReserveForValues(kind: MessageKind, bytes: number): boolean {
    if (this.#disk.isExhausted) {
      // Less than half of the reserve is left. If a quorum has space, refuse the values, because
      // the group does not need this replica. Otherwise use the remaining reserve to help elect a
      // leader and decide the slots already proposed. The group accepts no new commands meanwhile.
      if (!this.#isQuorumOutOfSpace) return false;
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
    return this.#disk.consume(bytes) && this.#disk.isLow;
  }

  onTick(nowMs: number): void {
    const info = this.#deps.log.info();
    this.usage = info;
    this.#growth?.check(info);
    const isWriteWaitingForSpace = this.#deps.appends.rejection !== undefined;
    const hasLowStatusChanged = this.#disk.update(isWriteWaitingForSpace ? 0 : info.bytesFree);
    if (hasLowStatusChanged) this.#notifyProtocol();
    if (this.#disk.isLow) {
      if (this.#lowAtMs === undefined) this.#deps.alarms.set(this, [this.#createAlarm()]);
      this.#lowAtMs = nowMs;
    } else if (this.#lowAtMs !== undefined && nowMs - this.#lowAtMs >= alarmHoldMs) {
      this.#lowAtMs = undefined;
      this.#deps.alarms.set(this, []);
    }
    // Do not retry appends after a rollback: the store ID change must be the log's last operation.
    if (!this.#deps.lifecycle.isRolledBack) this.#deps.appends.retryIfDue(nowMs);
  }

  #notifyProtocol(): void {
    this.#deps.inbox.push({ kind: 'storage', isDiskFull: this.#disk.isLow });
  }

  #createAlarm(): Alarm {
    const { appends, limits, installed } = this.#deps;
    const { bytesFree, bytesUsed } = this.usage;
    const problem =
      appends.rejection === undefined
        ? `the log is full: it uses ${bytesUsed} bytes and has ${bytesFree} free, ` +
          `but ${limits.logReserveBytes} are reserved for elections`
        : `the log is full, and a write is waiting for space (${appends.rejection.message})`;
    const message = `${problem}; ${logFullAdvice(installed.hasSnapshots)}`;
    return { kind: 'log-full', member: this.#deps.self, message };
  }
}
