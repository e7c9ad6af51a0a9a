/**
 * Buffers protocol inputs during a snapshot install. A status input, such as a peer's connection
 * state, replaces its predecessor. Reads beyond the limit are dropped, and time out. Responses for
 * other layers (plug-ins) are never dropped, as each layer limits its own outstanding requests.
 */
import type { Input } from '@rsl/core/protocol';

export class InputBuffer {
  readonly #inputsMax: number;
  #inputs = new Map<string, Input>();
  #responseCount = 0;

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
    // Delete first, so that the input moves to the end of the order.
    this.#inputs.delete(key);
    this.#inputs.set(key, input);
  }

  drain(): Input[] {
    const inputs = [...this.#inputs.values()];
    this.#inputs = new Map();
    return inputs;
  }

  #keyOf(input: Input): string {
    switch (input.kind) {
      case 'read':
        return `read ${input.read}`;
      case 'cancel-read':
        return `cancel-read ${input.read}`;
      case 'connection':
        return `connection ${input.peer}`;
      case 'layer-response':
        this.#responseCount += 1;
        return `layer-response ${this.#responseCount}`;
      default:
        return input.kind;
    }
  }
}
