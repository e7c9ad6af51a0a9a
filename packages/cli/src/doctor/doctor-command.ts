/** Defines `rsl doctor`, which checks a node's machine, data directory and addresses. */
import { type Command, Option } from 'commander';
import {
  parseGroupName,
  parseHostPort,
  parseNvmLogPath,
  parseReplicaId,
} from '../common/option-parsers.ts';
import { addPasswordOptions } from '../common/remote.ts';
import { parseMemberList } from '../members/member-list.ts';
import type { DoctorSettings } from './finding.ts';

/** Lets `doctor` check the settings of a program that starts nodes itself. */
export interface DoctorExtension {
  /** `doctor` also accepts every option of these commands, but requires none. */
  readonly commands: readonly Command[];
  /** Derives further settings from all parsed options. */
  settingsOf(flags: never): Partial<DoctorSettings>;
}

export function addDoctorCommand(root: Command, extension: DoctorExtension | undefined): void {
  const doctor = root
    .command('doctor')
    .description("Checks this machine and a node's settings. Exits with 1 if a check fails.")
    .option('--id <n>', 'ID of the node', parseReplicaId)
    .option('--group <name>', 'name of the group', parseGroupName, 'default')
    .option('--members <list>', 'all members: 1=HOST:PORT,2=HOST:PORT,…', parseMemberList)
    .option('--listen <host:port>', 'listen address (default: from --members)', parseHostPort)
    .option('--member <host:port>', 'address of a running member', parseHostPort)
    .option('--data <directory>', 'data directory of the node or host')
    .option('--log <nvm:path>', 'the log, if that is on persistent memory', parseNvmLogPath)
    .option('--tls-ca <path>', 'certificates of the trusted CAs')
    .option('--tls-cert <path>', 'certificate of the node')
    .option('--tls-key <path>', 'private key of --tls-cert')
    .option('--tls-identities <path>', 'JSON file of subject names or pinned fingerprints')
    .option('--allow-plaintext', 'allow other machines to be reached without TLS', false);
  addPasswordOptions(doctor).action(async (flags: DoctorSettings) => {
    const { runDoctor } = await import('./doctor.ts');
    await runDoctor({ ...flags, ...extension?.settingsOf(flags as never) });
  });
  for (const option of extension?.commands.flatMap(({ options }) => options) ?? []) {
    if (doctor.options.some(({ long }) => long === option.long)) continue;
    doctor.addOption(Object.assign(new Option(option.flags), option, { mandatory: false }));
  }
}
