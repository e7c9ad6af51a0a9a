/**
 * Encodes what replicas exchange to agree on results while their runtimes (the version of Node, the
 * time zone and so on) differ: the last fields of a status reply, and two messages.
 */
import type { Slot } from '../paxos/slot.ts';
import type { ByteReader, ByteWriter } from './bytes.ts';
import { ChecksumHistory } from './checksum-history.ts';

/** The wire code of an answer mode is its index. */
const answerModes = ['answering', 'holding', 'probation', 'disputed'] as const;
/**
 * - `answering`: the replica answers at once, and is in contact with a quorum of its own runtime.
 * - `probation`: its runtime may have changed, and it has yet to compare itself with the voters.
 * - `disputed`: its checksums differ from a member's, and no quorum agrees with either side.
 * - `holding`: any other case.
 */
export type AnswerMode = (typeof answerModes)[number];

export interface AgreementStatus {
  /** See `describeRuntime`. */
  readonly runtime: string;
  readonly answerMode: AnswerMode;
  /** The last slot that the sender has executed, or has passed to its state machine's thread. */
  readonly startedThrough: Slot;
  /** The last slot that members may have executed on different runtimes, or 0. */
  readonly mixedThrough: Slot;
}

/** Asks the recipient to record its outcomes through a slot now, and to report its progress. */
export interface ConfirmRequest {
  readonly kind: 'confirm-request';
  readonly through: Slot;
}

export interface ConfirmReply {
  readonly kind: 'confirm-reply';
  /** The sender has durably recorded its outcomes through this slot. 0 during its probation. */
  readonly recordedThrough: Slot;
  readonly checksums: ChecksumHistory;
}

export function writeAgreementStatus(status: AgreementStatus, out: ByteWriter): void {
  out.shortText(status.runtime);
  out.u8(answerModes.indexOf(status.answerMode));
  out.u64(status.startedThrough);
  out.u64(status.mixedThrough);
}

export const readAgreementStatus = (reader: ByteReader): AgreementStatus => ({
  runtime: reader.shortText(),
  answerMode: answerModes[reader.u8()] ?? 'holding',
  startedThrough: reader.u64(),
  mixedThrough: reader.u64(),
});

export function writeConfirmReply(reply: ConfirmReply, out: ByteWriter): void {
  out.u64(reply.recordedThrough);
  reply.checksums.write(out);
}

export const readConfirmReply = (reader: ByteReader): ConfirmReply => ({
  kind: 'confirm-reply',
  recordedThrough: reader.u64(),
  checksums: ChecksumHistory.read(reader),
});
