/** Appends to a log in a child process until killed. Usage: `child.ts <file> <assumePmem>`. */
import { append, openLog, recoverRecords, vote } from './records.ts';

const [file, assumePmemArg] = process.argv.slice(2) as [string, string];
const log = await openLog(file, { bytes: 1024 * 1024, assumePmem: assumePmemArg === 'true' });
const records = await recoverRecords(log);
const lastSlot = records.reduce((slot, record) => ('slot' in record ? record.slot : slot), 0);
for (let slot = lastSlot + 1; ; slot += 8) {
  const batch = Array.from({ length: 8 }, (_, i) => slot + i);
  await Promise.all(
    batch.map((n) => append(log, [vote(n, 1, (n * 97) % 9_000)]).then(() => process.send?.(n))),
  );
  // Truncate, so that the ring keeps wrapping around instead of filling up.
  log.truncate(Math.max(1, slot - 40));
}
