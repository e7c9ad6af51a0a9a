// A wrapper around libibverbs and librdmacm that lets a test break queue pairs. The transport loads
// it through `libraryFolder`, and all calls reach the real libraries, which it links against. Node
// also loads it as an addon whose `breakAll` moves every queue pair created through the wrapper to
// the error state, as a device does after a fatal error.
#include <dlfcn.h>
#include <node_api.h>
#include <rdma/rdma_cma.h>

#include <set>

namespace {

std::set<ibv_qp *> queue_pairs;

template <typename Function>
Function *real_function(const char *name) {
  static void *library = dlopen("librdmacm.so.1", RTLD_NOW);
  return reinterpret_cast<Function *>(dlsym(library, name));
}

/** Returns the number of queue pairs that were broken. */
napi_value break_all(napi_env env, napi_callback_info) {
  ibv_qp_attr attributes = {};
  attributes.qp_state = IBV_QPS_ERR;
  uint32_t broken = 0;
  for (ibv_qp *pair : queue_pairs) {
    if (ibv_modify_qp(pair, &attributes, IBV_QP_STATE) == 0) broken += 1;
  }
  napi_value count = nullptr;
  napi_create_uint32(env, broken, &count);
  return count;
}

}  // namespace

#define RSL_EXPORT extern "C" __attribute__((visibility("default")))

RSL_EXPORT int rdma_create_qp(rdma_cm_id *id, ibv_pd *domain, ibv_qp_init_attr *init_attr) {
  const auto create_qp = real_function<decltype(rdma_create_qp)>("rdma_create_qp");
  const int result = create_qp(id, domain, init_attr);
  if (result == 0) queue_pairs.insert(id->qp);
  return result;
}

RSL_EXPORT void rdma_destroy_qp(rdma_cm_id *id) {
  queue_pairs.erase(id->qp);
  real_function<decltype(rdma_destroy_qp)>("rdma_destroy_qp")(id);
}

NAPI_MODULE_INIT() {
  napi_value function = nullptr;
  napi_create_function(env, "breakAll", NAPI_AUTO_LENGTH, break_all, nullptr, &function);
  napi_set_named_property(env, exports, "breakAll", function);
  return exports;
}
