/** Archives a log, and runs what replays it: going back in time, the history and its feed. */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type HistoryCall, readHistory } from '@rsl/node';
import { openArchive } from '@rsl/snapshot/archive';
import { rslCommandPath } from '../../rsl-command.ts';
import { waitFor } from '../../wait-for.ts';
import { countRowsOf } from '../backups.ts';
import { makeRow, type Row, times } from '../machines/rows.ts';
import { table } from '../machines/table.ts';
import { patient, putRows, startWithClient } from '../nodes.ts';
import { quote, rsl, script, startProgram } from '../programs.ts';
import { formatCount, type Section } from '../section.ts';
import { once, prepared, repeat, repeatSync, type Sample } from '../timing.ts';

/** A log whose commands each add a row. */
interface Log {
  readonly count: number;
  readonly archive: string;
  readonly releases: string;
  readonly dataDir: string;
  /** The archive's oldest snapshot is of this slot. */
  readonly startSlot: number;
  /** A time by which the first `halfCount` commands had executed, and no others. */
  readonly halfTime: Date;
  readonly halfCount: number;
  /** The cost of the archiver's process, from its start to its end. */
  readonly archiver: Sample;
}

export async function run(section: Section): Promise<void> {
  const log = await writeLog(section, section.scaled(50_000));
  const { archive, count } = log;
  const lines = times(count, (id) => JSON.stringify(makeRow(id)));
  const file = section.newPath();
  writeFileSync(file, lines.join('\n'));
  const calls = `${formatCount(count)} calls`;
  const gapsOf = (stdout: string) => (JSON.parse(stdout) as { gaps: unknown }).gaps;
  // This comes first, because the command fails once the archive is too old.
  await section.measure(`rsl status --archive, ${calls} (floor: an empty process)`, {
    rsl: rsl(section, ['status', `--archive=${archive}`, '--json'], gapsOf),
    floor: script(section, '0'),
    expected: [],
  });
  const title = `the archiver, ${calls} (floor: a process that copies JSON lines)`;
  await section.measure(title, {
    rsl: async () => ({ cost: log.archiver.cost, result: (await readCalls(log)).length }),
    floor: script(section, `fs.copyFileSync(${quote(file)}, ${quote(section.newPath())})`),
    expected: count,
  });
  await measureReplays(section, log, file);
  await measureFeed(section, log, lines);
}

async function writeLog(section: Section, count: number): Promise<Log> {
  const [archive, dataDir] = [section.newPath(), section.newPath()];
  const { address, close, node } = await startWithClient(section, table, { dataDir });
  const args = [rslCommandPath(), 'backup', '--follow', `--to=${archive}`, `--address=${address}`];
  const { child, exited } = startProgram(section, args, { isService: true });
  const catchUp = async (): Promise<unknown> => {
    await node.commands.add(1, patient);
    const slot = node.status().executedThrough;
    const hasSlot = async (): Promise<boolean> =>
      ((await openArchive(archive).catch(() => undefined))?.decidedThrough ?? 0) >= slot;
    return Promise.race([exited, waitFor('the archiver', hasSlot, { intervalMs: 100 })]);
  };
  await catchUp();
  const halfCount = count >> 1;
  await putRows(node.commands.put, { from: 0, before: halfCount });
  const halfTime = await sleep(10).then(() => new Date());
  await sleep(10);
  await putRows(node.commands.put, { from: halfCount, before: count });
  await catchUp();
  child.kill('SIGTERM');
  const archiver = await exited;
  await close();
  const { firstSlot, releasesDirectory: releases } = await openArchive(archive);
  const startSlot = firstSlot - 1;
  return { count, archive, releases, dataDir, startSlot, halfTime, halfCount, archiver };
}

/** Returns the calls that have added a row. */
async function readCalls({ archive, releases }: Log): Promise<HistoryCall[]> {
  const all: HistoryCall[] = [];
  for await (const { calls } of await readHistory({ archive, releases })) all.push(...calls);
  return all.filter(({ name }) => name === 'put');
}

/** `file` has the argument of each call as a line of JSON. */
async function measureReplays(section: Section, log: Log, file: string): Promise<void> {
  const { count, halfCount } = log;
  const source = [`--archive=${log.archive}`, `--releases=${log.releases}`];
  const replayPlain = (lineCount: number, forEach: string, atEnd: string) =>
    script(
      section,
      `const rows = new Map();
      for (const line of fs.readFileSync(${quote(file)}, 'utf8').split('\\n', ${lineCount})) {
        const row = JSON.parse(line);
        rows.set(row.id, row);
        ${forEach}
      }
      ${atEnd}`,
    );
  const titleOf = (name: string): string =>
    `${name}, ${formatCount(count)} calls (floor: a process that replays JSON lines)`;
  const replay = (name: string, argsOf: () => Promise<string[]>, expected: number) => {
    const to = section.newPath();
    const args = ['replay', `--start-through=${log.startSlot}`, `--to=${to}`];
    const save = `fs.writeFileSync(${quote(section.newPath())}, v8.serialize(rows))`;
    return section.measure(titleOf(name), {
      rsl: prepared(async () =>
        rsl(section, [...args, ...(await argsOf())], () => countRowsOf(to)),
      ),
      floor: replayPlain(expected, '', save),
      expected,
    });
  };
  await replay('rsl replay --data', async () => [`--data=${log.dataDir}`], count);
  await replay('rsl replay --archive', async () => source, count);
  const at = `--at=${log.halfTime.toISOString()}`;
  await replay('rsl replay --at, to the middle', async () => [...source, at], halfCount);
  const without = async () => [...source, `--without=${(await readCalls(log))[0]?.id}`, '--yes'];
  await replay('rsl replay --without the first call', without, count - 1);

  const countPuts = (stdout: string) => stdout.match(/"name":"put"/g)?.length;
  const print = "process.stdout.write(JSON.stringify({ name: 'put', args: row }) + '\\n')";
  await section.measure(titleOf('rsl history'), {
    rsl: rsl(section, ['history', ...source], countPuts),
    floor: replayPlain(count, print, ''),
    expected: count,
  });
  await section.measure(titleOf('rsl history --path'), {
    rsl: rsl(section, ['history', ...source, '--path=rows.1'], countPuts),
    floor: replayPlain(count, `if (row.id === 1) ${print}`, ''),
    expected: 1,
  });
}

async function measureFeed(section: Section, log: Log, lines: readonly string[]): Promise<void> {
  const { archive, count, releases } = log;
  const mirrorFeed = async (): Promise<Map<unknown, unknown>> => {
    const mirror = new Map<unknown, unknown>();
    const history = await readHistory({ archive, releases });
    for await (const { calls } of history)
      for (const path of calls.flatMap(({ changed }) => changed))
        if (path[0] === 'rows') mirror.set(path[1], history.get(path));
    return mirror;
  };
  const mirrorLines = () =>
    new Map(lines.map((line) => JSON.parse(line) as Row).map((row) => [row.id, row]));
  const floor = repeatSync(mirrorLines, { count });
  await section.measure(`a change from readHistory, of ${formatCount(count)} (floor: JSON lines)`, {
    rsl: repeat(mirrorFeed, { count }),
    floor,
  });
  const readLatest = async (): Promise<unknown> => {
    const history = await readHistory({ archive, releases, sinceMs: Date.now() });
    for await (const _ of history) return history.get(['rows']);
    return undefined;
  };
  const rows = `${formatCount(count)} rows`;
  await section.measure(`the latest ${rows} from readHistory (floor: JSON lines)`, {
    rsl: once(readLatest),
    floor: repeatSync(mirrorLines),
  });
}
