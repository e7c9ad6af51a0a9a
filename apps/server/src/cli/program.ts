import { Command, InvalidArgumentError, Option } from 'commander';
import type { LeaseOptions, PeerAddress } from '@rsl/core';
import { type HostPort, parseAddress } from '@rsl/transport-tcp';
import { addBackupCommands, type BackupActions } from '../backup/backup-command.ts';
import { addInspectCommands, type InspectActions } from '../inspect/inspect-command.ts';
import { addMembersCommands, type MembersActions } from '../members/members-command.ts';
import { requireLoopback } from '../require-loopback.ts';
import { serverVersion } from '../version.ts';
import { parseNvmLogPath } from './log-store.ts';
import { parseMemberList } from '../members/member-list.ts';
import { numberOptions, type NumberOptionName } from './number-options.ts';
import type { JoinSettings, StartSettings } from './start-settings.ts';
import { addSnapshotCommands, type SnapshotActions } from '../snapshots/snapshot-command.ts';

export interface CliActions extends BackupActions, InspectActions, MembersActions, SnapshotActions {
  start(settings: StartSettings): Promise<void>;
  join(settings: JoinSettings): Promise<void>;
  status(client: HostPort): Promise<void>;
}

interface GivenOtherwise {
  readonly listen?: HostPort;
  readonly members?: readonly PeerAddress[];
  readonly skipSlot: readonly number[];
}

type Given = Omit<StartSettings, 'listen' | 'members' | 'skipSlots'> & GivenOtherwise;
type GivenToJoin = Omit<JoinSettings, 'skipSlots'> & Omit<GivenOtherwise, 'members'>;

const clientOption = '--client <host:port>';
const clientsAbout = 'where to listen for clients of @rsl/core/client; see README.md';
const followersAbout = 'a leader saves no snapshots, and copies those of its followers';
const renewAbout = 'a member that lost its disk votes again with an empty one, by itself';
const movedAbout = 'once: this data was moved here, and nobody goes on with the old files';
const skippedSlotsMax = 1_024;

/** The command line. Parsing it throws a CommanderError or an InvalidOptionError. */
export function createProgram(actions: CliActions): Command {
  const root = new Command('rsl-server')
    .description('A replicated key-value server that speaks the Redis protocol.')
    .version(serverVersion.rsl)
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  startCommand(root).action((given: Given) => actions.start(checked(given)));
  joinCommand(root).action(({ member, ...given }: GivenToJoin) => {
    return actions.join({ ...checked({ ...given, bootstrap: false }), member });
  });
  root
    .command('status')
    .description('Prints the state of a running server and its replica as JSON.')
    .requiredOption(clientOption, 'where the server listens for clients', address)
    .action(({ client }: { client: HostPort }) => actions.status(client));
  const client = { flags: clientOption, parse: address };
  addMembersCommands(root, actions, client);
  addSnapshotCommands(root, actions, client);
  addBackupCommands(root, actions, { address: client, group: groupName, id: replicaId, slots });
  addInspectCommands(root, actions);
  return root;
}

function startCommand(root: Command): Command {
  const start = root
    .command('start')
    .description('Runs one replica of a group, and serves clients.')
    .option('--members <list>', 'all replicas at first: 1=HOST:PORT,2=HOST:PORT,…', parseMemberList)
    .option('--listen <host:port>', 'where to listen for replicas, if not as in --members', address)
    .option('--bootstrap', 'form the group once all members are up; on one of them', false);
  return withOptions(start);
}

function joinCommand(root: Command): Command {
  const join = root
    .command('join')
    .description('Runs a replica that follows a group until `members add` makes it a member.')
    .requiredOption('--member <host:port>', 'any member: where it listens for clients', address)
    .requiredOption('--listen <host:port>', 'where to listen for replicas', address);
  return withOptions(join);
}

/** Those that every replica takes. */
function withOptions(start: Command): Command {
  const levels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'];
  start
    .requiredOption('--id <n>', 'this replica, 1 … 65535', replicaId)
    .requiredOption(clientOption, 'where to listen for clients', address)
    .requiredOption('--data <directory>', 'what this replica must not lose; made if missing')
    .option(
      '--log <nvm:path>',
      'a file on persistent memory, for the log; see README.md',
      parseNvmLogPath,
    )
    .option('--moved', movedAbout, false)
    .option('--direct', 'write logs and saves past the page cache; see README.md', false)
    .addOption(
      new Option('--transport <kind>', 'rdma: members are ID=rdma:IP:PORT; see README.md')
        .choices(['tcp', 'rdma', 'both'])
        .default('tcp'),
    )
    .option('--listen-rdma <ip:port>', 'for both: where to listen over RDMA', address)
    .option('--shared-key-file <path>', 'for rdma: a key that all members have, and nobody else')
    .option('--session-listen <host:port>', clientsAbout, address)
    .option('--group <name>', 'the same on all members, 1 … 128 bytes', groupName, 'default')
    .option('--renew-lost-stores', renewAbout, false)
    .option('--skip-slot <n>', 'do not execute that slot; see docs/guide/operations.md', slots, [])
    .option('--lease <ms:drift>', 'a leader reads alone for so long; see README.md', leaseTerms)
    .addOption(
      new Option('--isolation <kind>', 'thread: votes wait for no command; see README.md')
        .choices(['inline', 'thread'])
        .default('inline'),
    )
    .option('--snapshot-followers-only', followersAbout, false)
    .option('--allow-plaintext', 'listen beyond loopback without encryption', false)
    .addOption(
      new Option('--log-level <level>', 'least to be logged').choices(levels).default('info'),
    )
    .addOption(
      new Option('--log-format <format>', 'for programs or for people')
        .choices(['json', 'pretty'])
        .default('json'),
    );
  for (const name of Object.keys(numberOptions) as NumberOptionName[]) {
    const { flags, min, max, defaultValue, description } = numberOptions[name];
    const parse = (text: string): number => wholeNumber(text, min, max, defaultValue);
    start.addOption(
      new Option(flags, `${description}; ${min} … ${max}`).default(defaultValue).argParser(parse),
    );
  }
  return start;
}

/** What no option can know by itself. */
function checked({ skipSlot, ...given }: Given): StartSettings {
  const { members = [] } = given;
  const first = given.transport === 'rdma' ? 'rdma' : 'tcp';
  const own = members.find(({ id }) => id === given.id)?.addresses[first];
  const listen = given.listen ?? parseAddress(own ?? '');
  if (listen === undefined) {
    const ids = members.map(({ id }) => id).join(', ');
    throw new InvalidArgumentError(
      `--id ${given.id} is not among --members (${ids}): name this replica in both, and for the ` +
        'same --transport, or say where it listens with --listen',
    );
  }
  if ((given.transport === 'both') !== (given.listenRdma !== undefined)) {
    throw new InvalidArgumentError('--transport both and --listen-rdma: one needs the other');
  }
  if (given.bootstrap && own === undefined) {
    throw new InvalidArgumentError('--bootstrap: --members says who forms the group, this one too');
  }
  if (!given.allowPlaintext) {
    if (first === 'tcp') requireLoopback('--listen', listen);
    requireLoopback('--client', given.client);
    if (given.sessionListen !== undefined) requireLoopback('--session-listen', given.sessionListen);
  }
  return { ...given, members, listen, skipSlots: skipSlot };
}

function wholeNumber(text: string, from: number, through: number, otherwise: number): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= from && value <= through) return value;
  throw new InvalidArgumentError(
    `It must be a whole number of ${from} … ${through}; leave it out for ${otherwise}.`,
  );
}

function replicaId(text: string): number {
  const id = /^\d+$/.test(text) ? Number(text) : 0;
  if (id >= 1 && id <= 65_535) return id;
  throw new InvalidArgumentError('It must be a whole number of 1 … 65535.');
}

/** `--skip-slot` once more. */
function slots(text: string, before: readonly number[]): readonly number[] {
  const slot = /^\d+$/.test(text) ? Number(text) : 0;
  if (!Number.isSafeInteger(slot) || slot < 1) {
    throw new InvalidArgumentError('It must be a whole number, 1 or more: the slot in the error.');
  }
  if (before.length === skippedSlotsMax) {
    throw new InvalidArgumentError(`There may be ${skippedSlotsMax} of them.`);
  }
  return [...before, slot];
}

function address(text: string): HostPort {
  const parsed = parseAddress(text);
  if (parsed !== undefined) return parsed;
  throw new InvalidArgumentError(
    'It must be HOST:PORT or [IPv6]:PORT with a port of 0 … 65535, as in 127.0.0.1:6379.',
  );
}

function groupName(text: string): string {
  const bytes = Buffer.byteLength(text);
  if (bytes >= 1 && bytes <= 128) return text;
  throw new InvalidArgumentError(`It must have 1 … 128 bytes, not ${bytes}.`);
}

/** What contradicts the timings is refused at the start of the replica. */
function leaseTerms(text: string): LeaseOptions {
  const [, ms = '', drift = ''] = /^(\d{1,4}):(0\.\d{1,9})$/.exec(text) ?? [];
  if (ms !== '') return { durationMs: Number(ms), drift: Number(drift) };
  throw new InvalidArgumentError(
    'It must be MS:DRIFT, as in 250:0.001: so many milliseconds, and no clock is wrong by more.',
  );
}
