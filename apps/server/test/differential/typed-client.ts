/** A Redis client that keeps the exact RESP type of every reply. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** A command name and its arguments, in latin1. */
export type Words = readonly string[];
/** A scalar is its RESP type character and its text, such as `:1`. Nulls: `_`, `_$` and `_*`. */
export type Frame = string | { readonly type: string; readonly items: readonly Frame[] };

export const itemsOf = (frame: Frame | undefined): readonly Frame[] =>
  typeof frame === 'object' ? frame.items : [];
export const scalarsOf = (frame: Frame): string[] =>
  typeof frame === 'string' ? [frame] : frame.items.flatMap(scalarsOf);
export const hasType = (frame: Frame | undefined, type: string): boolean =>
  typeof frame === 'string' && frame.startsWith(type);
export const formatFrame = (frame: Frame): string =>
  typeof frame === 'string' ? frame : `${frame.type}[${frame.items.map(formatFrame).join(', ')}]`;

export class TypedClient {
  readonly #socket: Socket;
  #input = '';
  #offset = 0;
  #wake = (): void => {};

  static async connect(port: number, respVersion: number): Promise<TypedClient> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    const client = new TypedClient(socket);
    await client.call('HELLO', String(respVersion));
    return client;
  }

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (bytes) => {
      this.#input = this.#input.slice(this.#offset) + bytes.toString('latin1');
      this.#offset = 0;
      this.#wake();
    });
    socket.on('error', () => this.#wake()).on('close', () => this.#wake());
  }

  send(commands: readonly Words[]): void {
    let text = '';
    for (const words of commands) {
      text += `*${words.length}\r\n`;
      for (const word of words) text += `$${word.length}\r\n${word}\r\n`;
    }
    this.#socket.write(text, 'latin1');
  }

  async next(): Promise<Frame> {
    for (;;) {
      const start = this.#offset;
      const frame = this.#read();
      if (frame !== undefined) return frame;
      this.#offset = start;
      if (this.#socket.destroyed) throw new Error('the server closed the connection');
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  async call(...words: Words): Promise<Frame> {
    this.send([words]);
    return await this.next();
  }

  async pipeline(commands: readonly Words[]): Promise<Frame[]> {
    this.send(commands);
    return await this.take(commands.length);
  }

  async take(count: number): Promise<Frame[]> {
    const frames: Frame[] = [];
    while (frames.length < count) frames.push(await this.next());
    return frames;
  }

  close(): void {
    this.#socket.destroy();
  }

  #read(): Frame | undefined {
    const end = this.#input.indexOf('\r\n', this.#offset);
    if (end < 0) return undefined;
    const line = this.#input.slice(this.#offset, end);
    const type = line.charAt(0);
    this.#offset = end + 2;
    if (!'$=*~%>'.includes(type)) return line;
    const length = Number(line.slice(1));
    if (length < 0) return `_${type}`;
    if (type === '$' || type === '=') {
      this.#offset += length + 2;
      if (this.#offset > this.#input.length) return undefined;
      return type + this.#input.slice(end + 2, end + 2 + length);
    }
    const items: Frame[] = [];
    while (items.length < (type === '%' ? 2 * length : length)) {
      const item = this.#read();
      if (item === undefined) return undefined;
      items.push(item);
    }
    return { type, items };
  }
}
