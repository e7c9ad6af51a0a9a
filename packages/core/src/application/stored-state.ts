/**
 * Decides whether a replica may use the state that its state machine keeps on disk.
 *
 * A slot number does not identify a state, because a restore, a new group and a rolled-back log all
 * reuse slot numbers. The machine therefore also stores a *history*: a text that identifies the
 * batch that it executed last. A batch holds its leader's timestamp and ballot, and the random IDs
 * of the processes that sent its commands, so only one log has that batch in that slot. This
 * resembles the way in which Raft matches two logs by the term of one entry.
 *
 * If the release hashes the store's writes, the history ends with the running checksums. A restart
 * then continues them, and so cannot hide that the state differs from another member's.
 */
import type { Checksums } from '../codec/checksum-history.ts';
import { InvalidOptionError, messageOf, RslError } from '../errors/errors.ts';
import { wrongStateError } from '../errors/wrong-state.ts';
import { checkInteger } from '../options/check-integer.ts';
import type { Slot } from '../paxos/slot.ts';
import type { StateMachine, StateOwner, StoredPosition } from '../ports/state-machine.ts';

/**
 * The history that a machine stores while it loads the empty state, which is the snapshot of slot
 * 0. It stores slot 1 with it, so as not to pass for empty, although that slot may not exist yet.
 */
export const incompleteResetHistory = 'incomplete reset';

const checksumsSuffix = /\+([\da-f]{8})([\da-f]{8})$/;

const toHex = (checksum: number): string => (checksum >>> 0).toString(16).padStart(8, '0');

/** A position as a byte-level `StateMachine` may report it. */
export type OpenedPosition = Partial<StoredPosition> & { readonly slot: Slot };

/**
 * - `in-memory`: the machine has no `open`.
 * - `empty`: the machine reported slot 0.
 * - `trusted`: the state matches the log, or a snapshot has replaced it.
 * - `provisional`: the log lacks the state's slot. Nothing may read the state until execution has
 *   reached that slot and found it to match.
 * - `untrusted`: a snapshot must replace the state before anything is executed or read.
 */
export type StoredStateStatus = 'in-memory' | 'empty' | 'trusted' | 'provisional' | 'untrusted';

/** Calls the machine's `open`, if it has one. Throws RSL_INVALID_OPTION for an invalid result. */
export async function openPosition(
  machine: Pick<StateMachine, 'open'>,
  owner?: StateOwner,
): Promise<OpenedPosition | undefined> {
  if (machine.open === undefined) return undefined;
  let opened;
  try {
    opened = await machine.open(owner);
  } catch (cause) {
    if (cause instanceof RslError) throw cause;
    const message = `the state machine's open() threw: ${messageOf(cause)}`;
    throw new RslError('RSL_LOAD_FAILED', message, { cause });
  }
  const fields: OpenedPosition = typeof opened === 'number' ? { slot: opened } : { ...opened };
  const { slot, version, history } = fields;
  checkInteger('open().slot', slot, 0, Number.MAX_SAFE_INTEGER);
  if (typeof (history ?? '') !== 'string')
    throw new InvalidOptionError('open().history', `expected a string, got ${typeof history}`);
  // A database may return a missing history as null or as an empty string.
  return { slot, ...(version === undefined ? {} : { version }), ...(history ? { history } : {}) };
}

export class StoredState {
  readonly #group: string;
  /** The position that the machine reported at startup. Slot 0 once that state is replaced. */
  position: OpenedPosition;
  status: StoredStateStatus;
  /** The last slot that the state includes, but that neither the log nor a peer has. 0 if none. */
  lastLostSlot: Slot = 0;
  /**
   * True if a restart is expected to use the stored state instead of executing its slots again. A
   * state without a history is rebuilt at every start, but an empty state has no history yet.
   */
  readonly resumesAfterRestart: boolean;

  /** `group` is the group's name. `position` is undefined for a machine without `open`. */
  constructor(group = '', position?: OpenedPosition) {
    this.#group = group;
    this.position = position ?? { slot: 0 };
    if (position === undefined) this.status = 'in-memory';
    else this.status = position.slot === 0 ? 'empty' : 'untrusted';
    this.resumesAfterRestart = this.status === 'empty' || position?.history !== undefined;
  }

  /**
   * The last slot that the machine need not execute. If this is 100 and log replay starts at slot
   * 81, slots 81 to 100 are not passed to the machine again.
   */
  get appliedThrough(): Slot {
    return this.status === 'trusted' || this.status === 'provisional' ? this.position.slot : 0;
  }

  /** Throws RSL_WRONG_STATE if a snapshot of `slot` could erase the last copy of a later slot. */
  checkReplaceableBy(slot: Slot): void {
    if (slot >= this.lastLostSlot) return;
    const problem = `includes slot ${this.lastLostSlot}, which the only member's log lacks`;
    throw this.error(`${problem}, so it may be the last copy of that data`);
  }

  /**
   * Throws RSL_WRONG_STATE if the history names another group, or another value than the one that
   * this group has decided in the stored slot. `decidedChecksum` is that value's, if it is known.
   */
  checkNotForeign(decidedChecksum: number | undefined): void {
    if (!this.hasExecuted) return;
    const { history = '', slot } = this.position;
    if (!history.startsWith(`${this.#group}/${slot}/`))
      throw this.error(`belongs to another group than "${this.#group}"`);
    if (decidedChecksum !== undefined && !this.matches(decidedChecksum))
      throw this.error("holds commands that this group's log does not have");
  }

  /** Records that the machine has loaded a snapshot in place of the state that it reported. */
  onReplaced(): void {
    if (this.status === 'in-memory') return;
    this.position = { slot: 0 };
    this.status = 'trusted';
  }

  /** Returns the history of the state after `slot`, given the checksum of that slot's value. */
  historyOf(slot: Slot, checksum: number, running?: Checksums): string {
    const suffix =
      running === undefined ? '' : `+${toHex(running.values)}${toHex(running.outcomes)}`;
    return `${this.#group}/${slot}/${toHex(checksum)}${suffix}`;
  }

  /** The running checksums after the stored slot, if the machine has stored them. */
  get checksums(): Checksums | undefined {
    const [, values, outcomes] = checksumsSuffix.exec(this.position.history ?? '') ?? [];
    if (values === undefined || outcomes === undefined) return undefined;
    return { values: Number.parseInt(values, 16), outcomes: Number.parseInt(outcomes, 16) };
  }

  /** True if the stored history names a batch. One that a load has left behind does not. */
  get hasExecuted(): boolean {
    return this.position.history?.includes(`/${this.position.slot}/`) === true;
  }

  /** True if the stored history is that of the value with this checksum in the stored slot. */
  matches(checksum: number): boolean {
    const { history, slot } = this.position;
    return history?.replace(checksumsSuffix, '') === this.historyOf(slot, checksum);
  }

  /**
   * Throws RSL_WRONG_STATE unless the position agrees with what the group decided in its slot: the
   * value with this checksum, after which the group ran this application version.
   */
  confirm(checksum: number, groupVersion: number): void {
    const { history, slot, version = groupVersion } = this.position;
    if (history !== undefined && !this.matches(checksum))
      throw this.error(`differs from the group's history, ${this.historyOf(slot, checksum)}`);
    if (version !== groupVersion)
      throw this.error(`has version ${version}, but the group ran version ${groupVersion} then`);
    this.status = 'trusted';
  }

  /** `problem` completes the sentence "the stored state …". */
  error(problem: string): RslError {
    const { history = 'not stored', slot } = this.position;
    return wrongStateError(`(slot ${slot}, history ${history}) ${problem}`);
  }
}
