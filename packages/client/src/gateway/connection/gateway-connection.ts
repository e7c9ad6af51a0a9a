/**
 * The replica's end of one client connection, from the login to the close. While the client is
 * served, each of its messages goes to the handler for commands, queries, requests or watches.
 */
import { type ClientConnectionEvents, frameError } from '@rsl/core/protocol';
import {
  clientProtocolVersion,
  clientProtocolVersionMin,
  type Hello,
  helloRequestNumber,
  type LeaderHint,
  readMessageFromClient,
} from '../../protocol/client-messages.ts';
import { describeOlderClient } from '../../protocol/version-mismatch.ts';
import { toWireError } from '../../protocol/wire-error.ts';
import type { Principal, RefusalEvent } from '../access/access-control.ts';
import { ConnectionWatches } from '../watches/connection-watches.ts';
import { hasNonMemberCertificate } from '../admin-requests.ts';
import { ConnectionCommands } from './connection-commands.ts';
import { ConnectionLoad } from './connection-load.ts';
import { ConnectionQueries } from './connection-queries.ts';
import { answerPing, answerRequest } from './connection-requests.ts';
import type { GatewayContext } from './gateway-context.ts';
import { type FrameSteps, Inbox } from './inbox.ts';
import { Outbox, slowReaderBytes } from './outbox.ts';
import { Replies } from './replies.ts';
import { checkQueryRole, countIfOverloaded, type ServedClient } from './served-client.ts';

/** A connection passes through these states in order, but can close in any of them. */
type State =
  | { readonly kind: 'awaiting-hello' }
  | { readonly kind: 'logging-in' }
  | Serving
  | { readonly kind: 'closed' };

interface Serving {
  readonly kind: 'serving';
  readonly client: ServedClient;
  readonly commands: ConnectionCommands;
  readonly queries: ConnectionQueries;
  /** Undefined until the client's first watch. */
  watches: ConnectionWatches | undefined;
}

/** The interval of `onTick`. */
export const gatewayTickMs = 500;
/** The login timeout. It is counted in ticks, so that a blocked event loop does not use it up. */
export const loginTicksMax = 5_000 / gatewayTickMs;
const refusalEventsByCode: Readonly<Record<string, RefusalEvent>> = {
  RSL_OVERLOADED: 'auth-overloaded',
  RSL_PERMISSION_DENIED: 'permission-denied',
};

export class GatewayConnection implements ClientConnectionEvents {
  /** See `Hello.isForAdmin`. */
  isForAdmin = false;
  #clientVersion = 0;
  readonly #context: GatewayContext;
  readonly #inbox: Inbox;
  readonly #outbox: Outbox;
  readonly #load: ConnectionLoad;
  readonly #replies: Replies;
  /** Aborts the login and any wait for a barrier when the connection closes. */
  readonly #abort = new AbortController();
  #state: State = { kind: 'awaiting-hello' };
  #loginTicks = 0;
  /** Set once the transport no longer limits or evicts the connection. */
  #admitted: Principal | undefined;

  constructor(context: GatewayContext) {
    this.#context = context;
    this.#inbox = new Inbox({
      lane: context.share.requests,
      user: () => this.#load.user,
      handle: (frame, receivedAtMs) => this.#onFrame(frame, receivedAtMs),
      onChange: () => this.#load.pauseOrResumeReading(),
      onFailed: (error) => {
        const fields = { user: this.#load.principal?.name, error: toWireError(error).message };
        if (this.#state.kind !== 'closed')
          context.access.logRefusal('frame-failed', context.connection.remote, fields);
        // Disconnect, so that the client resends its commands to another replica.
        this.end();
      },
    });
    this.#outbox = new Outbox(context.connection, this.end);
    this.#load = new ConnectionLoad(context, {
      inbox: this.#inbox,
      outbox: this.#outbox,
      queries: () => this.#serving?.queries,
      watches: () => this.#serving?.watches,
      end: this.end,
    });
    this.#replies = new Replies(context, this.#outbox, this.#load);
    context.connection.setAuthenticated?.(false);
  }

  get #serving(): Serving | undefined {
    return this.#state.kind === 'serving' ? this.#state : undefined;
  }

  frame(bytes: Uint8Array): void {
    this.#inbox.receive(bytes);
  }

  *#onFrame(bytes: Uint8Array, receivedAtMs: number): FrameSteps {
    const message = readMessageFromClient(bytes);
    const state = this.#state;
    if (message.kind === 'hello' && state.kind === 'awaiting-hello') return this.#onHello(message);
    if (state.kind !== 'serving')
      throw frameError('the client must send hello first, and wait for the welcome');
    if (this.isForAdmin !== (message.kind === 'request' && message.body.what === 'admin'))
      throw frameError('admin requests need a connection of their own');
    if (message.kind === 'commands') yield* state.commands.propose(message, receivedAtMs);
    else if (message.kind === 'watch')
      yield* (state.watches ??= createWatches(
        state.client,
        this.#clientVersion,
        this.end,
      )).onRequest(message);
    else if (message.kind !== 'request')
      throw frameError(`unexpected ${message.kind} message from a client`);
    else if (message.body.what === 'queries')
      void state.queries.add(message, message.body, receivedAtMs);
    else if (message.body.what === 'ping')
      answerPing(state.client, state.queries, message.number, message.body.refusedCount);
    else void answerRequest(state.client, message, message.body);
  }

  received(): void {
    this.#load.update();
  }

  drain(): void {
    this.#replies.onDrain();
    this.#serving?.watches?.scheduleFlush();
  }

  onTick(): void {
    // Measure on every tick, because the send queue can shrink without emitting an event.
    this.#load.update();
    // Disconnect a member that has been removed since its login.
    if (this.#admitted && hasNonMemberCertificate(this.#admitted, this.#context.replica))
      this.end();
    if (this.#state.kind === 'serving' || this.#state.kind === 'closed') return;
    this.#loginTicks += 1;
    if (this.#loginTicks < loginTicksMax) return;
    this.#context.access.logRefusal('auth-timeout', this.#context.connection.remote);
    this.end();
  }

  sendLeaderHint(hint: LeaderHint): void {
    if (this.#state.kind === 'serving') this.#replies.send(hint);
  }

  #onHello(hello: Hello): void {
    const { group, isForAdmin = false, version } = hello;
    this.#state = { kind: 'logging-in' };
    this.isForAdmin = isForAdmin;
    this.#clientVersion = version;
    const { access, connection, group: localGroup } = this.#context;
    // A newer client is accepted, because it also understands the messages of this version.
    if (group !== localGroup || version < clientProtocolVersionMin) {
      // Do not reveal the group's name to a client that still has to log in.
      const localGroupLabel = access.isRequiredFor(connection)
        ? 'another group'
        : `group "${localGroup}"`;
      const reason =
        group === localGroup
          ? describeOlderClient(clientProtocolVersion, version)
          : `a replica of ${localGroupLabel}, not "${group.slice(0, 128)}"`;
      const versions = { clientVersion: version, replicaVersion: clientProtocolVersion };
      if (group === localGroup) access.logRefusal('client-too-old', connection.remote, versions);
      this.#replies.send({ kind: 'refused', reason });
      return this.end();
    }
    let login;
    try {
      login = access.logIn(connection, hello, this.#abort.signal);
    } catch (error) {
      return this.#onLoginFailed(error);
    }
    if (!(login instanceof Promise)) return this.#onLoggedIn(login);
    login
      .then((principal) => this.#onLoggedIn(principal))
      .catch((error: unknown) => this.#onLoginFailed(error));
  }

  #onLoginFailed(thrown: unknown, knownEvent?: RefusalEvent): void {
    if (this.#state.kind === 'closed') return;
    const { access, connection } = this.#context;
    const error = toWireError(thrown);
    const fields = { certificate: connection.identity?.name, error: error.message };
    const event = knownEvent ?? refusalEventsByCode[error.code] ?? 'auth-failed';
    access.logRefusal(event, connection.remote, fields);
    this.#replies.send({ kind: 'denied', number: helloRequestNumber, error });
    this.end();
  }

  #onLoggedIn(principal: Principal): void {
    if (this.#state.kind === 'closed' || principal.revoked?.aborted === true) return this.end();
    const { connection, leaderHint, replica } = this.#context;
    try {
      this.#load.logIn(principal);
    } catch (error) {
      countIfOverloaded(this.#context, error);
      return this.#onLoginFailed(error, 'memory-full');
    }
    const client = {
      context: this.#context,
      principal,
      load: this.#load,
      outbox: this.#outbox,
      replies: this.#replies,
      signal: this.#abort.signal,
    };
    const [commands, queries] = [new ConnectionCommands(client), new ConnectionQueries(client)];
    this.#state = { kind: 'serving', client, commands, queries, watches: undefined };
    // Disconnect the client if its user is removed or changed, so that it must log in again.
    principal.revoked?.addEventListener('abort', this.end);
    // A removed member keeps its certificate, so it must not be able to crowd out clients.
    if (!hasNonMemberCertificate(principal, replica)) this.#admitted = principal;
    connection.setAuthenticated?.(this.#admitted !== undefined);
    const { commandBytesMax, pendingBytesMax, pendingCommandsMax } = replica.limits;
    const { multicallBytesMax } = replica.relay;
    const limits = { commandBytesMax, multicallBytesMax, pendingBytesMax, pendingCommandsMax };
    const { kind: _, address: leader, ...hint } = leaderHint();
    const { ticket } = principal;
    this.#replies.send({
      kind: 'welcome',
      replica: replica.id,
      roundTripMs: replica.relay.load.roundTripMs(),
      queryTimeoutMs: this.#context.queryTimeoutMs ?? 0,
      leader,
      ticket,
      ...hint,
      ...limits,
    });
  }

  /** Closes the connection from the replica's side. */
  readonly end = (): void => {
    if (this.#state.kind === 'closed') return;
    this.closed();
    this.#context.connection.close();
  };

  closed(): void {
    if (this.#state.kind === 'closed') return;
    const serving = this.#serving;
    this.#state = { kind: 'closed' };
    const { onClosed, share } = this.#context;
    this.#abort.abort();
    serving?.client.principal.revoked?.removeEventListener('abort', this.end);
    this.#load.close();
    serving?.queries.close();
    const steps = this.#cleanUp(serving?.watches?.close());
    share.background.clock.defer(() => void share.background.run(this.#load.user, steps));
    onClosed();
  }

  *#cleanUp(removals: Iterable<undefined> = []): Iterator<undefined> {
    yield* removals;
    this.#load.onCleanedUp();
  }
}

function createWatches(
  client: ServedClient,
  version: number,
  close: () => void,
): ConnectionWatches {
  const { context, load } = client;
  const { connection, hub, replica, share } = context;
  return new ConnectionWatches({
    hub,
    owner: { account: load.account, user: load.user },
    share,
    connection,
    sendsSmallAge: version >= 2,
    checkRole: (query) => checkQueryRole(client, query),
    executedThrough: () => replica.executedThrough,
    onFlushed: () => {
      if (connection.queuedBytes < slowReaderBytes) load.account.onProgress();
      load.update();
    },
    onFailed: (error) => countIfOverloaded(context, error),
    close,
  });
}
