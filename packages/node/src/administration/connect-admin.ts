/** `connectAdmin`: a connection to one node, for the operations that the `rsl` command uses. */
import type { ConnectOptions } from '@rsl/client';
import { AdminChannel, defaultGroup, resolveConnector } from '@rsl/client/internal';
import { checkGroup } from '@rsl/core/internal';
import { checkInteger, checkOptionNames, frameError, type OptionNames } from '@rsl/core/protocol';
import type { operations } from './operations.ts';

/** The name of an operation, such as `members.list`. */
export type OperationName = keyof typeof operations;
type RunOf<Name extends OperationName> = (typeof operations)[Name]['run'];
/** The arguments of an operation. */
export type OperationArgs<Name extends OperationName> = Parameters<RunOf<Name>>[1];
/** The result of an operation. */
export type OperationResult<Name extends OperationName> = Awaited<ReturnType<RunOf<Name>>>;

/** Options for `connectAdmin`. Those that `connect` also has mean the same. */
export interface ConnectAdminOptions
  extends Pick<
    ConnectOptions,
    'allowPlaintext' | 'auth' | 'group' | 'logger' | 'resolve' | 'tls' | 'transport'
  > {
  /** The node's address for clients, as `host:port`. */
  readonly address: string;
  /** The time allowed for connecting and logging in. Defaults to 10,000. */
  readonly timeoutMs?: number;
  /**
   * Unless empty, a node whose certificate has none of these IDs gets no password, and the call
   * rejects with RSL_CLIENT_REFUSED. The certificate of a removed member is otherwise still valid.
   */
  readonly memberIds?: readonly number[];
}

/** A connection to one node. It works without a group or a leader, and never reconnects. */
export interface AdminConnection {
  readonly address: string;
  /**
   * Runs an operation on the node; docs/reference/wire-format.md lists them. `timeoutMs` defaults
   * to 10,000, and at most 8 calls may be pending. Rejects with the operation's error, with
   * RSL_PERMISSION_DENIED, or with RSL_OUTCOME_UNKNOWN if the connection is lost or the node is
   * silent for 5 s beyond the timeout. The connection is then closed.
   */
  call<Name extends OperationName>(
    name: Name,
    args?: OperationArgs<Name>,
    options?: { readonly timeoutMs?: number },
  ): Promise<OperationResult<Name>>;
  /** Closes the connection, and fails pending calls. Their operations may continue. Idempotent. */
  close(): void;
}

const optionNames: OptionNames<ConnectAdminOptions> = {
  address: true,
  group: true,
  tls: true,
  auth: true,
  allowPlaintext: true,
  resolve: true,
  transport: true,
  logger: true,
  timeoutMs: true,
  memberIds: true,
};
/** The operations whose reply is not JSON. */
export const binaryOperations: ReadonlySet<string> = new Set([
  'log.read',
  'release.read',
  'snapshot.read',
]);
const defaultTimeoutMs = 10_000;
const timeoutMsMax = 2_000_000_000;

/**
 * Connects to one node and logs in. Rejects with RSL_INVALID_OPTION, RSL_UNREACHABLE,
 * RSL_AUTH_FAILED, RSL_PERMISSION_DENIED, or RSL_CLIENT_REFUSED if the node is in another group.
 */
export async function connectAdmin(options: ConnectAdminOptions): Promise<AdminConnection> {
  checkOptionNames(options, optionNames);
  const { address, group = defaultGroup, timeoutMs: loginMs = defaultTimeoutMs } = options;
  checkGroup(group);
  checkInteger('timeoutMs', loginMs, 1, timeoutMsMax);
  const { connector } = resolveConnector({ ...options, addresses: [address] }, options.transport);
  const channel = await AdminChannel.open({ ...options, group, connector, timeoutMs: loginMs });
  return {
    address,
    async call(name, args = {} as never, { timeoutMs = defaultTimeoutMs } = {}) {
      checkInteger('timeoutMs', timeoutMs, 1, timeoutMsMax);
      const reply = await channel.request(name, args, timeoutMs);
      return (binaryOperations.has(name) ? reply : parseReply(reply)) as never;
    },
    close: () => channel.close(),
  };
}

/** No valid reply comes close to these limits. Printing a reply takes quadratic time in both. */
const depthMax = 16;
const membersMax = 1_024;

export function parseReply(reply: Uint8Array): unknown {
  try {
    const document: unknown = JSON.parse(Buffer.from(reply).toString());
    if (isWithinLimits(document, depthMax)) return document;
  } catch {
    // Reported below. The error of `JSON.parse` would quote the reply, which may be unprintable.
  }
  throw frameError('the reply is not from a node; check the address');
}

function isWithinLimits(value: unknown, depthLeft: number): boolean {
  if (typeof value !== 'object' || value === null) return true;
  if (depthLeft === 0) return false;
  if ('members' in value && Array.isArray(value.members) && value.members.length > membersMax)
    return false;
  return Object.values(value).every((item) => isWithinLimits(item, depthLeft - 1));
}
