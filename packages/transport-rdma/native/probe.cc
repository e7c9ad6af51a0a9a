// Checks whether this host can run the RDMA transport, and reports the first missing prerequisite.
#include "probe.h"

#include <arpa/inet.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace rsl {

namespace {

[[noreturn]] void throw_errno(const char *code, const std::string &message) {
  const int error = errno;
  const bool is_denied = error == EACCES || error == EPERM;
  throw Error(is_denied ? "no-permission" : code, message + ": " + std::strerror(error));
}

/** Returns the IP address in a GID table entry, or "" if it is unspecified or link-local. */
std::string gid_to_address(const ibv_gid &entry) {
  in6_addr address;
  std::memcpy(&address, entry.raw, sizeof address);
  if (IN6_IS_ADDR_UNSPECIFIED(&address) || IN6_IS_ADDR_LINKLOCAL(&address)) return "";
  const bool is_v4 = IN6_IS_ADDR_V4MAPPED(&address);
  char text[INET6_ADDRSTRLEN] = "";
  inet_ntop(is_v4 ? AF_INET : AF_INET6, entry.raw + (is_v4 ? 12 : 0), text, sizeof text);
  return text;
}

std::vector<Port> list_ports(const Verbs &verbs, ibv_device *device) {
  const std::string name = verbs.ibv_get_device_name(device);
  const Owned<ibv_context> context = {
      verbs.ibv_open_device(device),
      [&verbs](ibv_context *object) { verbs.ibv_close_device(object); }};
  if (context == nullptr) throw_errno("no-device", "opening " + name);
  ibv_device_attr attributes = {};
  if (verbs.ibv_query_device(context.get(), &attributes) != 0) throw_errno("no-device", name);
  std::vector<Port> ports;
  for (uint8_t number = 1; number <= attributes.phys_port_cnt; number++) {
    ibv_port_attr port_attr = {};
    // The library's `ibv_query_port` is declared with a different struct type. The inline wrapper
    // in <infiniband/verbs.h> makes the same cast.
    auto *compat = reinterpret_cast<_compat_ibv_port_attr *>(&port_attr);
    if (verbs.ibv_query_port(context.get(), number, compat) != 0) throw_errno("no-device", name);
    const bool is_infiniband = port_attr.link_layer != IBV_LINK_LAYER_ETHERNET;
    Port port = {name, number, is_infiniband, static_cast<uint32_t>(port_attr.state), {}};
    for (int index = 0; index < port_attr.gid_tbl_len && !is_infiniband; index++) {
      ibv_gid entry = {};
      if (verbs.ibv_query_gid(context.get(), number, index, &entry) != 0) continue;
      const std::string address = gid_to_address(entry);
      const auto &all = port.addresses;
      // Skip duplicates: the GID table lists each address once per RoCE version.
      const bool is_new = std::find(all.begin(), all.end(), address) == all.end();
      if (!address.empty() && is_new) port.addresses.push_back(address);
    }
    ports.push_back(port);
  }
  return ports;
}

std::string memlock_message(size_t needed) {
  rlimit limit = {};
  getrlimit(RLIMIT_MEMLOCK, &limit);
  return std::to_string(needed) + " bytes of locked memory are needed, and the limit is " +
         (limit.rlim_cur == RLIM_INFINITY ? "unlimited" : std::to_string(limit.rlim_cur));
}

/** Checks that this much memory can be registered with the device. */
void check_memory(const Verbs &verbs, ibv_device *device, size_t bytes) {
  const Owned<ibv_context> context = {
      verbs.ibv_open_device(device),
      [&verbs](ibv_context *object) { verbs.ibv_close_device(object); }};
  if (context == nullptr) throw_errno("no-device", "opening a device");
  const Owned<ibv_pd> domain = {verbs.ibv_alloc_pd(context.get()),
                                [&verbs](ibv_pd *object) { verbs.ibv_dealloc_pd(object); }};
  if (domain == nullptr) throw_errno("no-device", "ibv_alloc_pd");
  void *memory = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) throw Error("locked-memory", memlock_message(bytes));
  ibv_mr *region = verbs.ibv_reg_mr(domain.get(), memory, bytes, IBV_ACCESS_LOCAL_WRITE);
  if (region != nullptr) verbs.ibv_dereg_mr(region);
  munmap(memory, bytes);
  if (region == nullptr) throw Error("locked-memory", memlock_message(bytes));
}

/** Checks that the connection manager is available and that the address belongs to a device. */
void check_cm(const Verbs &verbs, const sockaddr_storage &listen) {
  const Owned<rdma_event_channel> manager = {
      verbs.rdma_create_event_channel(),
      [&verbs](rdma_event_channel *object) { verbs.rdma_destroy_event_channel(object); }};
  if (manager == nullptr) throw_errno("no-kernel-module", "/dev/infiniband/rdma_cm");
  if (listen.ss_family == AF_UNSPEC) return;
  rdma_cm_id *id = nullptr;
  if (verbs.rdma_create_id(manager.get(), &id, nullptr, RDMA_PS_TCP) != 0)
    throw_errno("no-kernel-module", "/dev/infiniband/rdma_cm");
  sockaddr_storage address = listen;
  // Use an ephemeral port, since a running transport may hold the configured one.
  reinterpret_cast<sockaddr_in *>(&address)->sin_port = 0;
  const bool is_bound = verbs.rdma_bind_addr(id, reinterpret_cast<sockaddr *>(&address)) == 0;
  const bool has_device = is_bound && id->verbs != nullptr;
  verbs.rdma_destroy_id(id);
  if (!has_device) throw Error("wrong-address", "the address does not belong to an RDMA device");
}

}  // namespace

std::vector<Port> probe(const Settings &settings) {
  const Verbs verbs(settings.library_folder);
  int count = 0;
  const Owned<ibv_device *> devices = {
      verbs.ibv_get_device_list(&count),
      [&verbs](ibv_device **object) { verbs.ibv_free_device_list(object); }};
  if (devices == nullptr) throw_errno("no-kernel-module", "/dev/infiniband/uverbs*");
  if (count == 0) throw Error("no-device", "there is no RDMA device");
  std::vector<Port> ports;
  ibv_device *active = nullptr;
  for (int index = 0; index < count; index++) {
    ibv_device *device = devices.get()[index];
    for (const Port &port : list_ports(verbs, device)) {
      if (port.state == IBV_PORT_ACTIVE) active = device;
      ports.push_back(port);
    }
  }
  if (active == nullptr) throw Error("no-active-port", "no RDMA device has an active port");
  check_cm(verbs, settings.listen);
  check_memory(verbs, active, settings.layout.lane_bytes() * settings.lanes_max);
  return ports;
}

}  // namespace rsl
