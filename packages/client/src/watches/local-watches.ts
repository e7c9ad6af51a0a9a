/** Watches on the process that runs a replica, and the one hub that all of its watches share. */
import { type Clock, type Logger, RslError } from '@rsl/core';
import { systemClock } from '@rsl/core/internal';
import type { MachineInstance } from '@rsl/machine';
import { callsByName } from '@rsl/machine/internal';
import { budgetOf } from '../memory-budget.ts';
import { decodeQueryResult, encodeQuery, type QueryCodec } from '../query-api.ts';
import { type QueryMachine, withExceptionLog } from './query-machine.ts';
import type { SharedResult } from './watch-entry.ts';
import { WatchHub, type WatchHubOptions } from './watch-hub.ts';
import { Watchers } from './watchers.ts';

type HubReplica = WatchHubOptions['replica'];

export interface WatchContext {
  readonly clock?: Clock | undefined;
  readonly logger: Logger;
}

/** The user of the application's own watches, which have a share like any other user's. */
const application = Symbol('application');

const hubs = new WeakMap<HubReplica, WatchHub>();

/** Returns the hub of a replica, or undefined if its state machine has no queries. */
export function watchHubOf(
  replica: HubReplica,
  machine: QueryMachine | undefined,
  { clock = systemClock, logger }: WatchContext,
): WatchHub | undefined {
  if (machine?.query === undefined) return undefined;
  const query = withExceptionLog(machine.query.bind(machine), logger, clock);
  const hub =
    hubs.get(replica) ?? new WatchHub({ replica, query, changes: machine.changes, clock });
  hubs.set(replica, hub);
  return hub;
}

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
    timeoutError: () => unconfirmedError(hub.lastError),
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
