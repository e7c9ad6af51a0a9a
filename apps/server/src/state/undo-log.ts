/**
 * Makes a script or transaction atomic. While the log is recording, each change to the state adds
 * a function that reverses it, and effects that cannot be reversed wait for the commit.
 */
import { requires } from '@rsl/contracts';

/** An upper estimate of the heap that one function and its captured variables take. */
const recordBytes = 128;

export class UndoLog {
  /** True between `begin` and `commit` or `rollBack`. */
  isRecording = false;
  /**
   * An estimate of the heap that the log keeps alive. It can stop a script, so it must be the same
   * on all replicas, whatever their clients and their snapshots in progress.
   */
  retainedBytes = 0;
  #undos: (() => void)[] = [];
  #effects: (() => void)[] = [];

  begin(): void {
    requires(() => !this.isRecording, 'undo-1: scripts and transactions begin one at a time');
    this.isRecording = true;
    this.retainedBytes = 0;
  }

  /** `undo` runs in the state just after its change. It keeps `bytes` of old data alive. */
  record(undo: () => void, bytes = 0): void {
    requires(() => this.isRecording, 'undo-2: changes are recorded only after begin');
    this.#undos.push(undo);
    this.retainedBytes += recordBytes + bytes;
  }

  /** Runs `effect` at the commit, or at once if the log is not recording. */
  afterCommit(effect: () => void, bytes = 0): void {
    if (!this.isRecording) return effect();
    this.#effects.push(effect);
    this.retainedBytes += recordBytes + bytes;
  }

  /** Keeps the changes, and runs the waiting effects in order. */
  commit(): void {
    const effects = this.#effects;
    this.#end();
    for (const effect of effects) effect();
  }

  /** Reverses the changes, newest first, and drops the waiting effects. */
  rollBack(): void {
    const undos = this.#undos;
    this.#end();
    for (const undo of undos.reverse()) undo();
  }

  #end(): void {
    this.isRecording = false;
    this.#undos = [];
    this.#effects = [];
  }
}
