/** The module that a replica's worker thread imports; see `Factory.remote`. */
export { rdma } from './index.ts';
