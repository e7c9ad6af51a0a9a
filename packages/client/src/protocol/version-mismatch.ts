/** What a client reads if it shares no version of the client protocol with a replica. */

/** A replica sends this text in its refusal, so that a client of any version can show it. */
export const describeOlderClient = (replicaVersion: number, clientVersion: number): string =>
  `a replica with client protocol ${replicaVersion}, but this client has ${clientVersion}; ` +
  'upgrade RSL on the client';

/** Version 0 is that of commit 0fd7b2993, whose welcome has another layout and no version. */
export const describeOlderReplica = (clientVersion: number): string =>
  `sent the welcome of a replica with client protocol 0, but this client has ${clientVersion}; ` +
  'upgrade RSL on the members';
