// Loads libibverbs and librdmacm only when a transport opens, so that the addon also loads on hosts
// without them and can report which is missing. Data path calls such as ibv_post_send need no
// lookup, because they are inline functions in the headers.
#pragma once

#include <dlfcn.h>
#include <infiniband/verbs.h>
#include <rdma/rdma_cma.h>

// The headers define these as macros, but we need the exported functions.
#undef ibv_reg_mr
#undef ibv_query_port

#include <mutex>
#include <stdexcept>
#include <string>

namespace rsl {

/** An error with a `code`, which JavaScript uses to suggest a remedy. */
struct Error : std::runtime_error {
  Error(const char *code, const std::string &message) : std::runtime_error(message), code(code) {}
  const char *code;
};

#define RSL_IBVERBS(X)                                                                       \
  X(ibv_alloc_pd) X(ibv_dealloc_pd) X(ibv_reg_mr) X(ibv_dereg_mr) X(ibv_create_comp_channel) \
  X(ibv_destroy_comp_channel) X(ibv_create_cq) X(ibv_destroy_cq) X(ibv_get_cq_event)         \
  X(ibv_ack_cq_events) X(ibv_modify_qp) X(ibv_fork_init) X(ibv_get_device_list)              \
  X(ibv_free_device_list) X(ibv_get_device_name) X(ibv_open_device) X(ibv_close_device)      \
  X(ibv_query_device) X(ibv_query_port) X(ibv_query_gid) X(ibv_get_async_event)              \
  X(ibv_ack_async_event)
#define RSL_RDMACM(X)                                                                        \
  X(rdma_create_event_channel) X(rdma_destroy_event_channel) X(rdma_create_id)               \
  X(rdma_destroy_id) X(rdma_bind_addr) X(rdma_listen) X(rdma_resolve_addr)                   \
  X(rdma_resolve_route) X(rdma_create_qp) X(rdma_destroy_qp) X(rdma_connect) X(rdma_accept)  \
  X(rdma_reject) X(rdma_disconnect) X(rdma_get_cm_event) X(rdma_ack_cm_event)                \
  X(rdma_set_option) X(rdma_get_src_port)

/** Pointers to the library functions that we call. */
struct Verbs {
#define RSL_MEMBER(name) decltype(&::name) name = nullptr;
  RSL_IBVERBS(RSL_MEMBER)
  RSL_RDMACM(RSL_MEMBER)
#undef RSL_MEMBER

  /** Loads the libraries from `folder`, or from the loader's search path if `folder` is empty. */
  explicit Verbs(const std::string &folder) {
    void *ibverbs = load(folder, "libibverbs.so.1");
    void *rdmacm = load(folder, "librdmacm.so.1");
#define RSL_LOOK_UP(name) look_up(ibverbs, #name, name);
    RSL_IBVERBS(RSL_LOOK_UP)
#undef RSL_LOOK_UP
#define RSL_LOOK_UP(name) look_up(rdmacm, #name, name);
    RSL_RDMACM(RSL_LOOK_UP)
#undef RSL_LOOK_UP
    // Older kernels need this call to keep registered memory valid across fork(). It must precede
    // the first registration in the process, and it is not thread-safe. It fails only if other code
    // has registered memory before, which cannot be undone.
    static std::mutex mutex;
    const std::lock_guard<std::mutex> lock(mutex);
    ibv_fork_init();
  }

  /** Throws Error unless `device` uses InfiniBand or RoCE. */
  void check_supported(ibv_device *device) const {
    if (device->transport_type == IBV_TRANSPORT_IB) return;
    // On iWARP, a send completes before the peer has received it, so closing a connection could
    // lose messages. A software device also competes with the TCP listener for its port.
    const char *reason = device->transport_type == IBV_TRANSPORT_IWARP
                             ? " is an iWARP device"
                             : " is a device without reliable connections, such as EFA or usNIC";
    throw Error("unsupported-device", ibv_get_device_name(device) + std::string(reason));
  }

 private:
  static void *load(const std::string &folder, const std::string &name) {
    const std::string path = folder.empty() ? name : folder + "/" + name;
    // Never unload the library: device providers keep threads and state that outlive a transport.
    void *library = dlopen(path.c_str(), RTLD_NOW);
    if (library == nullptr) throw Error("no-library", "cannot load " + name + ": " + dlerror());
    return library;
  }

  template <typename Function>
  static void look_up(void *library, const char *name, Function &function) {
    function = reinterpret_cast<Function>(dlsym(library, name));
    if (function == nullptr) throw Error("no-library", std::string("missing symbol ") + name);
  }
};

}  // namespace rsl
