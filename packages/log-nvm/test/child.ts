/** A process of its own that appends for ever: `child.ts <file> <assumePmem>`. */
import { append, openLog, recoverRecords, vote } from './records.ts';

const [file, assumed] = process.argv.slice(2) as [string, string];
const log = await openLog(file, { bytes: 1024 * 1024, assumePmem: assumed === 'true' });
const records = await recoverRecords(log);
const last = records.reduce((slot, record) => ('slot' in record ? record.slot : slot), 0);
for (let slot = last + 1; ; slot += 8) {
  const turn = Array.from({ length: 8 }, (_, i) => slot + i);
  await Promise.all(
    turn.map((n) => append(log, [vote(n, 1, (n * 97) % 9_000)]).then(() => process.send?.(n))),
  );
  // The ring begins anew again and again.
  log.truncate(Math.max(1, slot - 40));
}
