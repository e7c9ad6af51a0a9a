/**
 * Buffers protocol inputs while a snapshot is being installed.
 * - A status update, such as a peer's connection state, replaces the previous update.
 * - If the buffer is full, a new read is dropped, and its caller times out.
 * - A request for a membership change is never dropped. Each belongs to a pending call.
 */
import type { Input } from '@rsl/core/protocol';

const kindsAffectingVotes = new Set<Input['kind']>([
  'rollback-check-passed',
  'clock-skew',
  'closing',
  'log-stall',
  'policy',
  'storage',
]);

/**
 * Returns true for inputs that affect voting. They must never be buffered, because a replica keeps
 * voting while it waits for a snapshot.
 */
export const affectsVotes = (input: Input): boolean => kindsAffectingVotes.has(input.kind);

export class InputBuffer {
  readonly #inputsMax: number;
  #inputs = new Map<string, Input>();
  #submissionCount = 0;

  constructor(inputsMax: number) {
    this.#inputsMax = inputsMax;
  }

  get size(): number {
    return this.#inputs.size;
  }

  add(input: Input): void {
    if (input.kind === 'cancel-read' && this.#inputs.delete(`read ${input.read}`)) return;
    const key = this.#keyOf(input);
    if (input.kind === 'read' && this.#inputs.size >= this.#inputsMax) return;
    // A Map iterates in insertion order, so delete the key first to move the input to the end.
    this.#inputs.delete(key);
    this.#inputs.set(key, input);
  }

  drain(): Input[] {
    const inputs = [...this.#inputs.values()];
    this.#inputs = new Map();
    return inputs;
  }

  /** Returns the input's key. An input replaces any buffered input with the same key. */
  #keyOf(input: Input): string {
    switch (input.kind) {
      case 'read':
        return `read ${input.read}`;
      case 'cancel-read':
        return `cancel-read ${input.read}`;
      case 'connection':
        return `connection ${input.peer}`;
      case 'change-submission':
        this.#submissionCount += 1;
        return `change-submission ${this.#submissionCount}`;
      default:
        return input.kind;
    }
  }
}
