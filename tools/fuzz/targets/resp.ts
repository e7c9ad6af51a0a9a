/** The Redis protocol: requests that arrive in arbitrary chunks, and the replies to sessions. */
import { deepStrictEqual } from 'node:assert';
import { parse } from '@rsl/fixtures/server/reference-parser.ts';
import { decodeReply, type Reply } from '@rsl/server/src/codec/reply-reader.ts';
import { ProtocolError, RequestTooLargeError } from '@rsl/server/src/resp/protocol-error.ts';
import { RequestParser } from '@rsl/server/src/resp/request-parser.ts';
import { type Decoder, type FuzzTarget, hasCode, oneOf } from '../target.ts';

/** Low enough for short inputs to exceed them. */
const limits = { commandBytesMax: 512, argumentsMax: 80 };
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

/** Calls `onCommand` for each command, and returns whether an error follows them. */
function parseChunks(
  chunks: readonly Buffer[],
  onCommand: (parser: RequestParser) => void,
): boolean {
  const parser = new RequestParser(limits);
  try {
    for (const chunk of chunks) for (parser.push(chunk); parser.next();) onCommand(parser);
    return false;
  } catch (error) {
    if (error instanceof ProtocolError || error instanceof RequestTooLargeError) return true;
    throw error;
  }
}

function commandsOf(chunks: readonly Buffer[]): { commands: string[][]; hasFailed: boolean } {
  const commands: string[][] = [];
  const hasFailed = parseChunks(chunks, ({ args, nameStart, nameEnd }) => {
    commands.push([args.bytes.toString('latin1', nameStart, nameEnd), ...args.texts(0)]);
  });
  return { commands, hasFailed };
}

/** The first two bytes of an input are the lengths of the chunks, which alternate. */
const requests: Decoder = {
  seeds: () =>
    [
      '*3\r\n$3\r\nSET\r\n$1\r\na\r\n$0\r\n\r\n*0\r\n*-1\r\n*1\r\n$4\r\nPING\r\n',
      `*70\r\n${'$1\r\na\r\n'.repeat(70)}`,
      " \r\n\nSET \"a\\x41\\n\" 'b\\''\r\nGET a\n",
    ].flatMap((text) => [latin1(`\0\x06${text}`), latin1(`\xff\xff${text}`)]),
  run(input, measure) {
    const bytes = Buffer.from(input.subarray(2));
    const chunks: Buffer[] = [];
    for (let start = 0; start < bytes.length;) {
      chunks.push(bytes.subarray(start, (start += 1 + (input[chunks.length % 2] ?? 0))));
    }
    measure(() => parseChunks(chunks, () => {}));
    const actual = commandsOf(chunks);
    deepStrictEqual(actual, commandsOf([bytes]));
    const { commands, end } = parse(bytes.toString('latin1'), limits);
    if (end === 'unspecified') deepStrictEqual(actual.commands.slice(0, commands.length), commands);
    else deepStrictEqual(actual, { commands, hasFailed: end === 'error' });
  },
};

function encodeReply(reply: Reply): string {
  if (reply === null) return '$-1\r\n';
  if (typeof reply === 'string') return `+${Buffer.from(reply).toString('latin1')}\r\n`;
  if (typeof reply !== 'object') return `:${Object.is(reply, -0) ? '-0' : reply}\r\n`;
  if (reply instanceof Error) return `-${encodeReply(`${reply.code} ${reply.message}`).slice(1)}`;
  if (reply instanceof Uint8Array)
    return `$${reply.length}\r\n${Buffer.from(reply).toString('latin1')}\r\n`;
  return `*${reply.length}\r\n${reply.map(encodeReply).join('')}`;
}

const replies: Decoder = {
  seeds: () =>
    [
      '+OK\r\n',
      '*5\r\n:-1\r\n:9223372036854775807\r\n$-1\r\n*-1\r\n*2\r\n$2\r\nab\r\n-ERR wrong\r\n',
    ].map(latin1),
  run(input, measure) {
    const reply = measure(() => decodeReply(input, 'bytes'));
    decodeReply(input, 'text');
    const encoded = encodeReply(reply);
    deepStrictEqual(encodeReply(decodeReply(latin1(encoded), 'bytes')), encoded);
  },
};

export const target: FuzzTarget = {
  isBeforeLogin: true,
  files: ['args.ts', 'resp/request-parser.ts', 'resp/inline.ts', 'codec/reply-reader.ts'].map(
    (name) => `apps/server/src/${name}`,
  ),
  isRefusal: (error) =>
    hasCode('RSL_FRAME_INVALID', 'RSL_RESULT_GONE')(error) ||
    (error instanceof Error && error.name === 'ApplicationError'),
  ...oneOf(requests, replies),
};
