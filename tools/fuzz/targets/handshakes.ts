/**
 * What a transport reads itself: the handshakes of peers, clients and RDMA, the envelopes that
 * delimit frames, sealed RDMA messages, and the names in a certificate.
 */
import { deepStrictEqual, ok } from 'node:assert';
import { crc32, put32, u32At } from '@rsl/bytes';
import type { HelloReader } from '@rsl/peering';
import * as framing from '@rsl/peering/src/connection/framing.ts';
import {
  encodeHandshake,
  type Handshake,
  HandshakeReader,
} from '@rsl/peering/src/connection/handshake.ts';
import * as join from '@rsl/peering/src/link/join-codec.ts';
import { createHello, decodeHello } from '@rsl/transport-rdma/src/hello.ts';
import { Sealer, Unsealer } from '@rsl/transport-rdma/src/seal.ts';
import {
  type ClientHello,
  ClientHelloReader,
  encodeClientHello,
} from '@rsl/transport-tcp/src/client-handshake.ts';
import { detectProtocol } from '@rsl/transport-tcp/src/protocol-detector.ts';
import { parseSubject, parseUriIdentities } from '@rsl/transport-tcp/src/tls/identity.ts';
import { decodeRefusalNotice, encodeRefusalNotice } from '@rsl/transport-tcp/src/tls/refusals.ts';
import { assertRoundTrip, type Decoder, type FuzzTarget, hasCode, oneOf } from '../target.ts';

/** The first byte of a stream's input is the size of the chunks in which it arrives, or 0. */
const streamSeeds = (streams: readonly Uint8Array[]): Uint8Array[] =>
  streams.flatMap((stream) => [0, 3].map((size) => Buffer.concat([Buffer.of(size), stream])));

function chunksOf(input: Uint8Array): Uint8Array[] {
  const size = input[0] || input.length;
  const chunks = [];
  for (let at = 1; at < input.length; at += size) chunks.push(input.subarray(at, at + size));
  return chunks;
}

interface HelloFormat<H> {
  readonly protocol: 'peer' | 'client';
  readonly samples: readonly H[];
  createReader(): HelloReader<H>;
  encode(hello: H): Uint8Array;
  /** A hello ends with a checksum. It is repaired if the chunk size is below 128. */
  lengthOf(stream: Uint8Array): number;
}

const hellos = <H>(format: HelloFormat<H>): Decoder => ({
  seeds: () => streamSeeds(format.samples.map((sample) => format.encode(sample))),
  run(input, measure) {
    const stream = Buffer.from(input.subarray(1));
    const end = format.lengthOf(stream) - 4;
    if ((input[0] ?? 0) < 128 && end >= 0 && end + 4 <= stream.length) {
      put32(input, 1 + end, crc32(stream, 0, 0, end));
    }
    const read = (chunks: readonly Uint8Array[]): H | undefined => {
      const reader = format.createReader();
      for (const chunk of chunks) {
        const result = reader.push(chunk);
        if (result !== undefined) return result.handshake;
      }
      return undefined;
    };
    const chunks = chunksOf(input);
    const protocol = measure(() => detectProtocol(stream));
    const hello = measure(() => read(chunks));
    if (hello === undefined) return;
    deepStrictEqual(protocol, format.protocol);
    assertRoundTrip<H, Uint8Array[]>(hello, (value) => [format.encode(value)], read);
  },
});

const handshake: Handshake = {
  kind: 'hello',
  lane: 'votes',
  versionMin: 1,
  versionMax: 1,
  flags: 0,
  frameBytesMax: 70_000,
  link: 1,
  reason: 0,
  processId: 'ab'.repeat(8),
};

const peerHellos = hellos<Handshake>({
  protocol: 'peer',
  samples: [handshake, { ...handshake, kind: 'refusal', lane: 'bulk', reason: 3 }],
  createReader: () => new HandshakeReader(),
  encode: encodeHandshake,
  lengthOf: (stream) => (stream.length < 12 ? 0 : u32At(stream, 8)),
});

const clientHellos = hellos<ClientHello>({
  protocol: 'client',
  samples: [{ frameBytesMax: 70_000 }, { frameBytesMax: 0, refusal: 'not-serving' }],
  createReader: () => new ClientHelloReader(),
  encode: encodeClientHello,
  lengthOf: () => 16,
});

function envelope(type: keyof typeof framing.envelopeTypes, channel: number, body: Uint8Array) {
  const header = new Uint8Array(framing.envelopeBytes);
  framing.writeEnvelope(header, 0, framing.envelopeTypes[type], channel, body.length);
  return Buffer.concat([header, body]);
}

const local = { group: 'bank', id: 1, store: 'ab'.repeat(8), instance: 0.5 };
const number = Uint8Array.of(1, 2, 3, 4);
const peerStreams = [
  Buffer.concat([
    envelope('join', 1, join.encodeJoin(local, 2)),
    envelope('joined', 1, join.encodeJoinIdentity(local, 2)),
    envelope('refused', 1, join.encodeRefused(3, { groupCount: 1, group: 'bank', id: 2 })),
    envelope('opened', 1, new Uint8Array(0)),
    ...(['ping', 'pong'] as const).map((type) => envelope(type, 0, number)),
    ...(['mark', 'stalled', 'reached'] as const).map((type) => envelope(type, 0, number)),
    envelope('frame', 1, number),
  ]),
  ...[1, 2].map((channel) => envelope('frame', channel, new Uint8Array(4_200))),
];

/** Returns the decoded messages. Large frames are accepted only on even channels. */
function split(chunks: readonly Uint8Array[], hasChannels: boolean): unknown[] {
  const messages: unknown[] = [];
  const add = (...fields: unknown[]): void => void messages.push(fields);
  const control = (type: framing.ControlType, channel: number, body: Uint8Array): void => {
    if (type === 'join') add(channel, join.decodeJoin(body));
    else if (type === 'joined') add(channel, join.decodeJoinIdentity(body));
    else add(type, channel, join.decodeRefusalCode(body), join.decodeResponder(body));
  };
  const splitter = new framing.FrameSplitter(/* frameBytesMax */ 2 ** 26, {
    frame: (bytes, channel) => add(channel, bytes.length, crc32(bytes)),
    ping: add,
    pong: add,
    acceptsLargeFrame: (channel) => channel % 2 === 0,
    ...(hasChannels && { flowControl: add, control }),
  });
  for (const chunk of chunks) splitter.push(chunk);
  return messages;
}

const envelopes = (streams: readonly Uint8Array[], hasChannels: boolean): Decoder => ({
  seeds: () => streamSeeds(streams),
  run(input, measure) {
    const chunks = chunksOf(input);
    const messages = measure(() => split(chunks, hasChannels));
    deepStrictEqual(split([input.subarray(1)], hasChannels), messages);
  },
});

const joins: Decoder = {
  seeds: () => [join.encodeJoin(local, 2)],
  run(input, measure) {
    // `FrameSplitter` checks the length.
    if (input.length <= framing.joinIdentityBytes) return;
    const body = input.subarray(0, framing.joinIdentityBytes + framing.groupNameBytesMax);
    const request = measure(() => join.decodeJoin(body));
    deepStrictEqual(join.encodeJoin(request, request.targetId), Buffer.from(body));
  },
};

const rdmaHellos: Decoder = {
  seeds: () => [createHello(8, 4_096, 'none').bytes, createHello(1, 256, 'sealed').bytes],
  run(input, measure) {
    const { bytes, credits, security, slotBytes } = measure(() => decodeHello(Buffer.from(input)));
    const nonceOffset = 12;
    const encoded = createHello(credits, slotBytes, security).bytes;
    ok(Buffer.compare(encoded.subarray(0, nonceOffset), bytes.subarray(0, nonceOffset)) === 0);
  },
};

const key = Buffer.alloc(32, 7);
const sealedMessages: Decoder = {
  seeds: () => [new Sealer(key).seal(number)],
  run(input, measure) {
    // Any other input is a forgery.
    deepStrictEqual(
      measure(() => new Unsealer(key).unseal(input)),
      number,
    );
  },
};

const certificateNames: Decoder = {
  seeds: () =>
    [
      'DNS:db1, URI:rsl:member/bank/1, URI:"rsl:client/*/admin/a\\u002cb"',
      'O=Bank\\, Inc.\nOU=a + OU=b\nCN = db1 ',
    ].map((text) => Buffer.from(text)),
  run(input, measure) {
    const text = Buffer.from(input).toString();
    measure(() => [parseUriIdentities(text), parseSubject(text, '\n')]);
  },
};

const refusalNotices: Decoder = {
  seeds: () => [encodeRefusalNotice('certificate-expired')],
  run(input, measure) {
    const reason = measure(() => decodeRefusalNotice(Buffer.from(input)));
    if (reason !== undefined) ok(Buffer.from(input).indexOf(encodeRefusalNotice(reason)) === 0);
  },
};

export const target: FuzzTarget = {
  isBeforeLogin: true,
  files: [
    'packages/peering/src/connection/framing.ts',
    'packages/peering/src/connection/handshake.ts',
    'packages/peering/src/link/join-codec.ts',
    'packages/transport-tcp/src/client-handshake.ts',
    'packages/transport-tcp/src/protocol-detector.ts',
    'packages/transport-tcp/src/tls/identity.ts',
    'packages/transport-rdma/src/hello.ts',
    'packages/transport-rdma/src/seal.ts',
  ],
  inputBytesMax: 6_000,
  isRefusal: hasCode('RSL_FRAME_INVALID'),
  ...oneOf(
    peerHellos,
    clientHellos,
    envelopes(peerStreams, /* hasChannels */ true),
    envelopes([envelope('frame', 0, number), envelope('ping', 0, number)], /* hasChannels */ false),
    rdmaHellos,
    sealedMessages,
    certificateNames,
    refusalNotices,
    joins,
  ),
};
