/** The sockets and servers of `node:net`, on a simulated network. */
import { EventEmitter } from 'node:events';
import { isIP, type LookupFunction, type OnReadOpts } from 'node:net';
import { Duplex } from 'node:stream';
import { toPosixPath } from './disk.ts';
import { systemError } from './errors.ts';
import type { HostProcess, KernelObject } from './host.ts';
import { SocketFile } from './inodes.ts';
import { TcpConnection, type TcpEnd, type TcpEvents, type TcpListener } from './tcp.ts';

type Callback = (error?: Error | null) => void;

export interface ConnectOptions {
  readonly host: string;
  readonly port: number;
  readonly lookup?: LookupFunction;
  readonly onread?: OnReadOpts;
}

/** The size of the buffer that Node allocates for a read. */
const readBytesMax = 64 * 1024;
/** Linux repeats a SYN after 1, 2, 4 … seconds, and gives up after 127 s. */
const synRetriesMax = 6;

export class SimSocket extends Duplex implements KernelObject, TcpEvents {
  path: string | undefined;
  readonly #process: HostProcess;
  readonly #onread: OnReadOpts | undefined;
  #end: TcpEnd | undefined;
  #wantsData = true;
  #isReadScheduled = false;
  /** The rest of a write for which the kernel has no room yet. */
  #blockedWrite: { readonly bytes: Uint8Array; readonly done: Callback } | undefined;

  constructor(process: HostProcess, onread?: OnReadOpts) {
    super({ allowHalfOpen: false, emitClose: false });
    this.#process = process;
    this.#onread = onread;
    process.kernelObjects.add(this);
    this.on('resume', () => this.onReadable());
  }

  get remoteAddress(): string | undefined {
    return this.#end?.other.ip;
  }

  get remotePort(): number | undefined {
    return this.#end?.other.port;
  }

  get localPort(): number | undefined {
    return this.#end?.port;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  /** Unlike the real timeout, this one does not restart when data moves. */
  setTimeout(delayMs: number, onTimeout: () => void): this {
    this.#process.schedule(delayMs, () => !this.destroyed && onTimeout());
    return this;
  }

  connect(options: ConnectOptions | string): this {
    const process = this.#process;
    const { disk, network } = process.host;
    if (typeof options === 'string') {
      const path = (this.path = toPosixPath(options));
      const file = disk.find(path);
      const refusal = file === undefined ? 'ENOENT' : 'ECONNREFUSED';
      process.defer(() => this.#establish(network.servers.get(file), 0, refusal, path));
      return this;
    }
    const { host, lookup, port } = options;
    const dial = (error: Error | null, ip: unknown): void =>
      error ? void this.destroy(error) : this.#sendSyn(ip as string, port, 0);
    if (isIP(host) !== 0) dial(null, host);
    else if (lookup !== undefined) lookup(host, {}, dial);
    else network.lookUp(process, host, dial);
    return this;
  }

  #sendSyn(ip: string, port: number, retries: number): void {
    const process = this.#process;
    const { host } = process;
    const { network, world } = host;
    if (this.destroyed) return;
    const target = network.hosts.find((other) => other.ip === ip);
    if (target !== undefined && network.reaches(host, target) && network.reaches(target, host)) {
      const link = network.link(host, target);
      const extraMs = [link, network.link(target, host)]
        .filter(({ slowUntilMs }) => slowUntilMs > world.nowMs)
        .reduce((sum, { extraLatencyMs }) => sum + extraLatencyMs, 0);
      const address = `${ip}:${port}`;
      const establish = (): void =>
        this.#establish(network.servers.get(address), port, 'ECONNREFUSED', address);
      if (link.dropsDialsUntilMs <= world.nowMs)
        return process.schedule(2 * network.latencyMs(host) + extraMs, establish);
    }
    process.schedule(1_000 * 2 ** retries, () => {
      if (retries < synRetriesMax) this.#sendSyn(ip, port, retries + 1);
      else this.destroy(systemError('ETIMEDOUT', 'connect', `${ip}:${port}`));
    });
  }

  #establish(
    server: TcpListener | undefined,
    port: number,
    refusal: string,
    address: string,
  ): void {
    if (this.destroyed) return;
    if (server === undefined) {
      this.destroy(systemError(refusal, 'connect', address));
      return;
    }
    const { dialer, listener } = new TcpConnection(this.#process, server.process, port);
    this.attach(dialer);
    server.accept(listener);
    this.emit('connect');
    this.#writeRest();
  }

  attach(end: TcpEnd): void {
    this.#end = end;
    end.events = this;
  }

  release(isPowerLoss: boolean): void {
    if (isPowerLoss) this.#end?.abort('ECONNRESET');
    else this.#end?.close();
  }

  onReadable(): void {
    if (this.#isReadScheduled || this.#end?.isReadable !== true) return;
    this.#isReadScheduled = true;
    this.#process.defer(this.#read);
  }

  onWritable(): void {
    this.#process.defer(() => this.#writeRest());
  }

  onFailed(code: string): void {
    this.#process.defer(() => this.destroy(systemError(code, 'read')));
  }

  /** Reads everything that has arrived, whichever writes it came from, or a random part of it. */
  readonly #read = (): void => {
    const { random, splitReadPercent } = this.#process.host.network;
    const end = this.#end;
    const onread = this.#onread;
    this.#isReadScheduled = false;
    if (end?.isReadable !== true || (onread ? this.isPaused() : !this.#wantsData)) return;
    const isSplit = splitReadPercent > 0 && random.chance(splitReadPercent);
    const bufferBytes = (onread?.buffer as Uint8Array | undefined)?.length ?? readBytesMax;
    const bytesMax = isSplit ? 1 + random.nextInt(random.pick([8, 64, 4_096])) : Infinity;
    const bytes = end.read(Math.min(bytesMax, bufferBytes));
    if (bytes === null) {
      this.push(null);
      this.read(0);
    } else if (onread === undefined) {
      this.#wantsData = this.push(bytes);
    } else {
      const buffer = onread.buffer as Uint8Array;
      buffer.set(bytes);
      if (!onread.callback(bytes.length, buffer)) this.pause();
    }
    this.onReadable();
  };

  override _read(): void {
    this.#wantsData = true;
    this.onReadable();
  }

  override _write(chunk: Buffer, _encoding: string, done: Callback): void {
    this.#blockedWrite = { bytes: chunk, done };
    this.#writeRest();
  }

  override _writev(chunks: readonly { readonly chunk: Buffer }[], done: Callback): void {
    this.#blockedWrite = { bytes: Buffer.concat(chunks.map(({ chunk }) => chunk)), done };
    this.#writeRest();
  }

  #writeRest(): void {
    const end = this.#end;
    if (this.#blockedWrite === undefined || end?.events === undefined) return;
    const { bytes, done } = this.#blockedWrite;
    const accepted = bytes.subarray(0, end.freeBytes);
    if (accepted.length > 0) end.write(Buffer.from(accepted));
    const isComplete = accepted.length === bytes.length;
    this.#blockedWrite = isComplete ? undefined : { bytes: bytes.subarray(accepted.length), done };
    if (isComplete) done();
  }

  override _final(done: Callback): void {
    if (this.#end === undefined) {
      this.once('connect', () => this._final(done));
      return;
    }
    this.#end.write(null);
    done();
  }

  override _destroy(error: Error | null, done: Callback): void {
    const blocked = this.#blockedWrite;
    this.#blockedWrite = undefined;
    this.#process.kernelObjects.delete(this);
    if (this.#end?.events !== undefined) this.#end.close();
    done(error);
    this.#process.defer(() => {
      blocked?.done(systemError('ECANCELED', 'write'));
      this.emit('close', error !== null);
    });
  }
}

type ListenAddress = string | { readonly host: string; readonly port: number };

export class SimServer extends EventEmitter implements KernelObject, TcpListener {
  readonly process: HostProcess;
  path: string | undefined;
  readonly #sockets = new Set<SimSocket>();
  /** This server's key in `SimNetwork.servers`, while it listens. */
  #key: unknown;
  #port = 0;
  #onClosed: (() => void) | undefined;

  constructor(process: HostProcess, onConnection: (socket: SimSocket) => void) {
    super();
    this.process = process;
    this.on('connection', onConnection);
  }

  listen(options: ListenAddress | { readonly path: string }, onListening: () => void): this {
    const { process } = this;
    const address = typeof options === 'object' && 'path' in options ? options.path : options;
    const bind = (lookupError: Error | null, ip: string): void => {
      try {
        if (lookupError !== null) throw lookupError;
        this.#bind(typeof address === 'string' ? address : { host: ip, port: address.port });
      } catch (error) {
        this.emit('error', error);
        return;
      }
      onListening();
    };
    const host = typeof address === 'string' ? '' : address.host;
    if (host === '' || isIP(host) !== 0) process.defer(() => bind(null, host));
    else process.host.network.lookUp(process, host, bind);
    return this;
  }

  #bind(address: ListenAddress): void {
    const { files, host, kernelObjects } = this.process;
    if (typeof address === 'string') {
      const path = toPosixPath(address);
      this.#key = files.create(path, 'listen', SocketFile);
      this.path = path;
    } else {
      const port = address.port || host.network.nextEphemeralPort();
      const key = `${host.ip}:${port}`;
      if (address.host !== host.ip && address.host !== '0.0.0.0')
        throw systemError('EADDRNOTAVAIL', 'listen', `${address.host}:${port}`);
      if (host.network.servers.has(key)) throw systemError('EADDRINUSE', 'listen', key);
      this.#key = key;
      this.#port = port;
    }
    host.network.servers.set(this.#key, this);
    kernelObjects.add(this);
  }

  address(): object {
    return { address: this.process.host.ip, family: 'IPv4', port: this.#port };
  }

  unref(): this {
    return this;
  }

  /** The kernel accepts a connection even while the process is paused. */
  accept(end: TcpEnd): void {
    const socket = new SimSocket(this.process);
    socket.path = this.path;
    socket.attach(end);
    this.#sockets.add(socket);
    socket.once('close', () => {
      this.#sockets.delete(socket);
      this.#reportIfClosed();
    });
    // The process never sees a connection that is reset while it waits in the backlog.
    const ignore = (): void => {};
    socket.on('error', ignore);
    // The last packet of the TCP handshake has yet to arrive.
    const { network, world } = this.process.host;
    const link = network.link(end.other.host, end.host);
    const extraMs = link.slowUntilMs > world.nowMs ? link.extraLatencyMs : 0;
    const delayMs = this.path === undefined ? network.latencyMs(end.other.host) + extraMs : 0;
    this.process.schedule(delayMs, () => {
      if (this.#key === undefined || socket.destroyed) socket.destroy();
      else this.emit('connection', socket.off('error', ignore));
    });
  }

  release(): void {
    this.process.host.network.servers.delete(this.#key);
    this.#key = undefined;
  }

  /** Stops listening, and calls `onClosed` once all accepted sockets have closed. */
  close(onClosed: () => void): this {
    this.release();
    this.process.kernelObjects.delete(this);
    this.#onClosed = onClosed;
    this.process.defer(() => this.#reportIfClosed());
    return this;
  }

  #reportIfClosed(): void {
    const onClosed = this.#onClosed;
    if (this.#sockets.size > 0) return;
    this.#onClosed = undefined;
    onClosed?.();
  }
}
