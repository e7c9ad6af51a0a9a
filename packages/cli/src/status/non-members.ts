/**
 * Finds out which servers must not get the password. The certificate of a removed member stays
 * valid, so only the other servers can reveal that it was removed. They answer without a login.
 */
import { type ServerAddress, withAdminClient } from '../common/admin-client.ts';

interface Report {
  /** The IDs in the certificate of the server that reports. */
  readonly from: readonly number[];
  readonly memberIds: readonly unknown[];
}

/** Returns `addresses`, with `isNonMember` set if a password is at stake and TLS proves the IDs. */
export async function guardPassword(
  addresses: readonly ServerAddress[],
  timeoutMs: number,
): Promise<readonly ServerAddress[]> {
  if (addresses.length < 2 || !addresses.some(({ credentials, tls }) => credentials && tls))
    return addresses;
  const answers = await Promise.all(addresses.map((address) => askForMembers(address, timeoutMs)));
  // Count each certificate once, however many of the addresses lead to its holder.
  const reports = [
    ...new Map(answers.flat().map((report) => [report.from.join(), report])).values(),
  ];
  // A removed member may lie about the others, so let the majority of the other servers decide.
  const isNonMember = (ids: readonly number[]): boolean => {
    const others = reports.filter(({ from }) => from.join() !== ids.join());
    const listing = others.filter(({ memberIds }) => ids.some((id) => memberIds.includes(id)));
    return 2 * listing.length < others.length;
  };
  return addresses.map((address) => ({ ...address, isNonMember }));
}

/** Returns no report if the server does not answer, or has no group yet. */
function askForMembers(address: ServerAddress, timeoutMs: number): Promise<Report[]> {
  const { credentials: _, ...withoutPassword } = address;
  return withAdminClient(
    withoutPassword,
    async (server) => {
      const memberIds = await server.requestJson<unknown>('RSL.MEMBER-IDS');
      const hasGroup = Array.isArray(memberIds) && memberIds.length > 0;
      return hasGroup ? [{ from: server.memberIds, memberIds }] : [];
    },
    { timeoutMs },
  ).catch(() => []);
}
