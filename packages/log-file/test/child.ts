/** Opens a log in a child process. Usage: `child.ts append|idle|unsynced|block <directory>`. */
import { append, createContext, recoverRecords, vote } from '@rsl/fixtures/log-file/records.ts';
import { fileLog } from '../src/index.ts';

const [mode, directory] = process.argv.slice(2) as [string, string];
const report = (line: string) => process.send?.(line);

try {
  const sync = mode === 'unsynced' ? 'none' : 'thread';
  const options = { sync, segmentBytes: 256 * 1024 } as const;
  const log = await fileLog(directory, options).open(createContext());
  const records = await recoverRecords(log);
  report('open');
  if (mode === 'append') {
    // Runs until killed. The parent checks that every slot reported here has survived.
    for (let slot = records.length + 1; ; slot += 8) {
      const batch = Array.from({ length: 8 }, (_, i) => slot + i);
      await Promise.all(
        batch.map((n) => append(log, [vote(n, 1, (n * 97) % 9_000)]).then(() => report(`${n}`))),
      );
    }
  } else if (mode === 'idle') {
    await append(log, [vote(1)]);
    process.disconnect?.();
  } else if (mode === 'unsynced') {
    await append(log, [vote(1)]);
    report('appended');
  } else if (mode === 'block') {
    for (;;);
  }
} catch (error) {
  report(String((error as { code?: unknown }).code));
  process.exit(3);
}
