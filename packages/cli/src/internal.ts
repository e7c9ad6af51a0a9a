/** What `rsl-server` shares with the subcommands of `rsl`. Applications must not import it. */
export { formatFailure } from './common/failure.ts';
export {
  collectReplicaId,
  collectSkipSlot,
  parseBoundedInteger,
  parseGroupName,
  parseHostPort,
  parseNvmLogPath,
  parsePriority,
  parseReplicaId,
  parseSlot,
} from './common/option-parsers.ts';
export { readOptionFile, wasAnyOptionPiped } from './common/read-secret.ts';
export {
  addPasswordOptions,
  memberConnectOptionsOf,
  type PasswordFlags,
  withConnection,
} from './common/remote.ts';
export { readTlsFiles, type TlsFiles, toFlagError, usesTls } from './common/tls-files.ts';
export { type DoctorSettings, type Finding, skipped, warn } from './doctor/finding.ts';
export {
  parseMember,
  parseMemberList,
  peerHostOf,
} from './members/member-list.ts';
export { addOperatorCommands } from './program.ts';
export { parseMemberAddresses } from './status/remote-group.ts';
