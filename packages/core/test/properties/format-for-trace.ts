/** Formats messages, effects and records as single lines for the trace of a failed run. */
import { formatBallot } from '../../src/paxos/ballot.ts';
import { textOf } from '../paxos/fixture.ts';

export function formatForTrace(item: unknown): string {
  if (Array.isArray(item)) return `[${item.map(formatForTrace).join(', ')}]`;
  if (item instanceof Uint8Array) return `${item.length} B`;
  if (item instanceof Map) return formatForTrace([...item]);
  if (typeof item !== 'object' || item === null) return String(item);
  if (isBallot(item)) return formatBallot(item);
  if (isValue(item)) return `"${textOf(item)}"`;
  const { kind, ...rest } = item as { readonly kind?: string };
  const skipped = ['cookie', 'payload', 'membership', 'report'];
  const fields = Object.entries(rest).filter(([name]) => !skipped.includes(name));
  const text = fields.map(([name, value]) => `${name} ${formatForTrace(value)}`).join(' ');
  return kind === undefined ? `{${text}}` : `${kind} ${text}`;
}

const isBallot = (item: object): item is Parameters<typeof formatBallot>[0] =>
  'configuration' in item && 'round' in item && 'proposer' in item;

const isValue = (item: object): item is Parameters<typeof textOf>[0] =>
  'bytes' in item && 'checksum' in item;
