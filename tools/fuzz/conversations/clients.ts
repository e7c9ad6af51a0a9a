/**
 * The clients of a round. Each logs in, and sends *runs*: many requests of one shape, without
 * waiting for replies.
 */
import { once } from 'node:events';
import { connect as connectSocket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { serialize } from 'node:v8';
import {
  type ClientMessage,
  encodeClientMessage,
  readClientMessage,
  type RequestBody,
} from '@rsl/client/src/protocol/client-messages.ts';
import { encodeQueries } from '@rsl/client/src/protocol/query-batch.ts';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { decodeSessionKey } from '@rsl/core/src/sessions/control.ts';
import { connect, silentLogger } from '@rsl/node';
import { tcpConnector } from '@rsl/transport-tcp';
import { encodeCommand } from '../../e2e/overload/encode-command.ts';
import { collidingInteger, type Extremes } from './extremes.ts';
import { machineCommand, serverTransaction, type Shape, times } from './requests.ts';

export interface Conversation {
  readonly extremes: Extremes;
  readonly port: number;
  readonly auth: { readonly username: string; readonly password: string };
  /** If false, the client stops reading once it has logged in. */
  readonly reads: boolean;
  /** A run ends after this many bytes. */
  readonly runBytesMax: number;
  /** Ends the sending. The client keeps what it holds on the node, such as watches. */
  readonly stop: AbortSignal;
  /** Closes the connection. It never aborts before `stop`. */
  readonly signal: AbortSignal;
  readonly onSent: (bytes: number) => void;
}

export type Client = (conversation: Conversation) => Promise<void>;

/** Sessions are short, so that what they hold is due back soon after their clients have gone. */
const sessionTtlMs = 3_000;
/** All clients share one event loop, so each sends for only this long at a time. */
const turnMs = 2;
/** Unless it is a flood, a run ends after this time, so that a round tries many shapes. */
const runMsMax = 300;
const connector = tcpConnector({ logger: silentLogger });

/** `startRun` returns a function that sends one request, and resolves with its size. */
async function sendRuns(
  { extremes, onSent, runBytesMax, stop }: Conversation,
  startRun: () => () => Promise<number>,
): Promise<void> {
  for (let runs = extremes.random.pick([1, 5, 50, 50]); runs > 0; runs -= 1) {
    await nextTurn();
    if (stop.aborted) break;
    const [send, count] = [startRun(), extremes.count()];
    const runEndMs = performance.now() + (extremes.isFlood ? Infinity : runMsMax);
    let turnEndMs = performance.now() + turnMs;
    for (let i = 0, bytes = 0; i < count && bytes < runBytesMax && !stop.aborted; i += 1) {
      const sentBytes = await send();
      if (sentBytes < Infinity) onSent(sentBytes);
      bytes += sentBytes;
      if (performance.now() < turnEndMs) continue;
      if (turnEndMs > runEndMs) break;
      await nextTurn();
      turnEndMs = performance.now() + turnMs;
    }
  }
  if (!stop.aborted) await once(stop, 'abort');
}

export const respClient =
  (command: Shape<string[]>): Client =>
  async (conversation) => {
    const { auth, extremes, port, reads, signal } = conversation;
    const { random } = extremes;
    const socket = connectSocket({ host: '127.0.0.1', port, signal }).on('error', () => {});
    const closed = new Promise((resolve) => socket.on('close', resolve));
    if (reads) socket.resume();
    socket.write(encodeCommand('HELLO', random.pick(['2', '3']), 'AUTH', ...Object.values(auth)));
    await sendRuns(conversation, () => {
      const next = command(extremes);
      const transaction = random.chance(15) ? serverTransaction(extremes) : undefined;
      // A transaction or a command may thus span runs, or never end.
      socket.write(random.pick(['', '', '', 'MULTI\r\n', 'EXEC\r\n', 'READONLY\r\n']));
      return async () => {
        const text = transaction ?? encodeCommand(...next());
        const written = new Promise((resolve) => socket.write(text, resolve));
        if (socket.writableNeedDrain) await Promise.race([written, closed]);
        return socket.destroyed ? Infinity : text.length;
      };
    });
  };

/** Uses `connect`, which packs the calls of one turn into multicalls. */
export const typedClient: Client = async (conversation) => {
  const { auth, extremes, port } = conversation;
  const addresses = [`127.0.0.1:${port}`];
  const client = connect({ addresses, auth, sessionTtlMs, logger: silentLogger });
  const commands = client.commands as Record<string, (...args: unknown[]) => Promise<unknown>>;
  // Only a client that has a session sends multicalls.
  await commands['beat']?.(0, { signal: conversation.stop }).catch(() => {});
  await sendRuns(conversation, () => {
    const next = machineCommand(extremes);
    return async () => {
      const { args, name } = next();
      commands[name]?.(args).catch(() => {}); // The node may refuse anything.
      return serialize(args).length;
    };
  });
  await client.close();
};

/** Writes the frames of the client protocol itself, without the client's own limits. */
export const frameClient =
  (command: Shape<Uint8Array>, query: Shape<Uint8Array>): Client =>
  async (conversation) => {
    const { extremes: x } = conversation;
    const { send, session } = await logIn(conversation);
    const idOf = x.random.pick([(i: number) => i, (i: number) => collidingInteger(i) >>> 0]);
    let [sequence, runStart, idCount, watched] = [1, 1, 0, [] as number[]];
    const request = (body: RequestBody, bytes: Uint8Array = new Uint8Array(0)): ClientMessage => {
      return { kind: 'request', number: idOf((idCount += 1)), timeoutMs: 10_000, body, bytes };
    };
    const sendCommands = (firstSequence: number, acknowledged: number, items: Uint8Array[]) => {
      const range = { ...session, firstSequence, acknowledged };
      const header = { origin: 0, runId: 0, firstSequence, session: range };
      return send({ kind: 'commands', timeoutMs: 10_000, subBatch: encodeSubBatch(header, items) });
    };
    await sendRuns(conversation, () => {
      const kind = x.random.pick(['commands', 'commands', 'queries', 'watch', 'watch', 'other']);
      const [next, countMax] = [(kind === 'commands' ? command : query)(x), x.count(4_096)];
      const [acknowledges, removes] = [x.random.chance(50), x.random.chance(25)];
      // A duplicate is not executed, but gets the result that the session has retained.
      const repeated = x.random.chance(30) ? x.random.pick([1, runStart, sequence - 1]) : 0;
      if (kind === 'commands' && repeated === 0) runStart = sequence;
      const level = x.random.pick(['linearizable', 'local', undefined] as const);
      const body = x.random.pick([
        { what: 'status' },
        { what: 'open', ttlMs: sessionTtlMs },
      ] as const);
      return () => {
        if (kind === 'other') return send(request(body));
        const items = [next()];
        if (kind === 'commands' && repeated > 0) return sendCommands(repeated, 0, items);
        // An empty item may have been costly to generate, so do not repeat it.
        const itemBytes = items[0]?.length || Infinity;
        const count = Math.min(countMax, conversation.runBytesMax / 64 / itemBytes);
        items.push(...times(count - 1, next));
        if (kind === 'queries') {
          const consistency = level ?? { atLeast: idOf(idCount) };
          return send(request({ what: 'queries', consistency }, encodeQueries(items)));
        }
        if (kind === 'watch') {
          const removed = removes ? watched : [];
          watched = items.map(() => idOf((idCount += 1)));
          return send({ kind, removed, added: watched, bytes: encodeQueries(items) });
        }
        const first = sequence;
        sequence += items.length;
        return sendCommands(first, acknowledges ? first - 1 : 0, items);
      };
    });
  };

/** Logs in and tries to open a session. `send` resolves with Infinity after the close. */
async function logIn({ auth, port, reads, signal }: Conversation) {
  let [wake, isClosed, session] = [(): void => {}, false, { slot: 1, offset: 0 }];
  const nextEvent = () => new Promise<void>((resolve) => (wake = resolve));
  const close = (): void => ((isClosed = true), wake());
  const post = (message: ClientMessage): boolean => connection.send(encodeClientMessage(message));
  const empty = new Uint8Array(0);
  let isReady = false;
  const onFrame = (bytes: Uint8Array): void => {
    const message = readClientMessage(bytes);
    if (message.kind === 'changes') post({ kind: 'watch', removed: [], added: [], bytes: empty });
    if (isReady || message.kind === 'leader') return;
    const body = { what: 'open', ttlMs: sessionTtlMs } as const;
    if (message.kind === 'welcome') {
      post({ kind: 'request', number: 1, timeoutMs: 10_000, body, bytes: empty });
      return;
    }
    if (message.kind === 'response') session = decodeSessionKey(message.bytes);
    isReady = true;
    if (!reads) connection.pause();
    wake();
  };
  const open = (): void => void post({ kind: 'hello', version: 1, group: 'default', auth });
  const events = { open, frame: onFrame, drain: () => wake(), closed: close };
  const connection = connector.connect(`127.0.0.1:${port}`, events, 'default');
  signal.addEventListener('abort', () => (connection.destroy?.(), connection.close(), close()));
  await nextEvent();
  const send = async (message: ClientMessage): Promise<number> => {
    const frame = encodeClientMessage(message);
    for (; ; await nextEvent()) {
      if (isClosed) return Infinity;
      if (connection.send(frame)) return frame.reduce((sum, { length }) => sum + length, 0);
    }
  };
  return { send, session };
}
