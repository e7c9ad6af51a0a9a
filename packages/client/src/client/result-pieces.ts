/** Reassembles, on a client, a result that arrives in several frames. */
import { frameError } from '@rsl/core/protocol';
import { resultBytesMax } from '../protocol/client-messages.ts';

export class ResultPieces {
  #pieces: Uint8Array[] = [];
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#pieces.length === 0;
  }

  /** Throws RSL_FRAME_INVALID if the piece is empty, or the result becomes too large. */
  add(piece: Uint8Array): void {
    this.#bytes += piece.length;
    if (piece.length === 0) throw frameError('received an empty piece of a result');
    if (this.#bytes > resultBytesMax)
      throw frameError(`received a result of more than ${resultBytesMax} bytes`);
    this.#pieces.push(piece);
  }

  /** Returns the whole result, and forgets its pieces. */
  end(lastPiece: Uint8Array): Uint8Array {
    const result = Buffer.concat([...this.#pieces, lastPiece]);
    this.clear();
    return result;
  }

  clear(): void {
    this.#pieces = [];
    this.#bytes = 0;
  }
}
