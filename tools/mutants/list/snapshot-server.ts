import { inFile, type Mutant } from '../mutant.ts';

const server = 'packages/snapshot/test/protocol/snapshot-server.test.ts';

/** What peers can make a replica do. */
export const snapshotServerMutants: readonly Mutant[] = [
  ...inFile(
    'packages/snapshot/src/protocol/snapshot-server.ts',
    [server],
    [
      {
        name: 'a peer can ask for any number of chunks at a time',
        rule: 'S5',
        find: 'isKnown || open.length >= this.#options.requestsPerPeerMax',
        replace: 'isKnown',
      },
      {
        name: 'a peer can ask for any number of bytes at a time',
        rule: 'S5',
        find: 'Math.min(bytesMax, wireChunkBytesMax, meta.bytes - offset)',
        replace: 'Math.min(bytesMax, meta.bytes - offset)',
      },
      {
        name: 'any number of chunks is read at a time',
        rule: 'S5',
        find: 'while (this.#reading.size < this.#options.readsMax) {',
        replace: 'for (;;) {',
      },
      {
        name: 'the bandwidth has no limit',
        rule: 'S5',
        find: 'ask === undefined || !this.#allowance.tryConsume(ask.bytesMax, nowMs)',
        replace: 'ask === undefined',
      },
      {
        name: 'what a peer reads is not offered to it any more',
        rule: 'L6',
        find: 'return [...others, ...this.#listed]',
        replace: 'return [...this.#listed]',
      },
      {
        name: 'what cannot be read is gone for nobody',
        rule: 'L6',
        find: "for (const each of peers) out.send(each, { kind: 'unavailable', digest });",
        replace: '',
      },
      {
        name: 'what nobody reads stays open',
        rule: 'S5',
        find: `=== digest);
      out.request({ kind: 'release', digest });`,
        replace: '=== digest);',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/protocol/snapshot-pins.ts',
    [server],
    [
      {
        name: 'whoever asks for the same again and again pins it for ever',
        rule: 'S5',
        find: '} else if (through > reader.through) {',
        replace: '} else {',
      },
      {
        name: 'any number of snapshots stays for peers',
        rule: 'S5',
        find: 'if (idle === undefined) return undefined;',
        replace: 'if (idle === undefined) return { meta, readers: new Map(), isOpen: true };',
      },
      {
        name: 'the log goes as soon as a peer has its snapshot',
        rule: 'L6',
        find: 'reader.untilMs = nowMs + this.#pinMs;\n  }\n\n  /** Nobody can',
        replace: 'reader.untilMs = nowMs;\n  }\n\n  /** Nobody can',
      },
      {
        name: 'a peer pins any number of snapshots',
        rule: 'S5',
        find: 'if (other !== pin) other.readers.delete(peer);',
        replace: 'if (other === undefined) return false;',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/protocol/snapshot-codec.ts',
    ['packages/snapshot/test/protocol/snapshot-codec.test.ts'],
    [
      {
        name: 'a list of snapshots of any length is read',
        rule: 'S5',
        find: `if (count > offeredSnapshotsMax)
    throw`,
        replace: 'if (count > 255) throw',
      },
      {
        name: 'a snapshot with the membership of a later slot is believed',
        rule: 'R8',
        find: 'if (membership.firstSlot > slot + 1) {',
        replace: 'if (membership.firstSlot < 0) {',
      },
      {
        name: 'a chunk of any length is read',
        rule: 'S5',
        find: 'bytes.length === 0 || bytes.length > wireChunkBytesMax',
        replace: 'bytes.length === 0',
      },
      {
        name: 'chunks travel with votes',
        rule: 'L1',
        find: "=== 'chunk' ? 'bulk' : 'votes'",
        replace: "=== 'offer' ? 'bulk' : 'votes'",
      },
    ],
  ),
];
