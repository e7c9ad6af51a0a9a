/**
 * Keeps commands from exhausting the heap of any voter. While a heap is full, this replica refuses
 * new commands, except those that free memory. Before that, it limits the commands in flight to a
 * *window* that the fullest heap has room for. Both happen before a command enters the log, so
 * replicas cannot come to differ. See "When the heap fills up" in docs/guide/large-state.md.
 */
import type { Alarm } from '../../ports/alarm.ts';
import type { HeapNews } from '../../boundary.ts';
import type { HeapReport } from '../../codec/status-codec.ts';
import { RslError } from '../../errors/errors.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Heap, HeapUsage } from '../../ports/heap.ts';
import type { Logger } from '../../ports/logger.ts';
import { HeapGauge } from './heap-gauge.ts';
import { PeerHeaps } from './peer-heaps.ts';
import { SharedHeap } from './shared-heap.ts';

export interface HeapGuardOptions {
  readonly self: ReplicaId;
  readonly heap: Heap;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly progress: { readonly executedThrough: Slot };
  /** Sends a report to the other members: at once if `isUrgent`, otherwise with the next poll. */
  readonly sendReport: (report: HeapReport, isUrgent: boolean) => void;
  readonly setWindow: (bytes: number) => void;
  readonly onAlarmsChanged: () => void;
}

const checkIntervalMs = 250;
/** A periodic check may use another replica's measurement of up to this age. */
const sharedUsageAgeMsMax = 25;
/** The heap is also measured around one slot in each period of this length. */
const slotSampleIntervalMs = 5;
/** The other members get a report whenever the usage has changed by this share of its size. */
const reportStepShare = 1 / 32;
/** The commands in one window may use this share of the room, since all members send commands. */
const windowShare = 1 / 4;
/**
 * The *expansion* is the number of bytes that a slot allocates per byte of its own size. It starts
 * high and falls step by step as windows are used, like the slow start of TCP.
 */
const initialExpansion = 16_384;
const expansionMin = 4;
const expansionStep = 4;

const advice =
  'send commands that the machine lists in `freesMemory`, or restart the member with a higher ' +
  '--max-old-space-size';

const totalOf = ({ oldBytes, youngBytes }: HeapUsage): number => oldBytes + youngBytes;
const mebibytesOf = (bytes: number): number => Math.round(bytes / 2 ** 20);

export class HeapGuard {
  /** The error for refused commands, while some heap is full. */
  refusal: RslError | undefined;
  alarms: readonly Alarm[] = [];
  /** `HeapUsage.oldBytes` as of the last measurement. */
  oldBytes = 0;
  readonly #options: HeapGuardOptions;
  readonly #gauge: HeapGauge;
  readonly #peers: PeerHeaps;
  readonly #shared: SharedHeap;
  #hasExecutedSinceTick = false;
  #stopTimer: (() => void) | undefined;
  #expansion = initialExpansion;
  #windowBytes = Infinity;
  /** The bytes executed since the expansion last had a chance to fall. */
  #executedBytes = 0;
  #sampledAtMs = -Infinity;
  /** The usage before the executing slot, if that slot is sampled. */
  #usageBeforeSlot: HeapUsage | undefined;
  #lastUrgentReport: { readonly roomBytes: number; readonly usedBytes: number } | undefined;

  constructor(options: HeapGuardOptions) {
    this.#options = options;
    this.#shared = SharedHeap.of(options.heap);
    this.#gauge = new HeapGauge(options.heap, options.clock, () => {
      this.#peers.onCollected(options.progress.executedThrough, this.#gauge.liveBytes);
      this.#check();
    });
    this.#peers = new PeerHeaps(options.heap.sizeBytes, options.logger);
  }

  start(): void {
    this.#stopTimer = this.#options.clock.everyMs(checkIntervalMs, () => this.#onTick());
    this.#check();
  }

  stop(): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
    this.#shared.busyReplicas.delete(this);
  }

  beforeSlot(bytes: number): void {
    const { clock, heap } = this.#options;
    this.#executedBytes += bytes;
    if (!this.#hasExecutedSinceTick && this.#stopTimer !== undefined)
      this.#shared.busyReplicas.add(this);
    this.#hasExecutedSinceTick = true;
    const isDue = this.#isWindowUsed() || clock.nowMs() - this.#sampledAtMs >= slotSampleIntervalMs;
    this.#usageBeforeSlot = isDue ? heap.measure() : undefined;
  }

  #isWindowUsed(): boolean {
    return this.#windowBytes > 0 && this.#executedBytes >= this.#windowBytes / 2;
  }

  afterSlot(bytes: number): void {
    this.#gauge.onExecuted();
    if (this.#usageBeforeSlot === undefined) return;
    const { clock, heap } = this.#options;
    const usage = heap.measure();
    this.#sampledAtMs = clock.nowMs();
    this.#shared.limitResults(this.#sampledAtMs);
    const allocatedBytes = totalOf(usage) - totalOf(this.#usageBeforeSlot);
    // If the usage fell, a collection has hidden what the slot allocated.
    if (this.#isWindowUsed() && allocatedBytes >= 0) {
      this.#executedBytes = 0;
      this.#expansion = Math.max(expansionMin, this.#expansion / expansionStep);
    }
    this.#expansion = Math.max(this.#expansion, allocatedBytes / Math.max(1, bytes));
    this.#update(usage);
  }

  onNews(member: ReplicaId, news: HeapNews): void {
    this.#peers.onNews(member, news, this.#options.clock.nowMs());
    if (this.#stopTimer !== undefined) this.#applyLimits();
  }

  #onTick(): void {
    if (!this.#hasExecutedSinceTick) this.#shared.busyReplicas.delete(this);
    this.#hasExecutedSinceTick = false;
    this.#check(sharedUsageAgeMsMax);
  }

  #check(usageAgeMsMax = 0): void {
    const usage = this.#shared.measure(this.#options.clock, usageAgeMsMax);
    this.#update(usage, { isReportDue: true });
  }

  #update(usage: HeapUsage, { isReportDue = false } = {}): void {
    if (this.#stopTimer === undefined) return;
    const gauge = this.#gauge;
    this.oldBytes = usage.oldBytes;
    gauge.update(usage);
    this.#peers.onMeasured(this.#options.progress.executedThrough, gauge.usedBytes);
    if (this.#peers.isCollectionNeeded(gauge.usedBytes - gauge.liveBytes)) void gauge.collect();
    this.#report(isReportDue);
    this.#applyLimits();
  }

  #report(isReportDue: boolean): void {
    const { heap, progress, sendReport } = this.#options;
    const slot = progress.executedThrough;
    const { roomBytes, state, usedBytes } = this.#gauge;
    const last = this.#lastUrgentReport;
    // A replica starts as a suspect. Its first collection must not make the other members wait.
    if (last === undefined && state === 'suspect') return;
    // Repeat a report of a full heap, which would otherwise expire in an idle group without polls.
    const isUrgent =
      last === undefined ||
      (state === 'full' && isReportDue) ||
      (roomBytes === 0) !== (last.roomBytes === 0) ||
      Math.abs(usedBytes - last.usedBytes) >= reportStepShare * heap.sizeBytes;
    if (isUrgent) this.#lastUrgentReport = { roomBytes, usedBytes };
    if (isUrgent || isReportDue)
      sendReport({ slot, roomBytes, isFull: state === 'full' }, isUrgent);
  }

  #applyLimits(): void {
    const { clock, self, setWindow } = this.#options;
    const nowMs = clock.nowMs();
    const fullMembers = this.#peers.findFull(nowMs);
    if (this.#gauge.state === 'full') fullMembers.unshift(self);
    const roomBytes =
      this.#shared.roomFraction *
      Math.min(this.#gauge.roomBytes, this.#peers.predictRoomBytes(nowMs));
    // The commands that are still accepted while a heap is full need no room.
    this.#windowBytes =
      fullMembers.length > 0 ? Infinity : Math.ceil((windowShare * roomBytes) / this.#expansion);
    this.#setFullMembers(fullMembers);
    setWindow(this.#windowBytes);
  }

  #setFullMembers(members: readonly ReplicaId[]): void {
    const previous = this.alarms;
    if (members.length === previous.length && members.every((id, i) => previous[i]?.member === id))
      return;
    this.alarms = members.map(
      (id) => previous.find(({ member }) => member === id) ?? this.#createAlarm(id),
    );
    const [first] = this.alarms;
    this.refusal = first && new RslError('RSL_HEAP_FULL', first.message);
    this.#options.onAlarmsChanged();
  }

  #createAlarm(member: ReplicaId): Alarm {
    const { heap, self } = this.#options;
    const { limitBytes, liveBytes } = this.#gauge;
    const sizes =
      ` (${mebibytesOf(liveBytes)} MiB are in use, and the limit is ${mebibytesOf(limitBytes)} ` +
      `of ${mebibytesOf(heap.sizeBytes)} MiB)`;
    const problem = `member ${member} is running out of heap memory${member === self ? sizes : ''}`;
    return { kind: 'heap-full', member, message: `${problem}, so commands are refused; ${advice}` };
  }
}
