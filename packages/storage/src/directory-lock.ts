/**
 * An exclusive lock on a directory, without a native addon. Node has no file locks, so the lock is
 * a listening unix socket. The kernel refuses connections to it as soon as the holder exits, even
 * after kill -9, but still accepts them into the backlog while the holder is stopped or busy.
 *
 *   1. Listen on a socket with a random name in the directory.
 *   2. Connect to the highest `lock.<n>`. If that succeeds, the directory is locked. If the
 *      connection is refused, the holder is gone forever, because socket files are never reused.
 *   3. Hard-link our socket to `lock.<n + 1>`. Linking fails if the name exists, so only one of
 *      several contenders wins; the others return to step 2.
 *   4. List the directory again, and return to step 2 if there is a higher number. A new holder
 *      deletes all lower numbers, so we might have linked `lock.5` while `lock.6` is held.
 *
 * If connecting fails with an unexpected error, the directory counts as locked. The lock works
 * across containers, but not across machines that share a directory.
 */
import crypto from 'node:crypto';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { RslError } from '@rsl/core';

/** A socket address holds 108 bytes on Linux and 104 on macOS, including the final NUL. */
const addressBytesMax = 103;
const attemptsMax = 100;
const lockPattern = /^lock\.([1-9][0-9]{0,14})$/;
const tempPattern = /^lock\.[0-9a-f]{16}\.new$/;

/** A held lock. It does not keep the process alive. */
export interface DirectoryLock {
  release(): Promise<void>;
}

/** Locks `directory`. Rejects with `RSL_STORAGE_LOCKED` if it is already locked. */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const fd = fs.openSync(directory, fs.constants.O_RDONLY);
  try {
    return await acquireLock(directory, fd);
  } catch (error) {
    fs.closeSync(fd);
    throw error;
  }
}

async function acquireLock(directory: string, fd: number): Promise<DirectoryLock> {
  const tempName = `lock.${crypto.randomBytes(8).toString('hex')}.new`;
  const server = await listen(directory, socketPath(directory, fd, tempName));
  try {
    removeStaleLocks(directory, await claimNumber(directory, fd, tempName));
    return { release: () => release(server, fd) };
  } catch (error) {
    await closeServer(server);
    removeSocket(path.join(directory, tempName));
    throw error;
  }
}

async function claimNumber(directory: string, fd: number, tempName: string): Promise<number> {
  for (let attempts = 0; attempts < attemptsMax; attempts++) {
    const highest = highestLockNumber(directory);
    if (highest > 0) await rejectIfHeld(directory, socketPath(directory, fd, `lock.${highest}`));
    const ownNumber = highest + 1;
    if (!tryLink(path.join(directory, tempName), path.join(directory, `lock.${ownNumber}`)))
      continue;
    if (highestLockNumber(directory) === ownNumber) return ownNumber;
    removeSocket(path.join(directory, `lock.${ownNumber}`));
  }
  throw new RslError(
    'RSL_STORAGE_LOCKED',
    `${directory}: lost the race for the lock ${attemptsMax} times; stop the other processes`,
  );
}

function highestLockNumber(directory: string): number {
  const numbers = fs.readdirSync(directory).map((name) => Number(lockPattern.exec(name)?.[1] ?? 0));
  return Math.max(0, ...numbers);
}

/** Creates a hard link. Returns false if another process won the race for the lock. */
function tryLink(from: string, to: string): boolean {
  try {
    fs.linkSync(from, to);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // ENOENT: the winner has already deleted our socket, in `removeStaleLocks`.
    if (code === 'EEXIST' || code === 'ENOENT') return false;
    throw error;
  }
}

async function rejectIfHeld(directory: string, address: string): Promise<void> {
  const { description, cause } = await probeHolder(address);
  if (description === undefined) return;
  throw new RslError(
    'RSL_STORAGE_LOCKED',
    `${directory} is used by ${description}; stop that process, or use another directory`,
    { cause },
  );
}

/** Describes the process that holds the lock, if any, without modifying the directory. */
export async function findLockHolder(directory: string): Promise<string | undefined> {
  const highest = highestLockNumber(directory);
  if (highest === 0) return undefined;
  const fd = fs.openSync(directory, fs.constants.O_RDONLY);
  try {
    return (await probeHolder(socketPath(directory, fd, `lock.${highest}`))).description;
  } finally {
    fs.closeSync(fd);
  }
}

/**
 * Connects to a lock socket and describes the process that holds the lock. There is no description
 * if that process is dead or its socket has been deleted.
 */
function probeHolder(address: string): Promise<{ description?: string; cause?: unknown }> {
  return new Promise((resolve) => {
    let reply = '';
    const socket = net.connect(address);
    socket.setTimeout(500, () => socket.destroy());
    socket.on('data', (bytes) => {
      if (reply.length < 32) reply += bytes.toString('latin1');
    });
    socket.on('error', (cause: NodeJS.ErrnoException) => {
      const isGone = cause.code === 'ECONNREFUSED' || cause.code === 'ENOENT';
      resolve(isGone ? {} : { description: 'an unreachable process', cause });
    });
    socket.on('close', (failed) => {
      if (failed) return;
      resolve({ description: /^[0-9]+$/.test(reply) ? `process ${reply}` : 'another process' });
    });
  });
}

function listen(directory: string, address: string): Promise<net.Server> {
  return new Promise((resolve, reject) => {
    const server = net.createServer((socket) => {
      socket.on('error', () => socket.destroy());
      socket.end(String(process.pid), () => socket.destroy());
    });
    server.unref();
    server.once('error', (cause: NodeJS.ErrnoException) => {
      const problem = `${directory}: cannot create the lock socket (${cause.message})`;
      const isFull = cause.code === 'ENOSPC' || cause.code === 'EDQUOT';
      const advice = isFull
        ? 'free some space or inodes (see df -i)'
        : 'use a writable local file system';
      reject(new RslError('RSL_STORAGE_UNUSABLE', `${problem}; ${advice}`, { cause }));
    });
    server.listen(address, () => {
      server.on('error', () => {});
      resolve(server);
    });
  });
}

/** Returns the address of socket `name`. Uses /proc/self/fd if the full path is too long. */
function socketPath(directory: string, fd: number, name: string): string {
  const fullPath = path.join(directory, name);
  if (Buffer.byteLength(fullPath) <= addressBytesMax) return fullPath;
  return path.join(`/proc/self/fd/${fd}`, name);
}

/** Deletes every `lock.<n>` below `ownNumber`, and every temporary socket name. */
function removeStaleLocks(directory: string, ownNumber: number): void {
  for (const name of fs.readdirSync(directory)) {
    const match = lockPattern.exec(name);
    const isOlderLock = match !== null && Number(match[1]) < ownNumber;
    if (isOlderLock || tempPattern.test(name)) removeSocket(path.join(directory, name));
  }
}

/**
 * Deletes a socket file, if it exists. Do not use `rmSync`: it calls `stat` on the socket, and a
 * Node bug then stops the next `import` from resolving symbolic links.
 */
function removeSocket(file: string): void {
  try {
    fs.unlinkSync(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

/** Releases the lock. `lock.<n>` stays, so the next holder uses n + 1 and no number is reused. */
async function release(server: net.Server, fd: number): Promise<void> {
  await closeServer(server);
  fs.closeSync(fd);
}

const closeServer = (server: net.Server): Promise<void> =>
  new Promise((resolve) => server.close(() => resolve()));
