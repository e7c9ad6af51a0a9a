/** Mutants of fetching and installing snapshots, and of log truncation. */
import { inFile, type Mutant } from '../mutant.ts';

const farBehindTest = 'packages/snapshot/test/protocol/far-behind.test.ts';
const fetchingPropertyTest = 'packages/snapshot/test/protocol/fetching.property.test.ts';
const snapshotLayerTest = 'packages/snapshot/test/protocol/snapshot-layer.test.ts';
const fetchTargetTest = 'packages/snapshot/test/protocol/fetch-target.test.ts';
const chunkWindowTest = 'packages/snapshot/test/protocol/chunk-window.test.ts';

const snapshotLayer: readonly Mutant[] = inFile(
  'packages/snapshot/src/protocol/snapshot-layer.ts',
  [snapshotLayerTest],
  [
    {
      name: 'lets a read run during a snapshot install',
      rule: 'R8',
      find: "if (input.message.kind === 'read-reply') return;",
      replace: '',
    },
    {
      name: 'defers withholdVotes during a snapshot install',
      rule: 'R8',
      find: 'if (affectsVotes(input)) return this.#stepInner(input, nowMs);',
      replace: '',
      killers: ['packages/snapshot/test/vote-while-copying.test.ts'],
    },
    {
      name: 'buffers ticks during a snapshot install',
      rule: 'R8',
      find: "case 'tick':\n        return this.#stepInner(input, nowMs);",
      replace: '',
    },
    {
      name: 'delivers buffered inputs before reporting the installed snapshot',
      rule: 'R8',
      find: 'this.#logSizes.truncateBefore(slot + 1);',
      replace: 'this.#flushBuffered(nowMs);',
    },
    {
      name: 'drops the inputs buffered during a snapshot install',
      rule: 'R8',
      find: 'for (const input of this.#bufferedInputs.drain()) this.#deliver(input, nowMs);',
      replace: 'this.#bufferedInputs.drain();',
    },
    {
      name: 'does not deliver buffered inputs after a failed install',
      rule: 'R8',
      find: 'if (wasInstalling && !this.#fetcher.isInstalling) this.#flushBuffered(nowMs);',
      replace: '',
    },
    {
      name: 'buffers proposals during a snapshot install',
      rule: 'R8',
      find: "case 'propose': {",
      replace: `case 'campaign': {
        if (input.kind !== ('propose' as string)) return;`,
    },
    {
      name: 'reports free slots during a snapshot install',
      rule: 'R8',
      find: 'return this.#fetcher.isInstalling ? { ...view, freeSlots: 0 } : view;',
      replace: 'return view;',
    },
    {
      name: 'forwards the behind effect to the engine',
      rule: 'R8',
      killers: [farBehindTest],
      find: "needsSnapshot ? effects.filter(({ kind }) => kind !== 'snapshot-needed') : effects",
      replace: 'effects',
    },
    {
      name: 'quiesces during a snapshot fetch',
      rule: 'L6',
      find: 'this.#inner.isIdle && this.#fetcher.isIdle && this.#server.isIdle',
      replace: 'this.#inner.isIdle && this.#server.isIdle',
    },
  ],
);

const truncation: readonly Mutant[] = inFile(
  'packages/snapshot/src/protocol/truncation.ts',
  ['packages/snapshot/test/protocol/truncation.test.ts'],
  [
    {
      name: 'truncates the log beyond the newest durable snapshot',
      rule: 'P11',
      find: 'Math.min(Math.max(firstWanted, firstWithinCap, 0), newest + 1, executedThrough + 1)',
      replace: 'executedThrough + 1',
    },
    {
      name: 'truncates the log to a snapshot beyond the executed slots',
      rule: 'P11',
      find: 'newest + 1, executedThrough + 1)',
      replace: 'newest + 1)',
    },
    {
      name: 'truncates the log after a snapshot that a peer is copying',
      rule: 'L6',
      find: ', ...pinned.map((slot) => slot + 1)',
      replace: '',
    },
    {
      name: 'does not limit how much of the log can be pinned',
      rule: 'S5',
      find: 'Math.max(firstWanted, firstWithinCap, 0)',
      replace: 'Math.max(firstWanted, 0)',
    },
    {
      name: 'truncates the log after a spare snapshot',
      rule: 'S6',
      find: 'Math.min(firstForFollowers, oldestSpare + 1)',
      replace: 'firstForFollowers',
    },
  ],
);

const fetching: readonly Mutant[] = [
  ...inFile(
    'packages/snapshot/src/protocol/snapshot-fetcher.ts',
    [farBehindTest, fetchingPropertyTest],
    [
      {
        name: 'applies a late store response to the next copy',
        rule: 'L6',
        killers: [snapshotLayerTest],
        find: 'if (response.requestId !== state.copy.requestId) return;',
        replace: '',
      },
      {
        name: 'continues a fetch after the log has caught up',
        rule: 'P7',
        killers: [farBehindTest],
        find: 'if (this.#target.isObsolete) return this.#cancel(nowMs, out);',
        replace: '',
      },
      {
        name: 'never abandons a copy that has no source',
        rule: 'L6',
        find: 'if (!copy.isStuck(timeoutMs, nowMs)) return false;',
        replace: 'return false;',
      },
      {
        name: 'abandons a copy after being partitioned from all peers',
        rule: 'L6',
        killers: [farBehindTest],
        find: 'if (!wasIsolated) return;',
        replace: 'if (nowMs >= 0) return;',
      },
      {
        name: 'abandons a copy as soon as it has no source',
        rule: 'L6',
        find: 'copy.isStuck(timeoutMs, nowMs)',
        replace: 'copy.isStuck(0, nowMs)',
      },
      {
        name: 'waits for a deleted snapshot although nothing has been copied',
        rule: 'L6',
        find: 'const timeoutMs = copy.isEmpty ? 0 : this.#options.noSourceMs;',
        replace: 'const timeoutMs = this.#options.noSourceMs;',
      },
      {
        name: 'retries a corrupt copy without backoff',
        rule: 'L6',
        killers: [farBehindTest],
        find: `const waitMs =
      this.#failureCount === 1 ? 0 :`,
        replace: 'const waitMs = this.#failureCount > 0 ? 0 :',
      },
      {
        name: 'does not penalize a peer that served a corrupt snapshot',
        rule: 'L6',
        killers: [farBehindTest],
        find: 'for (const peer of sources) this.#sources.recordFailure(peer, badSnapshotPenalty);',
        replace: '',
      },
      {
        name: 'retries the same local snapshot after it failed to install',
        rule: 'S6',
        killers: [snapshotLayerTest],
        find: '&& local.digest !== this.#failedDigest',
        replace: '',
      },
      {
        name: 'discards a partial copy when the disk is full',
        rule: 'S5',
        killers: [farBehindTest],
        find: `this.#target.rememberPartialCopy(copy.meta, nowMs);
      return this.#discover(this`,
        replace: `this.#target.clearPartialCopy();
      return this.#discover(this`,
      },
      {
        name: 'does not notify the sources when a copy completes',
        rule: 'L6',
        killers: [farBehindTest],
        find:
          'for (const peer of copy.usedSources) out.send(peer, ' +
          "{ kind: 'done', digest: meta.digest });",
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/protocol/fetch-target.ts',
    [farBehindTest, fetchTargetTest],
    [
      {
        name: 'prefers a newer snapshot to resuming a partial copy',
        rule: 'L6',
        find: 'if (offer !== undefined) return offer;',
        replace: '',
      },
      {
        name: 'does not wait for an offer that matches the partial copy',
        rule: 'L6',
        find:
          'if (!allPeersResponded && ' +
          'nowMs - sinceMs < this.#context.noSourceMs) return undefined;',
        replace: '',
      },
      {
        name: 'waits to resume a partial copy after all peers have responded without it',
        rule: 'L6',
        find: '!allPeersResponded &&',
        replace: '',
      },
      {
        name: 'waits forever to resume a partial copy',
        rule: 'L6',
        find:
          'if (!allPeersResponded && ' +
          'nowMs - sinceMs < this.#context.noSourceMs) return undefined;',
        replace: 'return undefined;',
      },
      {
        name: 'does not resume a partial copy after a restart',
        rule: 'L6',
        find: 'this.#partial ??= { key, sinceMs: undefined };',
        replace: '',
      },
      {
        name: 'fetches a snapshot that does not cover the needed slot',
        rule: 'R8',
        find: 'slot < this.goal.neededSlot',
        replace: 'slot < 0',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/protocol/snapshot-download.ts',
    [farBehindTest, fetchingPropertyTest],
    [
      {
        name: 'keeps waiting for a stalled source',
        rule: 'L6',
        find: 'if (isWaiting && this.#isStalled(nowMs)) {',
        replace: 'if (isWaiting && nowMs < 0) {',
      },
      {
        name: 'keeps waiting for a lost source',
        rule: 'L6',
        killers: ['packages/snapshot/test/protocol/snapshot-download.test.ts'],
        find: 'if (from !== this.#source) return;',
        replace: 'if (from === this.#source) return;',
      },
      {
        name: 'does not resend pending chunk requests to a new source',
        rule: 'L6',
        find: 'isNewSource ? window.retryAll(nowMs) : window',
        replace: 'window',
      },
      {
        name: 'accepts chunks from a peer that was never a source',
        rule: 'S6',
        killers: ['packages/snapshot/test/protocol/snapshot-download.test.ts'],
        find: '|| !this.usedSources.has(from)',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/protocol/chunk-window.ts',
    [chunkWindowTest, fetchingPropertyTest],
    [
      {
        name: 'requests more bytes than the window allows',
        rule: 'S5',
        find: 'this.unwrittenBytes + bytes > this.#windowBytes',
        replace: 'this.unwrittenBytes > this.#windowBytes',
      },
      {
        name: 'retries chunks that are still in flight on a slow link',
        rule: 'L6',
        find: 'sequence < this.#answeredSequence && nowMs',
        replace: 'nowMs',
      },
      {
        name: 'does not retry a lost chunk',
        rule: 'L6',
        find: 'sequence < this.#answeredSequence && nowMs - atMs >= timeoutMs',
        replace: 'sequence < 0 && nowMs - atMs >= timeoutMs',
      },
      {
        name: 'does not request the remainder of a short chunk',
        rule: 'L6',
        find: 'if (rest.bytes > 0)',
        replace: 'if (rest.bytes < 0)',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/protocol/source-selector.ts',
    [fetchTargetTest],
    [
      {
        name: 'does not prefer followers to the leader as a source',
        rule: 'L3',
        find: '(isLeader ? leaderPenalty : 0)',
        replace: '0',
      },
      {
        name: 'does not penalize a source that failed',
        rule: 'L6',
        find: 'this.#failures.set(id, (this.#failures.get(id) ?? 0) + times);',
        replace: '',
      },
    ],
  ),
];

export const snapshotLayerMutants: readonly Mutant[] = [
  ...snapshotLayer,
  ...truncation,
  ...fetching,
];
