/** `connect`: calls the commands and queries of a group from a process that is not a member. */
import { type CallOptions, InvalidOptionError, type ReplicaStatus } from '@rsl/core';
import { checkNoDuplicateCore } from '@rsl/core/internal';
import { checkOptionNames, type ClientConnector, type OptionNames } from '@rsl/core/protocol';
import {
  type Commands,
  type Invocation,
  type Machine,
  machineCodec,
  type Queries,
  type Watches,
} from '@rsl/machine';
import {
  type AddressResolver,
  type TcpClientOptions,
  type TlsControl,
  type TlsOptions,
  tcpConnector,
} from '@rsl/transport-tcp';
import type { ClientOptions } from './client/client-options.ts';
import { type Client, connectClient } from './client/client.ts';
import { machineCalls } from './client/machine-client.ts';
import {
  combineTlsControls,
  defaultGroup,
  describeValue,
  hasMethod,
  isRecord,
  parseHostPort,
  withOptionPrefix,
} from './shared-options.ts';

/** Options for `connect`. Only `addresses` is required. */
export interface ConnectOptions<M extends Machine = Machine>
  extends Omit<ClientOptions, 'codec' | 'connector' | 'group'> {
  /** The name of the group. Defaults to `default`, as in `startNode`. */
  readonly group?: string;
  /**
   * The machine's definition, which only supplies the types of the calls. To leave its code out of
   * the program, use `import type` and `connect<typeof myMachine>` instead.
   */
  readonly machine?: M;
  /**
   * TLS options, as in `{ key, cert, ca }`. The client accepts only a node whose certificate
   * belongs to a member of `group`. A client that authenticates with a password needs only
   * `{ ca }`.
   */
  readonly tls?: TlsOptions | undefined;
  /** Maps a node's address to the address to connect to. By default, the address is used as is. */
  readonly resolve?: AddressResolver | undefined;
  /** Options for the TCP connection, or a custom connector to use instead. */
  readonly transport?: TcpClientOptions | ClientConnector;
}

/** A connection to a group. `M` is the type of the group's `defineMachine` definition. */
export interface RslClient<M extends Machine = Machine> extends TlsControl {
  /**
   * One function for each command of the machine. The client resends a command across leader
   * changes and reconnects for up to `timeoutMs`, and the command executes at most once.
   */
  readonly commands: Commands<M>;
  /** One function for each query. It runs on the connected node, and is linearizable by default. */
  readonly queries: Queries<M>;
  /**
   * One function for each query, which yields its current result and then each changed one, across
   * failovers: `for await (const seats of client.watch.seats(show, { signal }))`. See `Watch`.
   */
  readonly watch: Watches<M>;
  /** The underlying client, which has the less common operations. */
  readonly client: Client<Invocation, unknown>;
  /** Fetches the status of the connected node. */
  status(options?: CallOptions): Promise<ReplicaStatus>;
  /** Closes the session and the connection, ends watches, and fails pending calls. Idempotent. */
  close(): Promise<void>;
  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

const optionNames: OptionNames<ConnectOptions> = {
  addresses: true,
  group: true,
  machine: true,
  tls: true,
  resolve: true,
  transport: true,
  auth: true,
  allowPlaintext: true,
  connectTo: true,
  sessionTtlMs: true,
  limits: true,
  logger: true,
  clock: true,
  random: true,
};

/**
 * Creates a client for the group at `addresses`, as in `connect<typeof myMachine>({ addresses })`.
 * The client connects in the background and reconnects until it is closed. Any call made while it
 * is disconnected waits for the connection. Throws RSL_INVALID_OPTION.
 */
export function connect<M extends Machine = Machine>(options: ConnectOptions<M>): RslClient<M> {
  checkOptionNames(options, optionNames, '', { timings: true });
  const { group = defaultGroup, machine, resolve, tls, transport, ...rest } = options;
  // `machine` is never called, so it may come from another copy of @rsl/core, as in a bundle.
  checkNoDuplicateCore({ transport });
  if (machine !== undefined && !hasMethod(machine, 'create'))
    throw new InvalidOptionError('machine', 'expected the result of defineMachine({ … })');
  const { connector, tlsControls } = resolveConnector({ ...rest, resolve, tls }, transport);
  const client = connectClient({ ...rest, group, codec: machineCodec(), connector });
  return {
    ...combineTlsControls(tlsControls),
    ...machineCalls<M>(client),
    client,
    status: (callOptions) => client.status(callOptions),
    close: () => client.close(),
    [Symbol.asyncDispose]: () => client.close(),
  };
}

/** Returns `transport` if it is a connector, or else a TCP connector. Throws RSL_INVALID_OPTION. */
export function resolveConnector(
  { addresses, logger, resolve, tls }: ConnectOptions,
  transport: ConnectOptions['transport'] = {},
): { readonly connector: ClientConnector; readonly tlsControls: readonly TlsControl[] } {
  const isCustomConnector = hasMethod(transport, 'connect');
  for (const [name, value] of Object.entries({ resolve, tls })) {
    if (isCustomConnector && value !== undefined)
      throw new InvalidOptionError(name, 'cannot apply to a custom `transport`; pass it there');
    if (!isCustomConnector && isRecord(transport) && Object.hasOwn(transport, name))
      throw new InvalidOptionError(`transport.${name}`, `pass ${name} directly to connect`);
  }
  if (isCustomConnector) return { connector: transport as ClientConnector, tlsControls: [] };
  if (!isRecord(transport))
    throw new InvalidOptionError(
      'transport',
      `expected an object, got ${describeValue(transport)}`,
    );
  // Parse the addresses only to validate them.
  if (Array.isArray(addresses)) for (const text of addresses) parseHostPort('addresses', text);
  const options = { ...(transport as TcpClientOptions), ...(logger && { logger }), resolve, tls };
  const connector = withOptionPrefix('transport', () => tcpConnector(options));
  return { connector, tlsControls: tls === undefined ? [] : [connector] };
}
