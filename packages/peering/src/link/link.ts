/**
 * A link is a pair of connections, called lanes, to one process: one for votes and one for bulk
 * data. Each group that uses the link gets a numbered channel, which opens in three steps:
 *
 * 1. Either side sends `join` with a new channel number: odd if it dialed the link, otherwise even.
 * 2. The other side answers `joined` or `refused`.
 * 3. The first side confirms `joined` with `opened`.
 *
 * Numbers are never reused, so a late message for a closed channel can be recognized and dropped.
 *
 * A channel is *admitted* if its peer is listed in the group's `setPeers` call. Otherwise the peer
 * is a *guest*. A link is admitted while it has an admitted channel. A link that is not admitted
 * closes `handshakeTimeoutMs` after it came up, even if it carries traffic.
 */
import { isRslError, type ReplicaId, type RslError } from '@rsl/core';
import { guestFrameBytesMax, type LocalIdentity } from '@rsl/core/protocol';
import { invariant } from '@rsl/contracts';
import {
  Channel,
  type ChannelLink,
  type ChannelOwner,
  type IncomingJoin,
  type ProbeOwner,
} from './channel.ts';
import type { Connection, ConnectionOwner } from '../connection/connection.ts';
import {
  channelMax,
  type ControlType,
  type FlowControlType,
  WireViolation,
} from '../connection/framing.ts';
import { type Handshake, type RefusalReason, refusalReasons } from '../connection/handshake.ts';
import { reportJoinRefused } from './admission.ts';
import {
  decodeJoin,
  decodeJoinIdentity,
  decodeRefusalCode,
  decodeResponder,
  encodeJoin,
  encodeJoinIdentity,
  encodeRefused,
  type Responder,
} from './join-codec.ts';
import type { TransportContext } from '../connection/context.ts';

/** Limits the replies that are queued for a peer that keeps sending joins but does not read. */
const controlBytesMax = 1024 * 1024;

/** The most bytes that each lane may carry before the link is first admitted. */
const unadmittedBytesMax = (groupCount: number): number => (64 + 16 * groupCount) * 1024;
/** The most joins that a link accepts from guests per `handshakeTimeoutMs`. */
const guestJoinsMax = (groupCount: number): number => 8 + 2 * groupCount;

export interface LinkOwner {
  readonly context: TransportContext;
  onLinkUp(link: Link): void;
  /** Called once, before the channels' owners are notified. */
  onLinkClosed(link: Link, reason: string): void;
  /** Checks the peer's handshake reply on the bulk lane. Returns the reason to abort, if any. */
  checkBulkHandshake(link: Link, bulk: Connection, reply: Handshake): string | undefined;
  /** Called when the peer requests a channel. The owner accepts or refuses it, now or later. */
  onIncomingJoin(join: IncomingJoin): void;
}

export class Link implements ConnectionOwner, ChannelLink {
  /** Assigned by the dialing side and sent on both lanes, so that the peer can pair them. */
  readonly number: number;
  readonly isOutbound: boolean;
  readonly votesLane: Connection;
  readonly #owner: LinkOwner;
  #bulk: Connection | undefined;
  #upSinceMs: number | undefined;
  #closed = false;
  readonly #channels = new Map<number, Channel>();
  readonly #pendingJoins = new Map<number, IncomingJoin>();
  /**
   * Each group's pending or accepted join from the peer. A join for the same group from a different
   * replica ID is refused.
   */
  readonly #inboundByGroup = new Map<string, IncomingJoin | Channel>();
  #nextChannelNumber: number;
  #highestInboundChannel = 0;
  readonly #probeOwners = new Set<ProbeOwner>();
  readonly #admittedChannels = new Set<Channel>();
  #wasEverAdmitted = false;
  #unadmittedSinceMs: number;
  #guestJoins = 0;
  #guestJoinsSinceMs = 0;

  constructor(
    direction: 'outbound' | 'inbound',
    votes: Connection,
    number: number,
    owner: LinkOwner,
  ) {
    this.number = number;
    this.isOutbound = direction === 'outbound';
    this.votesLane = votes;
    this.#owner = owner;
    this.#nextChannelNumber = this.isOutbound ? 1 : 2;
    this.#unadmittedSinceMs = this.isOutbound ? owner.context.time.nowMs : votes.openedAtMs;
    this.#adopt(votes);
  }

  readonly channelEvents = {
    control: (type: ControlType, number: number, body: Uint8Array) =>
      this.#onControl(type, number, body),
    flowControl: (type: FlowControlType, value: number) => {
      if (!this.isUp) throw new WireViolation('early', `'${type}' before both lanes are up`);
      this.#bulk?.onFlowControl(type, value);
    },
    acceptsLargeFrame: (number: number, length: number) => this.#acceptsLargeFrame(number, length),
  };

  #onControl(type: ControlType, number: number, body: Uint8Array): void {
    if (!this.isUp) throw new WireViolation('early', `'${type}' before both lanes are up`);
    if (type === 'join') this.#onJoin(number, body);
    else if (type === 'leave') this.#onLeave(number);
    else if (type === 'guest' || type === 'admitted') this.#onAdmission(type, number);
    else this.#onJoinReply(type, number, body);
  }

  attachBulk(bulk: Connection): void {
    invariant(() => this.#bulk === undefined, 'peering-3: a link has one connection for each lane');
    this.#bulk = bulk;
    bulk.useFlowControlLane(this.votesLane);
    this.#adopt(bulk);
  }

  /** Falls back to the votes lane until the bulk lane is attached. */
  get bulkLane(): Connection {
    return this.#bulk ?? this.votesLane;
  }

  get isUp(): boolean {
    return this.#upSinceMs !== undefined && !this.#closed;
  }

  get isAdmitted(): boolean {
    return this.#admittedChannels.size > 0;
  }

  get wasUp(): boolean {
    return this.#upSinceMs !== undefined;
  }

  get isAwaitingBulk(): boolean {
    return this.#bulk === undefined;
  }

  /** The number of channels that are open and admitted. */
  get upChannelCount(): number {
    const channels = [...this.#channels.values()];
    return channels.filter(({ isAdmitted, phase }) => isAdmitted && phase === 'up').length;
  }

  /** How long it took to open both lanes, which is several round trips. */
  get setupMs(): number {
    return this.#upSinceMs === undefined ? 0 : this.#upSinceMs - this.votesLane.openedAtMs;
  }

  uptimeMs(nowMs: number): number {
    return this.#upSinceMs === undefined ? 0 : nowMs - this.#upSinceMs;
  }

  /** Called once both lanes have completed their handshakes. */
  markUp(): void {
    invariant(
      () => this.#bulk !== undefined && this.#upSinceMs === undefined,
      'peering-18: a link comes up only once, and with both lanes',
    );
    this.#upSinceMs = this.#unadmittedSinceMs = this.#owner.context.time.nowMs;
    // The dialer sends nothing on the votes lane while it opens the bulk lane.
    this.votesLane.recordActivity();
    this.#owner.onLinkUp(this);
  }

  join(local: LocalIdentity, targetId: ReplicaId, owner: ChannelOwner): Channel | undefined {
    if (!this.isUp) return undefined;
    const number = this.#nextChannelNumber;
    if (number > channelMax) {
      this.abort('channel numbers exhausted');
      return undefined;
    }
    this.#nextChannelNumber += 2;
    this.#owner.context.counters.increment('joins');
    this.votesLane.sendControl('join', number, encodeJoin(local, targetId));
    const channel = new Channel(this, { number, group: local.group }, owner, this.#replyDeadline());
    this.#channels.set(number, channel);
    this.updateAdmission(channel);
    return channel;
  }

  accept(join: IncomingJoin, local: LocalIdentity, owner: ChannelOwner): Channel {
    this.#pendingJoins.delete(join.number);
    const channel = new Channel(this, join, owner, this.#replyDeadline());
    this.#channels.set(join.number, channel);
    this.#inboundByGroup.set(join.group, channel);
    // `setGuestDeadline` tells the peer that it is a guest. That message must precede `joined`, so
    // that the peer knows its frame size limit before it can send a frame.
    if (owner.isAdmitted) this.updateAdmission(channel);
    else channel.setGuestDeadline(this.#replyDeadline());
    this.votesLane.sendControl('joined', join.number, encodeJoinIdentity(local, join.peer.id));
    return channel;
  }

  refuse(join: IncomingJoin, reason: RefusalReason, responder?: Responder): void {
    this.#removeJoin(join);
    this.votesLane.sendControl(
      'refused',
      join.number,
      encodeRefused(refusalReasons[reason].code, responder),
    );
  }

  hold(join: IncomingJoin, owner: ChannelOwner): void {
    join.owner = owner;
  }

  removeChannel(channel: Channel): void {
    this.#channels.delete(channel.number);
    if (this.#inboundByGroup.get(channel.group) === channel)
      this.#inboundByGroup.delete(channel.group);
    this.updateAdmission(channel);
  }

  updateAdmission(channel: Channel): void {
    const wasAdmitted = this.isAdmitted;
    if (channel.isAdmitted && channel.phase !== 'closed') this.#admittedChannels.add(channel);
    else this.#admittedChannels.delete(channel);
    if (this.isAdmitted === wasAdmitted) return;
    this.#wasEverAdmitted ||= this.isAdmitted;
    this.#unadmittedSinceMs = this.#owner.context.time.nowMs;
    this.votesLane.isAdmitted = this.bulkLane.isAdmitted = this.isAdmitted;
  }

  tryCountGuestJoin(): boolean {
    const { time, settings, groupCount } = this.#owner.context;
    // Do not reset the count while our replies are still unsent. Queued data is freed only once it
    // is written, so a guest that keeps joining but never reads could exhaust our memory.
    const isPeriodOver = time.nowMs - this.#guestJoinsSinceMs >= settings.handshakeTimeoutMs;
    const isFirstJoin = this.#guestJoins === 0;
    if (isFirstJoin || (isPeriodOver && this.votesLane.controlBytes === 0)) {
      this.#guestJoins = 0;
      this.#guestJoinsSinceMs = time.nowMs;
    }
    this.#guestJoins += 1;
    return this.#guestJoins <= guestJoinsMax(groupCount());
  }

  probe(owner: ProbeOwner): void {
    this.#probeOwners.add(owner);
    this.votesLane.probe(this.#owner.context.settings.probeTimeoutMs);
  }

  cancelProbe(owner: ProbeOwner): void {
    this.#probeOwners.delete(owner);
    if (this.#probeOwners.size === 0) this.votesLane.cancelProbe();
  }

  onHandshake(bulk: Connection, reply: Handshake): void {
    if (this.#closed || bulk !== this.#bulk) return;
    const problem = this.#owner.checkBulkHandshake(this, bulk, reply);
    if (problem !== undefined) {
      this.abort(problem);
      return;
    }
    bulk.startFraming(reply.frameBytesMax, this.channelEvents);
    this.markUp();
    // The dialer paused the votes lane while it waited for this handshake.
    this.votesLane.resume();
  }

  onFrame(frame: Uint8Array, number: number): void {
    if (!this.isUp) throw new WireViolation('early', 'frame before both lanes are up');
    const channel = this.#channels.get(number);
    if (channel === undefined) {
      this.#checkChannelExisted(number);
      return;
    }
    if (channel.phase === 'joining') throw new WireViolation('early', 'frame before join reply');
    // Drop a guest's large frame. The peer may have become a guest after `#acceptsLargeFrame` ran.
    if (frame.length > guestFrameBytesMax && !channel.isAdmitted) return;
    // A frame on the bulk lane can overtake `opened`, so a frame also opens the channel.
    if (channel.phase === 'accepted') channel.owner.onChannelOpened(channel);
    try {
      if (channel.phase === 'up') channel.owner.onFrame(channel, frame);
    } catch (error) {
      if (!isRslError(error, 'RSL_FRAME_INVALID')) throw error;
      this.#onInvalidFrame(channel, error);
    }
  }

  onProbeAnswered(): void {
    const owners = [...this.#probeOwners];
    this.#probeOwners.clear();
    for (const owner of owners) owner.onProbeAnswered(this);
  }

  onClose(_: Connection, reason: string): void {
    this.abort(reason);
  }

  tick(nowMs: number): void {
    const { settings, counters } = this.#owner.context;
    // With TLS, opening both lanes takes twice as many round trips. The peer that gets this extra
    // time has presented a valid certificate.
    const isOpeningTls = !this.isUp && this.votesLane.security?.isEncrypted === true;
    const timeoutMs = (isOpeningTls ? 2 : 1) * settings.handshakeTimeoutMs;
    if (!this.isAdmitted && nowMs - this.#unadmittedSinceMs >= timeoutMs) {
      counters.increment('linksTimedOut');
      this.abort(
        this.isUp ? 'no listed peer uses the link' : 'timed out waiting for the bulk lane',
      );
    }
    if (!this.isUp) return;
    if (this.#bulk !== undefined) this.votesLane.shareActivityOf(this.#bulk);
    this.votesLane.tick();
    this.#bulk?.tick();
  }

  /** Closes both lanes and discards queued data. Notifies the link owner, then channel owners. */
  abort(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.votesLane.close();
    this.#bulk?.close();
    this.#owner.onLinkClosed(this, reason);
    const channels = [...this.#channels.values()];
    const joins = [...this.#pendingJoins.values()];
    this.#channels.clear();
    this.#pendingJoins.clear();
    for (const join of joins) join.owner?.onJoinWithdrawn(join);
    for (const channel of channels) {
      channel.markClosed();
      channel.owner.onLinkClosed(channel, reason);
    }
  }

  /** Sends queued data, then closes both lanes. No events follow. */
  closeGracefully(): void {
    this.#closed = true;
    this.votesLane.closeGracefully();
    this.#bulk?.closeGracefully();
  }

  #adopt(connection: Connection): void {
    connection.owner = this;
    connection.limitBytesUntilAdmitted(unadmittedBytesMax(this.#owner.context.groupCount()));
  }

  #acceptsLargeFrame(number: number, length: number): boolean {
    const channel = this.#channels.get(number);
    if (channel?.isAdmitted === true) return true;
    if (!this.#wasEverAdmitted) {
      throw new WireViolation(
        'length',
        `a frame of ${length} bytes from a peer that is not listed`,
      );
    }
    // Skip the frame but keep the link. The peer may have sent the frame before it learned that it
    // had become a guest, or that the channel had closed.
    if (channel === undefined) this.#checkChannelExisted(number);
    this.#owner.context.counters.increment('framesSkipped');
    return false;
  }

  /** Records whether the peer treats our end of the channel as a guest. */
  #onAdmission(type: 'guest' | 'admitted', number: number): void {
    const channel = this.#channels.get(number);
    if (channel === undefined) this.#checkChannelExisted(number);
    else channel.isGuestOfPeer = type === 'guest';
  }

  #onJoin(number: number, body: Uint8Array): void {
    // The peer's channel numbers must increase, and their parity must differ from ours.
    if (number % 2 === this.#nextChannelNumber % 2 || number <= this.#highestInboundChannel) {
      throw new WireViolation('channel', `join with invalid channel number ${number}`);
    }
    this.#highestInboundChannel = number;
    const { group, ...peer } = decodeJoin(body);
    if (this.votesLane.controlBytes > controlBytesMax) {
      throw new WireViolation('join', 'the peer sends joins but does not read the replies');
    }
    const join: IncomingJoin = { link: this, number, group, peer };
    this.#pendingJoins.set(number, join);
    const existing = this.#inboundByGroup.get(group);
    if (existing !== undefined && existing.peer?.id !== peer.id) {
      const reason = 'group-already-joined';
      reportJoinRefused({ group, ...peer }, this.votesLane.remote, reason, this.#owner.context);
      this.refuse(join, reason);
      return;
    }
    if (existing === undefined) this.#inboundByGroup.set(group, join);
    this.#owner.onIncomingJoin(join);
  }

  #onJoinReply(type: ControlType, number: number, body: Uint8Array): void {
    const channel = this.#channels.get(number);
    if (channel === undefined) {
      this.#checkChannelExisted(number);
      return;
    }
    const isExpected = channel.isOutbound
      ? type !== 'opened' && channel.phase === 'joining'
      : type === 'opened';
    if (!isExpected)
      throw new WireViolation('early', `unexpected '${type}' in phase ${channel.phase}`);
    if (type === 'joined') channel.owner.onJoinAccepted(channel, decodeJoinIdentity(body));
    else if (type === 'refused') {
      channel.markClosed();
      channel.owner.onJoinRefused(channel, decodeRefusalCode(body), decodeResponder(body));
    } else if (channel.phase === 'accepted') channel.owner.onChannelOpened(channel);
  }

  #onLeave(number: number): void {
    const join = this.#pendingJoins.get(number);
    if (join !== undefined) {
      this.#removeJoin(join);
      join.owner?.onJoinWithdrawn(join);
      return;
    }
    const channel = this.#channels.get(number);
    if (channel === undefined) {
      this.#checkChannelExisted(number);
      return;
    }
    channel.markClosed();
    channel.owner.onPeerLeft(channel);
  }

  #removeJoin(join: IncomingJoin): void {
    this.#pendingJoins.delete(join.number);
    if (this.#inboundByGroup.get(join.group) === join) this.#inboundByGroup.delete(join.group);
  }

  /** Throws if the channel never existed. A message for a channel that has closed is harmless. */
  #checkChannelExisted(number: number): void {
    const isOutbound = number % 2 === this.#nextChannelNumber % 2;
    if (isOutbound ? number < this.#nextChannelNumber : number <= this.#highestInboundChannel)
      return;
    throw new WireViolation('channel', `channel ${number} was never joined`);
  }

  /** Closes only this channel, so that other groups on the link are unaffected. */
  #onInvalidFrame(channel: Channel, error: RslError): void {
    const { counters, log, untrustedPeerLog } = this.#owner.context;
    counters.increment('invalid.refused');
    const { group, peer } = channel;
    const peerLog = channel.isAdmitted ? log : untrustedPeerLog;
    peerLog.writeLimited(
      'warn',
      `${group} ${peer?.id} frame`,
      {
        code: error.code,
        group,
        peer: peer?.id,
        remote: this.votesLane.remote,
        error: error.message,
      },
      'closed a channel after an invalid frame',
    );
    channel.leave();
    channel.owner.onPeerLeft(channel);
  }

  #replyDeadline(): number {
    const { time, settings } = this.#owner.context;
    return time.nowMs + settings.handshakeTimeoutMs;
  }
}
