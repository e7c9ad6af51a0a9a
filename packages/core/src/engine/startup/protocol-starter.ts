/**
 * Takes a replica from its start to the point where it votes. The replica first finds or creates
 * its group, and then passes the *rollback check*, in which peers confirm that its log is not an
 * older copy. No slot may be held either; see `SkipAgreement`. Only then is the protocol
 * created. The *store ID* is a random ID by which peers recognize the log.
 */
import { asRslError } from '../../errors/as-rsl-error.ts';
import { RslError, storeRollbackError } from '../../errors/errors.ts';
import type { Input } from '../../paxos/input.ts';
import type { Membership } from '../../paxos/membership.ts';
import type { ProtocolFactory, RestoredState } from '../../paxos/protocol.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import type { Admission } from '../admission/admission.ts';
import type { PeerNotifier } from '../admission/peer-notifier.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { ExecutionLimit } from '../execution/execution-limit.ts';
import { checkMemberCount } from '../members/compatibility.ts';
import type { SkipAgreement } from '../skips/skip-agreement.ts';
import type { CreationAction, GroupCreator } from './group-creator.ts';
import type { CheckOutcome, RollbackDetector } from './rollback-detector.ts';

interface ProtocolStarterDeps extends EngineContext {
  readonly admission: Admission;
  readonly peerNotifier: PeerNotifier;
  readonly groupCreator: GroupCreator;
  readonly rollbackDetector: RollbackDetector;
  readonly executionLimit: Pick<ExecutionLimit, 'recordStart'>;
  readonly skipAgreement: Pick<SkipAgreement, 'mayJoin'>;
}

export class ProtocolStarter implements Component {
  readonly #deps: ProtocolStarterDeps;
  readonly #makeProtocol: ProtocolFactory;
  #restored: RestoredState;
  /** True while only a held slot keeps the protocol from starting. */
  #isHeld = false;
  /** Inputs from the optional parts' services that arrived before the protocol was created. */
  readonly earlyInputs: Input[] = [];

  constructor(deps: ProtocolStarterDeps, makeProtocol: ProtocolFactory) {
    this.#deps = deps;
    this.#makeProtocol = makeProtocol;
    this.#restored = deps.recovered.restored;
  }

  get isIdle(): boolean {
    const { groupCreator, rollbackDetector } = this.#deps;
    return groupCreator.isIdle && rollbackDetector.isCheckComplete && !this.#isHeld;
  }

  start(restored: RestoredState): void {
    this.#restored = restored;
    this.perform(this.#deps.groupCreator.start());
  }

  onTick(nowMs: number): void {
    const { groupCreator, rollbackDetector, timer, timings } = this.#deps;
    this.perform(groupCreator.onTick(nowMs, timings.discoveryIntervalMs, timer.slowdown));
    this.onRollbackCheck(rollbackDetector.recheckIfDue(nowMs));
    rollbackDetector.onTick(nowMs);
    if (this.#isHeld) this.#tryStartProtocol();
  }

  onPeer(peer: PeerIdentity, isUp: boolean): void {
    if (isUp) this.#deps.rollbackDetector.onPeerConnected(peer);
  }

  close(cause: RslError | undefined): void {
    if (cause === undefined) this.#deps.rollbackDetector.close();
    const message = 'the replica stopped before the group was created';
    this.#deps.groupCreator.close(new RslError('RSL_CLOSED', message, { cause }));
  }

  perform(action: CreationAction | undefined): void {
    if (action === undefined) return;
    if (action.kind === 'rolled-back') return this.#onRollbackDetected(undefined);
    if (action.kind === 'resume') return this.#onGroupCreated(action.membership);
    this.#deps.persist(action, () => {
      // Enter the configuration first, because it determines who may receive messages.
      if (action.kind === 'configuration') this.#onGroupCreated(action.membership);
      this.perform(this.#deps.groupCreator.onDurable());
    });
  }

  #onGroupCreated(membership: Membership): void {
    // The protocol may have started while `membership` was being written to the log. In that case,
    // it enters `membership` by itself, through `onConfigured`.
    if (this.#deps.lifecycle.protocol !== undefined) return;
    this.#setMembership(membership);
    this.#deps.peerNotifier.flush();
    const isNewStore = this.#deps.recovered.info.created;
    this.onRollbackCheck(this.#deps.rollbackDetector.start(membership, isNewStore));
  }

  onConfigured(membership: Membership): void {
    const { groupCreator, rollbackDetector } = this.#deps;
    this.#setMembership(membership);
    groupCreator.onConfigured(membership);
    const isNewStore = this.#deps.recovered.info.created;
    this.onRollbackCheck(rollbackDetector.onConfigured(membership, isNewStore));
  }

  #setMembership(membership: Membership): void {
    const { admission, all, application, limits, outbound } = this.#deps;
    checkMemberCount(membership, limits);
    outbound.setMembership(membership);
    admission.setMembership(membership);
    all.onMembership(membership);
    application.emit('configuration', { membership });
  }

  /**
   * Once the log is confirmed, records this start in the log, and lets the replica vote. Appends
   * are ordered, so the record precedes every promise and vote. The protocol must not wait for the
   * record: if the log is full, only a running protocol can free space.
   */
  onRollbackCheck(outcome: CheckOutcome, positionSeenByPeer?: number): void {
    if (outcome === undefined) return;
    if (outcome === 'rolled-back') return this.#onRollbackDetected(positionSeenByPeer);
    const { executionLimit, lifecycle, quiescence, rollbackDetector } = this.#deps;
    if (lifecycle.isRolledBack) return;
    executionLimit.recordStart(() => rollbackDetector.onStartCountDurable());
    if (lifecycle.protocol !== undefined) quiescence.wake({ kind: 'rollback-check-passed' });
    else this.#tryStartProtocol();
  }

  #tryStartProtocol(): void {
    const { application, disk, inbox, lifecycle, peers, installed, tracker } = this.#deps;
    if (lifecycle.isRolledBack || lifecycle.protocol !== undefined) return;
    this.#isHeld = !this.#deps.skipAgreement.mayJoin;
    if (this.#isHeld) return;
    lifecycle.protocol = this.#makeProtocol(tracker.membership, this.#restored);
    inbox.reportedExecutedThrough = application.progress.executedThrough;
    inbox.inputs.push(...this.earlyInputs.splice(0));
    if (installed.hasSnapshots || installed.hasConfigChange) {
      for (const id of peers.authorized.keys())
        inbox.push({ kind: 'connection', peer: id, up: true });
    }
    if (disk.isLow) inbox.push({ kind: 'storage', isDiskFull: true });
    inbox.scheduleTurn();
  }

  /**
   * Changes the store ID and stops the replica. A rolled-back log may have lost promises, so the
   * replica must rejoin as a new acceptor.
   */
  #onRollbackDetected(positionSeenByPeer: number | undefined): void {
    const { application, groupCommit, lifecycle, log, recovered } = this.#deps;
    if (lifecycle.isRolledBack) return;
    lifecycle.isRolledBack = true;
    groupCommit.close();
    lifecycle.protocol = undefined;
    application.leadership.end();
    const error = storeRollbackError(recovered.info.position, positionSeenByPeer);
    log.changeStoreId().then(
      () => lifecycle.fail(error),
      (failure: unknown) => lifecycle.fail(asRslError(failure)),
    );
  }
}
