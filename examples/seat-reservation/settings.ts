/** Reads the settings from the environment. The defaults run three servers on one computer. */
import { z } from 'zod';

const localMembers = '{"1":"127.0.0.1:7001","2":"127.0.0.1:7002","3":"127.0.0.1:7003"}';
const positive = z.coerce.number().int().positive();

const schema = z.object({
  /** This server's key in MEMBERS. */
  NODE_ID: positive,
  /** The address of every node, as JSON. */
  MEMBERS: z.string().default(localMembers),
  /** The address that this node binds. Default: its address in MEMBERS. */
  LISTEN: z.string().optional(),
  /** Default: data/NODE_ID. */
  DATA_DIR: z.string().optional(),
  /** The folder with ca.crt, member-NODE_ID.crt and its key. Required except on loopback. */
  CERTS_DIR: z.string().optional(),
  /** Empty means every address of IPv4 and IPv6. */
  HTTP_HOST: z.string().default('127.0.0.1'),
  /** Default: 8000 + NODE_ID. */
  HTTP_PORT: positive.optional(),
  /** How long a hold lasts. */
  HOLD_MS: positive.default(60_000),
  /** Where to post each email. Without it, the leader prints the emails instead. */
  MAIL_URL: z.url().optional(),
  /** The bearer token for the mail service. */
  MAIL_KEY: z.string().default(''),
});

const { data, error } = schema.safeParse(process.env);
if (error) throw new Error(`Correct these environment variables:\n${z.prettifyError(error)}`);
export const settings = data;
