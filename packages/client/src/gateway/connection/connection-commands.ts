/** The replica's end of one client's commands: proposes them in order, and returns the results. */
import { isRslError, type RelayOptions, type RslError, sessionLimits } from '@rsl/core';
import { decodeSubBatch, LateCalls, spanChannel } from '@rsl/core/internal';
import { frameError } from '@rsl/core/protocol';
import { type ClientCommands, internalTimeoutMs } from '../../protocol/client-messages.ts';
import { type Part, partAt } from './command-parts.ts';
import type { FrameSteps } from './inbox.ts';
import {
  checkAbandoned,
  checkSession,
  clampTimeout,
  countIfOverloaded,
  publishSpanSince,
  type ServedClient,
} from './served-client.ts';

/** The commands of one frame, whose bytes stay in memory while any part of it is pending. */
type SubBatch = ReturnType<typeof decodeSubBatch> & { pendingPartCount: number };

type Session = NonNullable<SubBatch['header']['session']>;

type PartOptions = Required<Pick<RelayOptions, 'isResent' | 'refuseIfLate' | 'timeoutMs'>>;

/** The heap that a pending part of a frame takes, and each command in it. */
const partOverheadBytes = 2_560;
const commandOverheadBytes = 160;

export class ConnectionCommands {
  readonly #client: ServedClient;
  /** The last slot that `#awaitSlot` waited for. Sessions opened up to this slot need no wait. */
  #awaitedSlot = 0;
  /** When that wait ended. It can be long during a failover, and makes no command late. */
  #resumedAtMs = -Infinity;

  constructor(client: ServedClient) {
    this.#client = client;
  }

  /** Proposes the message's *sub-batch*: consecutively numbered commands of one session. */
  *propose(message: ClientCommands, receivedAtMs: number): FrameSteps {
    const { context, principal } = this.#client;
    const commands = Object.assign(decodeSubBatch(message.subBatch), { pendingPartCount: 0 });
    const { header, sessionId: id } = commands;
    const { count, session } = header;
    if (!session || !id || header.bytes !== message.subBatch.length || count === 0) {
      throw frameError('expected one non-empty sub-batch of session commands');
    }
    if (count > sessionLimits.sessionWindowMax)
      throw frameError(`${count} commands are more than a session may have in flight`);
    if (header.placement === 'last')
      throw frameError("a client cannot send a command that ends the leader's term");
    if (spanChannel.hasSubscribers) {
      const run = { session: id, firstSequence: session.firstSequence, count };
      publishSpanSince(this.#client, receivedAtMs, { step: 'receive', commands: run });
    }
    const isAuthenticatedWriter = principal.name !== undefined && principal.role !== 'read-only';
    const isSessionUnknown =
      isAuthenticatedWriter &&
      session.slot > this.#awaitedSlot &&
      context.replica.relay.lookUp(id) === 'unknown';
    if (isSessionUnknown) yield this.#awaitSlot(session.slot);
    const deadlineMs = receivedAtMs + clampTimeout(message.timeoutMs);
    const { clock } = context.share.requests;
    const isResent = message.isResent === true;
    const refuseIfLate = (weight = 1, nowMs = clock.nowMs()): RslError | undefined => {
      const sinceMs = Math.max(receivedAtMs, this.#resumedAtMs);
      const error = LateCalls.refusalOf(sinceMs, deadlineMs, nowMs);
      if (error !== undefined) context.replica.relay.load.onRefused(weight);
      return error;
    };
    for (let from = 0; from < count;) {
      if (from > 0) yield;
      const part = partAt(commands, from, context.replica.relay);
      const nowMs = clock.nowMs();
      const timeoutMs = clampTimeout(Math.ceil(deadlineMs - nowMs));
      const error = refuseIfLate(part.weight * (part.to - from), nowMs);
      from =
        error === undefined
          ? this.#proposePart(commands, from, part, { isResent, refuseIfLate, timeoutMs })
          : this.#refuse(session, from, part.to, error);
    }
  }

  /** Refuses the commands [from, to), and returns `to`. */
  #refuse(session: Session, from: number, to: number, error: unknown): number {
    for (let i = from; i < to; i += 1)
      this.#client.replies.sendFailure(session, session.firstSequence + i, error);
    return to;
  }

  /** Waits for the slot that opened a session. Until then, its owner cannot be checked. */
  async #awaitSlot(slot: number): Promise<void> {
    const options = { timeoutMs: internalTimeoutMs, signal: this.#client.signal };
    const { replica, share } = this.#client.context;
    await replica.barrier({ atLeast: slot }, options);
    this.#awaitedSlot = slot;
    this.#resumedAtMs = share.requests.clock.nowMs();
  }

  /** Proposes some commands, starting at index `from`. Returns the index of the next one. */
  #proposePart(
    commands: SubBatch,
    from: number,
    { to, weight }: Part,
    { isResent, refuseIfLate, timeoutMs }: PartOptions,
  ): number {
    const { context, principal, replies } = this.#client;
    const { bytes, header, offsets, sessionId } = commands;
    const session = header.session as Session;
    const { relay } = context.replica;
    const onSettled = this.#chargePart(commands, to - from);
    const firstSequence = session.firstSequence + from;
    const range = {
      session: sessionId as string,
      firstSequence,
      acknowledged: session.acknowledged,
      isExclusive: header.placement === 'exclusive',
    };
    let overload: unknown;
    const part = { bytes, offsets: offsets.subarray(from, to + 1) };
    let commandMs: number | undefined;
    const resultRange = (i: number, result: Uint8Array, start: number, end: number): void => {
      onSettled();
      // By the first result, the replica has timed even a kind of command that is new to it.
      replies.addExecutionMs((commandMs ??= relay.load.executionMsOf(part) / (to - from)));
      this.#client.replies.sendResult(session, firstSequence + i, result, start, end);
    };
    const results = {
      result: (i: number, result: Uint8Array) => resultRange(i, result, 0, result.length),
      resultRange,
      error: (i: number, error: unknown) => {
        onSettled();
        if (isRslError(error, 'RSL_OVERLOADED')) overload = error;
        this.#client.replies.sendFailure(session, firstSequence + i, error);
      },
    };
    const onCallFailed = (i: number, call: number, error: RslError): void =>
      this.#client.replies.sendFailure(session, firstSequence + i, error, call);
    try {
      checkSession(this.#client, range.session);
      checkAbandoned(this.#client, weight * (to - from));
      const { role } = principal;
      const options = { isResent, refuseIfLate, timeoutMs, role, onCallFailed };
      relay.propose(range, part, results, options);
    } catch (error) {
      for (let i = 0; i < to - from; i += 1) results.error(i, error);
    }
    if (overload === undefined) return to;
    // The client will resend this part. Refuse the later ones too, or they would overtake it.
    if (to < header.count) countIfOverloaded(context, overload, header.count - to);
    return this.#refuse(session, to, header.count, overload);
  }

  /** Charges for `count` commands. Returns the function to call when one of them has settled. */
  #chargePart(commands: SubBatch, count: number): () => void {
    const heapBytes = partOverheadBytes + commandOverheadBytes * count;
    const bytesOf = (): number =>
      heapBytes + (commands.pendingPartCount === 0 ? commands.bytes.length : 0);
    this.#client.load.addPendingBytes(bytesOf(), heapBytes);
    commands.pendingPartCount += 1;
    let pendingCount = count;
    return () => {
      pendingCount -= 1;
      if (pendingCount !== 0) return;
      commands.pendingPartCount -= 1;
      this.#client.load.addPendingBytes(-bytesOf(), -heapBytes);
    };
  }
}
