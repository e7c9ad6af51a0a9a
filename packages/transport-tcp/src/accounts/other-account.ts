/**
 * Tells whether the other end of a TCP connection belongs to another account of this machine than
 * ours or root. Only Linux can tell, and only for a connection that stays on the machine.
 */
import { isIPv4, type Socket } from 'node:net';
import { isLoopback } from '@rsl/peering';
import { lookUpSockets, rowKeysOf, type SocketAddress, type TableReading } from './socket-table.ts';

/** The kernel can skip a row if the table changes while it is being read. */
const passesMax = 3;

type Ends = Readonly<Record<'own' | 'other', SocketAddress>>;

/** Returns undefined unless the system may know the account of the other end. */
function localEndsOf(socket: Socket): Ends | undefined {
  const { localAddress, localPort = 0, remoteAddress, remotePort = 0 } = socket;
  if (localAddress === undefined || remoteAddress === undefined) return undefined;
  if (!isLoopback(remoteAddress) && remoteAddress !== localAddress) return undefined;
  return { own: [localAddress, localPort], other: [remoteAddress, remotePort] };
}

const isTrusted = (uid: number): boolean => uid === 0 || uid === process.geteuid?.();

/** True if a TCP connection was reset. Its input can still be read, and its port be reused. */
function isReset(socket: Socket): boolean {
  const handle = Reflect.get(socket, '_handle') as { getpeername?(out: object): number } | null;
  return socket.destroyed || (handle?.getpeername?.({}) ?? 0) < 0;
}

/**
 * Resolves with the user ID of the first open socket among `keys`. `unlisted` means that there is
 * none, and `unavailable` that the system lists no sockets. The search ends early if `isEnough`.
 */
async function findAccount(
  socket: Socket,
  keys: readonly string[],
  isEnough: (rows: TableReading['rows']) => boolean,
): Promise<number | 'unavailable' | 'unlisted'> {
  for (let pass = 0; pass < passesMax; pass++) {
    const { isAvailable, rows } = await lookUpSockets(keys, isEnough);
    if (!isAvailable) return 'unavailable';
    if (isReset(socket)) break;
    const row = keys.map((key) => rows.get(key)).find((found) => found?.isOpen);
    if (row !== undefined) return row.uid;
    if (isEnough(rows)) break;
  }
  return 'unlisted';
}

const callers = new WeakMap<Socket, Promise<boolean>>();

/**
 * Resolves with true if an accepted socket comes from an account of this machine other than the
 * process's own and root, or if the caller has closed it, which hides its account. Resolves with
 * false if the system cannot tell: off Linux, or for a connection from another machine. Rejects if
 * the process has run out of file descriptors. Each socket is looked up only once.
 */
export function isFromOtherAccount(socket: Socket): Promise<boolean> {
  const result = callers.get(socket) ?? checkCaller(socket);
  callers.set(socket, result);
  return result;
}

async function checkCaller(socket: Socket): Promise<boolean> {
  if (process.platform !== 'linux') return false;
  const ends = localEndsOf(socket);
  // A socket that was reset has lost its remote address. A Unix socket has neither address.
  if (ends === undefined) return isReset(socket);
  const keys = rowKeysOf(ends.other, ends.own);
  // Only one socket can have these addresses, so stop at its row even if the caller has closed it.
  const account = await findAccount(socket, keys, (rows) => keys.some((key) => rows.has(key)));
  return account === 'unlisted' || (account !== 'unavailable' && !isTrusted(account));
}

/** A user ID, or the reason why a listener's account is unknown. */
export type OtherListener = number | 'reset' | 'unlisted';

/**
 * Resolves with undefined if a dialed socket has reached the process's own account or root, or if
 * the system cannot tell. A listener that has closed is not trusted, because that hides its account
 * while its output can still be read.
 */
export async function findOtherListener(socket: Socket): Promise<OtherListener | undefined> {
  if (process.platform !== 'linux') return undefined;
  const ends = localEndsOf(socket);
  if (ends === undefined) return isReset(socket) ? 'reset' : undefined;
  const [ip, port] = ends.other;
  // Until the connection is accepted, it belongs to the socket that listens on the port.
  const hosts = [ip, ...(isIPv4(ip.replace(/^::ffff:/, '')) ? ['0.0.0.0'] : []), '::'];
  const listeners = hosts.flatMap((host) => rowKeysOf([host, port]));
  const keys = rowKeysOf(ends.other, ends.own);
  const account = await findAccount(socket, [...keys, ...listeners], (rows) =>
    keys.some((key) => rows.get(key)?.isOpen),
  );
  if (account === 'unlisted') return isReset(socket) ? 'reset' : account;
  return account === 'unavailable' || isTrusted(account) ? undefined : account;
}
