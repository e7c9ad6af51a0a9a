/**
 * Connects two threads with birpc, for asynchronous calls in both directions.
 *
 * The transport's options reach the worker thread by cloning, so they cannot hold a MessagePort.
 * They hold the name of a BroadcastChannel instead.
 */
import threads from 'node:worker_threads';
import { type BirpcReturn, createBirpc } from 'birpc';

/** Limits how many calls can queue up while the other thread is blocked. */
const pendingCallsMax = 2_048;

/**
 * Opens one end of the channel `name`, which serves `methods`. `Remote` lists the methods of the
 * other end. Arguments and results must be cloneable, and errors keep only their message. Calls
 * have no timeout. `$close` closes the channel and rejects the pending calls.
 */
export function openThreadCalls<Remote extends object>(
  name: string,
  methods: object,
  { keepsThreadAlive }: { readonly keepsThreadAlive: boolean },
): BirpcReturn<Remote, object> {
  const channel = new threads.BroadcastChannel(name);
  let pendingCalls = 0;
  const calls: BirpcReturn<Remote, object> = createBirpc<Remote, object>(methods, {
    post(message) {
      if (!calls.$closed) channel.postMessage(message);
    },
    on(receive) {
      channel.onmessage = (event) => receive((event as { readonly data: unknown }).data);
    },
    off: () => channel.close(),
    // birpc sends an error in the field `e`. An error's `cause` might not be cloneable.
    serialize: (message: { readonly e?: Error }) => ({
      ...message,
      e: message.e && new Error(message.e.message),
    }),
    async onRequest(_request, send) {
      if (pendingCalls >= pendingCallsMax)
        throw new Error(`${pendingCallsMax} calls are already waiting for a blocked thread`);
      pendingCalls += 1;
      await send().finally(() => (pendingCalls -= 1));
    },
    // If a result cannot be cloned, birpc then replies with the error instead of throwing it here.
    onGeneralError: (_error, servedMethod) => servedMethod !== undefined,
    timeout: -1,
  });
  if (!keepsThreadAlive) channel.unref();
  return calls;
}
