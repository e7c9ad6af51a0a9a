/** Samples of the commands and results of `defineMachine` and of rsl-server. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as stored from '@rsl/core/src/application/stored-state.ts';
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { MachineCodec, resultKinds } from '@rsl/machine/src/codec/machine-codec.ts';
import { refusalName } from '@rsl/machine/src/codec/refusals.ts';
import * as multicalls from '@rsl/machine/src/codec/multicall-format.ts';
import { callOutcomes } from '@rsl/machine/src/multicalls/multicall-results.ts';
import { ValueListWriter } from '@rsl/machine/src/codec/value-lists.ts';
import { packTokens, tags } from '@rsl/machine/src/values/tokens.ts';
import { encodeReport, FollowUp, updateKinds } from '@rsl/machine/src/work/work-commands.ts';
import {
  effectIdsOf,
  encodeRecord,
  initialStatus,
  toPayload,
  type WorkFields,
  WorkItem,
} from '@rsl/machine/src/work/work-item.ts';
import { markRecovered } from '@rsl/node/src/host/group-storage.ts';
import { checkSupport } from '@rsl/machine/src/patches/check-support.ts';
import { CopyFiles } from '@rsl/releases/src/copies/copy-files.ts';
import { ownProcessRequest, requestOf, variables } from '@rsl/releases/src/copies/copy.ts';
import { addWaiterHeader, headerFlags } from '@rsl/server/src/bundle/waiter-header.ts';
import { stateCommandById } from '@rsl/server/src/state-commands/state-commands.ts';
import { snapshotEntryKinds } from '@rsl/server/src/state/save.ts';
import { readFiles } from '../archive.ts';
import { wordsOf, writes } from '../server-fixtures.ts';
import { plainValues } from '../values.ts';
import { mapValues, type Samples, samplesOf } from './sample.ts';
import { transactionSamples } from './transactions.ts';

function machineSamples(): Samples {
  const codec = new MachineCodec();
  const encodeValue = (create: () => unknown): Uint8Array[] => [
    codec.encodeCommand({ name: 'put', args: create() }),
    Uint8Array.from(codec.encodeResult(resultKinds.value, create())),
  ];
  const multicall = new ValueListWriter(multicalls.multicallHeader, 1_024);
  for (const args of [{ amount: 1 }, 2, undefined, { id: 'a', lines: [3, 4] }, 5]) {
    multicall.add(codec.tokenizeCall('add', args));
    multicall.tryAddToRun('add', args);
  }
  multicall.add([multicalls.refusedLabel, 'RSL_INVALID_ARGUMENT']);
  return {
    ...samplesOf('value tag', tags),
    ...samplesOf('result kind', resultKinds),
    ...samplesOf('multicall outcome', callOutcomes),
    ...samplesOf('call and result', mapValues(plainValues, encodeValue)),
    ...samplesOf('command', {
      multicall: packTokens(multicall.end()),
      report: encodeReport([
        [updateKinds.succeeded, 5, 1],
        [updateKinds.described, 6, 'text'],
      ]),
      refusal: codec.encodeCommand({ name: refusalName, args: { message: 'text' } }),
      'follow-up': codec.encodeCommand(new FollowUp({ name: 'add', args: 1 })),
    }),
  };
}

function workSamples(): Samples {
  const call = { id: 5, name: 'add', payload: toPayload({ amount: 1 }), status: initialStatus };
  const times = { timeMs: 1_700_000_000_000, dueAtMs: 1_700_000_000_001, isRelative: false };
  const effect: WorkFields = { ...call, ...times, kind: 'effect', isFromTimer: false };
  const encodeItem = (fields: Partial<WorkFields>): Uint8Array =>
    encodeRecord(new WorkItem({ ...effect, ...fields }));
  const attempts = { ...initialStatus, started: 3, ended: 2, soloAttempts: 1 };
  const block = { name: 'add', slot: 7, digests: [], isNarrowed: false, isGuilty: false };
  const failure = { ...initialStatus, error: 'TypeError', message: 'text', suspectedIn: 7 };
  return {
    ...samplesOf('work update kind', updateKinds),
    ...samplesOf('work record', {
      'next ID': encodeRecord({ nextId: 6, extraTimers: 3, memoryBytesMax: 2 ** 30, blocks: [] }),
      blocks: encodeRecord({
        nextId: 6,
        extraTimers: 3,
        memoryBytesMax: 2 ** 30,
        blocks: [
          { ...block, kind: 'call', digests: ['a', 'b'], isNarrowed: true },
          { ...block, kind: 'timer', isGuilty: true },
        ],
      }),
      timer: encodeItem({ kind: 'timer', isRelative: true }),
      'waiting timer': encodeItem({ kind: 'timer', status: { ...initialStatus, waitsFor: 'a' } }),
      session: encodeItem({ kind: 'session', status: failure }),
      effect: encodeItem({ isFromTimer: true, status: attempts }),
      'withdrawn effect': encodeItem({ status: { ...attempts, withdrawn: 1 } }),
    }),
    // Other systems deduplicate by this ID, so a retry after an upgrade must have the same one.
    ...samplesOf('effect', { ID: effectIdsOf('g')(effect) }),
    ...samplesOf('history of a state on disk', {
      batch: new stored.StoredState('g').historyOf(2 ** 33, -2),
      'incomplete reset': stored.incompleteResetHistory,
    }),
  };
}

/** Returns the names and bytes of the files that `write` creates in an empty directory. */
function filesOf(write: (directory: string) => void): string {
  const directory = fs.mkdtempSync(join(tmpdir(), 'rsl-sample-'));
  try {
    write(directory);
    return JSON.stringify(readFiles(directory));
  } finally {
    fs.rmSync(directory, { recursive: true });
  }
}

/** The fixtures of nodes have real copies of releases, whose code depends on the bundler. */
function fileSamples(): Samples {
  const copy = {
    id: '0123456789abcdef',
    code: 'code',
    index: 1,
    requests: { a: 'b' },
    map: '',
    checks: 'checks',
    needs: ['a need'],
    nodeMajor: 20,
  };
  return {
    ...samplesOf('release copy', {
      file: filesOf((dataDir) => new CopyFiles(dataDir).save(copy)),
      'package import': requestOf({ kind: 'import', importer: '@a/b', specifier: '@c/d' }),
      ownProcessRequest,
      ...variables,
      ...Object.fromEntries(Object.keys(checkSupport).map((name) => [name, name])),
    }),
    ...samplesOf('marker', { recovered: filesOf((dataDir) => markRecovered(dataDir, 'there')) }),
  };
}

function serverSamples(): Samples {
  const database = new Database();
  for (const command of writes.filter((line) => !line.startsWith('CONFIG')))
    database.run(...wordsOf(command, 'log'));
  const keys = (database.run('KEYS', '*') as string[]).sort();
  const dump = (key: string) => [key, Buffer.from(database.run('DUMP', key) as string, 'latin1')];
  const header = { member: 1, token: 300, sequence: 3, flags: 1, canceledIds: [4, 5] };
  const ids = stateCommandById.flatMap((command) => (command ? [[command.name, command.id]] : []));
  return {
    ...samplesOf('server command ID', Object.fromEntries(ids)),
    ...samplesOf('server entry kind', snapshotEntryKinds),
    ...samplesOf('server waiter flag', headerFlags),
    ...samplesOf('server DUMP', Object.fromEntries(keys.map(dump))),
    ...samplesOf('server bundle', {
      commands: bundleOf(`SET key ${'x'.repeat(200)}`, ['INCR a', 'GET a']),
      blocking: addWaiterHeader(bundleOf('BLPOP list 0'), header),
    }),
  };
}

export const commandSamples = (): Samples => ({
  ...machineSamples(),
  ...workSamples(),
  ...transactionSamples(),
  ...fileSamples(),
  ...serverSamples(),
});
