/**
 * Samples of what processes send. The frames of core are in packages/core/test/fixtures, and the
 * handshakes and envelopes of peers are in the fixtures of @rsl/peering and @rsl/transport-tcp.
 */
import * as client from '@rsl/client/src/protocol/client-messages.ts';
import { decodeQueries, executeQueries } from '@rsl/client/src/protocol/query-batch.ts';
import { changeCodec } from '@rsl/config-change/src/protocol/change-codec.ts';
import { mixHash } from '@rsl/core/src/codec/checksum-history.ts';
import { channels, FrameWriter } from '@rsl/core/src/codec/frame.ts';
import { RslError } from '@rsl/core/src/index.ts';
import type { WrapperCodec } from '@rsl/core/src/protocol.ts';
import * as frames from '@rsl/fixtures/core/frame-samples.ts';
import { envelopeTypes } from '@rsl/peering/src/connection/framing.ts';
import { refusalReasons } from '@rsl/peering/src/connection/handshake.ts';
import { snapshotCodec } from '@rsl/snapshot/src/protocol/snapshot-codec.ts';
import * as rdma from '@rsl/transport-rdma/src/hello.ts';
import { Sealer } from '@rsl/transport-rdma/src/seal.ts';
import { codedRefusalReasons, encodeClientHello } from '@rsl/transport-tcp/src/client-handshake.ts';
import { encodeRefusalNotice } from '@rsl/transport-tcp/src/tls/refusals.ts';
import { changeMessages, clientMessages, queries, snapshotMessages } from './messages.ts';
import { encodeEach, mapValues, type Samples, samplesOf } from './sample.ts';

const frameOf = (channel: number, codec: WrapperCodec) => (message: object) => {
  const out = new FrameWriter();
  out.begin(channel, codec.kindOf(message), frames.envelope);
  codec.write(message, out);
  return Buffer.concat(out.end());
};

/** The stored frames of core have one value of each enumeration. These samples have the others. */
function enumerationSamples(): Samples {
  const ballot = { configuration: 1, round: 2, proposer: 3 };
  const status = frames.engineMessages.find((message) => message.kind === 'status-reply');
  if (status?.evidence === undefined) throw new Error('there is no sample of evidence');
  const { evidence } = status;
  const slots = { fromSlot: 4, nextSlot: 0, firstSlot: 1, decidedThrough: 3 };
  const logged = { state: 'logged', slot: 4, through: 5 } as const;
  return samplesOf('enumeration', {
    'logged slots': frames.frameOf({ kind: '1b', ballot, ...slots, reports: [logged] }),
    'transfer outcome': [
      ...(['leading', 'not-a-member', 'not-a-voter', 'no-other-voter'] as const),
      ...(['disconnected', 'unwilling', 'behind', 'timeout'] as const),
    ].map((outcome) => frames.frameOf({ kind: 'transfer-reply', ballot, to: 2, outcome })),
    'not admitted': (
      ['not-member', 'not-initial-member', 'removed', 'not-listed', 'other-group'] as const
    ).map((reason) => frames.frameOfEngineMessage({ kind: 'not-admitted', reason })),
    route: (['votes', 'outbound', 'inbound', 'delivery'] as const).map((route) =>
      frames.frameOfEngineMessage({ kind: 'link-probe', route, sentAtMs: 1 }),
    ),
    obstacle: (['waiting', 'non-voter', 'log-full', 'disk-stalled'] as const).map((obstacle) =>
      frames.frameOfEngineMessage({
        ...status,
        checksums: undefined,
        metadata: Buffer.from('text'),
        evidence: { ...evidence, obstacle },
      }),
    ),
    releases: frames.frameOfEngineMessage({
      ...status,
      release: 'ab'.repeat(8),
      missingRelease: 'cd'.repeat(8),
    }),
    ...Object.fromEntries(
      codedRefusalReasons.map((refusal) => [
        `client ${refusal}`,
        encodeClientHello({ frameBytesMax: 0, refusal }),
      ]),
    ),
  });
}

function rdmaSamples(): Samples {
  const helloOf = (security: rdma.SecurityMode): rdma.RdmaHello => {
    const hello = rdma.createHello(258, 70_000, security);
    hello.bytes.fill(security.length, 12); // The random nonce.
    return hello;
  };
  const hellos = [helloOf('authenticated'), helloOf('sealed')] as const;
  const sealer = new Sealer(rdma.deriveSealKey('key', 'answered', hellos));
  const seal = (): Buffer => Buffer.from(sealer.seal(Uint8Array.of(1, 2, 3)));
  return samplesOf('RDMA', {
    hellos: [helloOf('none'), ...hellos].map(({ bytes }) => bytes),
    proofs: (['dialed', 'answered'] as const).map((side) => rdma.computeProof('key', side, hellos)),
    'sealed messages': [seal(), seal()],
  });
}

function answerQuery(query: Uint8Array): Uint8Array {
  if (query.length === 0) throw new RslError('RSL_QUERY_FAILED', 'empty');
  return query;
}

export const wireSamples = (): Samples => ({
  ...samplesOf(
    'snapshot',
    encodeEach(snapshotMessages, frameOf(channels.snapshots, snapshotCodec)),
  ),
  ...samplesOf('change', encodeEach(changeMessages, frameOf(channels.configChange, changeCodec))),
  ...samplesOf(
    'client',
    encodeEach(clientMessages, (message) => Buffer.concat(client.encodeClientMessage(message))),
  ),
  ...samplesOf('client kind', client.clientMessageKinds),
  ...samplesOf('client connection', {
    hello: encodeClientHello({ frameBytesMax: 70_000 }),
    'query results': executeQueries(decodeQueries(queries), answerQuery),
    conditions: [client.noLeaderCondition, client.leaderCondition].join('|'),
  }),
  ...samplesOf('envelope type', envelopeTypes),
  ...samplesOf(
    'refusal code',
    mapValues(refusalReasons, ({ code }) => code),
  ),
  ...samplesOf('peer', {
    'TLS refusal': encodeRefusalNotice('certificate-expired'),
    'running checksum': mixHash(mixHash(0, 1), -2),
  }),
  ...enumerationSamples(),
  ...rdmaSamples(),
});
