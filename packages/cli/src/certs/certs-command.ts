/** Defines the `certs` subcommands, which manage a directory of certificates. */
import { isIP } from 'node:net';
import { type Command, InvalidArgumentError, Option } from 'commander';
import {
  parseBoundedInteger,
  parseGroupName,
  parseReplicaId,
  roleOption,
} from '../common/option-parsers.ts';
import { parseMemberList } from '../members/member-list.ts';
import type * as Actions from './certs-actions.ts';
import type {
  AddClientOptions,
  AddMemberOptions,
  DirectoryOptions,
  InitOptions,
  IssueOptions,
} from './certs-options.ts';

const defaultMembers = '1=127.0.0.1:7401,2=127.0.0.1:7402,3=127.0.0.1:7403';

/** Imports the actions on demand, so that the X.509 library does not slow down other commands. */
const loadActions = (): Promise<typeof Actions> => import('./certs-actions.ts');

export function addCertsCommands(root: Command): void {
  const certs = root
    .command('certs')
    .description('Creates and renews TLS certificates; see docs/guide/security.md.');
  const add = (name: string, description: string): Command =>
    certs
      .command(name, { isDefault: name === 'init' })
      .description(description)
      .option('--dir <directory>', 'directory of the CA and the certificates', 'certs');
  const addIssueCommand = (name: string, description: string): Command =>
    add(name, description)
      .addOption(daysOption())
      .option('--group <name>', 'group name (default: from existing certificates)', parseGroupName)
      .option('--replace', 'overwrite an existing certificate and its key', false);
  add('init', 'Creates a CA, and certificates for the members and two clients (default command).')
    .addOption(daysOption())
    .option('--group <name>', 'group name', parseGroupName, 'default')
    .addOption(
      new Option('--members <list>', 'the members: 1=HOST:PORT,2=HOST:PORT,…')
        .argParser(parseMemberList)
        .default(parseMemberList(defaultMembers), defaultMembers),
    )
    .addOption(hostOption())
    .action(async (options: InitOptions) => (await loadActions()).init(options));
  addIssueCommand('member', 'Issues the certificate of a member.')
    .argument('<id>', 'ID of the member', parseReplicaId)
    .addOption(hostOption())
    .action(async (id: number, options: AddMemberOptions) =>
      (await loadActions()).addMember(id, options),
    );
  addIssueCommand('client', 'Issues the certificate of a client.')
    .argument('<name>', 'name of the client, for logs and file names', parseClientName)
    .addOption(roleOption())
    .action(async (name: string, options: AddClientOptions) =>
      (await loadActions()).addClient(name, options),
    );
  add('list', 'Prints the identity, expiry and fingerprint of each certificate as JSON.').action(
    async (options: DirectoryOptions) => (await loadActions()).list(options),
  );
  add('rotate-ca', 'Step 1 of a CA rotation: adds a new CA alongside the old one.').action(
    async (options: DirectoryOptions) => (await loadActions()).rotateAuthority(options),
  );
  add('renew', 'Replaces every certificate and its key. Also step 2 of a CA rotation.')
    .addOption(daysOption())
    .action(async (options: IssueOptions) => (await loadActions()).renew(options));
  add('retire-ca', 'Step 3 of a CA rotation: stops trusting the old CA.').action(
    async (options: DirectoryOptions) => (await loadActions()).retireAuthority(options),
  );
}

const daysOption = (): Option =>
  new Option('--days <n>', 'how long the certificates are valid')
    .argParser((text) => parseBoundedInteger(text, 1, 3_650))
    .default(365);

const hostOption = (): Option =>
  new Option('--host <name>', 'extra host name or IP address that clients dial; repeatable')
    .argParser(collectHost)
    .default([], 'none');

function collectHost(text: string, previous: readonly string[]): readonly string[] {
  if (isIP(text) !== 0 || /^(\*\.)?[\w-]+(\.[\w-]+)*$/.test(text)) return [...previous, text];
  throw new InvalidArgumentError('Expected one host name or IP address, without a port.');
}

function parseClientName(text: string): string {
  if (/^[\w.@-]{1,64}$/.test(text)) return text;
  throw new InvalidArgumentError('Expected 1 to 64 letters, digits or the characters _ . @ -');
}
