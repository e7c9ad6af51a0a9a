/** `inspect log`: prints the records of a log, followed by a summary. */
import { existsSync, fstatSync } from 'node:fs';
import path from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import type { InspectedWriteGroup, InspectedRecord, LogReport } from '@rsl/log-file/inspect';
import { type LogPath, withLogReader } from '../common/offline-log.ts';
import { showLogProgress, withProgress } from '../common/progress.ts';
import { formatLogReport } from './format-log.ts';
import { formatRecord, recordToJson } from './format-record.ts';
import type { TextWriter } from './text-writer.ts';

export interface InspectLogOptions {
  readonly directory: string;
  readonly json: boolean;
  /** Defaults to all groups in the log. */
  readonly group?: string;
  /** The inclusive range of slots whose records are printed. */
  readonly from: number;
  readonly to: number;
  /** Also print the bytes of each value. */
  readonly values: boolean;
}

const groupNamesInErrorMax = 10;

export async function printLog(options: InspectLogOptions, output: TextWriter): Promise<LogReport> {
  const { directory, group, json } = options;
  const visit = (writeGroup: InspectedWriteGroup): Promise<void> =>
    printRecords(writeGroup, options, output);
  // A progress bar would garble records that go to the terminal, directly or as in `| less`.
  const onProgress = process.stdout.isTTY || isStdoutPipe() ? undefined : showLogProgress;
  const fullReport = await withProgress(() =>
    withLogReader(parseLogPath(directory), (log) => log.inspectLog({ visit, onProgress })),
  );
  const report = group === undefined ? fullReport : filterByGroup(fullReport, group);
  if (json) await output.writeLine(JSON.stringify({ kind: 'log', ...report }));
  else for (const line of formatLogReport(report)) await output.writeLine(line);
  return report;
}

const parseLogPath = (text: string): LogPath =>
  text.startsWith('nvm:')
    ? { kind: 'nvm', path: text.slice('nvm:'.length) }
    : { kind: 'file', path: existsSync(path.join(text, 'log')) ? path.join(text, 'log') : text };

function filterByGroup(report: LogReport, group: string): LogReport {
  const stores = report.stores.filter((store) => store.group === group);
  if (stores.length > 0) return { ...report, stores };
  const names = report.stores
    .slice(0, groupNamesInErrorMax)
    .map((store) => JSON.stringify(store.group));
  const more = report.stores.length > groupNamesInErrorMax ? ', …' : '';
  const problem = `${JSON.stringify(group)} not found in ${report.directory}`;
  throw new InvalidOptionError('group', `${problem}; its groups are ${names.join(', ')}${more}`);
}

/** Prints the records of one *write group*: the records that were written as one atomic unit. */
async function printRecords(
  { file, records }: InspectedWriteGroup,
  options: InspectLogOptions,
  output: TextWriter,
): Promise<void> {
  const name = path.basename(file);
  for (const entry of records) {
    if (!matchesFilter(entry, options)) continue;
    const { record } = entry;
    const text = options.json ? formatJson(name, entry) : formatLine(name, entry, options);
    const value = 'value' in record && options.values ? record.value : undefined;
    if (value === undefined) await output.writeLine(text);
    else if (options.json) {
      // Reopen the JSON object by dropping its `}`, and stream the value as one more field.
      await output.write(`${text.slice(0, -1)},"value":"`);
      await output.writeBytes(value, 'base64');
      await output.writeLine('"}');
    } else {
      await output.write(`${text}: `);
      await output.writeBytes(value, 'escaped');
      await output.writeLine('');
    }
  }
}

function matchesFilter({ group, record }: InspectedRecord, options: InspectLogOptions): boolean {
  if (options.group !== undefined && group !== options.group) return false;
  // `--from` and `--to` do not apply to records that describe the log as a whole.
  if (!('slot' in record) || record.kind === 'decided-through' || record.kind === 'first-slot') {
    return true;
  }
  return options.from <= record.slot && record.slot <= options.to;
}

const formatJson = (file: string, { copied, group, offset, record }: InspectedRecord): string =>
  JSON.stringify({ file, offset, group, ...(copied ? { copied } : {}), ...recordToJson(record) });

function formatLine(file: string, entry: InspectedRecord, options: InspectLogOptions): string {
  const { copied, group, offset, record } = entry;
  const prefix = options.group === undefined ? `${JSON.stringify(group)}  ` : '';
  const suffix = copied ? ' (rewritten by compaction)' : '';
  return `${file}:${offset}  ${prefix}${formatRecord(record)}${suffix}`;
}

// `bigint` avoids a Node bug: a plain `fstatSync` of a pipe can break the next `import`.
const isStdoutPipe = (): boolean => fstatSync(1, { bigint: true }).isFIFO();
