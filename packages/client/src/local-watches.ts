/** Watches on the process that runs a replica: the client's watchers, fed by the gateway's hub. */
import { RslError } from '@rsl/core';
import { systemClock } from '@rsl/core/protocol';
import type { MachineInstance } from '@rsl/machine';
import { callsByName, Watchers } from '@rsl/machine/internal';
import { decodeQueryResult, encodeQuery, type QueryCodec } from './client/query-api.ts';
import { budgetOf } from './gateway/budgets/memory-budget.ts';
import type { QueryMachine } from './gateway/query-machine.ts';
import type { SharedResult } from './gateway/watches/watch-entry.ts';
import {
  type HubReplica,
  type WatchContext,
  type WatchHub,
  watchHubOf,
} from './gateway/watches/watch-hub.ts';
import { confirmIntervalMs } from './protocol/client-messages.ts';

/** The user of the application's own watches, which have a share like any other user's. */
const application = Symbol('application');

/** Returns the watchers of a replica. They end when the replica stops. */
export function createLocalWatchers(
  replica: HubReplica,
  machine: QueryMachine & { readonly codec?: QueryCodec },
  context: WatchContext,
): Watchers {
  const hub = watchHubOf(replica, machine, context) as WatchHub;
  const { codec = {} } = machine;
  const owner = { account: budgetOf(context.clock).open(), user: application };
  owner.account.logIn(application, /* connectionBytes */ 0);
  const { clock = systemClock } = context;
  const watchers = new Watchers({
    subscribe(query, subscriber) {
      const onResult = ({ bytes }: SharedResult): void => subscriber.onResult(bytes);
      return hub.subscribe(query, { onResult, onError: (e) => subscriber.onError(e) }, owner);
    },
    encodeQuery: (query) => encodeQuery(codec, query),
    decodeResult: (result) => decodeQueryResult(codec, result),
    confirmation: {
      intervalMs: confirmIntervalMs,
      timeoutError: () => unconfirmedError(hub.lastError),
    },
    clock,
  });
  hub.confirmationListeners.add(() => watchers.onConfirmed(clock.nowMs() - hub.currentAtMs(owner)));
  const onEnded = (): void => {
    watchers.close(stoppedError(replica.ended.reason as RslError));
    owner.account.close();
  };
  if (replica.ended.aborted) onEnded();
  else replica.ended.addEventListener('abort', onEnded);
  return watchers;
}

/** Returns one function for each query of `instance`, which watches that query on `replica`. */
export function localWatches(
  replica: HubReplica,
  instance: MachineInstance,
  context: WatchContext,
): object {
  const watchers = createLocalWatchers(replica, instance, context);
  const names = Object.keys(instance.queries(replica) as object);
  return callsByName(names, (call, options) => watchers.open(call, options), 'watch');
}

function unconfirmedError(cause: RslError | undefined): RslError {
  if (cause?.code === 'RSL_DIVERGED') return cause;
  const message =
    'no leader with a quorum has confirmed within timeoutMs that the watched result is current; ' +
    'the node is cut off or too busy, so watch on another node, or try again';
  return new RslError('RSL_NOT_LEADER', message, cause && { cause });
}

/** Returns undefined after a normal close. */
const stoppedError = (cause: RslError): RslError | undefined =>
  cause.code === 'RSL_CLOSED'
    ? undefined
    : new RslError('RSL_CLOSED', `the replica stopped: ${cause.message}; watch on another one`, {
        cause,
      });
