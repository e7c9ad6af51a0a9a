/** Decides whether the replica has room, in its queues and its log, for new commands and values. */
import type { MessageKind } from '../../paxos/messages.ts';
import type { Batcher } from '../batcher.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { ExecutionQueue } from '../execution/execution-queue.ts';
import { carriesValues } from '../outbound.ts';
import type { LogSpace } from './log-space.ts';

interface BackpressureDeps extends EngineContext {
  readonly batcher: Batcher;
  readonly executionQueue: ExecutionQueue;
  readonly logSpace: LogSpace;
}

export class Backpressure implements Component {
  readonly #deps: BackpressureDeps;

  constructor(deps: BackpressureDeps) {
    this.#deps = deps;
  }

  /** True if too many values wait to be written for the replica to accept new ones. */
  get #isLogBehind(): boolean {
    const { groupCommit, limits } = this.#deps;
    return groupCommit.pendingBytes > limits.logQueueBytesMax;
  }

  /**
   * True if this replica leads, and more than a pipeline of slots waits for its state machine. A
   * blocked main thread is exempt, because it may never resume, and the other replicas still serve.
   */
  get #isLeaderExecutionBehind(): boolean {
    const { executionQueue, limits } = this.#deps;
    if (executionQueue.waitingCount <= limits.slotsInFlightMax) return false;
    const { application, lifecycle } = this.#deps;
    return lifecycle.protocol?.view.role === 'phase2' && !application.condition.isBlocked;
  }

  /** True while the replica must neither propose nor forward commands. */
  get pausesProposals(): boolean {
    return this.#isLogBehind || this.#isLeaderExecutionBehind;
  }

  /** Returns false if the log or its queue has no room for a message of size `bytes`. */
  tryReserve(kind: MessageKind, bytes: number): boolean {
    const { appends, logSpace } = this.#deps;
    if (appends.isOverfull) return false;
    if (!carriesValues(kind)) return true;
    return !this.#isLogBehind && logSpace.tryReserveForValues(kind, bytes);
  }

  /** Advances *leader time*, the clock by which sessions expire, if commands are being accepted. */
  onTick(nowMs: number): void {
    const { batcher, lifecycle, logSpace } = this.#deps;
    const acceptsCommands = !this.pausesProposals && !logSpace.isBlockedByFullLog;
    batcher.advanceLeaderTime(lifecycle.protocol, acceptsCommands, nowMs);
  }
}
