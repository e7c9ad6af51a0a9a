import path from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import {
  type InspectedGroup,
  type InspectedRecord,
  inspectLog,
  type LogReport,
} from '@rsl/log-file/inspect';
import type { InspectLogOptions } from './inspect-command.ts';
import { formatLogReport } from './format-log.ts';
import type { TextWriter } from './text-writer.ts';
import { recordToJson, formatRecord } from './format-record.ts';

const namesMax = 10;

/** Prints what is in a log; gives what was found. */
export async function printLog(given: InspectLogOptions, output: TextWriter): Promise<LogReport> {
  const { directory, group, json } = given;
  const visit = (found: InspectedGroup): Promise<void> => printGroup(found, given, output);
  const whole = await inspectLog(directory, { visit });
  const report = group === undefined ? whole : only(whole, group);
  if (json) await output.writeLine(JSON.stringify({ kind: 'log', ...report }));
  else for (const line of formatLogReport(report)) await output.writeLine(line);
  return report;
}

function only(report: LogReport, group: string): LogReport {
  const stores = report.stores.filter((store) => store.group === group);
  if (stores.length > 0) return { ...report, stores };
  const names = report.stores.slice(0, namesMax).map((store) => JSON.stringify(store.group));
  const more = report.stores.length > namesMax ? ', …' : '';
  const what = `there is no ${JSON.stringify(group)} in ${report.directory}`;
  throw new InvalidOptionError('group', `${what}; there are ${names.join(', ')}${more}`);
}

async function printGroup(
  { file, records }: InspectedGroup,
  given: InspectLogOptions,
  output: TextWriter,
): Promise<void> {
  const name = path.basename(file);
  for (const found of records) {
    if (!isWanted(found, given)) continue;
    const { record } = found;
    const text = given.json ? objectOf(name, found) : lineOf(name, found, given);
    const value = 'value' in record && given.values ? record.value : undefined;
    if (value === undefined) await output.writeLine(text);
    else if (given.json) {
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

function isWanted(
  { group, record }: InspectedRecord,
  { from, group: wanted, to }: InspectLogOptions,
) {
  if (wanted !== undefined && group !== wanted) return false;
  if (!('slot' in record) || record.kind === 'decided-through' || record.kind === 'first-slot') {
    return true;
  }
  return from <= record.slot && record.slot <= to;
}

const objectOf = (file: string, { copied, group, offset, record }: InspectedRecord): string =>
  JSON.stringify({ file, offset, group, ...(copied ? { copied } : {}), ...recordToJson(record) });

function lineOf(file: string, found: InspectedRecord, given: InspectLogOptions): string {
  const { copied, group, offset, record } = found;
  const whose = given.group === undefined ? `${JSON.stringify(group)}  ` : '';
  return `${file}:${offset}  ${whose}${formatRecord(record)}${copied ? ' (a copy)' : ''}`;
}
