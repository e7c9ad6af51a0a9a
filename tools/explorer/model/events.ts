/** What goes into a modeled replica and what comes out, each with a text that identifies it. */
import type { ConfigMessage } from '@rsl/config-change/src/messages.ts';
import type { Ballot, Membership, ReplicaId, Slot } from '@rsl/core';
import { fingerprintOf } from '@rsl/core/internal';
import { formatBallot, type Message, type Value } from '@rsl/core/protocol';
import { textOf } from '@rsl/fixtures/config-change/memberships.ts';

/** A message of the protocol or of @rsl/config-change. */
export type Payload =
  | { readonly isChange: false; readonly message: Message }
  | { readonly isChange: true; readonly message: ConfigMessage };

/** An event that another replica has made possible. It stays possible forever. */
export type Arrival = { readonly text: string; readonly to: ReplicaId } & (
  | {
      readonly kind: 'receive';
      readonly from: ReplicaId;
      readonly payload: Payload;
      /** The sender's configuration, if the message is valid only there. */
      readonly membership: Membership | undefined;
    }
  /** A client that has seen the result of `slot` starts a read. */
  | { readonly kind: 'read'; readonly slot: Slot }
);

/** An event that depends only on the replica's own state. */
export type Action = { readonly text: string } & (
  | { readonly kind: 'campaign' | 'propose' | 'change' | 'transfer' | 'tick' | 'timeout' }
  | { readonly kind: 'crash' | 'wipe' | 'truncate' | 'sync' | 'execute' }
  | { readonly kind: 'damage'; readonly slot: Slot }
);

export type Event = Action | Arrival;

/** A proposal or a durable vote. Together, the facts determine what is decided. */
export interface Fact {
  readonly kind: 'fact';
  readonly text: string;
  /** Undefined for a proposal. */
  readonly voter: ReplicaId | undefined;
  readonly ballot: Ballot;
  readonly slot: Slot;
  readonly value: Value;
}

/** Something that a replica acted on, and that the facts must support at that moment. */
export type Claim = { readonly text: string } & (
  | { readonly kind: 'decision'; readonly slot: Slot; readonly value: Value | undefined }
  | { readonly kind: 'configuration'; readonly membership: Membership }
);

export type Output = Arrival | Fact | Claim;

export const isArrival = (item: Output | Event): item is Arrival =>
  item.kind === 'receive' || item.kind === 'read';

export const isClaim = (output: Output): output is Claim =>
  output.kind === 'decision' || output.kind === 'configuration';

/** `describe` omits a field that has this value. */
const usualValues: Readonly<Record<string, string>> = {
  base: '1',
  fromSlot: '1',
  firstSlot: '1',
  decidedThrough: '0',
  releasedLeaseBallot: '0.0.0',
  payload: '0',
  leaseMs: '0',
  isDiskFull: 'false',
  reports: '[]',
  state: 'voted',
};

/** By checksum. Decoding a value each time would slow the search down. */
const valueTexts = new Map<number, string>();

function describeValue(value: Value): string {
  let text = valueTexts.get(value.checksum);
  if (text !== undefined) return text;
  text = textOf(value).replace('(stop)', `(stop ${value.checksum.toString(16)})`);
  valueTexts.set(value.checksum, text);
  return text;
}

/** Describes a message, or a part of one. Messages that differ get different texts. */
export function describe(item: unknown): string {
  if (typeof item !== 'object' || item === null) return String(item);
  if (Array.isArray(item)) return `[${item.map(describe).join('; ')}]`;
  if ('proposer' in item) return formatBallot(item as Ballot);
  if ('checksum' in item) return describeValue(item as Value);
  if ('members' in item) {
    const membership = item as Membership;
    return `${membership.number}/${fingerprintOf(membership).toString(16)}`;
  }
  const fields: string[] = [];
  for (const [name, value] of Object.entries(item)) {
    // `bytesMax` is the same throughout a scenario.
    if (name === 'kind' || name === 'bytesMax' || value === undefined) continue;
    const text = describe(value);
    if (usualValues[name] !== text) fields.push(`${name} ${text}`);
  }
  return fields.join(', ');
}
