/**
 * Encodes messages and passes them to the transport. Drops any message that its recipient is not
 * allowed to receive. A broadcast is encoded only once.
 */
import { FrameWriter, type Envelope } from '../codec/frame.ts';
import {
  type EngineMessage,
  engineMessageKinds,
  writeEngineMessage,
} from '../codec/engine-codec.ts';
import { messageKinds, writeMessage } from '../codec/message-codec.ts';
import { fingerprintOf } from '../codec/membership-codec.ts';
import type { Send } from '../paxos/effect.ts';
import { emptyMembership, type Membership, noGroup, type ReplicaId } from '../paxos/membership.ts';
import type { LearnReply, Message, MessageKind } from '../paxos/messages.ts';
import { logReaderClasses } from '../paxos/peer-class.ts';
import type { Slot } from '../paxos/slot.ts';
import type { WrapperCodec } from '../ports/optional-parts.ts';
import type { Lane } from '../ports/transport.ts';
import type { Application } from '../boundary.ts';
import { trimToEarlierConfigurations } from './admission/former-member-slots.ts';
import { accessOf, isAllowed, mustHideGroup } from './admission/message-access.ts';
import type { PeerTable } from './admission/peer-table.ts';
import type { Inbox } from './inbox.ts';
import type { Lifecycle } from './lifecycle.ts';

interface OutboundDeps {
  readonly self: ReplicaId;
  readonly application: Pick<Application, 'progress'>;
  readonly lifecycle: Pick<Lifecycle, 'isActive'>;
  readonly inbox: Pick<Inbox, 'push' | 'scheduleTurn'>;
  readonly peers: Pick<PeerTable, 'classesOf' | 'endpoint' | 'storeOf'>;
}

const noGroupEnvelope: Envelope = { group: noGroup, configuration: 0, fingerprint: 0 };

export class Outbound {
  readonly #deps: OutboundDeps;
  readonly #writer = new FrameWriter();
  #membership = emptyMembership;
  #envelope = noGroupEnvelope;
  /** The last Paxos message and its encoded frame, which are reused for a broadcast. */
  #last: { readonly message: Message; readonly frame: readonly Uint8Array[] } | undefined;
  /** Each peer's last reply, if it may have none of the values yet; see `#trimToServable`. */
  readonly #waitingReplies = new Map<ReplicaId, LearnReply>();
  /** Set while the log has skipped slots; see `SkipAgreement`. */
  skips: { readonly slots: readonly Slot[]; readonly knownTo: ReadonlySet<ReplicaId> } | undefined;
  framesSent = 0;
  framesDropped = 0;

  constructor(deps: OutboundDeps) {
    this.#deps = deps;
  }

  get envelope(): Envelope {
    return this.#envelope;
  }

  /** Sets the envelope (frame header): the group ID, configuration number and membership CRC. */
  setMembership(membership: Membership): void {
    const { group, number: configuration } = membership;
    this.#membership = membership;
    this.#envelope = { group, configuration, fingerprint: fingerprintOf(membership) };
    this.#last = undefined;
  }

  /** Sends a Paxos message that has waited for the log. It may be addressed to this replica. */
  readonly deliver = ({ to, message }: Send<Message>): void => {
    const { inbox, lifecycle, self } = this.#deps;
    if (!lifecycle.isActive) return;
    if (to !== self) return this.sendPaxosMessage(to, message);
    inbox.push({ kind: 'message', from: to, message });
    inbox.scheduleTurn();
  };

  sendPaxosMessage(to: ReplicaId, message: Message): void {
    const { kind } = message;
    const classes = this.#deps.peers.classesOf(to);
    if (!isAllowed(accessOf(kind).to, classes)) return;
    const isCatchUp = kind === 'learn-request' || kind === 'learn-reply';
    if (this.skips?.knownTo.has(to) === false && !isCatchUp) return;
    const allowed =
      kind === 'learn-reply' ? this.#addSkips(this.#trimToServable(to, message)) : message;
    if (allowed === undefined) return;
    if (this.#last?.message !== allowed) {
      const code = messageKinds[kind];
      this.#writer.begin(code[0], code[1], this.#envelope);
      writeMessage(allowed, this.#writer);
      this.#last = { message: allowed, frame: this.#writer.end() };
    }
    this.#send(to, carriesValues(kind) ? 'bulk' : 'votes', this.#last.frame);
  }

  /** A reply names its skips, because former members exchange values, but no statuses. */
  #addSkips(reply: LearnReply | undefined): LearnReply | undefined {
    if (reply === undefined || this.skips === undefined) return reply;
    const { fromSlot, values } = reply;
    const skips = this.skips.slots.filter((s) => s >= fromSlot && s < fromSlot + values.length);
    return skips.length === 0 ? reply : { ...reply, skips };
  }

  /**
   * A skip asks only the members of the slot's configuration whether they have finished the slot.
   * So any other peer gets a slot only once this replica has executed it.
   */
  #trimToServable(to: ReplicaId, whole: LearnReply): LearnReply | undefined {
    const { application, peers } = this.#deps;
    const { firstSlot, previous } = this.#membership;
    const classes = peers.classesOf(to);
    // A former member may read only the slots of earlier configurations.
    const reply = isAllowed(logReaderClasses, classes)
      ? whole
      : trimToEarlierConfigurations(whole, this.#membership);
    if (reply === undefined) return undefined;
    const { fromSlot, values } = reply;
    const wasMember = previous.some(({ id, store }) => id === to && store === peers.storeOf(to));
    let end = Math.max(fromSlot, application.progress.executedThrough + 1);
    if (wasMember) end = Math.max(end, firstSlot);
    if (end >= fromSlot + values.length || (end >= firstSlot && classes.has('member')))
      return reply;
    if (end > fromSlot) return { ...reply, values: values.slice(0, end - fromSlot) };
    this.#waitingReplies.set(to, reply);
    return undefined;
  }

  /** Called after each event loop pass. Drops the cached frame so it can be garbage collected. */
  onTurnEnd(): void {
    if (this.#waitingReplies.size > 0) {
      const replies = [...this.#waitingReplies];
      this.#waitingReplies.clear();
      for (const [to, message] of replies) this.deliver({ to, message });
    }
    this.#last = undefined;
  }

  readonly sendEngineMessage = (to: ReplicaId, message: EngineMessage): void => {
    if (!isAllowed(accessOf(message.kind).to, this.#deps.peers.classesOf(to))) return;
    const [channel, kind] = engineMessageKinds[message.kind];
    this.#writer.begin(
      channel,
      kind,
      mustHideGroup(message.kind) ? noGroupEnvelope : this.#envelope,
    );
    writeEngineMessage(message, this.#writer);
    this.#send(to, laneOf(message), this.#writer.end());
  };

  /** Sends a message of an optional part, such as a chunk of a snapshot. */
  sendWrapperMessage(to: ReplicaId, channel: number, codec: WrapperCodec, message: object): void {
    const classes = this.#deps.peers.classesOf(to);
    if (classes.has('guest') || !isAllowed(codec.recipientsOf(message), classes)) return;
    this.#writer.begin(channel, codec.kindOf(message), this.#envelope);
    codec.write(message, this.#writer);
    this.#send(to, codec.laneOf(message), this.#writer.end());
  }

  #send(to: ReplicaId, lane: Lane, parts: readonly Uint8Array[]): void {
    const isAccepted = this.#deps.peers.endpoint?.send(to, lane, parts) ?? false;
    if (isAccepted) this.framesSent += 1;
    else this.framesDropped += 1;
  }
}

/**
 * Selects the stream (lane) for a message. A probe and its echo measure the delay of the `bulk`
 * lane in one direction:
 * - `outbound`: the probe is sent on `bulk`, and the echo returns on `votes`.
 * - `inbound`: the probe is sent on `votes`, and the echo returns on `bulk`.
 */
function laneOf(message: EngineMessage): Lane {
  if (message.kind === 'link-probe')
    return message.route === 'outbound' || message.route === 'delivery' ? 'bulk' : 'votes';
  if (message.kind === 'link-echo') return message.route === 'inbound' ? 'bulk' : 'votes';
  return message.kind === 'forward' ? 'bulk' : 'votes';
}

/**
 * True for messages that contain values. They can be large, so they use a separate stream (the
 * `bulk` lane), where they do not delay votes.
 */
export function carriesValues(kind: MessageKind): boolean {
  return kind === '2a' || kind === '1b' || kind === 'learn-reply';
}
