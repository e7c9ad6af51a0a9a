/** Frames between replicas: the messages of the protocol, the engine, the wrappers and monitors. */
import { strictEqual } from 'node:assert';
import { changeCodec } from '@rsl/config-change/src/protocol/change-codec.ts';
import { decodeMessage, encodeMessage } from '@rsl/core/src/codec/any-message.ts';
import { channels, FrameWriter } from '@rsl/core/src/codec/frame.ts';
import type { WrapperCodec } from '@rsl/core/src/protocol.ts';
import * as samples from '@rsl/fixtures/core/frame-samples.ts';
import { parseReport } from '@rsl/node/src/monitor/member-report.ts';
import { snapshotCodec } from '@rsl/snapshot/src/protocol/snapshot-codec.ts';
import { changeMessages, snapshotMessages } from '../../formats/samples/messages.ts';
import { frameDecoder } from '../frames.ts';
import { type Decoder, type FuzzTarget, hasCode, oneOf } from '../target.ts';

const { envelope } = samples;

const wrapper = (channel: number, codec: WrapperCodec, messages: readonly object[]): Decoder =>
  frameDecoder({
    samples: messages,
    read: (frame) => codec.read(frame),
    encode(message) {
      const out = new FrameWriter();
      out.begin(channel, codec.kindOf(message), envelope);
      codec.write(message, out);
      return new Uint8Array(Buffer.concat(out.end()));
    },
  });

const report = {
  state: 'leader',
  version: '1.0',
  startedAtMs: 2,
  slots: { first: 1, executedThrough: 2, decidedThrough: 3, proposedThrough: 4, inFlightMax: 5 },
  disk: { usedBytes: 6, freeBytes: 7 },
  newestSnapshot: { slot: 1, bytes: 2 },
  snapshotOperations: [{ kind: 'saving', slot: 2, bytes: 8, bytesTotal: 9 }],
  alarms: [{ kind: 'disk', message: 'almost full' }],
  measurements: { commandsPerSecond: 9, decideMs: { p50: 1, p90: 2, p99: 3 } },
};

/** The text of a `report-reply`, as @rsl/node reads it. */
const reports: Decoder = {
  seeds: () => [Buffer.from(JSON.stringify(report))],
  run(input, measure) {
    const text = JSON.stringify(measure(() => parseReport(Buffer.from(input).toString())));
    strictEqual(JSON.stringify(parseReport(text)), text);
  },
};

const coreFiles = 'bytes frame message-codec engine-codec status-codec membership-json';

export const target: FuzzTarget = {
  isBeforeLogin: true,
  files: [
    'packages/node/src/monitor/member-report.ts',
    ...coreFiles.split(' ').map((name) => `packages/core/src/codec/${name}.ts`),
    'packages/snapshot/src/protocol/snapshot-codec.ts',
    'packages/config-change/src/protocol/change-codec.ts',
  ],
  isRefusal: hasCode('RSL_FRAME_INVALID'),
  ...oneOf(
    frameDecoder({
      samples: [...samples.messages, ...samples.engineMessages],
      read: decodeMessage,
      encode: (message) => encodeMessage(message, envelope),
    }),
    wrapper(channels.snapshots, snapshotCodec, snapshotMessages),
    wrapper(channels.configChange, changeCodec, changeMessages),
    reports,
  ),
};
