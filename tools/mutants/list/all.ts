/** All mutants, in the order in which they are reported. */
import type { Mutant } from '../mutant.ts';
import { acceptorMutants } from './acceptor.ts';
import { backlogMutants } from './backlog.ts';
import { clientAccessMutants } from './client-access.ts';
import { clientMutants } from './clients.ts';
import { clockMutants } from './clocks.ts';
import { connectionBudgetMutants } from './connection-budgets.ts';
import { compatibilityMutants } from './compatibility.ts';
import { codecMutants } from './codec.ts';
import { diskSpaceMutants } from './disk-space.ts';
import { divergenceDetectionMutants } from './divergence-detection.ts';
import { divergenceMutants } from './divergence.ts';
import { configChangeMutants } from './config-change.ts';
import { workerMutants } from './worker.ts';
import { bootstrapMutants } from './bootstrap.ts';
import { efficiencyMutants } from './efficiency.ts';
import { electionMutants } from './election.ts';
import { engineMutants } from './engine.ts';
import { learnerMutants } from './learner.ts';
import { layerCompatibilityMutants } from './layer-compatibility.ts';
import { leadershipMutants } from './leadership.ts';
import { leaseMutants } from './leases.ts';
import { linkMutants } from './links.ts';
import { logFileMutants } from './log-files.ts';
import { sharedLogMutants } from './shared-log.ts';
import { logWriteMutants } from './log-writes.ts';
import { guestMutants } from './guests.ts';
import { inspectMutants } from './inspect.ts';
import { quorumLossMutants } from './quorum-loss.ts';
import { adminMutants } from './admin.ts';
import { admissionMutants } from './admission.ts';
import { awaitingSnapshotMutants } from './awaiting-snapshot.ts';
import { machineSimulationMutants } from './machine-simulation.ts';
import { misconfigurationMutants } from './misconfiguration.ts';
import { migrationMutants } from './migration.ts';
import { operationsMutants } from './operations.ts';
import { phase1Mutants } from './phase1.ts';
import { proposerMutants } from './proposer.ts';
import { readMutants } from './reads.ts';
import { recoveryMutants } from './recovery.ts';
import { lostTailMutants } from './lost-tail.ts';
import { machineMutants } from './machine.ts';
import { multiPaxosMutants } from './multi-paxos.ts';
import { requestedSnapshotMutants } from './requested-snapshots.ts';
import { sessionMutants } from './sessions.ts';
import { serverAccessMutants } from './server-access.ts';
import { serverCommandMutants } from './server-commands.ts';
import { serverStateMutants } from './server-state.ts';
import { simulatedMutants } from './simulated.ts';
import { snapshotIoMutants } from './snapshot-io.ts';
import { quiescenceMutants } from './quiescence.ts';
import { snapshotLimitMutants } from './snapshot-limits.ts';
import { snapshotLayerMutants } from './snapshot-layer.ts';
import { snapshotServerMutants } from './snapshot-server.ts';
import { snapshotMutants } from './snapshots.ts';
import { storeRollbackMutants } from './store-rollback.ts';
import { streamMutants } from './streams.ts';
import { tlsMutants } from './tls.ts';
import { transferMutants } from './transfer.ts';
import { transportMutants } from './transport.ts';
import { valueMutants } from './values.ts';

export const mutants: readonly Mutant[] = [
  ...acceptorMutants,
  ...phase1Mutants,
  ...proposerMutants,
  ...learnerMutants,
  ...linkMutants,
  ...multiPaxosMutants,
  ...readMutants,
  ...leaseMutants,
  ...clockMutants,
  ...compatibilityMutants,
  ...engineMutants,
  ...workerMutants,
  ...leadershipMutants,
  ...recoveryMutants,
  ...lostTailMutants,
  ...storeRollbackMutants,
  ...quiescenceMutants,
  ...sessionMutants,
  ...machineMutants,
  ...streamMutants,
  ...efficiencyMutants,
  ...clientMutants,
  ...clientAccessMutants,
  ...bootstrapMutants,
  ...diskSpaceMutants,
  ...migrationMutants,
  ...operationsMutants,
  ...codecMutants,
  ...logFileMutants,
  ...logWriteMutants,
  ...sharedLogMutants,
  ...inspectMutants,
  ...snapshotMutants,
  ...valueMutants,
  ...serverStateMutants,
  ...serverAccessMutants,
  ...serverCommandMutants,
  ...simulatedMutants,
  ...machineSimulationMutants,
  ...snapshotIoMutants,
  ...transferMutants,
  ...electionMutants,
  ...requestedSnapshotMutants,
  ...transportMutants,
  ...tlsMutants,
  ...guestMutants,
  ...connectionBudgetMutants,
  ...adminMutants,
  ...admissionMutants,
  ...snapshotLayerMutants,
  ...snapshotServerMutants,
  ...awaitingSnapshotMutants,
  ...backlogMutants,
  ...divergenceDetectionMutants,
  ...divergenceMutants,
  ...layerCompatibilityMutants,
  ...snapshotLimitMutants,
  ...configChangeMutants,
  ...quorumLossMutants,
  ...misconfigurationMutants,
];
