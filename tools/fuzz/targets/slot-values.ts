/** What a slot can hold, and its parts: batches, sub-batches, control commands and member lists. */
import { deepStrictEqual } from 'node:assert';
import { BatchReader, sealBatch } from '@rsl/core/src/codec/batch.ts';
import {
  createStopValue,
  decodeMembership,
  decodeStopValue,
  encodeMembership,
} from '@rsl/core/src/codec/membership-codec.ts';
import {
  checkSubBatch,
  checkSubBatches,
  encodeSubBatch,
  iterateCommands,
} from '@rsl/core/src/codec/sub-batch.ts';
import { zeroBallot } from '@rsl/core/src/paxos/ballot.ts';
import { type Control, decodeControl, encodeControl } from '@rsl/core/src/sessions/control.ts';
import { membership, membershipWithInitialState } from '@rsl/fixtures/core/frame-samples.ts';
import { type Decoder, type FuzzTarget, hasCode, oneOf, roundTrip } from '../target.ts';

const key = { slot: 6, offset: 7 };
const limits = { payloadBytesMax: 3, memoryBytesMax: 8 };
const settings = { protocolVersion: 1, applicationVersion: 2, ...limits };
const release = { number: 4, slot: 5, id: 'ab'.repeat(8), failedId: 'cd'.repeat(8) };
const controls: Control[] = [
  { kind: 'open', ttlMs: 30_000 },
  { kind: 'open', ttlMs: 30_000, owner: 'ann' },
  { kind: 'close', key },
  { kind: 'keep-alive', key, acknowledged: 9 },
  { kind: 'settings', settings },
  { kind: 'settings', settings: { ...settings, release } },
  { kind: 'reset-time' },
  { kind: 'switch', number: 4, id: release.id, version: 2 },
];

const header = { origin: 2, runId: 5, firstSequence: 9 };
const commands = ['one', '', 'three'].map((text) => Buffer.from(text));
const subBatches = [
  encodeSubBatch(header, commands),
  encodeSubBatch({ ...header, session: { ...key, firstSequence: 8, acknowledged: 7 } }, commands),
  encodeSubBatch({ ...header, isControl: true }, controls.map(encodeControl)),
  encodeSubBatch({ ...header, placement: 'last', version: 2 }, commands.slice(2)),
];

const forwarded: Decoder = {
  seeds: () => [...subBatches, Buffer.concat(subBatches)],
  run(input, measure) {
    let offset = 0;
    for (const header of measure(() => checkSubBatches(input))) {
      const commands = [...iterateCommands(input.subarray(offset), header)];
      const encoded = encodeSubBatch(header, commands);
      deepStrictEqual(checkSubBatch(encoded), header);
      deepStrictEqual(
        Buffer.concat([...iterateCommands(encoded, header)]),
        Buffer.concat(commands),
      );
      offset += header.bytes;
    }
  },
};

function openBatch(bytes: Uint8Array): BatchReader {
  const reader = new BatchReader();
  reader.open({ bytes, checksum: 0 });
  return reader;
}

const commandsOf = (batch: BatchReader): Uint8Array[] =>
  Array.from({ length: batch.count }, (_, i) => batch.bytes.subarray(batch.start(i), batch.end(i)));

const batches: Decoder = {
  seeds: () => [
    sealBatch(1_700_000_000_000, zeroBallot, subBatches).bytes,
    sealBatch(1, zeroBallot, [], /* leaderTimeMs */ 2, /* isTimeDisputed */ true).bytes,
  ],
  run(input, measure) {
    const batch = measure(() => openBatch(input));
    const remaining = commandsOf(batch);
    const parts = batch.subBatches.map((part) =>
      encodeSubBatch(part, remaining.splice(0, part.count)),
    );
    const { ballot, isTimeDisputed, leaderTimeMs, quotasStart, timestampMs } = batch;
    const quotas = quotasStart === 0 ? undefined : input.subarray(quotasStart);
    const again = openBatch(
      sealBatch(timestampMs, ballot, parts, leaderTimeMs, isTimeDisputed, undefined, quotas).bytes,
    );
    deepStrictEqual(commandsOf(again), commandsOf(batch));
    // Compare the other fields. The bytes may differ in reserved fields.
    deepStrictEqual(Object.assign(again, { bytes: input }), batch);
  },
};

const cookies = ['blue', '\ud800', 'x'.repeat(300)];
const initialState = { slot: 2 ** 40, digest: 'ab'.repeat(32), from: membership.group };
const memberships = [
  membership,
  membershipWithInitialState,
  { ...membership, initialState },
  ...cookies.map((cookie) => ({ ...membership, cookie })),
];
const stops = [undefined, ...cookies].map((cookie) => ({
  members: membership.members,
  nextLeader: 1,
  cookie,
}));

export const target: FuzzTarget = {
  files: [
    'packages/core/src/codec/batch.ts',
    'packages/core/src/codec/sub-batch.ts',
    'packages/core/src/codec/group-settings.ts',
    'packages/core/src/codec/membership-codec.ts',
    'packages/core/src/codec/row-reader.ts',
    'packages/core/src/sessions/control.ts',
  ],
  isRefusal: hasCode('RSL_FRAME_INVALID', 'RSL_INCOMPATIBLE'),
  ...oneOf(
    forwarded,
    batches,
    roundTrip(controls, encodeControl, decodeControl),
    roundTrip(memberships, encodeMembership, decodeMembership),
    roundTrip(
      stops,
      (stop) => createStopValue(stop).bytes,
      (bytes) => decodeStopValue({ bytes }),
    ),
  ),
};
