/**
 * Well-behaved Redis clients that send `SET` commands. They write prepared bytes and only count
 * replies, so that one process can offer several times what the servers can execute.
 */
import { connect, type Socket } from 'node:net';
import type { Endpoint } from '../../cluster/connection.ts';
import { encodeCommand } from './encode-command.ts';

/** A client resets its connection when a reply is this late, and discards the pending commands. */
export const replyTimeoutMs = 2_000;
const commandsPerBlock = 100;
/**
 * Further unanswered blocks wait in the client. This is twice what a server reads ahead, so the
 * server cannot tell. Copying them into the kernel would take CPU time away from the servers.
 */
const writtenBlocksMax = 48;
const value = 'v'.repeat(100);
const [plus, newline] = Buffer.from('+\n');

export interface Counts {
  offered: number;
  /** Commands that succeeded within `replyTimeoutMs`. */
  succeeded: number;
  /** Commands that got an error reply. */
  refused: number;
  /** Commands that were pending when their connection ended. */
  abandoned: number;
}

/** One connection. It sends blocks of pipelined commands, and reconnects when it next sends. */
export class Writer {
  /** Called when all commands of a block have a reply. */
  onBlockAnswered = (): void => {};
  readonly #endpoint: Endpoint;
  readonly #counts: Counts;
  readonly #block: Buffer;
  #socket: Socket | undefined;
  /** When each block without a complete reply was sent, oldest first. */
  #sentAtMs: number[] = [];
  #writtenBlocks = 0;
  #repliesInBlock = 0;
  /** The first byte of the reply that is being received, or undefined between replies. */
  #replyType: number | undefined;

  constructor(name: string, endpoint: Endpoint, counts: Counts) {
    this.#endpoint = endpoint;
    this.#counts = counts;
    const command = (i: number): string => encodeCommand('SET', `${name}:${i}`, value);
    this.#block = Buffer.from(
      Array.from({ length: commandsPerBlock }, (_, i) => command(i)).join(''),
    );
  }

  get isIdle(): boolean {
    return this.#sentAtMs.length === 0;
  }

  sendBlock(): void {
    this.#sentAtMs.push(performance.now());
    this.#counts.offered += commandsPerBlock;
    this.#writeBlocks();
  }

  resetIfLate(): void {
    if (performance.now() - (this.#sentAtMs[0] ?? Infinity) > replyTimeoutMs) this.reset();
  }

  reset(): void {
    this.#counts.abandoned += this.#sentAtMs.length * commandsPerBlock - this.#repliesInBlock;
    if (this.#socket?.readyState === 'open') this.#socket.resetAndDestroy();
    else this.#socket?.destroy();
    this.#socket = undefined;
    this.#sentAtMs = [];
    this.#writtenBlocks = 0;
    this.#repliesInBlock = 0;
    this.#replyType = undefined;
  }

  #writeBlocks(): void {
    const due = Math.min(this.#sentAtMs.length, writtenBlocksMax);
    for (; this.#writtenBlocks < due; this.#writtenBlocks += 1)
      (this.#socket ??= this.#connect()).write(this.#block);
  }

  #connect(): Socket {
    const { host, port } = this.#endpoint;
    const socket = connect({ host, port, noDelay: true });
    socket.on('data', (bytes: Buffer) => {
      this.resetIfLate();
      if (this.#socket !== socket) return;
      socket.cork();
      this.#countReplies(bytes);
      socket.uncork();
    });
    socket.on('error', () => {}); // The `close` event follows.
    socket.on('close', () => {
      if (this.#socket === socket) this.reset();
    });
    return socket;
  }

  /** Every reply to `SET` is one line. */
  #countReplies(bytes: Buffer): void {
    for (const byte of bytes) {
      this.#replyType ??= byte;
      if (byte !== newline) continue;
      if (this.#replyType === plus) this.#counts.succeeded += 1;
      else this.#counts.refused += 1;
      this.#replyType = undefined;
      this.#repliesInBlock += 1;
      if (this.#repliesInBlock < commandsPerBlock) continue;
      this.#repliesInBlock = 0;
      this.#sentAtMs.shift();
      this.#writtenBlocks -= 1;
      this.#writeBlocks();
      this.onBlockAnswered();
    }
  }
}

/** Keeps `blocks` blocks pending on each connection, until the returned function is called. */
export function startClosedLoop(writers: readonly Writer[], blocks: number): () => void {
  for (const writer of writers) {
    writer.onBlockAnswered = () => writer.sendBlock();
    for (let i = 0; i < blocks; i += 1) writer.sendBlock();
  }
  return () => {
    for (const writer of writers) writer.onBlockAnswered = () => {};
  };
}

/** Sends at a fixed rate whatever the servers do, until the returned function is called. */
export function startOpenLoop(writers: readonly Writer[], commandsPerSecond: number): () => void {
  const startMs = performance.now();
  let blocks = 0;
  const timer = setInterval(() => {
    const due = ((performance.now() - startMs) * commandsPerSecond) / 1_000 / commandsPerBlock;
    for (; blocks < due; blocks += 1) writers[blocks % writers.length]?.sendBlock();
  }, 10);
  return () => clearInterval(timer);
}
