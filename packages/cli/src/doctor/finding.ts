/** The input and the results of the checks of `rsl doctor`. */
import type { PeerAddress } from '@rsl/core';
import type { HostPort, TlsMode } from '@rsl/transport-tcp';
import type { CredentialFlags } from '../common/remote.ts';

/** Describes the node to check. Whatever is missing, the checks that need it are skipped. */
export interface DoctorSettings extends CredentialFlags {
  readonly id?: number;
  readonly members?: readonly PeerAddress[];
  readonly listen?: HostPort;
  readonly data?: string;
  /** The log's path, if it is on persistent memory. */
  readonly log?: string;
  /** The address of a running member. */
  readonly member?: HostPort;
  readonly json: boolean;
  // Only a program with settings of its own, such as `rsl-server`, supplies the remaining ones.
  readonly tlsMode?: TlsMode;
  readonly electionTimeoutMs?: number;
  /** The limit `slotsInFlightMax`. */
  readonly window?: number;
  readonly snapshotEveryBytes?: number;
  /** How many clients may be connected, on all ports together. */
  readonly connections?: number;
  /** The other listen addresses, by flag. */
  readonly ports?: Readonly<Record<string, HostPort | undefined>>;
  readonly checkSettings?: () => Promise<readonly Finding[]>;
}

export interface Finding {
  readonly result: 'ok' | 'warn' | 'fail' | 'skipped';
  /** What was measured or observed. */
  readonly message: string;
  /** What the operator should do. Absent if the result is `ok`. */
  readonly advice?: string;
  /** The numbers in `message`, in machine-readable form. */
  readonly values?: Readonly<Record<string, number>>;
}

const findingFactory =
  (result: Finding['result']) =>
  (message: string, advice: string): Finding => ({ result, message, advice });

export const ok = (message: string): Finding => ({ result: 'ok', message });
export const warn = findingFactory('warn');
export const fail = findingFactory('fail');
export const skipped = findingFactory('skipped');

/** Builds the finding for a measurement. The advice is omitted if the result is `ok`. */
export function gradeMeasurement(
  { fails, warns }: { readonly fails: boolean; readonly warns: boolean },
  { advice, ...rest }: Required<Omit<Finding, 'result'>>,
): Finding {
  if (!fails && !warns) return { result: 'ok', ...rest };
  return { result: fails ? 'fail' : 'warn', ...rest, advice };
}
