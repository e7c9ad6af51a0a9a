/** Opens the log that a history reads, and chooses the slot at which the history starts. */
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidOptionError, LogTruncatedError, RslError, type Slot } from '@rsl/core';
import { type DecidedLog, LogClock, zeroBallot } from '@rsl/core/protocol';
import { openDecidedLog } from '@rsl/log-file/inspect';
import { Archive, openArchive } from '@rsl/snapshot/archive';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { groupDirectoryOf } from '../host/group-storage.ts';
import { readLocation } from '../storage/log-location.ts';
import type { HistoryOptions } from './api.ts';

export interface HistorySource {
  readonly log: DecidedLog;
  /** For a data directory: where it has the group's `snapshots` and `releases`. */
  readonly directory?: string;
  readonly snapshots?: string;
}

export const positionOf = ({ group }: DecidedLog, slot: Slot): string => `${group}:${slot}`;

/** `givenLog` takes the place of a data directory's file log. */
export async function openSource(
  { archive, dataDir, group }: HistoryOptions,
  givenLog: DecidedLog | undefined,
): Promise<HistorySource> {
  if (dataDir === undefined) return { log: await openArchive(archive as string) };
  const isHost = fs.existsSync(join(dataDir, 'groups'));
  if (isHost && group === undefined)
    throw new InvalidOptionError('group', `required, because ${dataDir} belongs to a host`);
  const directory = isHost ? groupDirectoryOf(dataDir, group as string) : dataDir;
  const log =
    givenLog ?? (await openDecidedLog(findLog(dataDir), isHost ? { group: group as string } : {}));
  const snapshots = join(directory, 'snapshots');
  return { log, directory, ...(fs.existsSync(snapshots) && { snapshots }) };
}

function findLog(dataDir: string): string {
  const location = readLocation(dataDir);
  if (location === undefined) {
    const advice = "pass a node's data directory, or pass an archive as `archive`";
    throw new InvalidOptionError('dataDir', `${dataDir} has no log; ${advice}`);
  }
  const path = resolve(dataDir, location);
  if (fs.statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return path;
  const advice = 'use `rsl history --data`, or read an archive';
  throw new InvalidOptionError('dataDir', `the log in ${location} is no file log; ${advice}`);
}

/** Returns the slot of a position. Throws if it is malformed, or of another group. */
export function slotOfPosition(position: string, { group, location }: DecidedLog): Slot {
  const [, owner, slot] = /^([0-9a-f]{16}):(\d{1,16})$/.exec(position) ?? [];
  if (typeof position !== 'string' || !Number.isSafeInteger(Number(slot)))
    throw new InvalidOptionError('after', `expected the position of an entry, got ${position}`);
  if (owner === group) return Number(slot);
  throw new RslError(
    'RSL_WRONG_STORE',
    `the position ${position} is of group ${owner}, but ${location} is of group ${group}. A ` +
      'restored group has a new ID; omit `after`, and start from a new copy of the state',
  );
}

/** Resolves with the oldest slot whose state can be rebuilt. */
export async function findOldestSlot({ log, snapshots }: HistorySource): Promise<Slot> {
  if (log instanceof Archive) return log.firstSlot - 1;
  const initialSlot = log.membership?.initialState?.slot ?? 0;
  if (log.firstSlot <= initialSlot + 1) return initialSlot;
  const files = snapshots === undefined ? [] : (await inspectSnapshots(snapshots)).snapshots;
  const slots = files.flatMap(({ meta }) => meta?.slot ?? []);
  const oldest = Math.min(...slots.filter((slot) => slot >= log.firstSlot - 1));
  if (oldest !== Infinity) return oldest;
  throw new LogTruncatedError(1, log.firstSlot, 'no snapshot leads up to it; use another member');
}

/** Resolves with a slot before `sinceMs` if there is one, and otherwise as early as possible. */
export async function findStartSlot(
  source: HistorySource,
  { logger, sinceMs, untilMs = Infinity }: HistoryOptions,
): Promise<Slot> {
  const { log } = source;
  if (!(log instanceof Archive)) return findOldestSlot(source);
  const { gaps, window } = await log.status({ quick: true });
  const gap = gaps.findLast(({ throughMs }) => throughMs <= (sinceMs ?? untilMs));
  const earliest = gap?.lastSlot ?? window.fromSlot;
  if (sinceMs === undefined && gap !== undefined) {
    const time = new Date(gap.throughMs).toISOString();
    logger?.warn({ file: log.location }, `the history starts at ${time}, after a gap`);
  }
  if (sinceMs === undefined || sinceMs <= (gap?.throughMs ?? window.fromMs)) return earliest;
  return log.slotAt(sinceMs - 1).catch((error: unknown) => {
    if (!(error instanceof InvalidOptionError)) throw error;
    // The time is after the window, or a reset of the clock has made it occur twice.
    return sinceMs > window.throughMs ? log.decidedThrough : earliest;
  });
}

const found = new Error('found the slot');

/**
 * Reads ahead from `start`, and resolves with the slot after which the group's clock first passes
 * `timeMs`, or with undefined if it does not. A slot cannot be undone once it has executed.
 */
export async function findSlotBefore(
  log: DecidedLog,
  start: { readonly slot: Slot; readonly timeMs: number },
  timeMs: number,
): Promise<Slot | undefined> {
  const clock = new LogClock({ timeMs: start.timeMs, ballot: zeroBallot });
  let last = start.timeMs > timeMs ? start.slot : undefined;
  if (last !== undefined || start.slot >= log.decidedThrough) return last;
  const visit: Parameters<DecidedLog['read']>[2] = (slot, value) => {
    if (last === undefined && clock.advance(value) > timeMs) last = slot - 1;
    // A file log would take the error for damage, and read on.
    if (last !== undefined && log instanceof Archive) throw found;
  };
  await log.read(start.slot + 1, log.decidedThrough, visit).catch((error: unknown) => {
    if (last === undefined) throw error;
  });
  return last;
}

/** Resolves with the time up to which `log` has every slot. Only an archive can lag. */
export const findCompleteTime = async (log: DecidedLog): Promise<number> =>
  log instanceof Archive ? (await log.status({ quick: true })).window.throughMs : Infinity;

/** Call after the last slot. Throws if an archive may lack slots that the history should have. */
export function checkEnd(log: DecidedLog, endMs: number, untilMs = endMs): void {
  if (log instanceof Archive) log.checkEnd();
  if (untilMs <= endMs) return;
  const [until, end] = [untilMs, endMs].map((ms) => new Date(ms).toISOString());
  const problem = `${until} is after the window of ${log.location}, which ends at ${end}`;
  throw new InvalidOptionError('untilMs', `${problem}; omit the time, or wait with \`follow\``);
}

export function expiredError(what: string, { location }: DecidedLog, slot: Slot): RslError {
  const error = new LogTruncatedError(slot, slot + 1);
  error.message = `${what} is before the oldest state in ${location}, that of slot ${slot}`;
  return error;
}
