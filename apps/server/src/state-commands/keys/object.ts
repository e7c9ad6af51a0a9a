/** OBJECT and MEMORY, which describe how a key is stored. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import type { ReadonlyEntry } from '../../state/entry.ts';
import { formatWrongArity, syntaxError } from '../../state/error-messages.ts';
import { parseInteger } from '../../state/integers.ts';
import { isString } from '../../state/paged-string.ts';
import type { Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { requireInteger } from '../values.ts';
import { typeOf } from './items.ts';

const helpLines = {
  object: [
    'OBJECT ENCODING <key>: the name of the closest Redis encoding.',
    'OBJECT FREQ <key>: fails, because accesses are not counted.',
    'OBJECT IDLETIME <key>: always 0, because accesses are not recorded.',
    'OBJECT REFCOUNT <key>: always 1.',
  ],
  memory: ['MEMORY USAGE <key> [SAMPLES <count>]: the bytes that count towards --max-memory.'],
};

const frequencyNotTracked =
  'ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that ' +
  'when switching between policies at runtime LRU and LFU data will take some time to adjust.';
const embeddedStringBytesMax = 44;

/** Estimates the cost of OBJECT or MEMORY from the longest reply, that of OBJECT HELP. */
export function estimateObjectOrMemory(_keyspace: Keyspace, _args: Args, work: Work): void {
  work.itemSteps += helpLines.object.length;
  for (const line of helpLines.object) work.addString(line);
}

export function describeObject(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const name = args.text(0).toLowerCase();
  if (!['encoding', 'freq', 'idletime', 'refcount'].includes(name)) {
    return helpOrReject('object', args, reply);
  }
  if (args.count !== 2) throw new CommandError(formatWrongArity(`object|${name}`));
  const entry = keyspace.find(args.text(1));
  if (entry === undefined) return reply.null();
  if (name === 'freq') throw new CommandError(frequencyNotTracked);
  if (name === 'encoding') reply.bulk(encodingOf(entry));
  else reply.integer(name === 'refcount' ? 1 : 0);
}

export function describeMemory(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  if (!args.is(0, 'USAGE')) return helpOrReject('memory', args, reply);
  if (args.count < 2) throw new CommandError(formatWrongArity('memory|usage'));
  for (let i = 2; i < args.count; i += 2) {
    if (!args.is(i, 'SAMPLES') || i + 1 === args.count || requireInteger(args.text(i + 1)) < 0) {
      throw new CommandError(syntaxError);
    }
  }
  const entry = keyspace.find(args.text(1));
  if (entry === undefined) reply.null();
  else reply.integer(entry.estimatedBytes);
}

function helpOrReject(command: 'object' | 'memory', args: Args, reply: ReplySink): void {
  if (!args.is(0, 'HELP')) {
    const name = args.text(0).slice(0, 128);
    throw new CommandError(`ERR unknown subcommand '${name}'. Try ${command.toUpperCase()} HELP.`);
  }
  if (args.count > 1) throw new CommandError(formatWrongArity(`${command}|help`));
  reply.array(helpLines[command].length);
  for (const line of helpLines[command]) reply.simple(line);
}

function encodingOf(entry: ReadonlyEntry): string {
  const { value } = entry;
  if (isString(value)) {
    if (typeof value === 'string' && parseInteger(value) !== undefined) return 'int';
    return value.length <= embeddedStringBytesMax ? 'embstr' : 'raw';
  }
  const type = typeOf(entry);
  if (type === 'stream') return type;
  return type === 'list' ? 'quicklist' : type === 'zset' ? 'skiplist' : 'hashtable';
}
