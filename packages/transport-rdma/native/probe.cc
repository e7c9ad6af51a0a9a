// Checks whether this host can run the RDMA transport, and reports the first missing prerequisite.
#include "probe.h"

#include <arpa/inet.h>
#include <ifaddrs.h>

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
  verbs.check_supported(device);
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

/** Returns this machine's IP addresses, except those that are valid only on one link. */
std::vector<sockaddr_storage> list_local_addresses() {
  ifaddrs *first = nullptr;
  if (getifaddrs(&first) != 0) throw_errno("wrong-address", "getifaddrs");
  const Owned<ifaddrs> list = {first, freeifaddrs};
  std::vector<sockaddr_storage> addresses;
  for (const ifaddrs *entry = first; entry != nullptr; entry = entry->ifa_next) {
    const int family = entry->ifa_addr == nullptr ? AF_UNSPEC : entry->ifa_addr->sa_family;
    const auto *v6 = reinterpret_cast<const sockaddr_in6 *>(entry->ifa_addr);
    if (family == AF_INET)
      std::memcpy(&addresses.emplace_back(), entry->ifa_addr, sizeof(sockaddr_in));
    else if (family == AF_INET6 && !IN6_IS_ADDR_LINKLOCAL(&v6->sin6_addr))
      std::memcpy(&addresses.emplace_back(), v6, sizeof *v6);
  }
  return addresses;
}

std::string describe_inactive(const Port &port) {
  return "port " + std::to_string(port.number) + " of " + port.device + " is not active";
}

/** Opens an endpoint on `address`, as the transport will, and checks the device port it is on. */
void check_endpoint(const Verbs &verbs, Settings settings, const sockaddr_storage &address) {
  settings.listen = address;
  // Use an ephemeral port, since a running transport may hold the configured one.
  reinterpret_cast<sockaddr_in *>(&settings.listen)->sin_port = 0;
  const Endpoint endpoint(settings);
  for (const Port &port : list_ports(verbs, endpoint.device()->device)) {
    if (port.number == endpoint.device_port() && port.state != IBV_PORT_ACTIVE)
      throw Error("no-active-port", describe_inactive(port));
  }
}

/**
 * Checks the listen address. If there is none, any of the machine's addresses will do. `notes` says
 * which devices are unusable, since the address may belong to one of them.
 */
void check_address(const Verbs &verbs, const Settings &settings, const std::string &notes) {
  const bool is_given = settings.listen.ss_family != AF_UNSPEC;
  const std::string message = is_given ? "the address does not belong to a usable RDMA device"
                                       : "no usable RDMA device has an IP address";
  Error failure("wrong-address", message + notes);
  for (const auto &address : is_given ? std::vector{settings.listen} : list_local_addresses()) {
    try {
      return check_endpoint(verbs, settings, address);
    } catch (const Error &error) {
      if (std::strcmp(error.code, "wrong-address") != 0) failure = error;
    }
  }
  throw failure;
}

}  // namespace

std::vector<Port> probe(const Settings &settings) {
  const Verbs verbs(settings.library_folder);
  int count = 0;
  const Owned<ibv_device *> devices = {
      verbs.ibv_get_device_list(&count),
      [&verbs](ibv_device **object) { verbs.ibv_free_device_list(object); }};
  if (devices == nullptr) throw_errno("no-kernel-module", "/dev/infiniband/uverbs*");
  std::vector<Port> ports;
  Error no_port("no-device", "there is no RDMA device");
  std::string notes;
  for (int index = 0; index < count; index++) {
    try {
      for (const Port &port : list_ports(verbs, devices.get()[index])) ports.push_back(port);
    } catch (const Error &error) {
      // Skip the device, because the transport may use another one.
      no_port = error;
      notes += std::string("; ") + error.what();
    }
  }
  if (ports.empty()) throw no_port;
  bool has_active_port = false;
  for (const Port &port : ports) {
    if (port.state == IBV_PORT_ACTIVE) has_active_port = true;
    else notes += "; " + describe_inactive(port);
  }
  if (!has_active_port) throw Error("no-active-port", notes.substr(2));
  check_address(verbs, settings, notes);
  return ports;
}

}  // namespace rsl
