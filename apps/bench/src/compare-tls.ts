/** `rsl-bench --tls`: alternately measures a group without TLS and one with TLS everywhere. */
import { createAuthority, issueClientCertificate, issueMemberCertificate } from '@rsl/certificates';
import { type ComparisonStats, interpolatedMedian } from './compare.ts';
import { roundTo } from './math.ts';
import { measureOnce, type RunOptions } from './run.ts';
import { computeStats } from './summary.ts';
import { defaultGroupName as group, type Workload } from './workload.ts';

export interface TlsComparison {
  readonly workload: Workload;
  readonly rounds: readonly Readonly<Record<'plaintext' | 'tls', ComparisonStats>>[];
  /** The median, over all rounds, of TLS throughput divided by plaintext throughput. */
  readonly throughputRatio: number;
  readonly errors: number;
}

export async function compareTls(options: RunOptions): Promise<TlsComparison> {
  const { directory, runs, workload } = options;
  const authority = await createAuthority();
  const members = await Promise.all(
    Array.from({ length: workload.replicas }, (_, i) =>
      issueMemberCertificate(authority, { group, id: i + 1 }),
    ),
  );
  const client = await issueClientCertificate(authority, { group, name: 'bench', role: 'admin' });
  let errors = 0;
  const measure = async (variant: Workload): Promise<ComparisonStats> => {
    const measurement = await measureOnce(variant, directory);
    errors += measurement.errors;
    const { commandsPerSecond, p50Us, p99Us } = computeStats(measurement);
    return { commandsPerSecond, p50Us, p99Us };
  };
  const rounds: TlsComparison['rounds'][number][] = [];
  for (let i = 0; i < runs; i += 1) {
    const plaintext = await measure(workload);
    rounds.push({ plaintext, tls: await measure({ ...workload, tls: { members, client } }) });
  }
  const ratios = rounds.map(
    ({ plaintext, tls }) => tls.commandsPerSecond / plaintext.commandsPerSecond,
  );
  return { workload, rounds, throughputRatio: roundTo(interpolatedMedian(ratios), 3), errors };
}

export function printTlsComparison(comparison: TlsComparison): void {
  const { errors, rounds, throughputRatio, workload } = comparison;
  const rows = rounds.flatMap(({ plaintext, tls }, i) => [
    [`${i + 1} plaintext`, plaintext],
    [`${i + 1} tls`, tls],
  ]);
  console.table(Object.fromEntries(rows) as object);
  console.log(`TLS / plaintext throughput with ${workload.inFlight} in flight: ${throughputRatio}`);
  if (errors > 0) console.log(`${errors} commands failed`);
}
