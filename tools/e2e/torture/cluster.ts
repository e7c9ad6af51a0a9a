/** The interface through which a torture run controls a real or fake cluster. */
import type { Credentials } from '@rsl/certificates';
import type { AdminConnection } from '@rsl/node';
import type { Endpoint } from '../../cluster/connection.ts';

export interface ClusterUnderTest {
  /** The Redis endpoint of each replica. */
  readonly endpoints: readonly Endpoint[];
  /** Runs administrative operations on each replica. */
  readonly admins: readonly Pick<AdminConnection, 'call'>[];
  /** The session address of each replica. Empty if the cluster does not accept session clients. */
  readonly sessionAddresses: readonly string[];
  /** The certificate of session clients, if the cluster requires TLS. */
  readonly sessionTls?: Credentials | undefined;
  /** A description of each process that crashed. */
  readonly unexpectedExits: readonly string[];
  /** Starts the replicas that are not running. The first call also creates the group. */
  start(): Promise<void>;
  /** Restarts and resumes all replicas after the faults. */
  heal(): Promise<void>;
}
