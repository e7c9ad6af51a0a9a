/**
 * Lets the replicas of many groups serve their clients on one listener. A client names its group in
 * its first message, the hello. The router reads it, and hands the connection to that group.
 */
import { type Factory, RslError } from '@rsl/core';
import {
  type ClientConnection,
  type ClientConnectionEvents,
  type ClientListener,
  frameError,
  type ProcessContext,
} from '@rsl/core/protocol';
import {
  type ClientMessage,
  connectionLimitsOf,
  encodeClientMessage,
  helloRequestNumber,
  readMessageFromClient,
} from '../protocol/client-messages.ts';
import { toWireError } from '../protocol/wire-error.ts';
import { AccessControl, type RefusalEvent } from './access/access-control.ts';
import { budgetOf, type MemoryAccount, type MemoryBudget } from './budgets/memory-budget.ts';
import { connectionBytes } from './connection/connection-load.ts';
import { gatewayTickMs, loginTicksMax } from './connection/gateway-connection.ts';

type Accept = Parameters<ClientListener['serve']>[0];

/** True if the process has data of the group, which may therefore be about to start. */
type IsStored = (group: string) => boolean;

/** `requiresLogin` is true if the clients of every group must log in. */
type RouterContext = ProcessContext & { readonly requiresLogin?: boolean };

export class GroupRouter {
  readonly #listener: ClientListener;
  readonly #isStored: IsStored;
  /** Only logs refusals. Each group logs in its own clients. */
  readonly #access: AccessControl;
  readonly #acceptByGroup = new Map<string, Accept>();
  /** The connections that have not sent a hello, with the number of ticks that each has waited. */
  readonly #waiting = new Map<ClientConnection, { ticks: number; account: MemoryAccount }>();
  readonly #budget: MemoryBudget;
  readonly #stopTicks: () => void;

  /** Opens the listener. `context.limits` determine the size of its frames. */
  static async open(
    listen: Factory<ClientListener>,
    context: RouterContext,
    isStored: IsStored,
  ): Promise<GroupRouter> {
    const limits = { ...context.limits, ...connectionLimitsOf(context.limits.commandBytesMax) };
    const listener = await listen.open({ ...context, limits, group: '', self: 0 });
    return new GroupRouter(listener, context, isStored);
  }

  private constructor(listener: ClientListener, context: RouterContext, isStored: IsStored) {
    this.#listener = listener;
    this.#isStored = isStored;
    this.#budget = budgetOf(context.clock);
    this.#access = new AccessControl(undefined, context.logger, context.clock);
    this.#stopTicks = context.clock.everyMs(gatewayTickMs, () => this.#onTick());
    const { requiresLogin = false } = context;
    listener.serve((connection) => this.#accept(connection), { requiresLogin });
  }

  /**
   * The `listen` option of `serveClients`, for one replica of each group at a time. Closing one of
   * its listeners only ends the routing, because `serveClients` closes its connections itself.
   */
  readonly listen: Factory<ClientListener> = {
    open: async ({ group }) => ({
      address: this.#listener.address,
      serve: (accept) => void this.#acceptByGroup.set(group, accept),
      close: async () => void this.#acceptByGroup.delete(group),
    }),
  };

  /** Closes the listener and all connections. */
  close(): Promise<void> {
    this.#stopTicks();
    for (const connection of this.#waiting.keys()) this.#forget(connection);
    return this.#listener.close();
  }

  #accept(connection: ClientConnection): ClientConnectionEvents {
    let target: ClientConnectionEvents | undefined;
    connection.setAuthenticated?.(false);
    const account = this.#budget.open({
      measure: () => connectionBytes + (connection.receiveBufferBytes ?? 0),
      measureHeap: () => connectionBytes,
      evict: (reason) => this.#drop(connection, 'buffers-full', { reason }),
    });
    this.#waiting.set(connection, { ticks: 0, account });
    return {
      frame: (bytes) => {
        target ??= this.#route(connection, bytes);
        target?.frame(bytes);
      },
      received: () => (target === undefined ? account.update() : target.received?.()),
      drain: () => target?.drain(),
      closed: (error) => {
        this.#forget(connection);
        target?.closed(error);
      },
    };
  }

  /** Returns the handlers of the group that the hello names, or refuses the client. */
  #route(connection: ClientConnection, bytes: Uint8Array): ClientConnectionEvents | undefined {
    const hello = readMessageFromClient(bytes);
    if (hello.kind !== 'hello')
      throw frameError('the client must send hello first, and wait for the welcome');
    this.#forget(connection);
    // Check the certificate first, so that its holder learns nothing about other groups.
    const problem = connection.selectGroup?.(hello.group);
    if (problem !== undefined) {
      this.#access.logRefusal('permission-denied', connection.remote, { error: problem });
      const message = 'the certificate does not identify a client of this group';
      return refuse(connection, denial(new RslError('RSL_PERMISSION_DENIED', message)));
    }
    const accept = this.#acceptByGroup.get(hello.group);
    if (accept !== undefined) return accept(connection);
    // A client gives up once every address has refused it, but it retries after this denial.
    const name = JSON.stringify(hello.group.slice(0, 128));
    if (!this.#isStored(hello.group))
      return refuse(connection, { kind: 'refused', reason: `a host that has no group ${name}` });
    const message = `group ${name} is not running on this host`;
    return refuse(connection, denial(new RslError('RSL_CLOSED', message)));
  }

  #onTick(): void {
    for (const [connection, waiting] of this.#waiting) {
      waiting.ticks += 1;
      if (waiting.ticks >= loginTicksMax) this.#drop(connection, 'auth-timeout');
    }
  }

  #drop(connection: ClientConnection, event: RefusalEvent, fields?: object): void {
    this.#forget(connection);
    this.#access.logRefusal(event, connection.remote, fields);
    connection.close();
  }

  #forget(connection: ClientConnection): void {
    this.#waiting.get(connection)?.account.close();
    this.#waiting.delete(connection);
  }
}

const denial = (error: RslError): ClientMessage => ({
  kind: 'denied',
  number: helloRequestNumber,
  error: toWireError(error),
});

function refuse(connection: ClientConnection, message: ClientMessage): undefined {
  try {
    connection.send(encodeClientMessage(message));
  } catch (error) {
    // A client can ask for a frame limit that no message fits.
    if (!(error instanceof RangeError)) throw error;
  }
  connection.close();
  return undefined;
}
