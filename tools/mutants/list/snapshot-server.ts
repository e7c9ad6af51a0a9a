/** Mutants of serving snapshots to peers, and of the limits on their requests. */
import { inFile, type Mutant } from '../mutant.ts';

const snapshotServerTest = 'packages/snapshot/test/protocol/snapshot-server.test.ts';

export const snapshotServerMutants: readonly Mutant[] = [
  ...inFile(
    'packages/snapshot/src/protocol/snapshot-server.ts',
    [snapshotServerTest],
    [
      {
        name: 'does not limit a peer’s pending chunk requests',
        rule: 'S5',
        find: 'isDuplicate || pending.length >= requestsPerPeerMax',
        replace: 'isDuplicate',
      },
      {
        name: 'does not limit the size of a requested chunk',
        rule: 'S5',
        find: 'Math.min(bytesMax, this.#chunkBytesMax, meta.bytes - offset)',
        replace: 'Math.min(bytesMax, meta.bytes - offset)',
      },
      {
        name: 'does not limit concurrent chunk reads',
        rule: 'S5',
        find: 'while (this.#reads.size < this.#options.readsMax) {',
        replace: 'for (;;) {',
      },
      {
        name: 'does not limit the bandwidth for serving snapshots',
        rule: 'S5',
        find: 'request === undefined || !this.#tokenBucket.tryConsume(request.bytesMax, nowMs)',
        replace: 'request === undefined',
      },
      {
        name: 'stops offering a discarded snapshot that a peer is still reading',
        rule: 'L6',
        find: 'return [...deleted, ...this.#snapshots]',
        replace: 'return [...this.#snapshots]',
      },
      {
        name: 'does not notify peers when a snapshot becomes unreadable',
        rule: 'L6',
        find: "for (const id of peers) out.send(id, { kind: 'unavailable', digest });",
        replace: '',
      },
      {
        name: 'never releases a snapshot that has no readers',
        rule: 'S5',
        find: `=== digest);
      out.sendToApplication({ kind: 'release', digest });`,
        replace: '=== digest);',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/protocol/snapshot-pins.ts',
    [snapshotServerTest],
    [
      {
        name: 'extends a pin on a repeated request without progress',
        rule: 'S5',
        find: '} else if (endOffset > download.endOffset) {',
        replace: '} else {',
      },
      {
        name: 'does not limit the number of pinned snapshots',
        rule: 'S5',
        find: 'if (closedEntry === undefined) return undefined;',
        replace:
          'if (closedEntry === undefined) return { meta, downloads: new Map(), isOpen: true };',
      },
      {
        name: 'unpins the log as soon as a peer has copied its snapshot',
        rule: 'L6',
        find: `download.expiresAtMs = nowMs + this.#pinMs;
  }`,
        replace: `download.expiresAtMs = nowMs;
  }`,
      },
      {
        name: 'lets one peer pin several snapshots',
        rule: 'S5',
        find: 'if (other !== pin) other.downloads.delete(peer);',
        replace: 'if (other === undefined) return false;',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/protocol/snapshot-codec.ts',
    ['packages/snapshot/test/protocol/snapshot-codec.test.ts'],
    [
      {
        name: 'accepts an offer with too many snapshots',
        rule: 'S5',
        find: 'if (count > offeredSnapshotsMax) {',
        replace: 'if (count > 255) {',
      },
      {
        name: 'accepts a snapshot whose membership starts after its slot',
        rule: 'R8',
        find: 'if (membership.firstSlot > slot + 1) {',
        replace: 'if (membership.firstSlot < 0) {',
      },
      {
        name: 'accepts a chunk of any size',
        rule: 'S5',
        find: 'bytes.length === 0 || bytes.length > wireChunkBytesMax',
        replace: 'bytes.length === 0',
      },
      {
        name: 'sends chunks on the votes lane',
        rule: 'L1',
        find: "=== 'chunk' ? 'bulk' : 'votes'",
        replace: "=== 'offer' ? 'bulk' : 'votes'",
      },
    ],
  ),
];
