/**
 * Finds out whether late messages are lost or still in transit. The *link* to a peer has two
 * ordered streams, called lanes: `bulk` for values, and `votes` for other messages.
 *
 * This replica sends a probe, and the peer echoes it. To test the outbound direction, the probe
 * travels on the bulk lane. To test the inbound direction, the echo travels on the bulk lane. Once
 * the echo is back, everything sent earlier on that lane has arrived or is lost. These probes are
 * sent only in response to calls of `pollTransit`. In addition, a padded *delivery probe* regularly
 * shows that the link carries full-size packets.
 */
import type { LinkMessage, LinkProbe, ProbeRoute } from '../../codec/engine-codec.ts';
import type { Timings } from '../../limits.ts';
import { type LinkDirection, type LinkView, zeroDelayLinks } from '../../paxos/links/link-view.ts';
import { electionTimeoutOf } from '../../paxos/links/timeouts.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { PeerTable } from '../admission/peer-table.ts';
import type { SendEngineMessage } from '../forwarding.ts';
import type { TickTimer } from '../tick-timer.ts';

const warningIntervalMs = 60_000;
/** A link counts as the bottleneck if its bulk lane lags this far behind its votes lane. */
const slowLagMs = 250;
/** If a delivery probe is not echoed within this time, another group may send one. */
const sharedProbeRetryMs = 100;

/**
 * When any group last sent a delivery probe on a connection, and last received an echo. One probe
 * serves all groups. Hundreds of probes would fill the bulk lane, and values would wait for them.
 */
interface Delivery {
  probedAtMs: number;
  echoedAtMs: number;
}
const deliveryByConnection = new WeakMap<object, Delivery>();

/** The probes of one direction of a link's bulk lane. */
class LaneProbes {
  /** Every message sent before this time has arrived or is lost. */
  clearedAtMs: number;
  probedAtMs = -Infinity;
  /** Approximately when the oldest unanswered probe was sent. */
  waitingSinceMs = Infinity;
  isProbeDue = false;
  /** The timestamp of the peer's latest probe, until this replica has echoed it. */
  timestampToEchoMs: number | undefined;

  constructor(nowMs: number) {
    this.clearedAtMs = nowMs;
  }
}

class Link {
  readonly outbound: LaneProbes;
  readonly inbound: LaneProbes;
  readonly delivery = { probedAtMs: -Infinity, timestampToEchoMs: undefined as number | undefined };
  readonly shared: Delivery;
  /** `onTick` turns this flag into `heardAtMs`, to avoid reading the clock for each message. */
  wasHeardSinceTick = false;
  heardAtMs = -Infinity;
  /** The send time and round-trip time of the last probe that was echoed on the votes lane. */
  echoedProbeSentAtMs = -Infinity;
  roundTripMs = 0;
  /** The timestamp of the peer's latest probe that still needs an echo on the votes lane. */
  timestampToEchoMs: number | undefined;
  /** How many bytes of an incomplete frame had arrived by the last tick. */
  partialBytes = 0;
  /** When either end last saw an incomplete frame grow. */
  congestedAtMs = -Infinity;
  reportedProgressAtMs = -Infinity;

  constructor(nowMs: number, connection: object = {}) {
    const unproven = { probedAtMs: -Infinity, echoedAtMs: -Infinity };
    this.shared = deliveryByConnection.get(connection) ?? unproven;
    deliveryByConnection.set(connection, this.shared);
    this.outbound = new LaneProbes(nowMs);
    this.inbound = new LaneProbes(nowMs);
  }
}

interface LinkMonitorDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly timings: Pick<Timings, 'electionTimeoutMsMin' | 'heartbeatMs' | 'probeIntervalMs'>;
  readonly timer: Pick<TickTimer, 'slowdown'>;
  readonly peers: Pick<PeerTable, 'endpoint'>;
  readonly send: SendEngineMessage;
}

export class LinkMonitor implements LinkView {
  readonly #deps: LinkMonitorDeps;
  /** The connected peers. A new connection starts with nothing in transit. */
  readonly #links = new Map<ReplicaId, Link>();
  #hasMessagesDue = false;
  #warnedAtMs = -Infinity;
  #areDeliveryProbesRequested = false;
  /** Set by the `DelayMonitor`. */
  delays = zeroDelayLinks.delays;

  constructor(deps: LinkMonitorDeps) {
    this.#deps = deps;
  }

  /** `connection` is the result of `Endpoint.connectionOf`. */
  onConnection(peer: ReplicaId, isUp: boolean, connection?: object): void {
    if (isUp) this.#links.set(peer, new Link(this.#deps.clock.nowMs(), connection));
    else this.#links.delete(peer);
  }

  /** Records that a message has arrived from the peer, so the peer is not silent. */
  onFrame(from: ReplicaId, bytes: number): void {
    const link = this.#links.get(from);
    if (link === undefined) return;
    link.wasHeardSinceTick = true;
    // Assume that the incomplete frame has now arrived, unless this frame is too small to be it.
    if (bytes >= link.partialBytes) link.partialBytes = 0;
  }

  pollTransit(peer: ReplicaId, direction: LinkDirection, sentAtMs: number): boolean {
    const link = this.#links.get(peer);
    if (link === undefined) return false;
    const lane = link[direction];
    if (lane.clearedAtMs > sentAtMs) return false;
    const { clock, timer, timings } = this.#deps;
    const sinceProbeMs = clock.nowMs() - lane.probedAtMs;
    if (lane.probedAtMs <= sentAtMs || sinceProbeMs >= timer.slowdown * timings.heartbeatMs)
      lane.isProbeDue = this.#hasMessagesDue = true;
    // Keep waiting for an outbound message, since a resend would only queue behind it. Give up on
    // an inbound message if the peer is silent, so that another peer can be asked.
    return direction === 'outbound' || !this.isSilent(peer);
  }

  isSilent(peer: ReplicaId): boolean {
    const link = this.#links.get(peer);
    if (link === undefined) return true;
    if (this.isCongested(peer)) return false;
    const silenceMs = this.#deps.clock.nowMs() - link.heardAtMs;
    const timeoutMs = electionTimeoutOf({ timings: this.#deps.timings, links: this });
    return !link.wasHeardSinceTick && silenceMs >= timeoutMs + link.roundTripMs;
  }

  isCongested(peer: ReplicaId): boolean {
    const congestedAtMs = this.#links.get(peer)?.congestedAtMs ?? -Infinity;
    // Two election timeouts allow for a few TCP retransmissions. More would delay failovers.
    return this.#deps.clock.nowMs() - congestedAtMs < 2 * this.#deps.timings.electionTimeoutMsMin;
  }

  /** For each peer that has confirmed a full-size packet, how long ago it last did. */
  deliveryAges(): [peer: ReplicaId, ageMs: number][] {
    const nowMs = this.#deps.clock.nowMs();
    const ages: [ReplicaId, number][] = [];
    for (const [peer, { congestedAtMs, shared }] of this.#links) {
      // A probe waits behind a large value, whose progress is as good a proof.
      const confirmedAtMs = Math.max(shared.echoedAtMs, congestedAtMs);
      if (confirmedAtMs > -Infinity) ages.push([peer, nowMs - confirmedAtMs]);
    }
    return ages;
  }

  requestDeliveryProbes(): void {
    this.#areDeliveryProbesRequested = true;
  }

  onMessage(from: ReplicaId, message: LinkMessage): void {
    const link = this.#links.get(from);
    if (link === undefined) return;
    const nowMs = this.#deps.clock.nowMs();
    link.wasHeardSinceTick = true;
    if (message.kind === 'link-progress') link.congestedAtMs = nowMs;
    else if (message.kind === 'link-probe') this.#onProbe(link, message);
    // Ignore an echo with a future timestamp: it answers a probe from before a restart.
    else if (message.sentAtMs <= nowMs) this.#onEcho(link, message, nowMs);
  }

  /** Queues the echo until `flush`, so that it is sent after the replies to earlier messages. */
  #onProbe(link: Link, { route, sentAtMs }: LinkProbe): void {
    this.#hasMessagesDue = true;
    // An `inbound` probe meets both conditions, because it is echoed on both lanes.
    if (route === 'votes' || route === 'inbound') link.timestampToEchoMs = sentAtMs;
    if (route !== 'votes') link[route].timestampToEchoMs = sentAtMs;
  }

  #onEcho(link: Link, { route, sentAtMs }: LinkProbe, nowMs: number): void {
    if (route === 'delivery') {
      link.shared.echoedAtMs = nowMs;
      return;
    }
    if (route === 'votes') {
      link.echoedProbeSentAtMs = sentAtMs;
      link.roundTripMs = nowMs - sentAtMs;
      return;
    }
    const lane = link[route];
    lane.clearedAtMs = Math.max(lane.clearedAtMs, sentAtMs);
    lane.waitingSinceMs = lane.clearedAtMs < lane.probedAtMs ? lane.clearedAtMs : Infinity;
  }

  onTick(nowMs: number): void {
    const { endpoint } = this.#deps.peers;
    for (const [peer, link] of this.#links) {
      this.#checkPartialFrame(peer, link, endpoint?.partialFrameBytes?.(peer) ?? 0, nowMs);
      if (link.wasHeardSinceTick) link.heardAtMs = nowMs;
      link.wasHeardSinceTick = false;
      this.#warnIfSlow(peer, link, 'outbound', nowMs);
      this.#warnIfSlow(peer, link, 'inbound', nowMs);
      this.#probeDeliveryIfDue(peer, link, nowMs);
    }
    this.#areDeliveryProbesRequested = false;
  }

  #probeDeliveryIfDue(peer: ReplicaId, { delivery, shared }: Link, nowMs: number): void {
    const { send, timings } = this.#deps;
    const [{ probedAtMs }, { echoedAtMs }] = [delivery, shared];
    const sharedWaitMs =
      echoedAtMs >= shared.probedAtMs ? timings.probeIntervalMs : sharedProbeRetryMs;
    if (!this.#areDeliveryProbesRequested && nowMs - shared.probedAtMs < sharedWaitMs) return;
    const isUrgent = this.#areDeliveryProbesRequested || echoedAtMs === -Infinity;
    // A peer that has just connected may not accept probes yet, so repeat an urgent one soon.
    const urgentIntervalMs = echoedAtMs >= probedAtMs ? 0 : timings.probeIntervalMs / 4;
    if (nowMs - probedAtMs < (isUrgent ? urgentIntervalMs : timings.probeIntervalMs)) return;
    delivery.probedAtMs = shared.probedAtMs = nowMs;
    send(peer, { kind: 'link-probe', route: 'delivery', sentAtMs: Math.floor(nowMs) });
  }

  /**
   * Checks whether an incomplete frame has grown since the last tick, which shows that the link is
   * slow but working. If so, marks the link as congested and tells the peer.
   */
  #checkPartialFrame(peer: ReplicaId, link: Link, bytes: number, nowMs: number): void {
    const before = link.partialBytes;
    link.partialBytes = bytes;
    if (before === 0 || link.partialBytes <= before) return;
    link.congestedAtMs = nowMs;
    if (nowMs - link.reportedProgressAtMs < this.#deps.timings.heartbeatMs) return;
    link.reportedProgressAtMs = nowMs;
    link.wasHeardSinceTick = true;
    this.#deps.send(peer, { kind: 'link-progress' });
  }

  #warnIfSlow(peer: ReplicaId, link: Link, direction: LinkDirection, nowMs: number): void {
    const { probedAtMs, waitingSinceMs } = link[direction];
    // For example, if a votes probe sent at 900 ms has been echoed, but a bulk probe sent at 600 ms
    // has not, the bulk lane lags by 300 ms.
    const lagMs = Math.min(link.echoedProbeSentAtMs, probedAtMs) - waitingSinceMs;
    if (lagMs < slowLagMs || nowMs - probedAtMs > slowLagMs) return;
    if (nowMs - this.#warnedAtMs < warningIntervalMs) return;
    this.#warnedAtMs = nowMs;
    this.#deps.logger.warn(
      { event: 'slow-link', peer, direction, lagMs },
      'values are queuing on the link to a peer; unless the receiver is catching up or short of ' +
        'CPU, send less data, or add bandwidth',
    );
  }

  /** Sends the probes and echoes that are due. Call at the end of each pass of the event loop. */
  flush(): void {
    if (!this.#hasMessagesDue) return;
    this.#hasMessagesDue = false;
    const sentAtMs = Math.floor(this.#deps.clock.nowMs());
    for (const [peer, link] of this.#links) {
      this.#echo(peer, link, 'votes');
      this.#echo(peer, link.outbound, 'outbound');
      this.#echo(peer, link.inbound, 'inbound');
      this.#echo(peer, link.delivery, 'delivery');
      // Probe the votes lane too, to measure how far the bulk lane lags behind it. An inbound probe
      // makes this unnecessary, because the peer echoes it on both lanes.
      if (link.outbound.isProbeDue && !link.inbound.isProbeDue)
        this.#deps.send(peer, { kind: 'link-probe', route: 'votes', sentAtMs });
      this.#probe(peer, link.outbound, 'outbound', sentAtMs);
      this.#probe(peer, link.inbound, 'inbound', sentAtMs);
    }
  }

  #echo(peer: ReplicaId, state: Pick<Link, 'timestampToEchoMs'>, route: ProbeRoute): void {
    const sentAtMs = state.timestampToEchoMs;
    state.timestampToEchoMs = undefined;
    if (sentAtMs !== undefined) this.#deps.send(peer, { kind: 'link-echo', route, sentAtMs });
  }

  #probe(peer: ReplicaId, lane: LaneProbes, route: LinkDirection, sentAtMs: number): void {
    if (!lane.isProbeDue) return;
    lane.isProbeDue = false;
    // After a pause in probing, forget the older unanswered probes. They were probably lost.
    const isResumed = sentAtMs - lane.probedAtMs > slowLagMs + this.#deps.timings.heartbeatMs;
    lane.waitingSinceMs = isResumed ? sentAtMs : Math.min(lane.waitingSinceMs, sentAtMs);
    lane.probedAtMs = sentAtMs;
    this.#deps.send(peer, { kind: 'link-probe', route, sentAtMs });
  }
}
