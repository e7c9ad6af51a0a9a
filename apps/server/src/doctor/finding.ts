/** The input and the results of the checks of `rsl-server doctor`. */
import type { HostPort } from '@rsl/transport-tcp';
import type { StartSettings } from '../cli/start-settings.ts';
import type { PasswordFlags } from '../cli-common/credential-options.ts';

type OptionalFlags = 'id' | 'client' | 'data' | 'listen' | 'members';

/** The flags of `start` and `join`, none of which is required. */
export interface DoctorSettings
  extends Omit<StartSettings, OptionalFlags | 'skipSlots' | 'unskipSlots'>,
    Partial<Pick<StartSettings, OptionalFlags>>,
    PasswordFlags {
  /** The client address of a running member. */
  readonly member?: HostPort;
  readonly json: boolean;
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

export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
