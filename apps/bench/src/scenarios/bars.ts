// Every figure that is wanted of `rsl-bench`, one after the other, and whether it is reached: about
// ten minutes. Some only, by name: `npm run bench:bars -- headline one`. The last line is JSON.
import { parseArgs } from 'node:util';
import { exitCodeOf } from '../../../../tools/cluster/verdict.ts';
import { chosen, measuredWith } from './rsl-bench.ts';
import { judged, rows } from './wanted.ts';

const { positionals } = parseArgs({ allowPositionals: true });

const found = chosen(rows, positionals).map(([name, row]) => {
  const summary = measuredWith(row.options);
  const { commandsPerSecond, errors, machine, p50Us, p99Us, yardstickRatio } = summary;
  const figures = { commandsPerSecond, p50Us, p99Us, yardstickRatio, errors };
  return { name, ...figures, bars: judged(row, summary), machine };
});
const bars = found.flatMap(({ bars: its, name }) => its.map((bar) => ({ name, ...bar })));
console.table(bars);
console.log(JSON.stringify(found));
process.exitCode = exitCodeOf({
  isRight: found.every(({ errors }) => errors === 0),
  isFast: bars.every(({ isMet }) => isMet),
});
