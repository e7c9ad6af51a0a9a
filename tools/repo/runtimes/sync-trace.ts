/** Checks in the output of `strace -y` that a node syncs the data that it writes. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';

const isSyncOf = (path: string) => (call: string) =>
  / f(data)?sync\(/.test(call) && call.includes(`<${path}>`);

/** Throws if a sync is missing from `calls`. Returns how many calls of each kind it checked. */
export function checkSyncTrace(calls: readonly string[], dataDir: string) {
  const openCalls = new Map<string, string>();
  const seen = { logWrites: 0, logRenames: 0, snapshotRenames: 0 };
  for (const [index, call] of calls.entries()) {
    const isLog = call.includes(`${dataDir}/log/`);
    const [, opened] = / open.* = (\d+)</.exec(call) ?? [];
    // Calls are sorted by their start, so another thread may have held the same descriptor while a
    // slow open was in progress. Only a writable log file can be the one that is written below.
    if (opened !== undefined && isLog && !call.includes('O_RDONLY')) openCalls.set(opened, call);
    const [, written] = / pwrite\w*\((\d+)</.exec(call) ?? [];
    if (written !== undefined && isLog) {
      assert.match(openCalls.get(written) ?? '', /O_DSYNC/, `not synced: ${call}`);
      seen.logWrites += 1;
    }
    const [, from, to] = / rename.*?"(.+?)".*"(.+?)"/.exec(call) ?? [];
    if (from === undefined || to === undefined || dirname(to) === dataDir) continue;
    // A newly preallocated file contains only zeros, so a crash may undo its rename.
    if (from.includes('/log/draft-') && to.includes('/log/spare-')) continue;
    checkDirectorySync(call, to, calls.slice(index));
    assert.ok(isLog || calls.slice(0, index).some(isSyncOf(from)), `no file sync before ${call}`);
    if (isLog) seen.logRenames += 1;
    else if (to.includes('/snapshots/')) seen.snapshotRenames += 1;
  }
  return seen;
}

/** A renamed file's directory must be synced before the file is written again. */
function checkDirectorySync(rename: string, file: string, laterCalls: readonly string[]): void {
  const syncIndex = laterCalls.findIndex(isSyncOf(dirname(file)));
  assert.ok(syncIndex >= 0, `no directory sync after ${rename}`);
  const earlyWrite = laterCalls
    .slice(0, syncIndex)
    .find((call) => call.includes(' pwrite') && call.includes(`<${file}>`));
  assert.ok(earlyWrite === undefined, `written before the directory sync: ${earlyWrite}`);
}
