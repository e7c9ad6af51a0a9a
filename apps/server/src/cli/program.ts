/** Defines the `rsl-server` command line, and validates the options of `start` and `join`. */
import type { LeaseOptions, PeerAddress } from '@rsl/core';
import { type HostPort, parseAddress } from '@rsl/transport-tcp';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { createBaseProgram } from 'rsl';
import {
  addOperatorCommands,
  addPasswordOptions,
  collectReplicaId,
  collectSkipSlot,
  parseBoundedInteger,
  parseGroupName,
  parseHostPort,
  parseMemberList,
  parseNvmLogPath,
  parsePriority,
  parseReplicaId,
  parseSlot,
} from 'rsl/internal';
import { addAdminOptions } from '../admin/admin-options.ts';
import { parseWaitingCommand } from '../bundle/waiter-executor.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { maxMemoryBytesMin } from '../memory/memory-plan.ts';
import {
  acceptsPlaintext,
  addSecurityOptions,
  checkSecuritySettings,
} from '../security/security-options.ts';
import { applicationVersion } from '../state/application-version.ts';
import { checkKeyspace } from '../state/load.ts';
import { serverVersion } from '../version.ts';
import { doctorSettingsOf } from './doctor-settings.ts';
import { checkMemoryStorage } from './log-store.ts';
import { printFailure } from './logger.ts';
import { numberOptions } from './number-options.ts';
import type { JoinSettings, StartSettings } from './start-settings.ts';

export interface CliActions {
  start(settings: StartSettings): Promise<void>;
  join(settings: JoinSettings): Promise<void>;
}

const basicHeading = 'Basic options:';

/** The options as commander parses them, before `resolveSettings`. */
interface StartFlags extends Omit<StartSettings, 'listen' | 'members' | 'skipSlots'> {
  readonly listen?: HostPort;
  readonly members?: readonly PeerAddress[];
  readonly skipSlot: readonly number[];
}

type JoinFlags = Omit<JoinSettings, 'skipSlots'> & Pick<StartFlags, 'skipSlot'>;

/** The returned program throws CommanderError or InvalidOptionError on an invalid argument. */
export function createProgram(actions: CliActions): Command {
  const root = createBaseProgram('rsl-server', printFailure)
    .description('A replicated, Redis-compatible key-value server.')
    .version(serverVersion.rsl);
  const start = root
    .command('start')
    .description(
      'Runs one replica and serves clients. A new group also needs `create-group`, once.',
    )
    .optionsGroup(basicHeading)
    .option('--members <list>', 'initial members: 1=HOST:PORT,2=HOST:PORT,…', parseMemberList)
    .option('--listen <host:port>', 'listen address (default: from --members)', parseHostPort);
  addReplicaOptions(start).action((flags: StartFlags) => actions.start(resolveSettings(flags)));
  const join = root
    .command('join')
    .description('Runs a new replica, which waits until `members add` makes it a member.')
    .optionsGroup(basicHeading)
    .requiredOption('--member <host:port>', 'address of any member, as in --members', parseHostPort)
    .requiredOption(
      '--listen <host:port>',
      'listen address for peers and operators',
      parseHostPort,
    );
  addReplicaOptions(addPasswordOptions(join)).action(({ member, ...flags }: JoinFlags) =>
    actions.join({ ...resolveSettings(flags), member }),
  );
  const settingsOf = (flags: StartFlags) => doctorSettingsOf(flags, () => resolveSettings(flags));
  return addOperatorCommands(root, {
    machine: createReplayMachine,
    doctor: { commands: [start, join], settingsOf },
  });
}

export function createReplayMachine() {
  const stateMachine = new KeyValueMachine(/* queryReplyBytesMax */ 0);
  const checker = {
    version: applicationVersion,
    load: (chunks: AsyncIterable<Uint8Array>) => checkKeyspace(chunks, parseWaitingCommand),
  };
  return { stateMachine, checker, describe: () => ({ keys: stateMachine.keyspace.size }) };
}

/** Adds the options that `start` and `join` share. `--help` lists them in this order. */
function addReplicaOptions(command: Command): Command {
  command
    .requiredOption('--id <n>', 'ID of this replica (1 to 65535)', parseReplicaId)
    .requiredOption('--client <host:port>', 'listen address for Redis clients', parseHostPort)
    .requiredOption('--data <directory>', 'directory for durable state, created if missing')
    .option('--group <name>', 'group name, the same on all members', parseGroupName, 'default');
  addSecurityOptions(command.optionsGroup('Security:'));
  command.option('--listen-rsl <host:port>', 'listen address for operators', parseHostPort);
  addMonitoringOptions(command);
  addClientOptions(command);
  addConsensusOptions(command);
  addStorageOptions(command);
  command
    .optionsGroup('RDMA:')
    .addOption(
      new Option('--transport <kind>', 'peer transport; for rdma, write members as ID=rdma:IP:PORT')
        .choices(['tcp', 'rdma', 'both'])
        .default('tcp'),
    )
    .option('--listen-rdma <ip:port>', 'RDMA listen address for --transport both', parseHostPort)
    .option('--traffic-class <n>', 'traffic class of RDMA connections; 0 to 255', (text) =>
      parseBoundedInteger(text, 0, 255),
    )
    .option('--shared-key-file <path>', 'file with the secret key that members share for RDMA');
  command
    .optionsGroup('Upgrades and recovery:')
    .option(
      '--group-version-max <n>',
      'keep the group at or below this application version; see docs/guide/upgrades.md',
      (text) => parseBoundedInteger(text, 1, applicationVersion, ' (the version of this server)'),
    )
    .option('--moved', 'pass once after moving --data; never start from the old copy', false)
    .option('--renew-lost-stores', 'automatically rejoin as a voter after losing the disk', false)
    .option('--skip-slot <n>', 'skip this slot; see docs/guide/operations.md', collectSkipSlot, [])
    .option('--skip-without <id>', 'skip without the proof of this member', collectReplicaId, [])
    .option('--accept-mismatch-at <slot>', 'let history change from this slot on', parseSlot);
  return command;
}

function addMonitoringOptions(command: Command): void {
  const levels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'];
  addAdminOptions(command.optionsGroup('Monitoring:'));
  command
    .addOption(
      new Option('--log-level <level>', 'minimum log level').choices(levels).default('info'),
    )
    .addOption(
      new Option('--log-format <format>', 'log format').choices(['json', 'pretty']).default('json'),
    );
}

function addClientOptions(command: Command): void {
  command
    .optionsGroup('Clients and memory:')
    .option(
      '--sentinel-names <names>',
      'comma-separated master names for Sentinel clients such as redis-py (default: mymaster)',
      (text) => text.split(',').flatMap((name) => name.trim() || []),
    )
    .option(
      '--max-memory <size>',
      'refuse writes once data reaches this size, such as 500mb (default: 1/4 of the usable heap)',
      parseMaxMemory,
    );
  addNumberOptions(command, 'timeoutMs', 'maxConnections', 'maxCommandBytes', 'maxOutputBytes');
  addNumberOptions(command, 'tcpKeepalive');
}

function addConsensusOptions(command: Command): void {
  command
    .optionsGroup('Consensus and leadership:')
    .option(
      '--priority <n>',
      'the healthy voter with the highest priority leads; -1000 to 1000 (default: 0)',
      parsePriority,
    )
    .option('--veto', 'vote, but do not lead until `rsl-server leader veto off`')
    .option('--lease <ms:drift>', 'serve leader reads under a lease; see README.md', parseLease)
    .addOption(
      new Option('--isolation <kind>', '"thread" keeps slow commands from delaying consensus')
        .choices(['inline', 'thread'])
        .default('inline'),
    );
  addNumberOptions(command, 'electionTimeoutMs', 'window');
}

function addStorageOptions(command: Command): void {
  command
    .optionsGroup('Log:')
    .option('--log <nvm:path>', 'store the log in this file on persistent memory', parseNvmLogPath)
    .option('--allow-memory-storage', 'allow files on tmpfs, which a reboot erases', false);
  addNumberOptions(command, 'diskStallMs', 'logBytes', 'retainSlots', 'retainBytes');
  command
    .optionsGroup('Snapshots:')
    .option('--snapshot-followers-only', 'only followers save snapshots; leaders copy them', false);
  addNumberOptions(
    command,
    'snapshotEverySlots',
    'snapshotEveryBytes',
    'snapshotEveryExecutionMs',
    'snapshotKeep',
    'snapshotAlarmBytes',
    'snapshotBytesPerSecond',
  );
}

function addNumberOptions(command: Command, ...names: (keyof typeof numberOptions)[]): void {
  for (const name of names) {
    const { flags, min, max, defaultValue, description } = numberOptions[name];
    const hint = ` (default: ${defaultValue})`;
    const parse = (text: string): number => parseBoundedInteger(text, min, max, hint);
    const range = max === Number.MAX_SAFE_INTEGER ? '' : `; ${min} to ${max}`;
    command.option(flags, description + range, parse, defaultValue);
  }
}

function resolveSettings({ skipSlot, ...flags }: StartFlags): StartSettings {
  const { members = [] } = flags;
  const transport = flags.transport === 'rdma' ? 'rdma' : 'tcp';
  const ownAddress = members.find(({ id }) => id === flags.id)?.addresses[transport];
  const listen = flags.listen ?? parseAddress(ownAddress ?? '');
  if (listen === undefined) {
    const ids = members.map(({ id }) => id).join(', ');
    throw new InvalidArgumentError(
      `--id ${flags.id} is not among --members (${ids}): list this replica with an address for ` +
        'the same --transport, or pass --listen',
    );
  }
  if ((flags.transport === 'both') !== (flags.listenRdma !== undefined)) {
    throw new InvalidArgumentError('--transport both and --listen-rdma must be used together');
  }
  const listenRsl = flags.listenRsl ?? defaultRslAddressOf(flags, listen);
  checkSecuritySettings(flags, {
    '--listen': transport === 'tcp' ? listen : undefined,
    '--listen-rsl': listenRsl,
    '--client': flags.client,
    '--admin': flags.admin,
  });
  const settings = { ...flags, members, listen, listenRsl, skipSlots: skipSlot };
  checkMemoryStorage(settings);
  return settings;
}

function defaultRslAddressOf(flags: Omit<StartFlags, 'skipSlot'>, listen: HostPort) {
  const { client = '', ...peer } =
    flags.members?.find(({ id }) => id === flags.id)?.addresses ?? {};
  const separate = Object.values(peer).includes(client) ? undefined : parseAddress(client);
  if (flags.transport !== 'rdma') return separate;
  // The shared key guards only RDMA. Without logins, this port would let anyone around it.
  const hasLogins = flags.usersFile !== undefined || !acceptsPlaintext(flags);
  return { ...(separate ?? listen), ...(!hasLogins && { host: '127.0.0.1' }) };
}

/** Parses a size into bytes. As in redis.conf, the units kb, mb and gb are powers of 1024. */
function parseMaxMemory(text: string): number {
  const [, digits, unit = ''] = /^(\d{1,13})(kb|mb|gb|)$/.exec(text.toLowerCase()) ?? [];
  const bytes = Number(digits) * 1024 ** ['', 'kb', 'mb', 'gb'].indexOf(unit);
  if (bytes >= maxMemoryBytesMin && bytes <= 2 ** 40) return bytes;
  throw new InvalidArgumentError('Expected 1mb to 1024gb, in bytes or with kb, mb or gb.');
}

/** Parses `--lease`. `startReplica` later checks the duration against the replica's timeouts. */
function parseLease(text: string): LeaseOptions {
  const [, ms = '', drift = ''] = /^(\d{1,4}):(0\.\d{1,9})$/.exec(text) ?? [];
  if (ms !== '') return { durationMs: Number(ms), drift: Number(drift) };
  throw new InvalidArgumentError(
    'Expected MS:DRIFT, such as 250:0.001 (the lease duration and the maximum clock drift rate).',
  );
}
