/**
 * Creates the group in the background at the first start, and logs what the node is waiting for.
 * Joining an existing group is handled by the replica itself.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Logger, type PeerAddress, type Replica, RslError } from '@rsl/core';
import { peerAddressOf } from './addresses.ts';

/** The time allowed for a peer's connection and handshake, once the peer dials this node. */
const handshakeMs = 500;
const contactStepMs = 50;
const attemptTimeoutMs = 5_000;
const retryDelayMs = 200;
/** The delay between "waiting" warnings doubles from the minimum to the maximum. */
const reportDelayMsMin = 3_000;
const reportDelayMsMax = 60_000;

export interface GroupFinderOptions {
  readonly members: readonly PeerAddress[];
  /** See `NodeOptions.bootstrap`. */
  readonly bootstrap: boolean | undefined;
  /** The longest delay between two attempts of a peer to connect to this node. */
  readonly reconnectDelayMsMax: number;
  readonly logger: Logger;
}

type FinderReplica = Pick<Replica, 'bootstrap' | 'ended' | 'id' | 'status'>;

export class GroupFinder {
  readonly #replica: FinderReplica;
  readonly #options: GroupFinderOptions;
  /** Why the last attempt to create the group failed, unless it only timed out. */
  #refusal: RslError | undefined;
  #remainingContactMs = 0;

  constructor(replica: FinderReplica, options: GroupFinderOptions) {
    this.#replica = replica;
    this.#options = options;
  }

  start(): void {
    const { bootstrap, members } = this.#options;
    // By default, only the first member creates the group. Each node agrees to only one initial
    // member list in its lifetime, so competing lists could prevent the group from ever forming.
    if (bootstrap ?? members[0]?.id === this.#replica.id)
      this.#runInBackground(this.#createGroup());
    this.#runInBackground(this.#reportWhileWaiting());
  }

  #runInBackground(task: Promise<void>): void {
    task.catch((err: unknown) => {
      if (this.#replica.ended.aborted) return;
      this.#options.logger.error({ event: 'bootstrap', err }, 'failed to create the group');
    });
  }

  /** Rejects if the replica stops. */
  #sleep(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.#replica.ended });
  }

  get #needsGroup(): boolean {
    const { configuration, state } = this.#replica.status();
    // The configuration number is 0 until the node has found or created its group.
    return configuration === 0 && state !== 'stopped';
  }

  async #createGroup(): Promise<void> {
    const { bootstrap, logger, members } = this.#options;
    // Wait before creating the group, in case it already exists. Even if all nodes in `members`
    // have lost their data, members that were added later may still be running the group. Those
    // members keep dialing this node, so give them time to connect.
    if (bootstrap === undefined && this.#needsGroup) await this.#waitForContact();
    while (this.#needsGroup) {
      try {
        const outcome = await this.#replica.bootstrap(members, { timeoutMs: attemptTimeoutMs });
        if (outcome === 'bootstrapped')
          logger.info({ event: 'bootstrap', outcome }, 'group bootstrapped');
        return;
      } catch (error) {
        if (!(error instanceof RslError)) throw error;
        // Retry even after a refusal, which is normal if the group already exists. The loop ends
        // once this node learns of that group.
        this.#refusal = error.code === 'RSL_BOOTSTRAP_INCOMPLETE' ? undefined : error;
      }
      await this.#sleep(retryDelayMs);
    }
  }

  /**
   * Waits in short steps, because the node accepts no connections while its event loop is blocked.
   * A single timer could expire during such a stall, but here a stall uses up only one step.
   */
  async #waitForContact(): Promise<void> {
    this.#remainingContactMs = this.#options.reconnectDelayMsMax + handshakeMs;
    while (this.#remainingContactMs > 0 && this.#needsGroup) {
      await this.#sleep(contactStepMs);
      this.#remainingContactMs -= contactStepMs;
    }
  }

  async #reportWhileWaiting(): Promise<void> {
    for (let delayMs = reportDelayMsMin; ; delayMs = Math.min(2 * delayMs, reportDelayMsMax)) {
      await this.#sleep(delayMs);
      const { alarms, configuration, members, peers, state } = this.#replica.status();
      if (state !== 'waiting') return;
      const alarm = alarms.find(
        ({ kind }) => kind === 'not-admitted' || kind === 'unknown-members',
      );
      if (alarm !== undefined) {
        this.#options.logger.warn({ event: 'waiting' }, `waiting for the group: ${alarm.message}`);
        continue;
      }
      const missing = (configuration === 0 ? peers : members).filter(({ connected }) => !connected);
      const names = missing.map(({ addresses, id, lastError }) => {
        const reason = lastError === undefined ? '' : `: ${lastError}`;
        return `${id} at ${peerAddressOf(addresses)}${reason}`;
      });
      const unreachable = missing.length === 0 ? '' : `; cannot reach ${names.join('; ')}`;
      const fields = { event: 'waiting', unreachable: missing.map(({ id }) => id) };
      this.#options.logger.warn(fields, `${this.#describeWait(configuration)}${unreachable}`);
    }
  }

  #describeWait(configuration: number): string {
    if (configuration > 0) return 'waiting for a majority of the members';
    if (this.#remainingContactMs > 0) {
      return (
        `waiting for ${this.#remainingContactMs} ms more in case an existing group connects; ` +
        'this wait follows from transport.reconnectDelayMsMax'
      );
    }
    if (this.#refusal !== undefined) {
      return (
        `cannot create the group: ${this.#refusal.message}. If the group has never run, delete ` +
        'the data of all members, and start them with the same list of members'
      );
    }
    return 'waiting for the group, which is created once all of its first members are up';
  }
}
