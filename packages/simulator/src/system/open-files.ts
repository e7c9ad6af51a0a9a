/** The file system calls of one simulated process, all of them synchronous. */
import { constants } from 'node:fs';
import { dsyncFlag } from '@rsl/platform';
import type { Disk, DiskAccess } from './disk.ts';
import { systemError } from './errors.ts';
import { Directory, type Inode, RegularFile } from './inodes.ts';
import type { ProcessClock } from './world.ts';

const { O_CREAT, O_EXCL, O_RDWR, O_TRUNC, O_WRONLY } = constants;

const isWritable = (flags: number): boolean => (flags & (O_WRONLY | O_RDWR)) !== 0;

/** Simulated file descriptors start here, far above any real one. */
export const firstDescriptor = 2 ** 30;

/** The process that makes the calls. */
interface FileOwner extends ProcessClock {
  readonly host: { readonly disk: Disk; readonly platform: string };
  readonly isOnOtherThread: boolean;
}

interface OpenFile {
  readonly inode: Inode;
  readonly path: string;
  readonly flags: number;
  /** Where a call without a position reads or writes. */
  offset: number;
}

export class OpenFiles {
  readonly #process: FileOwner;
  readonly #disk: Disk;
  readonly #open = new Map<number, OpenFile>();
  #nextDescriptor = firstDescriptor;

  constructor(process: FileOwner) {
    this.#process = process;
    this.#disk = process.host.disk;
  }

  /** The paths under which the open files were opened. */
  get paths(): string[] {
    return [...this.#open.values()].map(({ path }) => path);
  }

  lookUp(path: string, syscall: string): Inode {
    return this.#disk.lookUp(path, syscall);
  }

  /** Reading a directory needs a descriptor, and can fail like opening a file. */
  list(path: string): ReadonlyMap<string, Inode> {
    this.#access('open', 'scandir', path);
    const directory = this.lookUp(path, 'scandir');
    if (directory instanceof Directory) return directory.entries;
    throw systemError('ENOTDIR', 'scandir', path);
  }

  inodeOf(fd: number, syscall: string): Inode {
    return this.#get(fd, syscall).inode;
  }

  open(path: string, flags: number): number {
    this.#access('open', 'open', path);
    const isCreated =
      (flags & O_CREAT) !== 0 && ((flags & O_EXCL) !== 0 || this.#disk.find(path) === undefined);
    const inode = isCreated ? this.create(path, 'open', RegularFile) : this.lookUp(path, 'open');
    if (inode instanceof Directory && isWritable(flags)) throw systemError('EISDIR', 'open', path);
    if ((flags & O_TRUNC) !== 0 && inode instanceof RegularFile) inode.truncate(0);
    inode.openCount += 1;
    this.#open.set(this.#nextDescriptor, { inode, path, flags, offset: 0 });
    return this.#nextDescriptor++;
  }

  close(fd: number): void {
    if (this.#process.isKilled) return;
    this.#get(fd, 'close').inode.openCount -= 1;
    this.#open.delete(fd);
  }

  closeAll(): void {
    for (const { inode } of this.#open.values()) inode.openCount -= 1;
    this.#open.clear();
  }

  read(fd: number, into: Uint8Array, position?: number): number {
    const [open, file] = this.#getRegular(fd, 'read');
    this.#access('read', 'read', open.path);
    const length = file.read(into, position ?? open.offset);
    if (position === undefined) open.offset += length;
    return length;
  }

  /** Returns the number of bytes written, which is short if the disk fills up. */
  write(fd: number, bytes: Uint8Array, position?: number): number {
    const [open, file] = this.#getRegular(fd, 'write');
    const start = position ?? open.offset;
    const length = this.#disk.bytesThatFit(file, start, bytes.length);
    if (length === 0 && bytes.length > 0) throw systemError('ENOSPC', 'write', open.path);
    const isSynced = (open.flags & dsyncFlag) !== 0 && this.#process.host.platform === 'linux';
    if (!isSynced) this.#access('write', 'write', open.path);
    file.write(bytes.subarray(0, length), start);
    if (isSynced) this.#sync(open, 'write', () => file.syncRange(start, length));
    if (position === undefined) open.offset += length;
    this.#disk.hooks.onWritten(file, open.path, start, length);
    return length;
  }

  truncate(fd: number, size: number): void {
    const [open, file] = this.#getRegular(fd, 'ftruncate');
    this.#access('write', 'ftruncate', open.path);
    file.truncate(size);
  }

  sync(fd: number): void {
    this.#sync(this.#get(fd, 'fsync'), 'fsync');
  }

  create(path: string, syscall: string, inode: Parameters<Disk['link']>[2]): Inode {
    this.#access('entry', syscall, path);
    return this.#disk.link(path, syscall, inode);
  }

  rename(from: string, to: string): void {
    this.#access('entry', 'rename', from);
    const [source, oldName] = this.#disk.parentOf(from, 'rename');
    const [target, newName] = this.#disk.parentOf(to, 'rename');
    const inode = this.lookUp(from, 'rename');
    const replaced = target.entries.get(newName);
    if (replaced === inode) return;
    const code = to.startsWith(`${from}/`)
      ? 'EINVAL'
      : from.startsWith(`${to}/`)
        ? 'ENOTEMPTY'
        : '';
    if (code !== '') throw systemError(code, 'rename', from);
    if (replaced !== undefined) checkRemovable(replaced, inode instanceof Directory, 'rename', to);
    this.#disk.hooks.beforeUnlink(from, to);
    if (source === target) return source.change([oldName, undefined], [newName, inode]);
    target.change([newName, inode]);
    source.change([oldName, undefined]);
  }

  unlink(path: string, syscall: 'unlink' | 'rmdir' = 'unlink'): void {
    this.#access('entry', syscall, path);
    checkRemovable(this.lookUp(path, syscall), syscall === 'rmdir', syscall, path);
    const [parent, name] = this.#disk.parentOf(path, 'unlink');
    this.#disk.hooks.beforeUnlink(path, undefined);
    parent.change([name, undefined]);
  }

  /** As on Linux, a failed sync discards what it could not write, so a retry cannot save it. */
  #sync({ inode, path }: OpenFile, syscall: string, makeDurable = () => inode.sync()): void {
    const process = this.#process;
    try {
      this.#access('sync', syscall, path);
    } catch (error) {
      // SIGKILL can come before an fsync, but not within a write that syncs by itself.
      if (process.isKilled && syscall === 'write') makeDurable();
      else if (!process.isKilled && inode instanceof RegularFile) this.#disk.tear(inode);
      throw error;
    }
    makeDurable();
    if (!process.isOnOtherThread)
      process.pause(process.blockedMs + this.#disk.hooks.latencyMs('durable-write'));
  }

  /**
   * A process can be killed in the middle of a callback, which then still runs to its end. From
   * that moment, its calls fail without any effect.
   */
  #access(access: DiskAccess, syscall: string, path: string): void {
    const process = this.#process;
    const code = process.isKilled
      ? undefined
      : this.#disk.hooks.beforeAccess(access, path, syscall);
    if (process.isKilled || code !== undefined) throw systemError(code ?? 'EIO', syscall, path);
  }

  #get(fd: number, syscall: string): OpenFile {
    const open = this.#open.get(fd);
    if (open === undefined) throw systemError(this.#process.isKilled ? 'EIO' : 'EBADF', syscall);
    return open;
  }

  #getRegular(fd: number, syscall: 'read' | 'write' | 'ftruncate'): [OpenFile, RegularFile] {
    const open = this.#get(fd, syscall);
    if (syscall === 'read' ? (open.flags & O_WRONLY) !== 0 : !isWritable(open.flags))
      throw systemError(syscall === 'ftruncate' ? 'EINVAL' : 'EBADF', syscall, open.path);
    if (open.inode instanceof RegularFile) return [open, open.inode];
    throw systemError('EISDIR', syscall, open.path);
  }
}

/** Throws unless `inode` is of the expected kind and, if it is a directory, empty. */
function checkRemovable(inode: Inode, isDirectory: boolean, syscall: string, path: string): void {
  if (inode instanceof Directory !== isDirectory)
    throw systemError(isDirectory ? 'ENOTDIR' : 'EISDIR', syscall, path);
  if (inode instanceof Directory && inode.entries.size > 0)
    throw systemError('ENOTEMPTY', syscall, path);
}
