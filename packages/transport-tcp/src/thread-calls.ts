/**
 * Asynchronous calls in both directions between two threads.
 *
 * The transport's options reach the worker thread by cloning, so they cannot hold a MessagePort.
 * They hold the name of a BroadcastChannel instead.
 */
import threads from 'node:worker_threads';

type Methods<T> = { readonly [Name in keyof T]: (argument: never) => unknown };

type CallMessage = { readonly id: number } & (
  | { readonly kind: 'call'; readonly name: string; readonly argument: unknown }
  | { readonly kind: 'result'; readonly value: unknown }
  | { readonly kind: 'error'; readonly message: string }
);

/** Limits how many calls can queue up while the other thread is blocked. */
const pendingCallsMax = 2_048;

/**
 * One end of the channel. `Remote` lists the methods of the other end, whose arguments and results
 * must be cloneable.
 */
export class ThreadCalls<Remote extends Methods<Remote>> {
  readonly #channel: threads.BroadcastChannel;
  readonly #pending = new Map<number, { resolve(value: never): void; reject(e: Error): void }>();
  #lastId = 0;
  #isClosed = false;

  constructor(name: string, methods: object) {
    this.#channel = new threads.BroadcastChannel(name);
    this.#channel.onmessage = (event) => {
      const message = (event as { readonly data: CallMessage }).data;
      if (message.kind === 'call') return void this.#serve(methods, message);
      const call = this.#pending.get(message.id);
      this.#pending.delete(message.id);
      if (message.kind === 'result') call?.resolve(message.value as never);
      else call?.reject(new Error(message.message));
    };
  }

  /** Lets this thread exit while the channel is open. */
  unref(): void {
    this.#channel.unref();
  }

  call<Name extends keyof Remote & string>(
    name: Name,
    argument: Parameters<Remote[Name]>[0],
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) throw new Error('the transport has closed');
      if (this.#pending.size >= pendingCallsMax)
        throw new Error(`${pendingCallsMax} calls are already waiting for a blocked thread`);
      const id = (this.#lastId += 1);
      this.#post({ kind: 'call', id, name, argument });
      this.#pending.set(id, { resolve, reject });
    });
  }

  /** Closes the channel and rejects the pending calls. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#channel.close();
    for (const call of this.#pending.values()) call.reject(new Error('the transport has closed'));
    this.#pending.clear();
  }

  async #serve(methods: object, call: Extract<CallMessage, { kind: 'call' }>): Promise<void> {
    const { argument, id, name } = call;
    try {
      const method = (methods as Record<string, (argument: unknown) => unknown>)[name];
      this.#post({ kind: 'result', id, value: await method?.(argument) });
    } catch (error) {
      this.#post({ kind: 'error', id, message: (error as Error).message });
    }
  }

  #post(message: CallMessage): void {
    if (!this.#isClosed) this.#channel.postMessage(message);
  }
}
