/**
 * Holds the spans that the engine's thread publishes, until the application's thread takes them.
 * A diagnostics channel reaches only the subscribers on its own thread.
 */
import { spanChannel, type SpanMessage } from '../api/spans.ts';

/** Further spans are dropped, while the application's thread is blocked. */
const spansMax = 16_384;

export class SpanBuffer {
  readonly #spans: SpanMessage[] = [];
  readonly #add = (span: unknown): void => {
    if (this.#spans.length < spansMax) this.#spans.push(span as SpanMessage);
  };

  /** Returns the spans since the last call, and goes on collecting if `isTracing`. */
  take(isTracing: boolean): SpanMessage[] {
    spanChannel.unsubscribe(this.#add);
    if (isTracing) spanChannel.subscribe(this.#add);
    return this.#spans.splice(0);
  }
}
