import { requires } from '@rsl/contracts';
import type { Effect } from '../paxos/effect.ts';
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { LayerCodec } from '../ports/layer.ts';
import type { Logger } from '../ports/logger.ts';
import type { LogStore } from '../ports/log-store.ts';
import { unreachable } from '../unreachable.ts';
import type { Counters } from '../metrics/counters.ts';
import type { GroupCommit } from './group-commit.ts';
import type { Application } from '../boundary.ts';
import type { Metrics } from '../metrics/metrics.ts';
import type { Outbound } from './outbound.ts';
import type { CatchUpServer } from './catch-up-server.ts';
import type { MembershipTracker } from './membership-tracker.ts';

export interface EffectRunnerContext {
  readonly commit: GroupCommit;
  readonly outbound: Outbound;
  readonly application: Application;
  readonly metrics: Metrics;
  readonly catchUpServer: CatchUpServer;
  readonly log: LogStore;
  readonly layers: ReadonlyMap<number, LayerCodec>;
  readonly counters: Counters;
  readonly logger: Logger;
  readonly self: ReplicaId;
  /** What a layer of this replica reveals to itself, to hear that something is durable. */
  readonly deliverLayerMessage: (channel: number, message: object) => void;
  /** The replica is in another configuration from now on. */
  readonly onConfigured: (membership: Membership) => void;
  readonly onSettled: () => void;
  readonly membershipTracker: MembershipTracker;
  /** Nothing is begun any more. */
  readonly isStopped: () => boolean;
}

/** Does what a protocol asks for, and decides nothing. */
export class EffectRunner {
  readonly #parts: EffectRunnerContext;

  constructor(parts: EffectRunnerContext) {
    this.#parts = parts;
  }

  perform(effect: Effect): void {
    const { application, commit, counters, log, logger, metrics, outbound } = this.#parts;
    switch (effect.kind) {
      case 'persist':
        return commit.add(effect.records, effect.then);
      case 'send':
        return outbound.sendPaxosMessage(effect.to, effect.message);
      case 'execute':
        metrics.onDecided(effect.slot);
        return application.execute(effect.slot, effect.value);
      case 'reject':
        return counters.increment('valuesRejected');
      case 'read-ready':
        return application.onReadReady(effect.read);
      case 'serve':
        return this.#whenDurable(() => this.#parts.catchUpServer.serve(effect));
      case 'behind':
        return counters.increment('behind');
      case 'stopped':
        return counters.increment('configurationsEnded');
      case 'configured':
        return this.#parts.onConfigured(effect.membership);
      case 'settled':
        return this.#parts.onSettled();
      case 'add-peers':
        return this.#parts.membershipTracker.setExtraPeers(effect.peers);
      case 'truncate-log':
        // Before anything that is appended from now on: a decided-through would speak of slots that
        // an install has left without a value (P11).
        return log.truncate(effect.before);
      case 'leading':
        counters.increment('leading');
        return application.leadership.begin(effect.ballot);
      case 'recovered':
        counters.increment('recovered');
        return application.leadership.recover(effect.ballot);
      case 'following':
        application.leadership.end();
        metrics.onLeadershipLost();
        return application.emit('following', { leader: effect.leader });
      case 'alarm':
        counters.increment('alarms');
        return logger.error({ what: effect.reason }, 'alarm');
      case 'installed':
        return application.onSnapshotInstalled(effect.slot);
      case 'layer-send':
        return this.#sendLayers(effect.channel, effect.to, effect.message);
      case 'layer-send-durable':
        return this.#whenDurable(() => this.#reveal(effect));
      case 'layer-request':
        return application.handleLayerRequest(effect.channel, effect.request);
      default:
        return unreachable(effect);
    }
  }

  #sendLayers(channel: number, to: ReplicaId, message: object): void {
    const codec = this.#parts.layers.get(channel);
    requires(() => codec !== undefined, 'effect-1 a layer speaks on its own channel only');
    if (codec !== undefined) this.#parts.outbound.sendLayerMessage(to, channel, codec, message);
  }

  #reveal({ channel, message, to }: Effect & { readonly kind: 'layer-send-durable' }): void {
    if (to === this.#parts.self) return this.#parts.deliverLayerMessage(channel, message);
    this.#sendLayers(channel, to, message);
  }

  /** Once everything that this turn writes is durable. */
  #whenDurable(run: () => void): void {
    this.#parts.commit.whenDurable(() => {
      if (!this.#parts.isStopped()) run();
    });
  }
}
