/**
 * Looks up sockets in the tables in which Linux lists every TCP socket with its account. Reading a
 * table takes milliseconds, and longer with many sockets. It therefore runs in the thread pool, and
 * one pass answers all the lookups that were waiting when it began.
 */
import fs from 'node:fs';
import { isIPv4 } from 'node:net';
import { endianness } from 'node:os';
import { promisify } from 'node:util';

export interface SocketRow {
  readonly uid: number;
  /** False if no process has the socket open. The kernel may then list it under root. */
  readonly isOpen: boolean;
}

export interface TableReading {
  /** The rows that were asked for and found, by `rowKeysOf`. */
  readonly rows: ReadonlyMap<string, SocketRow>;
  /** False if the system lists no sockets at all, or hides them from this process. */
  readonly isAvailable: boolean;
}

/** An IP address and a port. */
export type SocketAddress = readonly [ip: string, port: number];

/**
 * Returns the keys under which the tables may list the socket that is connected from `local` to
 * `remote`, or that listens on `local`. An IPv4 connection may belong to an IPv6 socket.
 */
export function rowKeysOf(local: SocketAddress, remote?: SocketAddress): string[] {
  const remotes = remote && formsOf(remote);
  return formsOf(local).map((form, i) => `${form} ${remotes?.[i] ?? form.replaceAll(/\w/g, '0')}`);
}

function formsOf([given, port]: SocketAddress): string[] {
  const ip = given.replace(/^::ffff:(?=.*\.)|%.*$/gi, '');
  const forms = isIPv4(ip)
    ? [ipv6Bytes(`::ffff:${ip}`).subarray(12), ipv6Bytes(`::ffff:${ip}`)]
    : [ipv6Bytes(ip)];
  return forms.map((bytes) => {
    // The kernel prints an address as 32-bit numbers, in the byte order of the processor.
    const words = endianness() === 'LE' ? bytes.swap32() : bytes;
    return `${words.toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
  });
}

function ipv6Bytes(ip: string): Buffer {
  // A URL writes every part of the address in hexadecimal.
  const [head = '', tail = ''] = new URL(`http://[${ip}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((half) =>
      half
        .split(':')
        .map((group) => group.padStart(4, '0'))
        .join(''),
    );
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex');
}

/** The keys of one lookup, of which the caller prefers the first. */
type Lookup = readonly string[];

/** The next pass over the tables, which still takes lookups. */
let next: { readonly lookups: Lookup[]; readonly reading: Promise<TableReading> } | undefined;
let previous: Promise<unknown> = Promise.resolve();

/**
 * Looks up `keys` in a pass that begins after this call. If the first key has an open socket, the
 * rows of the others may be missing. Rejects if resources are short.
 */
export function lookUpSockets(keys: Lookup): Promise<TableReading> {
  if (next === undefined) {
    const lookups: Lookup[] = [];
    const reading = previous.then(() => {
      next = undefined;
      return readTables(lookups);
    });
    next = { lookups, reading };
    previous = reading.catch(() => {});
  }
  next.lookups.push(keys);
  return next.reading;
}

/** Captures the two addresses, the user ID and the inode. Skips the state SYN_SENT (02). */
const rowPattern = /^ *\d+: (\S+ \S+) (?!02)\w\w \S+ \S+ \S+ +(\d+) +-?\d+ (\d+)/gm;

const isIPv6Key = (key: string): boolean => key.indexOf(':') === 32;

async function readTables(lookups: readonly Lookup[]): Promise<TableReading> {
  const keys = new Set(lookups.flat());
  const firstKeys = lookups.map(([key = '']) => key);
  const rows = new Map<string, SocketRow>();
  let isAvailable = false;
  const onLines = (lines: string): void => {
    for (const [, key = '', uid, inode] of lines.matchAll(rowPattern)) {
      isAvailable = true;
      if (keys.has(key) && rows.get(key)?.isOpen !== true)
        rows.set(key, { uid: Number(uid), isOpen: inode !== '0' });
    }
  };
  const files = ['/proc/net/tcp', '/proc/net/tcp6'];
  if (firstKeys.every(isIPv6Key)) files.reverse();
  // Even an empty table takes milliseconds, so read the second one only if it can matter.
  for (const file of files) {
    await readLines(file, onLines);
    if (firstKeys.every((key) => rows.get(key)?.isOpen)) break;
  }
  return { rows, isAvailable };
}

const shortageCodes = new Set(['EMFILE', 'ENFILE', 'ENOMEM']);
/**
 * One read of a table returns at most a page, or 27 rows. A vector of smaller pieces is filled
 * completely, so a large table takes few turns of the event loop.
 */
const pieceBytes = 2_048;
const piecesPerRead = 128;

/** Passes the file to `onLines` in whole lines. A missing or forbidden file has no lines. */
async function readLines(file: string, onLines: (lines: string) => void): Promise<void> {
  const buffer = Buffer.allocUnsafe(pieceBytes * piecesPerRead);
  const pieces = Array.from({ length: piecesPerRead }, (_, i) =>
    buffer.subarray(i * pieceBytes, (i + 1) * pieceBytes),
  );
  let fd: number | undefined;
  try {
    fd = await promisify(fs.open)(file, 'r');
    for (let rest = ''; ;) {
      const length = await readPieces(fd, pieces);
      if (length === 0) return;
      const text = rest + buffer.toString('latin1', 0, length);
      const end = text.lastIndexOf('\n') + 1;
      onLines(text.slice(0, end));
      rest = text.slice(end);
    }
  } catch (error) {
    if (shortageCodes.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
  } finally {
    if (fd !== undefined) fs.closeSync(fd);
  }
}

const readPieces = (fd: number, pieces: readonly Buffer[]): Promise<number> =>
  new Promise((resolve, reject) => {
    fs.readv(fd, pieces, (error, length) => (error ? reject(error) : resolve(length)));
  });
