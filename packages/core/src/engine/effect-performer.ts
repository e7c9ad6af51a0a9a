/**
 * Performs the *effects* that the pure protocol returns: log writes, messages, and calls to the
 * application. Effects named `layer-…` come from *layers*, which are protocol plug-ins.
 */
import { requires, unreachable } from '@rsl/contracts';
import { RslError } from '../errors/errors.ts';
import type { Effect } from '../paxos/effect.ts';
import type { Input } from '../paxos/input.ts';
import type { Membership, ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { EngineComponents } from './components.ts';
import type { LocalEngineOptions } from './engine-options.ts';

/** The callbacks from `EffectPerformer` into the event loop. */
interface EffectHost {
  /** False once the engine has stopped, or has found that its log is an outdated copy. */
  isActive(): boolean;
  onConfigured(membership: Membership): void;
  /** Queues an input for the protocol, and wakes the event loop. */
  wakeWithInput(input: Input): void;
}

export class EffectPerformer {
  readonly #components: EngineComponents;
  readonly #options: LocalEngineOptions;
  readonly #host: EffectHost;
  /** The last slot of a configuration that has ended. Undefined once the next one has started. */
  #configurationEndSlot: Slot | undefined;

  constructor(components: EngineComponents, options: LocalEngineOptions, host: EffectHost) {
    this.#components = components;
    this.#options = options;
    this.#host = host;
  }

  perform(effect: Effect): void {
    const { application, counters, log, logger, metrics } = this.#options;
    switch (effect.kind) {
      case 'persist':
        return this.#components.groupCommit.add(effect.records, effect.then);
      case 'send':
        return this.#components.outbound.sendPaxosMessage(effect.to, effect.message);
      case 'execute':
        metrics.onDecided(effect.slot);
        return application.execute(effect.slot, effect.value);
      case 'reject':
        return counters.increment('valuesRejected');
      case 'read-ready':
        return this.#components.memberMonitor.readGate.onReadReady(effect.read);
      case 'serve':
        return this.#afterDurable(() => this.#components.catchUpServer.serve(effect));
      case 'snapshot-needed':
        counters.increment('snapshotsNeeded');
        return this.#components.memberMonitor.onSnapshotNeeded(effect.neededSlot);
      case 'stopped':
        this.#configurationEndSlot = effect.slot;
        return counters.increment('configurationsEnded');
      case 'configured':
        this.#configurationEndSlot = undefined;
        return this.#host.onConfigured(effect.membership);
      case 'reconfiguration-complete':
        return this.#onReconfigurationComplete();
      case 'set-extra-peers':
        return this.#components.admission.setExtraPeers(effect.peers);
      case 'truncate-log':
        // Truncate now, without waiting for pending writes. If a peer's snapshot of slot 100 was
        // just installed, the log may hold stale votes in slots up to 100. Those votes must be gone
        // before a later record marks the slots as decided.
        return log.truncate(effect.before);
      case 'leave-space-for-snapshots':
        return log.leaveSpaceForSnapshots?.(effect.volume, effect.bytes);
      case 'leading':
      case 'recovered':
      case 'following':
      case 'transfer-reply':
      case 'stalled':
        return this.#performLeadership(effect);
      case 'alarm':
        counters.increment('alarms');
        return logger.error({ what: effect.reason }, 'alarm');
      case 'installed':
        this.#components.memberMonitor.divergenceRecord.onSnapshotInstalled(effect.slot);
        return application.onSnapshotInstalled(effect.slot);
      case 'layer-send':
        return this.#sendLayerMessage(effect.channel, effect.to, effect.message);
      case 'layer-send-durable':
        return this.#afterDurable(() => this.#routeLayerMessage(effect));
      case 'layer-request':
        return application.handleLayerRequest(effect.channel, effect.request);
      default:
        return unreachable(effect);
    }
  }

  /** Call after each `protocol.step`. Throws if a configuration ended and no new one started. */
  checkNextConfigurationStarted(): void {
    if (this.#configurationEndSlot === undefined) return;
    const problem = `the group changed its members in slot ${this.#configurationEndSlot}`;
    throw new RslError(
      'RSL_INCOMPATIBLE',
      `${problem}; add the config-change layer to this replica`,
    );
  }

  #performLeadership(
    effect: Effect & { kind: 'leading' | 'recovered' | 'following' | 'transfer-reply' | 'stalled' },
  ): void {
    const { application, counters, metrics } = this.#options;
    switch (effect.kind) {
      case 'leading': {
        counters.increment('leading');
        const { initialState } = this.#components.membershipTracker.membership;
        return application.leadership.begin(effect.ballot, initialState?.slot ?? 0);
      }
      case 'recovered':
        counters.increment('recovered');
        return application.leadership.markRecovered(effect.ballot);
      case 'following':
        application.leadership.end();
        metrics.onLeadershipLost();
        return application.emit('following', { leader: effect.leader, cookie: effect.cookie });
      case 'transfer-reply':
        return this.#components.transferCalls.onReply(effect);
      case 'stalled':
        return this.#components.election.onSlotStalled(effect.slot);
      default:
        return unreachable(effect);
    }
  }

  #onReconfigurationComplete(): void {
    const { admission, bootstrapper, membershipTracker } = this.#components;
    admission.onReconfigurationComplete(membershipTracker.membership.number);
    bootstrapper.onReconfigurationComplete();
  }

  /** Calls `run` once the writes so far are durable, if the engine is still active then. */
  #afterDurable(run: () => void): void {
    this.#components.groupCommit.whenDurable(() => {
      if (this.#host.isActive()) run();
    });
  }

  #sendLayerMessage(channel: number, to: ReplicaId, message: object): void {
    const codec = this.#options.layers.get(channel);
    requires(() => codec !== undefined, 'effect-1: a layer sends only on a registered channel');
    if (codec !== undefined)
      this.#components.outbound.sendLayerMessage(to, channel, codec, message);
  }

  /** Sends a layer's message. A layer may address itself, to learn when its writes are durable. */
  #routeLayerMessage({ channel, message, to }: Effect & { kind: 'layer-send-durable' }): void {
    if (to !== this.#options.self) return this.#sendLayerMessage(channel, to, message);
    this.#host.wakeWithInput({ kind: 'layer-message', channel, from: to, message });
  }
}
